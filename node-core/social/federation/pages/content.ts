/** A post's text as shown in link previews and to other servers. */

import { assistantName } from '../../../contract/library/assistant-name.ts'
import { type Card, type CardSource, cardOf, partLines } from '../../../contract/social/card.ts'
import { isPartHeading } from '../../../contract/social/parts.ts'
import type { PostUnit } from '../../../contract/social/post.ts'
import { escapeMarkdown } from '../../../contract/social/post-messages.ts'
import { foldTag } from '../../../contract/social/post-text.ts'
import { isSaid } from '../../../contract/social/turns.ts'
import { isImage } from '../../../render/job.ts'
import { fenceFor } from '../../../text/html-to-markdown.ts'
import { isSummaryUnit } from '../../../text/tools/shared-summary.ts'
import { htmlToText } from '../markup/from-html.ts'
import { excerpt, Markup, markup } from '../markup/html.ts'
import { markdownToHtml, renderComment, withoutTables } from '../markup/to-html.ts'
import type { PostView, TurnView } from './view.ts'

const MAX_PORTABLE_BYTES = 24 * 1024
/** In characters. A longer conversation is shown as its card. */
const WHOLE = 2000
const DESCRIPTION = 300
/** Mastodon folds a post at about this many characters. */
const ABOVE_FOLD = 400
/** Counted per unit, so that a budget also bounds their number. */
const UNIT_COST = 20

/** The first units, within `budget` as measured by `sizeOf`. Only a unit that alone exceeds the budget is cut. */
export function leadingUnits(
  units: readonly PostUnit[],
  budget: number,
  sizeOf = ({ text }: PostUnit): number => text.length + UNIT_COST,
): { units: PostUnit[]; cut: boolean } {
  let left = budget
  const end = units.findIndex((unit) => {
    left -= sizeOf(unit)
    return left < 0
  })
  const next = units[end]
  if (!next) return { units: [...units], cut: false }
  const kept = units.slice(0, end)
  const room = Math.floor((next.text.length * (left + sizeOf(next))) / sizeOf(next))
  if (sizeOf(next) > budget && room > budget / 8) kept.push(shortened(next, room))
  return { units: kept, cut: true }
}

/** Ends at a paragraph, or else at a line or a sentence, if one ends within `limit`. Cut code is marked: it would look complete. */
function opening(text: string, limit: number, code: boolean): string {
  if (text.length <= limit) return text
  const start = text.slice(0, limit - 2)
  const end = [start.lastIndexOf('\n\n'), start.lastIndexOf('\n'), start.lastIndexOf('. ') + 1].find((at) => at > limit / 4)
  if (end === undefined) return excerpt(text, limit)
  const kept = start.slice(0, end)
  return code || (kept.match(/^ *(?:```|~~~)/gm)?.length ?? 0) % 2 === 1 ? `${kept}\n…` : kept
}

const shortened = (unit: PostUnit, room: number): PostUnit => ({
  ...unit,
  text: opening(unit.text, room, isCode(unit)),
  code: unit.code && opening(unit.code, room, true),
})

/** Joins consecutive units of one message. */
export function turnsOf(units: readonly PostUnit[], model = 'Assistant'): TurnView[] {
  const turns: TurnView[] = []
  let role: string | undefined
  for (const unit of units) {
    if (unit.attachment !== undefined) continue
    const label = { user: 'Prompt', assistant: assistantName(unit.model ?? model), system: 'System', tool: unit.name ?? 'Tool' }[
      unit.role
    ]
    const before = unit.role === role && !unit.first ? turns.pop() : undefined
    const markdown = markdownOf(unit)
    turns.push(
      before
        ? { ...before, markdown: `${before.markdown}\n\n${markdown}` }
        : isPartHeading(unit)
          ? { prompt: false, label: '', markdown }
          : { prompt: unit.role === 'user', label, markdown },
    )
    role = unit.role
  }
  return turns
}

const isCode = ({ kind, language }: PostUnit): boolean =>
  kind === 'artifact' ? language !== 'markdown' : ['code', 'tool-call', 'tool-result'].includes(kind)

function markdownOf(unit: PostUnit): string {
  const { text, code, language = '' } = unit
  if (!isCode(unit)) return text.trimEnd()
  if (code === undefined && /^(?:```|~~~)/.test(text)) return text.trimEnd()
  const fence = fenceFor(code ?? text, 3)
  return `${fence}${language.replace(/\W/g, '')}\n${(code ?? text).trimEnd()}\n${fence}`
}

export function cardSourceOf(post: PostView): CardSource {
  const { title, comment, warning, model, units, stepsNotShared, files, truncated, highlight, extent } = post
  const attachments = files.map(({ name, mediaType, alt }) => ({
    kind: isImage(mediaType) ? ('image' as const) : ('file' as const),
    name,
    mime: mediaType,
    alt,
    size: 0,
  }))
  return {
    content: { title, comment, warning, model, stepsNotShared, units: [...units], attachments },
    truncated,
    highlight,
    extent,
  }
}

/** The picture of a link preview. */
export const cardPictureOf = (post: PostView): PostView['files'][number] | undefined =>
  post.files[cardOf(cardSourceOf(post)).pictures?.[0] ?? -1]

function cardTurns({ question, highlight, parts, assistant = 'Assistant' }: Card): TurnView[] {
  const listed = parts ? [{ prompt: false, label: '', markdown: partLines(parts).map(escapeMarkdown).join('\n') }] : []
  if (!highlight) return listed
  const passage = { prompt: highlight.prompt === true, label: highlight.prompt ? 'Prompt' : assistant, markdown: highlight.text }
  const prompt = { prompt: true, label: 'Prompt', markdown: escapeMarkdown(question ?? '') }
  // A picture's highlight has no text.
  return [...listed, prompt, passage].filter(({ markdown }) => markdown !== '')
}

export const hashtagUrl = (post: PostView, name: string): string | undefined =>
  name.startsWith('#') ? new URL(`/hashtag/${encodeURIComponent(foldTag(name))}`, post.url).href : undefined

/** Title and description for previews: the comment, the question and the highlight. A content warning replaces both. */
export function summaryOf(post: PostView, author: string): { title: string; description: string } {
  const untitled = `Post by ${author}`
  if (post.warning) return { title: untitled, description: `Content warning: ${post.warning}` }
  const plain = (markdown = ''): string =>
    htmlToText(markdownToHtml(markdown.slice(0, 600)).text)
      .replace(/\s+/g, ' ')
      .trim()
  const { title = untitled, comment, question, highlight, parts, assistant = 'Answer' } = cardOf(cardSourceOf(post))
  const pieces = [
    excerpt(plain(comment), highlight || parts ? 100 : DESCRIPTION),
    parts && partLines(parts).join(' '),
    question && `“${excerpt(question, 70)}”`,
    highlight?.text && `${highlight.prompt ? 'Prompt' : assistant}: ${plain(highlight.text)}`,
  ]
  return { title, description: excerpt(pieces.filter(Boolean).join(' '), DESCRIPTION) }
}

/**
 * HTML in the subset that Fediverse servers and feed readers keep: the comment, the title, the link, and the highlight or
 * a short conversation. The link precedes every other one, because Mastodon builds its card from the first.
 */
export function portableHtml(post: PostView, mentions: ReadonlyMap<string, string> = new Map()): string {
  const card = cardOf(cardSourceOf(post))
  const said = post.units.filter((unit) => isSaid(unit) || isSummaryUnit(unit))
  const isShort = !post.truncated && !card.highlight?.chosen && !leadingUnits(said, WHOLE).cut
  const rest = card.parts
    ? 'All parts are'
    : (card.length ?? 0) > 2
      ? `All ${card.length} messages are`
      : 'The conversation continues'
  for (let budget = 3000; ; budget = Math.floor(budget / 2)) {
    const isWhole = isShort && budget >= WHOLE
    const turns = isWhole ? turnsOf(said, post.model) : budget > 0 ? cardTurns(card) : []
    const title = card.title ?? post.title
    const comment = excerpt(post.comment, budget * 2)
    const commentHtml = renderComment(comment, (name) => mentions.get(name) ?? hashtagUrl(post, name))
    const label = post.units.length > 0 ? 'Read the whole conversation' : 'Read the whole post'
    const link = (post.units.length > 0 || comment !== post.comment) && markup`<p><a href="${post.url}">${label}</a></p>`
    const linkLeads = comment.length > ABOVE_FOLD || commentHtml.text.includes(' rel="nofollow')
    const pieces = [
      linkLeads && link,
      commentHtml,
      title && markup`<p><strong>${excerpt(title, Math.min(budget, 200))}</strong></p>`,
      !linkLeads && link,
      turns.map(({ prompt, label, markdown }) => {
        const body = markdownToHtml(markdown)
        return markup`${label && markup`<p><em>${label}:</em></p>`}${prompt ? markup`<blockquote>${body}</blockquote>` : body}`
      }),
      !isWhole && turns.length > 0 && markup`<p><em>[…] ${rest} at the link above.</em></p>`,
      post.quote && budget > 0 && markup`<p class="quote-inline">RE: <a href="${post.quote}">${post.quote}</a></p>`,
    ]
    const { text } = withoutTables(markup`${pieces}`)
    if (Buffer.byteLength(JSON.stringify(text)) <= MAX_PORTABLE_BYTES) return text
  }
}

export const textToHtml = (text: string): Markup => new Markup(text && markup`<p>${text}</p>`.text.replaceAll('\n', '<br />'))
