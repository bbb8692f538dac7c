/**
 * Writes a post and its thread as Markdown. Pure.
 * Invariant: what someone wrote is either escaped within a line, or inside a quotation that it cannot close. So no text can pass
 * for a heading of the file, or for another person's reply.
 */

import type { Reply } from '../../contract/api/social/feed.ts'
import { assistantName } from '../../contract/library/assistant-name.ts'
import { headingLine, isPartHeading } from '../../contract/social/parts.ts'
import type { Person } from '../../contract/social/person.ts'
import type { PostUnit } from '../../contract/social/post.ts'
import { closeOpenFence, details, fenced, formatTime, inline } from '../../library/export/index.ts'
import { outsideCode, withoutOuterFences } from '../../text/markdown-fences.ts'
import { inlineTags, spansIn } from '../../text/markdown-spans.ts'
import { quotableText } from '../../text/passages.ts'
import { plainLine } from '../../text/strip-markdown.ts'
import { isSummaryUnit } from '../../text/tools/shared-summary.ts'
import type { ExportedPost } from '../feed/index.ts'

/** The path of an attachment's file from the Markdown file, or undefined if the file is not included. */
type PathOf = (attachment: number) => string | undefined
/** `source` is Markdown that someone wrote. `written` was made here, and holds people's text only in a code block or escaped. */
type Piece = { source: string } | { written: string }

const TITLE_LENGTH = 80
const tagStart = new RegExp(String.raw`(?<!\\)<(?!/?(?:br|${inlineTags}) ?/?>)(?=[!?/]|[a-z][a-z\d-]*(?:[\s/>]|$))`, 'gi')

export const titleOf = ({ content: { title, comment = '' }, author }: ExportedPost): string =>
  title?.trim() || plainLine(comment, TITLE_LENGTH) || `Post by ${author.name}`
export const nameOf = ({ name, handle }: Person): string => inline(`${name} (@${handle})`)
export const linkTo = (label: string, path: string): string =>
  `[${inline(label)}](<${path.split('/').map(encodeURIComponent).join('/')}>)`

/** Makes HTML show as text, as it does in the app. Code and formulas stay as they are. */
function escapeTags(markdown: string): string {
  const escaped = outsideCode(markdown, (prose) => {
    let [result, from] = ['', 0]
    for (const { start, end } of spansIn(prose)) {
      result += prose.slice(from, start).replace(tagStart, '&lt;') + prose.slice(start, end)
      from = end
    }
    return result + prose.slice(from).replace(tagStart, '&lt;')
  })
  // Crafted text can look like code here and like HTML to a viewer, so this tag is escaped wherever it is.
  return escaped.replaceAll(/<(?=\/blockquote)/gi, '&lt;')
}

const quoteLines = (text: string): string =>
  text
    .split(/\r\n|[\n\r\u0085\u2028\u2029]/)
    .map((line) => (line === '' ? '>' : `> ${line}`))
    .join('\n')
const withoutBlankEnds = (text: string): string => text.replace(/^[\r\n]+/, '').trimEnd()
const quoted = (source: string): string => quoteLines(escapeTags(withoutBlankEnds(source)))

/** Each written piece has a quotation of its own, so that nothing before it can change how its code block is read. */
function quotedPieces(pieces: readonly Piece[]): string[] {
  const runs: Piece[] = []
  for (const piece of pieces) {
    const last = runs.at(-1)
    if (last && 'source' in last && 'source' in piece) last.source += `\n\n${piece.source}`
    else runs.push({ ...piece })
  }
  return runs.map((run) => ('source' in run ? quoted(run.source) : quoteLines(run.written)))
}

function attachmentLine({ content }: ExportedPost, index: number, pathOf: PathOf): string {
  const { name, alt, kind } = content.attachments[index] ?? {}
  const path = pathOf(index)
  const label = name || 'File'
  if (!path) return `*${inline(label)} (file not included)*`
  return kind === 'image' ? `!${linkTo(alt || label, path)}` : linkTo(label, path)
}

function piecesOf(unit: PostUnit, attachment: (index: number) => string): Piece[] {
  const { kind, text, code, name = '', language = '' } = unit
  const source = closeOpenFence(withoutBlankEnds(withoutOuterFences(unit)))
  switch (kind) {
    case 'attachment':
      return [{ written: attachment(unit.attachment ?? -1) }]
    case 'code':
      return [code === undefined ? { source } : { written: fenced(code, language) }]
    case 'reasoning':
      return [{ written: details('Reasoning', escapeTags(source)) }]
    case 'tool-call':
      return [{ written: details(`Tool call: ${name}`, fenced(quotableText(unit), '')) }]
    case 'tool-result':
      return [{ written: details(unit.error ? 'Tool error' : 'Tool result', fenced(text, '')) }]
    case 'artifact':
      return [
        { written: `**${inline(unit.title || name || 'Document')}**` },
        language === 'markdown' ? { source } : { written: fenced(text, language) },
      ]
    default:
      return [{ source }]
  }
}

function speakerOf({ author, content }: ExportedPost, unit: PostUnit): string {
  if (isSummaryUnit(unit)) return 'Summary'
  if (unit.role === 'system') return 'System'
  if (unit.role === 'user' && !unit.step && unit.kind !== 'tool-result') return inline(author.name)
  // Each part names its own assistant.
  const model = unit.model ?? (content.units.some(isPartHeading) ? undefined : content.model)
  if (!model) return 'Assistant'
  return inline(assistantName(model) === model ? model : `${assistantName(model)} (${model})`)
}

function conversation(post: ExportedPost, attachment: (index: number) => string): string[] {
  const turns: { speaker: string; part?: string; pieces: Piece[] }[] = []
  let speaker = ''
  for (const [index, unit] of post.content.units.entries()) {
    if (isPartHeading(unit)) {
      turns.push({ speaker: '', part: inline(headingLine(unit)), pieces: [] })
      continue
    }
    const startsMessage = unit.first || unit.role !== post.content.units[index - 1]?.role
    // A tool's results and a sub-agent's steps belong to the assistant's turn.
    const isWithinTurn = index > 0 && (unit.step || unit.role === 'tool' || unit.kind === 'tool-result')
    if (startsMessage && !isWithinTurn) speaker = speakerOf(post, unit)
    if (turns.at(-1)?.speaker !== speaker) turns.push({ speaker, pieces: [] })
    turns.at(-1)?.pieces.push(...piecesOf(unit, attachment))
  }
  return turns.flatMap((turn) => (turn.part ? `## Part ${turn.part}` : [`### ${turn.speaker}`, ...quotedPieces(turn.pieces)]))
}

function passageOf({ content }: ExportedPost, { passage }: Reply): string[] {
  if (passage === null) return ['*It answers a passage that was changed or removed since.*']
  if (!passage) return []
  const isCode = ['code', 'artifact', 'tool-call', 'tool-result'].includes(content.units[passage.unit]?.kind ?? '')
  return ['*About this passage:*', isCode ? quoteLines(fenced(passage.text, '')) : quoted(passage.text), '*Reply:*']
}

const datesOf = (published: number, edited: number | undefined): string =>
  formatTime(published) + (edited ? ` · edited ${formatTime(edited)}` : '')
const warningOf = (warning: string | undefined): string[] => (warning ? [`*Content warning: ${inline(warning)}*`] : [])

function replySection(post: ExportedPost, reply: Reply, byId: ReadonlyMap<string, Reply>): string[] {
  const parent = reply.parent === null ? undefined : byId.get(reply.parent)
  const answered = parent ? `${inline(parent.author.name)}, ${formatTime(parent.published)}` : 'a reply that is not here'
  return [
    `### ${nameOf(reply.author)} · ${datesOf(reply.published, reply.edited)}`,
    ...(reply.verified ? [] : ['*Only the post’s author vouches for this reply.*']),
    ...(reply.parent === null ? [] : [`*In answer to ${answered}.*`]),
    ...warningOf(reply.warning),
    ...passageOf(post, reply),
    quoted(reply.text),
  ]
}

const section = (heading: string, blocks: readonly string[]): string[] => (blocks.length > 0 ? [`## ${heading}`, ...blocks] : [])

export function postMarkdown(post: ExportedPost, pathOf: PathOf = () => undefined): string {
  const { author, circle, published, updated, content, quoteAuthor, thread } = post
  const { comment, quote, units, attachments, stepsNotShared } = content
  const attachment = (index: number): string => attachmentLine(post, index, pathOf)
  const inUnits = new Set(units.map((unit) => unit.attachment))
  const byId = new Map(thread.map((reply) => [reply.id, reply]))
  const written = (replies: readonly Reply[]): string[] => replies.flatMap((reply) => replySection(post, reply, byId))
  const blocks = [
    `# ${inline(titleOf(post))}`,
    `Shared by ${nameOf(author)}${circle ? ` in ${inline(circle.name)}` : ''} · ${datesOf(published, updated)}`,
    ...(post.truncated ? ['**This copy is incomplete: the rest of the post or its files could not be fetched.**'] : []),
    ...warningOf(content.warning),
    ...(comment ? [quoted(comment)] : []),
    ...(quote && quoteAuthor
      ? [`*Quoting ${nameOf(quoteAuthor)}${post.quoteVerified === false ? ', unverified' : ''}:*`, quoted(quote.text)]
      : []),
    ...[...attachments.keys()].filter((index) => !inUnits.has(index)).map(attachment),
    ...section('Outcome', written(thread.filter(({ outcome }) => outcome))),
    ...(units[0] && isPartHeading(units[0])
      ? conversation(post, attachment)
      : section('Conversation', conversation(post, attachment))),
    ...(stepsNotShared ? [`*Steps that the author did not share: ${stepsNotShared}.*`] : []),
    ...section('Replies', written(thread)),
    ...(post.own
      ? []
      : ['*This file lacks any replies that had not reached this computer, for example while the author was offline.*']),
  ]
  return `${blocks.join('\n\n')}\n`
}
