/** Imports Markdown transcripts: those that label each speaker, and Perplexity's, where each question is a heading. */

import { stripVTControlCharacters } from 'node:util'
import type { Conversation, Message, Role } from '../../../../contract/content.ts'
import { importReason } from '../../../../contract/library/import-reasons.ts'
import { titleFromText } from '../../../../contract/library/title.ts'
import { isSiteAnswerLabel, knownLabels, type SpeakerLabels } from '../../../../text/speaker-labels.ts'
import { parseWrittenTime } from '../../reading/dates.ts'
import { obj, str, time } from '../fields.ts'
import type { Format, FormatContext } from '../format.ts'
import { answerParts, put } from '../message-builders.ts'
import { fileFormat } from '../shared/file-format.ts'
import { separateInjected } from '../shared/injected.ts'
import { buildMessage, linearConversation } from '../shared/linear.ts'
import { type MarkdownLine, markdownLines, markdownText } from '../shared/markdown-lines.ts'
import { showReplies } from '../shared/replies.ts'
import { addUnknown } from '../shared/unknown.ts'
import { copiedTurns, type Turn, withLabelsOnOwnLines, withoutControls } from './copied.ts'
import { isBrowserExport, separateExported } from './exporters.ts'
import { markQuotedLabels } from './fences.ts'
import { isOpencodeExport } from './opencode.ts'
import { separateBlocks, specStoryLines } from './specstory.ts'
import { adoptStoredIds } from './stored-ids.ts'

const users = 'user|you|me|human|prompt|question'
const models = String.raw`(?:(?:chat)?gpt|claude|gemini|grok|deepseek|llama|mistral|qwen)(?:[ -](?:v?\d[\w.]{0,8}|opus|sonnet|haiku|pro|flash|mini|turbo)){0,3}`
const assistants = `assistant|agent|ai|bot|model|response|answer|(?:github )?copilot|cursor|perplexity|${models}`
/** Labels that name a kind of text instead of a speaker. Answers use the same words as headings. */
const genericLabel = /^\P{L}*(?:prompt|question|response|answer|model)/iu
const speakerWith = (details: string): string =>
  String.raw`(?:\p{Extended_Pictographic}\S* )?(?:(${users})|${assistants}|(system))(?: said| asked| says)?(?: \(${details}\))?`
/** Label styles: `## User`, `**User**`, `**User:** text` and `User: text`. `Q` and `A` are styles of their own. */
const stylesWith = (details: string): RegExp[] =>
  [speakerWith(details), '(?:(q)|a)']
    .flatMap((name) => [
      String.raw`^#{1,6} +\*{0,2}${name}[:*\s]{0,8}$`,
      String.raw`^_?\*\*${name}(?::\*\*|\*\*:|\*\*_?\s*$)`,
      `^${name}:(?= |$)`,
    ])
    .map((pattern) => new RegExp(pattern, 'iu'))
const labelStyles = stylesWith(String.raw`(?:[^()]|\([^()]{0,60}\)){1,160}`)
/** Up to 0.2.0, a label with brackets in the model's name was missed. */
const earlierStyles = stylesWith('[^)]{1,120}')

interface Label {
  role: Role
  rest: string
  generic: boolean
  /** The heading level, or 0. */
  level: number
  /** SpecStory's label, which is also a common heading in answers. */
  agent: boolean
  /** The time in the label's brackets. */
  time: number | undefined
}

const utcTime = /(\d{4}-\d\d-\d\d)[ _](\d\d)[:-](\d\d)(?:[:-](\d\d))?Z/
function utcTimeIn(text: string): number | undefined {
  const [, day, hour, minute, second = '00'] = utcTime.exec(text) ?? []
  return day ? time(`${day}T${hour}:${minute}:${second}Z`) : undefined
}

/** A heading without what copying from a page or a terminal adds to it, and without a remark after opencode's details. */
function tidyHeading(line: string): string {
  if (line.length > 300 || !(line.startsWith('#') || line.startsWith('\x1b'))) return line
  return stripVTControlCharacters(line)
    .replaceAll('\u00a0', ' ')
    .replace(/^(## Assistant \(.* · .*\)).*/, '$1')
}

function labelOf({ line: written, fenced }: MarkdownLine, style: RegExp): Label | undefined {
  const line = earlierStyles.includes(style) ? written : tidyHeading(written)
  const match = fenced ? null : style.exec(line)
  if (!match) return undefined
  const role = match[1] ? 'user' : match[2] ? 'system' : 'assistant'
  return {
    role,
    rest: line.slice(match[0].length),
    generic: genericLabel.test(line),
    level: line.search(/[^#]/),
    agent: /^\P{L}*agent/iu.test(line),
    time: utcTimeIn(match[0]),
  }
}

/** Each line's label. A line whose wording or heading level differs from the file's own labels is part of a message. */
function labelsOf(lines: readonly MarkdownLine[], style: RegExp): (Label | undefined)[] {
  const all = lines.map((line) => labelOf(line, style))
  const named = all.some((label) => label?.role === 'assistant' && !label.agent)
  const labels = all.map((label) => (named && label?.agent ? undefined : label))
  const user = labels.find((label) => label?.role === 'user')
  const answers = labels.filter((label) => label?.role === 'assistant')
  const alike = answers.filter((label) => label?.generic === user?.generic)
  const assistant = alike.find((label) => label?.level === user?.level) ?? alike[0] ?? answers[0]
  return labels.map((label) => {
    const usual = label?.role === 'assistant' ? assistant : user
    return label?.level === usual?.level && (!label?.generic || usual?.generic) ? label : undefined
  })
}

/** A transcript's first label comes within this many lines. Other documents may quote a dialogue further down. */
const PREAMBLE_LINES = 30

/** The first style that labels both sides. One file uses one style, so similar lines inside a message are text. */
function styleOf(lines: readonly MarkdownLine[]): RegExp | undefined {
  for (const first of lines.slice(0, PREAMBLE_LINES)) {
    const style = labelStyles.find((one) => labelOf(first, one)?.role === 'user')
    // SpecStory's label needs no answer, which may come only after a very long prompt.
    if (style && first.line.startsWith('_**User')) return style
    // A header such as `**User:** name` has no answer in its own style.
    if (style && withQuotedLabels(lines, style).lines.some((line) => isAnswerLabel(line, style))) return style
  }
  return styleFromOneSide(lines)
}

const isAnswerLabel = (line: MarkdownLine, style: RegExp): boolean =>
  labelOf(line, style)?.role === 'assistant' && !/^\W*model\W*:/i.test(line.line)

const withQuotedLabels = (lines: readonly MarkdownLine[], style: RegExp): ReturnType<typeof markQuotedLabels> =>
  markQuotedLabels(
    lines.map(({ line }) => line),
    (line) => style.test(tidyHeading(line)),
  )

/** The export of a long chat may start with an answer. Under an exporter's header, the other side may be beyond the sampled text. */
function styleFromOneSide(lines: readonly MarkdownLine[]): RegExp | undefined {
  const start = lines.slice(0, PREAMBLE_LINES)
  const header = start.map(({ line }) => line).join('\n')
  const isExport = isOpencodeExport(header) || isBrowserExport(header) || /^_Exported on .* from Cursor/m.test(header)
  return labelStyles.slice(0, 3).find((style) =>
    start.some((line) => {
      const label = labelOf(line, style)
      if (!label || label.rest.trim()) return false
      if (isExport) return true
      // Documents have headings such as “Model” and “Agent” too.
      if (label.role !== 'assistant' || /^\P{L}*(?:model|agent|ai)\b/iu.test(line.line) || copiedLabels(lines)) return false
      return lines.some((later) => {
        const other = labelOf(later, style)
        return other?.role === 'user' && other.level === label.level && other.generic === label.generic
      })
    }),
  )
}

/** Drops the rule that separates turns. */
const messageOf = ({ role, lines, time }: Turn): Message =>
  buildMessage(
    role,
    answerParts(
      lines
        .join('\n')
        .trim()
        .replace(/\n(?:---|\*\*\*)$/, '')
        .trim(),
    ),
    { time },
  )

function turnsOf(lines: readonly MarkdownLine[], style: RegExp): { before: string[]; turns: Turn[] } {
  const before: string[] = []
  const turns: Turn[] = []
  const labels = labelsOf(lines, style)
  for (const [at, line] of lines.entries()) {
    const label = labels[at]
    if (label) turns.push({ role: label.role, lines: [label.rest], time: label.time, at })
    else (turns.at(-1)?.lines ?? before).push(line.line)
  }
  return { before, turns }
}

/** Adds each message's line to `places`. */
export function transcriptOf(
  { before, turns }: { before: string[]; turns: Turn[] },
  places = new Map<Message, number | undefined>(),
): Conversation | undefined {
  const preamble = before.join('\n').trim()
  const heading = /^(?:#|title:) (.+)/m.exec(preamble)?.[1] ?? ''
  const messages = turns.map(messageOf)
  for (const [index, message] of messages.entries()) places.set(message, turns[index]?.at)
  const conversation = linearConversation(/ from Cursor\b/.test(preamble) ? 'cursor' : 'transcript', messages, {
    title: titleFromText(heading.replace(new RegExp(`\\(?${utcTime.source}\\)?\\s*$`), '')),
    created: dateIn(preamble),
    extra: preamble ? { preamble } : undefined,
  })
  if (conversation) put(conversation, 'created', conversation.created ?? utcTimeIn(heading))
  return conversation
}

/** Its older files have no header, but the same labels. */
const isSpecStory = (text: string): boolean => /Generated by SpecStory|^_\*\*User\*\*_\r?$/m.test(text.slice(0, 2000))
const linesOf = (text: string): MarkdownLine[] =>
  isSpecStory(text)
    ? specStoryLines(text.replace(/\r\n?/g, '\n'))
    : markdownLines(withLabelsOnOwnLines(text), { findsStray: true })

/** A copied page starts with its sidebar. */
const COPIED_PREAMBLE_LINES = 300
const copiedLabels = (lines: readonly MarkdownLine[]): SpeakerLabels | undefined =>
  knownLabels(
    lines.map(({ line, fenced }) => (fenced ? '' : line)),
    COPIED_PREAMBLE_LINES,
  )

async function readLabelled(
  text: string,
  lines: readonly MarkdownLine[],
  style: RegExp,
  context: FormatContext,
): Promise<Conversation | undefined> {
  const places = new Map<Message, number | undefined>()
  const marked = isSpecStory(text) ? { lines, doubts: 0 } : withQuotedLabels(lines, style)
  const conversation = transcriptOf(turnsOf(marked.lines, style), places)
  if (!conversation) return undefined
  const earlierStyle = earlierStyles[labelStyles.indexOf(style)] ?? style
  const earlier = [markdownLines(text), lines].flatMap((reading) => transcriptOf(turnsOf(reading, earlierStyle), places) ?? [])
  if (earlier.some(({ current }) => current !== conversation.current))
    await adoptStoredIds(conversation, earlier, places, context)
  addUnknown(conversation, { unclosedFences: marked.doubts })
  if (!isSpecStory(text)) {
    separateExported(conversation, text)
    return conversation
  }
  for (const message of conversation.messages) separateBlocks(message)
  showReplies(separateInjected(conversation))
  return conversation
}

/** A selection that starts in the first prompt lacks that prompt's hidden label. The other messages keep their ids. */
function addUnlabelledPrompt(conversation: Conversation, lines: readonly MarkdownLine[]): void {
  const [first] = conversation.messages
  const text = str(obj(conversation.extra?.['session'])?.['preamble'])
  if (first?.role !== 'assistant' || !text || !lines.some(({ line }) => isSiteAnswerLabel(line))) return
  first.parent = `${first.id}-prompt`
  conversation.messages.unshift(buildMessage('user', [{ type: 'text', text: withoutControls(text) }], { id: first.parent }))
}

export const markdown: Format = fileFormat({
  source: 'transcript',
  name: 'markdown',
  endings: ['.md', '.markdown', '.txt'],
  // The second speaker may come only after a very long first turn.
  readsFurther: (head) => head.split('\n', PREAMBLE_LINES).some((line) => labelStyles.some((style) => style.test(line))),
  matches(head) {
    const lines = linesOf(head)
    return (styleOf(lines) ?? copiedLabels(lines)) !== undefined
  },
  async *read(file, context) {
    const text = await markdownText(file, context.signal)
    const lines = linesOf(text)
    const style = styleOf(lines)
    const labels = style ? undefined : copiedLabels(lines)
    const conversation = style
      ? await readLabelled(text, lines, style, context)
      : labels && transcriptOf(copiedTurns(lines, labels))
    if (conversation && !style) separateExported(conversation, text)
    if (conversation) addUnlabelledPrompt(conversation, lines)
    yield conversation ?? { type: 'unreadable', ref: file.path, reason: importReason('file-unknown') }
  },
})

/** The creation date, unless it could be read in two ways. */
function dateIn(preamble: string): number | undefined {
  const date = parseWrittenTime(/^\*{0,2}(?:created|date)[:*" ]+([^"\n]+)/im.exec(preamble)?.[1] ?? '')
  return date?.order === 'ambiguous' ? undefined : date?.time
}

const logo = /^<img [^>\n]{0,200}pplx-full-logo.*/m

export const perplexity: Format = fileFormat({
  source: 'perplexity',
  endings: ['.md'],
  matches: (head) => logo.test(head.slice(0, 2000)),
  async *read(file, context) {
    const [preamble = '', ...body] = (await markdownText(file, context.signal)).split(logo)
    const turns: Turn[] = []
    let previous = '---'
    for (const { line, fenced } of markdownLines(body.join(''))) {
      // Answers have headings too. A question comes first or follows a rule.
      if (!fenced && previous === '---' && line.startsWith('# '))
        turns.push({ role: 'user', lines: [line.slice(2)] }, { role: 'assistant', lines: [] })
      else if (turns.length === 0 && line.trim()) turns.push({ role: 'assistant', lines: [line] })
      else if (!/^<div [^>]*>⁂<\/div>/.test(line)) turns.at(-1)?.lines.push(line)
      previous = line.trim() || previous
    }
    yield linearConversation('perplexity', turns.map(messageOf), { extra: preamble.trim() ? { preamble } : undefined })
  },
})
