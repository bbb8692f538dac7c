/** Sets apart what exporting programs write into a Markdown turn beside its words: reasoning, tool calls, times and a footer. */
import type { Conversation, Message, Part } from '../../../../contract/content.ts'
import { parseWrittenTime } from '../../reading/dates.ts'
import { showAnswers } from '../chatgpt/answers.ts'
import { parsedJson, put } from '../message-builders.ts'
import { addUnknown } from '../shared/unknown.ts'
import { copilotParts, isCopilotExport } from './copilot.ts'
import { isOpencodeExport, opencodeParts } from './opencode.ts'
import { showsSteps } from './step-signs.ts'

const thinking = String.raw`(?:Thought process|Thinking(?: steps| process)?|Thoughts?|(?:Thought|Worked|Reasoned) for [^\n]{1,30}|思考过程|已深度思考[^\n]{0,30})`
const thinkingTitle = new RegExp(String.raw`^[^\p{L}\n]{0,12}(?:!\w+\]-? )?${thinking}[*_.… ]*(?:[:：]|\n|$)`, 'iu')
const stepsEnding = /\n(?:- \*\*Done\*\*|(?:Thought|Worked|Reasoned) for .{1,30})$/
const timeLine = /^(?:> )?(\d[\d./ -]{5,12},? [^\n·]{0,4}\d[:.]\d\d[^\n·]{0,14}?)(?: · ([\w. -]{1,60}?))? *(?:\n+|$)/
const footer = /\n(?:--- *\n+)?Powered by \[[^\]\n]{1,40}Exporter\]\([^)\n]*\)$/

const thinkingHeading = String.raw`#{2,6} (?:Thinking|Thought [Pp]rocess|Thinking [Pp]rocess|思考过程) *\n+`

/** A fenced block or a quotation, each with the headings before it, or an element that folds its content. */
const blocks = new RegExp(
  [
    String.raw`^${thinkingHeading}(?:(?<outer>\x60{4,})\w* *\n(?<thought>[\s\S]*?)(?:^\k<outer> *$|(?![\s\S]))|(?<quotedThought>>[\s\S]*?(?=\n(?!>)|(?![\s\S]))))`,
    String.raw`^(?:(?:\*\*(?<tool>[^*\n]+)\*\* *\n+)?\*(?<side>Request|Response)\* *\n+)?(?<fence>\x60{3,})(?<language>[^\x60\n]*)\n(?<code>[\s\S]*?)(?:^\k<fence> *$|(?![\s\S]))`,
    String.raw`(?<quote>^>[\s\S]*?(?=\n(?!>)|(?![\s\S])))`,
    String.raw`^<(?<tag>details|think|thinking|tool-use)\b[^<>\n]*>\s*(?:<summary>(?<summary>[^\n]{0,300}?)<\/summary>)?(?<folded>[\s\S]*?)(?:<\/\k<tag>>|(?![\s\S]))`,
  ].join('|'),
  'gm',
)

type Groups = Partial<Record<string, string>>

function fencedPart({ tool, side, fence, language = '', code = '' }: Groups, previous: Part | undefined): Part | undefined {
  const text = code.trim()
  // Answers about an API have the same headings, but not the exporter's longer fence.
  if (tool && side === 'Request' && (fence !== '```' || /^[a-z_]+$/.test(tool)))
    return { type: 'tool-call', name: tool, input: parsedJson(text) }
  if (side && (fence !== '```' || previous?.type === 'tool-call')) return { type: 'tool-result', text }
  if (/^(?:thinking|thoughts?|reasoning)$/.test(language)) return { type: 'reasoning', text }
  if (!/^(?:plaintext|text|) *$/.test(language)) return undefined
  if (thinkingTitle.test(text)) return { type: 'reasoning', text }
  return fence !== '```' && /^(?:Tool|Web Search):/.test(text) ? { type: 'tool-result', text } : undefined
}

/** `leads`: the quotation opens an answer in a browser exporter's file, where steps have a summary in any language. */
function quotedPart(quote: string, leads: boolean): Part | undefined {
  const text = quote
    .replace(/^> ?/gm, '')
    .replace(/(?<! ) +$/gm, '')
    .trim()
  const isSteps = thinkingTitle.test(text) || stepsEnding.test(text) || (leads && /^(?:\*\*.+\*\*\n\n|[^#\n].*\n\n- )/.test(text))
  return isSteps ? { type: 'reasoning', text } : undefined
}

function foldedPart({ tag, summary = '', folded = '' }: Groups): Part | undefined {
  const title = summary.replace(/<[^<>]*>/g, '').trim()
  if (tag === 'tool-use') return { type: 'tool-result', text: folded.trim() }
  if (tag !== 'details' || thinkingTitle.test(title) || /^\P{L}*(?:Reasoning|Thinking)(?: \(.*\))?$/iu.test(title))
    return { type: 'reasoning', text: folded.trim() }
  return /^\P{L}*Tool(?::| (?:use|call|result|output))/iu.test(title)
    ? { type: 'tool-result', name: title, text: folded.trim() }
    : undefined
}

function blockPart(groups: Groups, leads: boolean, previous: Part | undefined): Part | undefined {
  const thought = groups['thought'] ?? groups['quotedThought']?.replace(/^> ?/gm, '')
  if (thought !== undefined) return { type: 'reasoning', text: thought.trim() }
  if (groups['quote']) return quotedPart(groups['quote'], leads)
  return groups['tag'] ? foldedPart(groups) : fencedPart(groups, previous)
}

function browserParts(answer: string, isExporter: boolean): Part[] {
  const parts: Part[] = []
  let from = 0
  const addText = (text: string): unknown => text.trim() && parts.push({ type: 'text', text: text.trim() })
  for (const { 0: whole, index, groups = {} } of answer.matchAll(blocks)) {
    const part = blockPart(groups, isExporter && index === 0, parts.at(-1))
    if (!part) continue
    addText(answer.slice(from, index))
    parts.push(part)
    from = index + whole.length
  }
  if (from === 0) return [{ type: 'text', text: answer }]
  addText(answer.slice(from))
  return parts
}

/** Moves each turn's first line into its time. If no date settles the order of day and month, it is only kept in `extra`. */
function takeTimes(messages: readonly Message[], isExporter: boolean): void {
  const dated = messages.flatMap((message) => {
    const [part] = message.parts
    if (part?.type !== 'text') return []
    const [line = '', written = '', model] = timeLine.exec(part.text) ?? []
    const parsed = parseWrittenTime(written)
    return parsed ? { message, part, line, written, model, order: parsed.order } : []
  })
  // A prompt may start with a line of a log.
  if (!isExporter && dated.length < messages.length) return
  const proven = dated.map(({ order }) => order).find((order) => order === 'day-first' || order === 'month-first')
  for (const { message, part, line, written, model, order } of dated) {
    part.text = part.text.slice(line.length)
    put(message, 'model', model)
    if (order === 'ambiguous' && !proven) message.extra = { ...message.extra, time: written }
    else put(message, 'time', parseWrittenTime(written, proven)?.time)
  }
}

export const isBrowserExport = (text: string): boolean => /^\*\*Exported:\*\* /m.test(text.slice(0, 2000))

/** Call it after the ids are made, which stay those of the unchanged text. `text` is the whole file. */
export function separateExported(conversation: Conversation, text: string): void {
  const { messages } = conversation
  const [isOpencode, isExporter] = [isOpencodeExport(text), isBrowserExport(text)]
  const last = messages.at(-1)?.parts.at(-1)
  if (last?.type === 'text') last.text = last.text.replace(footer, '').trimEnd()
  takeTimes(messages, isExporter)
  put(conversation, 'created', conversation.created ?? messages[0]?.time)
  if (isCopilotExport(text))
    for (const message of messages)
      message.parts = message.parts.flatMap((part) => (part.type === 'text' ? copilotParts(part.text) : part))
  const guessed = new Set<Message>()
  for (const message of messages.filter(({ role }) => role === 'assistant'))
    message.parts = message.parts
      .flatMap((part) => (part.type === 'text' && isOpencode ? opencodeParts(part.text, () => guessed.add(message)) : part))
      .flatMap((part) => (part.type === 'text' ? browserParts(part.text, isExporter) : part))
  // These exporters write steps as a leading quotation, under a summary that can be any sentence.
  const opensWithQuote = ({ role, parts }: Message): boolean =>
    isExporter && role === 'assistant' && parts.some((part) => part.type === 'text' && part.text.startsWith('>'))
  const unclear = messages.filter((message) => guessed.has(message) || opensWithQuote(message) || showsSteps(message))
  addUnknown(conversation, { unclearReasoning: unclear.length })
  showAnswers(conversation)
}
