/** The check after every reader: did the source's words reach the conversation? */
import type { Conversation, Json, Message, Part } from '../../contract/content.ts'
import { type ImportReason, importReason } from '../../contract/library/import-reasons.ts'
import { exampleOf } from '../../text/speaker-labels.ts'
import { str } from './formats/fields.ts'

/** Less text than this, in characters or as a share of the conversation, is a header or a notice. */
const MUCH = { characters: 200, share: 0.1 }
const MIN_SENTENCE_LENGTH = 40
const MAX_DEPTH = 8
/** Readers keep these in `extra` on purpose: copies, settings, sources, tools' data and what programs add to a prompt. */
const keptApart =
  /written|inject|rendered|around|html|meta|search|source|cit|refer|result|snippet|attach|file|tool|context|system|prompt|instruct|setting|config|param|summar|title|descri|follow|suggest|status|error|signature|encrypted|thought|think|reason|block|usage/i

function isSentence(line: string): boolean {
  if (line.length < MIN_SENTENCE_LENGTH) return false
  // A line that is only a link belongs to a page's navigation, such as its list of other chats.
  if (/^[-* ]{0,4}\[[^\]]{0,300}\]\(\S+\)$/.test(line)) return false
  const start = line.slice(0, 300)
  return start.split(/\p{L},? (?=\p{L})/u, 6).length === 6 || /[\p{Script=Han}\p{Script=Hiragana}\p{Script=Thai}]{6}/u.test(start)
}

/** A line's first and last letters, which survive the removal of a label, a quotation mark or a citation. */
function endsOf(line: string): [string, string] {
  const letters = (text: string): string => text.replace(/\P{L}+/gu, '')
  const start = letters(line.slice(0, 120))
  return [start.slice(0, 20), (line.length > 120 ? letters(line.slice(-120)) : start).slice(-20)]
}

/** Claude Code logs a copy of each request to the model. */
const isRequestCopy = (value: object): boolean =>
  'type' in value && typeof value.type === 'string' && value.type.startsWith('api-request')

function* stringsIn(value: unknown, skipped?: RegExp, depth = 0): Generator<string> {
  if (typeof value === 'string') yield value
  else if (typeof value === 'object' && value !== null && depth < MAX_DEPTH && !isRequestCopy(value))
    for (const [name, inner] of Object.entries(value)) if (!skipped?.test(name)) yield* stringsIn(inner, skipped, depth + 1)
}

/** The size of the long strings in `extra`. It runs on every message, so it allocates nothing. */
function sizeOf(value: Json | undefined, depth = 0): number {
  if (typeof value === 'string') return value.length >= MIN_SENTENCE_LENGTH ? value.length : 0
  if (typeof value !== 'object' || value === null || depth >= MAX_DEPTH) return 0
  let size = 0
  for (const name in value) {
    const inner = (value as Record<string, Json>)[name]
    if ((typeof inner === 'object' || typeof inner === 'string') && !keptApart.test(name)) size += sizeOf(inner, depth + 1)
  }
  return size
}

const isSpoken = ({ role, hidden, folded }: Message): boolean => (role === 'user' || role === 'assistant') && !hidden && !folded
/** Steps only repeat a part's text. */
const withoutSteps = (part: Part): object => (part.steps ? { ...part, steps: undefined } : part)
const textOf = (part: Part): string => ('text' in part ? (part.text ?? '') : '')

function placedLines(messages: readonly Message[]): Set<string> {
  const lines = new Set<string>()
  for (const { parts, extra } of messages)
    for (const text of stringsIn([parts.map(withoutSteps), extra?.['around'], extra?.['written'], extra?.['injected']]))
      for (const line of text.split('\n')) if (line.length >= 10) lines.add(line)
  return lines
}

/** A reader of JSON keeps what it did not place in `extra`, so that is compared. A reader of text gives its source. */
function textLost({ messages }: Conversation, sourceText: string | undefined): ImportReason | undefined {
  let [placed, kept] = [0, sourceText?.length ?? 0]
  for (const message of messages) {
    for (const part of message.parts) placed += textOf(part).length
    if (sourceText === undefined && isSpoken(message)) kept += sizeOf(message.extra)
  }
  const much = Math.max(MUCH.characters, MUCH.share * placed)
  if (kept < much) return undefined
  const sources =
    sourceText === undefined
      ? messages.flatMap((message, at) =>
          isSpoken(message) ? { at, lines: [...stringsIn(message.extra, keptApart)].join('\n').split('\n') } : [],
        )
      : [{ at: undefined, lines: sourceText.split('\n') }]
  let lost = sources.flatMap(({ at, lines }) =>
    lines.flatMap((text, index) => (text.length < MIN_SENTENCE_LENGTH ? [] : { text, line: index + 1, message: at })),
  )
  const sizeOfLost = (): number => lost.reduce((sum, { text }) => sum + text.length, 0)
  // Comparing by ends is slow, and lines that are kept as they are do not need it.
  const lines = placedLines(messages)
  lost = lost.filter(({ text }) => !lines.has(text) && isSentence(text))
  if (sizeOfLost() < much) return undefined
  const unplaced = new Set(lost.flatMap(({ text }) => endsOf(text)))
  for (const line of lines) for (const end of endsOf(line)) unplaced.delete(end)
  lost = lost.filter(({ text }) => endsOf(text).every((end) => unplaced.has(end)))
  const [first, characters] = [lost[0], sizeOfLost()]
  if (!first || characters < much) return undefined
  const [{ line, message }, example] = [first, exampleOf(first.text)]
  return message === undefined
    ? importReason('text-lost', { characters, line, example })
    : importReason('fields-lost', { characters, message: message + 1, example })
}

const isContent = (part: Part): boolean =>
  part.type === 'text' ? part.text.trim() !== '' : part.type !== 'reasoning' && part.type !== 'unknown'

/** Finds the prompts that have an answer with nothing in it. Reasoning alone is no answer. */
function answersEmpty(path: readonly Message[]): ImportReason | undefined {
  const empty = new Map<Message | undefined, number>()
  let prompt: Message | undefined
  let isAnswered = false
  for (const [at, message] of path.entries())
    if (message.role === 'user' && isSpoken(message)) [prompt, isAnswered] = [message, false]
    else if (message.role === 'user' || message.role === 'system' || isAnswered) continue
    else if (message.parts.some(isContent)) {
      isAnswered = true
      empty.delete(prompt)
    } else if (isSpoken(message) && !empty.has(prompt)) empty.set(prompt, at)
  const [first] = empty
  if (!first) return undefined
  const example = exampleOf(str(first[0]?.parts.map(textOf).find(Boolean)) ?? '')
  return importReason('answer-empty', { count: empty.size, message: first[1] + 1, example })
}

/** `path`: the active branch. `sourceText`: the whole text, if the conversation was read from one. */
export const lossesIn = (conversation: Conversation, path: readonly Message[], sourceText?: string): ImportReason[] =>
  [answersEmpty(path), textLost(conversation, sourceText)].filter((reason) => reason !== undefined)
