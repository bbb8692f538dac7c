/**
 * Writes a post and its thread as Markdown.
 * Invariant: what someone wrote is either text within a line, or inside a quotation that it cannot close. So no text can pass
 * for a heading of the file, or for another person's reply.
 */

import type { Reply } from '../../contract/api/social/feed.ts'
import { assistantName } from '../../contract/library/assistant-name.ts'
import { headingLine, isPartHeading } from '../../contract/social/parts.ts'
import type { Person } from '../../contract/social/person.ts'
import type { PostUnit } from '../../contract/social/post.ts'
import { formatTime } from '../../library/export/index.ts'
import { markdownFile } from '../../render/markdown-file.ts'
import { withoutOuterFences } from '../../text/markdown-fences.ts'
import {
  type Block,
  codeBlock,
  details,
  fileLink,
  heading,
  italic,
  paragraph,
  picture,
  quotation,
  strong,
  written,
} from '../../text/markdown-nodes.ts'
import { quotableText } from '../../text/passages.ts'
import { plainLine } from '../../text/strip-markdown.ts'
import { isSummaryUnit } from '../../text/tools/shared-summary.ts'
import type { ExportedPost } from '../feed/index.ts'
import type { GuestThread } from './guests.ts'

/** The path of an attachment's file from the Markdown file, or undefined if the file is not included. */
type PathOf = (attachment: number) => string | undefined

const TITLE_LENGTH = 80

export const titleOf = ({ content: { title, comment = '' }, author }: ExportedPost): string =>
  title?.trim() || plainLine(comment, TITLE_LENGTH) || `Post by ${author.name}`
export const nameOf = ({ name, handle }: Person): string => `${name} (@${handle})`
const quoted = (markdown: string): Block => quotation([written(markdown)])

function attachmentLine({ content }: ExportedPost, index: number, pathOf: PathOf): Block {
  const { name, alt, kind } = content.attachments[index] ?? {}
  const path = pathOf(index)
  const label = name || 'File'
  if (!path) return italic(`${label} (file not included)`)
  return paragraph(kind === 'image' ? picture(alt || label, path) : fileLink(label, path))
}

function blocksOf(unit: PostUnit, attachment: (index: number) => Block): Block[] {
  const { kind, text, code, name = '', language = '' } = unit
  const prose = written(withoutOuterFences(unit))
  switch (kind) {
    case 'attachment':
      return [attachment(unit.attachment ?? -1)]
    case 'code':
      return [code === undefined ? prose : codeBlock(code, language)]
    case 'reasoning':
      return details('Reasoning', [prose])
    case 'tool-call':
      return details(`Tool call: ${name}`, [codeBlock(quotableText(unit))])
    case 'tool-result':
      return details(unit.error ? 'Tool error' : 'Tool result', [codeBlock(text)])
    case 'artifact':
      return [paragraph(strong(unit.title || name || 'Document')), language === 'markdown' ? prose : codeBlock(text, language)]
    default:
      return [prose]
  }
}

/** Makes one text of a turn's adjacent units, so that links and footnotes find their definitions. */
function joined(blocks: readonly Block[]): Block[] {
  const runs: Block[] = []
  for (const block of blocks) {
    const last = runs.at(-1)
    if (last?.type === 'written' && block.type === 'written') last.pieces = [...last.pieces, ...block.pieces]
    else runs.push(block)
  }
  return runs
}

function speakerOf({ author, content }: ExportedPost, unit: PostUnit): string {
  if (isSummaryUnit(unit)) return 'Summary'
  if (unit.role === 'system') return 'System'
  if (unit.role === 'user' && !unit.step && unit.kind !== 'tool-result') return author.name
  // Each part names its own assistant.
  const model = unit.model ?? (content.units.some(isPartHeading) ? undefined : content.model)
  if (!model) return 'Assistant'
  return assistantName(model) === model ? model : `${assistantName(model)} (${model})`
}

function conversation(post: ExportedPost, attachment: (index: number) => Block): Block[][] {
  const turns: { speaker: string; part?: string; blocks: Block[] }[] = []
  let speaker = ''
  for (const [index, unit] of post.content.units.entries()) {
    if (isPartHeading(unit)) {
      turns.push({ speaker: '', part: headingLine(unit), blocks: [] })
      continue
    }
    const startsMessage = unit.first || unit.role !== post.content.units[index - 1]?.role
    // A tool's results and a sub-agent's steps belong to the assistant's turn.
    const isWithinTurn = index > 0 && (unit.step || unit.role === 'tool' || unit.kind === 'tool-result')
    if (startsMessage && !isWithinTurn) speaker = speakerOf(post, unit)
    if (turns.at(-1)?.speaker !== speaker) turns.push({ speaker, blocks: [] })
    turns.at(-1)?.blocks.push(...blocksOf(unit, attachment))
  }
  return turns.map((turn) =>
    turn.part ? [heading(2, `Part ${turn.part}`)] : [heading(3, turn.speaker), quotation(joined(turn.blocks))],
  )
}

function passageOf({ content }: ExportedPost, { passage }: Reply): Block[] {
  if (passage === null) return [italic('It answers a passage that was changed or removed since.')]
  if (!passage) return []
  const isCode = ['code', 'artifact', 'tool-call', 'tool-result'].includes(content.units[passage.unit]?.kind ?? '')
  return [italic('About this passage:'), isCode ? quotation([codeBlock(passage.text)]) : quoted(passage.text), italic('Reply:')]
}

const datesOf = (published: number, edited: number | undefined): string =>
  formatTime(published) + (edited ? ` · edited ${formatTime(edited)}` : '')
const warningOf = (warning: string | undefined): Block[] => (warning ? [italic(`Content warning: ${warning}`)] : [])

function replySection(post: ExportedPost, reply: Reply, byId: ReadonlyMap<string, Reply>): Block[] {
  const parent = reply.parent === null ? undefined : byId.get(reply.parent)
  const answered = parent ? `${parent.author.name}, ${formatTime(parent.published)}` : 'a reply that is not here'
  return [
    heading(3, `${nameOf(reply.author)} · ${datesOf(reply.published, reply.edited)}`),
    ...(reply.verified ? [] : [italic('Only the post’s author vouches for this reply.')]),
    ...(reply.parent === null ? [] : [italic(`In answer to ${answered}.`)]),
    ...warningOf(reply.warning),
    ...passageOf(post, reply),
    quoted(reply.text),
  ]
}

function guestSections({ replies, unreadable }: GuestThread, author: Person): Block[][] {
  const sections = replies.map(({ by, name, time, quote, text }) => [
    heading(3, `${by === 'author' ? nameOf(author) : `Guest “${name}”`} · ${formatTime(time)}`),
    ...(quote ? [italic('About this passage:'), quotation([paragraph(quote)]), italic('Reply:')] : []),
    // A guest writes plain text.
    quotation(text.split(/\n+/).map((line) => paragraph(line))),
  ])
  return unreadable > 0 ? [...sections, [italic(`Comments that could not be read: ${unreadable}.`)]] : sections
}

const titled = (title: string, sections: readonly Block[][]): Block[][] =>
  sections.length > 0 ? [[heading(2, title)], ...sections] : []

export function postMarkdown(post: ExportedPost, pathOf: PathOf = () => undefined, guests?: GuestThread): AsyncGenerator<string> {
  const { author, circle, published, updated, content, quoteAuthor, thread } = post
  const { comment, quote, units, attachments, stepsNotShared } = content
  const attachment = (index: number): Block => attachmentLine(post, index, pathOf)
  const inUnits = new Set(units.map((unit) => unit.attachment))
  const byId = new Map(thread.map((reply) => [reply.id, reply]))
  const replies = (some: readonly Reply[]): Block[][] => some.map((reply) => replySection(post, reply, byId))
  const turns = conversation(post, attachment)
  const top = [
    heading(1, titleOf(post)),
    paragraph(`Shared by ${nameOf(author)}${circle ? ` in ${circle.name}` : ''} · ${datesOf(published, updated)}`),
    ...(post.truncated
      ? [paragraph(strong('This copy is incomplete: the rest of the post or its files could not be fetched.'))]
      : []),
    ...warningOf(content.warning),
    ...(comment ? [quoted(comment)] : []),
    ...(quote && quoteAuthor
      ? [italic(`Quoting ${nameOf(quoteAuthor)}${post.quoteVerified === false ? ', unverified' : ''}:`), quoted(quote.text)]
      : []),
    ...[...attachments.keys()].filter((index) => !inUnits.has(index)).map(attachment),
  ]
  const mayLack = 'This file lacks any replies that had not reached this computer, for example while the author was offline.'
  return markdownFile([
    top,
    ...titled('Outcome', replies(thread.filter(({ outcome }) => outcome))),
    ...(units[0] && isPartHeading(units[0]) ? turns : titled('Conversation', turns)),
    stepsNotShared ? [italic(`Steps that the author did not share: ${stepsNotShared}.`)] : [],
    ...titled('Replies', replies(thread)),
    ...titled('Replies through the link', guests ? guestSections(guests, author) : []),
    post.own ? [] : [italic(mayLack)],
  ])
}
