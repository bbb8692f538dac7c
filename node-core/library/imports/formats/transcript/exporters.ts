/** Sets apart what exporting programs write into a Markdown turn beside its words: reasoning, tool calls and times. */
import type { Conversation, Message, Part, Source } from '../../../../contract/content.ts'
import { parseWrittenTime } from '../../reading/dates.ts'
import { showAnswers } from '../chatgpt/answers.ts'
import { parsedJson, put } from '../message-builders.ts'
import { removeStrayMarkers } from '../shared/stray-markers.ts'
import { addUnknown } from '../shared/unknown.ts'
import { copilotParts, isCopilotExport } from './copilot.ts'
import { isOpencodeExport, opencodeParts } from './opencode.ts'
import { separateSections, withUnclearSections } from './sections.ts'
import { showsSteps } from './step-signs.ts'

const thinking = String.raw`(?:Thought process|Thinking(?: steps| process)?|Thoughts?|(?:Thought|Worked|Reasoned) for [^\n]{1,30}|思考过程|已深度思考[^\n]{0,30})`
const thinkingTitle = new RegExp(String.raw`^[^\p{L}\n]{0,12}(?:!\w+\]-? )?${thinking}[*_.…\] ]*(?:[:：]|\n|$)`, 'iu')
const stepsEnding = /\n(?:- \*\*Done\*\*|(?:Thought|Worked|Reasoned) for .{1,30})$/
const timeLine = /^(?:> )?(\d[\d./ -]{5,12},? [^\n·]{0,4}\d[:.]\d\d[^\n·]{0,14}?)(?: · ([\w. -]{1,60}?))? *(?:\n+|$)/
const timeElement = /^<time datetime="([^"\n]{1,40})"[^<>\n]*>[^<>\n]*<\/time> *(?:\n+|$)/

const thinkingHeading = String.raw`#{2,6} (?:Thinking|Thought [Pp]rocess|Thinking [Pp]rocess|思考过程) *\n+`

/** A fenced block or a quotation, each with the headings before it, or an element that folds its content. */
const blocks = new RegExp(
  [
    String.raw`^${thinkingHeading}(?:(?<outer>\x60{4,})\w* *\n(?<thought>[\s\S]*?)(?:^\k<outer> *$|(?![\s\S]))|(?<quotedThought>>[\s\S]*?(?=\n(?!>)|(?![\s\S]))))`,
    String.raw`^(?:(?:\*\*(?<tool>[^*\n]+)\*\* *\n+)?\*(?<side>Request|Response)\* *\n+)?(?<fence>\x60{3,})(?<language>[^\x60\n]*)\n(?<code>[\s\S]*?)(?:^\k<fence> *$|(?![\s\S]))`,
    String.raw`(?<quote>^>[\s\S]*?(?=\n(?!>)|(?![\s\S])))`,
    String.raw`^<(?<tag>details|think|thinking|tool-use)\b(?<attributes>(?:"[^"]{0,1000000}"|[^<>\n"]){0,500})>\s*(?:<summary>(?<summary>[^\n]{0,300}?)<\/summary>)?(?<folded>[\s\S]*?)(?:<\/\k<tag>>|(?![\s\S]))`,
  ].join('|'),
  'gm',
)

const agentHeaders: readonly (readonly [Source, RegExp])[] = [
  ['codex', /^\s*# Codex conversation *$/m],
  ['gemini-cli', /^## USER 🧑‍💻/mu],
]
/** The agent program whose own Markdown export the text is. */
export const agentIn = (text: string): Source | undefined =>
  agentHeaders.find(([, header]) => header.exec(text.slice(0, 100))?.index === 0)?.[0]

type Groups = Partial<Record<string, string>>

/** A call that is written as one line, such as “Create File: notes.md”. */
const callSummary = /^[A-Z][a-z]+(?: [A-Z][a-z]+){0,3}: .*$/

/** `previous`: the step just before this block, with no text between them. */
function fencedPart({ tool, side, fence, language = '', code = '' }: Groups, previous: Part | undefined): Part | undefined {
  const text = code.trim()
  // Answers about an API have the same headings, but not the exporter's longer fence.
  if (tool && side === 'Request' && (fence !== '```' || /^[a-z_]+$/.test(tool)))
    return { type: 'tool-call', name: tool, input: parsedJson(text) }
  if (side && (fence !== '```' || previous?.type === 'tool-call')) return { type: 'tool-result', text }
  if (/^(?:thinking|thoughts?|reasoning)$/.test(language)) return { type: 'reasoning', text }
  if (!/^(?:plaintext|text|) *$/.test(language)) return undefined
  if (thinkingTitle.test(text)) return { type: 'reasoning', text }
  if (fence === '```') return undefined
  // A search has one block for each result, and a heading only before the first.
  const isStep = language.trim() === 'plaintext' && (previous?.type === 'tool-result' || callSummary.test(text))
  return isStep || /^(?:Tool|Web Search):/.test(text) ? { type: 'tool-result', text } : undefined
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

function foldedPart({ tag, attributes = '', summary = '', folded = '' }: Groups): Part | undefined {
  const title = summary.replace(/<[^<>]*>/g, '').trim()
  // Open WebUI names the kind of step, and keeps a tool's input and result in attributes.
  const kind = /^ type="(\w+)"/.exec(attributes)?.[1]
  if (kind === 'tool_calls' || kind === 'code_interpreter')
    return { type: 'tool-result', name: title, text: `${attributes}\n${folded}`.trim() }
  if (tag === 'tool-use') return { type: 'tool-result', text: folded.trim() }
  if (
    tag !== 'details' ||
    kind === 'reasoning' ||
    thinkingTitle.test(title) ||
    /^\P{L}*(?:Reasoning|Thinking)(?: \(.*\))?$/iu.test(title)
  )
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

function browserParts(original: Part, isExporter: boolean): Part[] {
  if (original.type !== 'text') return [original]
  const answer = original.text
  const parts: Part[] = []
  let from = 0
  const addText = (text: string): unknown => text.trim() && parts.push({ type: 'text', text: text.trim() })
  for (const { 0: whole, index, groups = {} } of answer.matchAll(blocks)) {
    const part = blockPart(groups, isExporter && index === 0, answer.slice(from, index).trim() ? undefined : parts.at(-1))
    if (!part) continue
    addText(answer.slice(from, index))
    parts.push(part)
    from = index + whole.length
  }
  if (from === 0) return [original]
  addText(answer.slice(from))
  return parts
}

/** The ChatGPT Exporter script writes a tool as a speaker, so its output ends the turn before it. */
function pluginParts(part: Part): Part[] {
  const at = part.type === 'text' ? part.text.search(/^#### Plugin(?: \([\w.-]{1,100}\))?: *$/m) : -1
  if (part.type !== 'text' || at < 0) return [part]
  const [own, output] = [part.text.slice(0, at).trim(), part.text.slice(at)]
  return [...(own ? [{ ...part, text: own }] : []), { type: 'tool-result', text: output }]
}

/** Moves each turn's first line into its time. If no date settles the order of day and month, it is only kept in `extra`. */
function takeTimes(messages: readonly Message[], isExporter: boolean): void {
  const dated = messages.flatMap((message) => {
    const [part] = message.parts
    if (part?.type !== 'text') return []
    const [line = '', written = '', model] = timeLine.exec(part.text) ?? timeElement.exec(part.text) ?? []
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
export function separateExported(conversation: Conversation, text: string, level: string | undefined): void {
  const { messages } = conversation
  const [isOpencode, isExporter] = [isOpencodeExport(text), isBrowserExport(text)]
  removeStrayMarkers(conversation)
  takeTimes(messages, isExporter)
  put(conversation, 'created', conversation.created ?? messages[0]?.time)
  if (isCopilotExport(text))
    for (const message of messages)
      message.parts = message.parts.flatMap((part) => (part.type === 'text' ? copilotParts(part.text) : part))
  const guessed = new Set<Message>()
  const hasPlugins = /^#### You: *$/m.test(text)
  for (const message of messages) {
    if (hasPlugins) message.parts = message.parts.flatMap(pluginParts)
    if (isOpencode && message.role === 'assistant')
      message.parts = message.parts.flatMap((part) =>
        part.type === 'text' ? opencodeParts(part.text, () => guessed.add(message)) : part,
      )
  }
  const findSections = isOpencode || agentIn(text) ? separateSections : withUnclearSections
  for (const message of level && !isExporter ? findSections(conversation, level) : []) guessed.add(message)
  separateSteps(conversation, isExporter, guessed)
  showAnswers(conversation)
}

/** Sets apart the known layouts of steps, and counts the messages that may hold others. Call it after the ids are made. */
export function separateSteps(conversation: Conversation, isExporter = false, guessed?: ReadonlySet<Message>): void {
  const { messages } = conversation
  for (const message of messages.filter(({ role }) => role === 'assistant'))
    message.parts = message.parts.flatMap((part) => browserParts(part, isExporter))
  // These exporters write steps as a leading quotation, under a summary that can be any sentence, or in a longer fence.
  const hasUntitledStep = ({ role, parts }: Message): boolean =>
    role === 'assistant' &&
    parts.some((part) => part.type === 'text' && ((isExporter && part.text.startsWith('>')) || /^`{4}plaintext/m.test(part.text)))
  const unclear = messages.filter((message) => guessed?.has(message) || hasUntitledStep(message) || showsSteps(message))
  addUnknown(conversation, { unclearReasoning: unclear.length })
}
