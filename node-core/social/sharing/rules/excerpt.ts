/** The start of a post, small enough to travel in a message and to list in a feed. */
import { VivimError } from '../../../contract/errors.ts'
import { type PostContent, type PostUnit, textOf } from '../../../contract/social/post.ts'
import { splitFacts } from '../../../contract/social/post-facts.ts'
import { asWritten } from '../../../text/passages.ts'

const EXCERPT_BYTES = 20_000
const sizeOf = (value: unknown): number => Buffer.byteLength(JSON.stringify(value))
export const clip = (text: string, length: number): string =>
  text.length <= length ? text : `${text.slice(0, length).replace(/[\ud800-\udbff]$/, '')}…`

/** The text that a quote shows. A content warning takes the place of the content. Error: `bad-request` if it lacks `passage`. */
export function quotedText(content: PostContent, passage?: string): string {
  if (!passage || content.warning) return clip(content.warning ?? textOf(content), 500)
  const written = asWritten(textOf(content), passage)
  if (!written) throw new VivimError('bad-request', 'quotePassage: it is not in the quoted post.')
  return clip(written, 500)
}

function shortened(
  { title, comment, warning, model, quote, attachments, stepsNotShared }: PostContent,
  length: number,
): PostContent {
  return {
    ...(title && { title: clip(title, length) }),
    ...(comment && { comment: clip(comment, length * 10) }),
    ...(warning && { warning: clip(warning, length) }),
    ...(model && { model: clip(model, length) }),
    ...(quote && { quote: { ...quote, text: clip(quote.text, length) } }),
    ...(stepsNotShared && { stepsNotShared }),
    units: [],
    attachments: attachments.map((file) => ({
      ...file,
      name: clip(file.name, length),
      ...(file.alt && { alt: clip(file.alt, length) }),
    })),
  }
}

const clipUnit = (unit: PostUnit): PostUnit => ({
  ...unit,
  text: clip(unit.text, 1000),
  ...(unit.code && { code: clip(unit.code, 1000) }),
})

/** `unitBytes` sets a lower limit for the units alone. A post with facts counts as cut, because only its package holds them. */
export function excerptOf(given: PostContent, unitBytes = EXCERPT_BYTES): { content: PostContent; truncated: boolean } {
  const { content: whole, facts } = splitFacts(given)
  const isLong = whole.units.reduce((sum, { text }) => sum + text.length, 0) > EXCERPT_BYTES
  if (!isLong && sizeOf(whole) <= EXCERPT_BYTES && sizeOf(whole.units) <= unitBytes)
    return { content: whole, truncated: facts !== undefined }
  let content: PostContent = { ...whole, units: [] }
  for (let length = 1024; length >= 1 && sizeOf(content) > EXCERPT_BYTES; length /= 2) content = shortened(whole, length)
  let left = Math.min(unitBytes, EXCERPT_BYTES - sizeOf(content))
  for (const unit of whole.units) {
    const fitting = [unit, clipUnit(unit)].find((candidate) => sizeOf(candidate) < left)
    if (fitting) content.units.push(fitting)
    if (fitting !== unit) break
    left -= sizeOf(unit) + 1
  }
  return { content, truncated: true }
}
