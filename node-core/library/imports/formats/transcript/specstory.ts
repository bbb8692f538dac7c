/** SpecStory writes tool calls, reasoning and subagents' messages into an answer's Markdown. This sets them apart. */

import type { Message, Part, Source } from '../../../../contract/content.ts'
import { type MarkdownLine, markdownLines } from '../../../../text/markdown-lines.ts'
import { lookUp } from '../fields.ts'
import { isRefusal } from '../shared/replies.ts'

/** A speaker's label, which no message holds by chance. Older versions continue an answer under an empty one. */
const label = /^_\*\*(?:(?:User|Agent|Assistant)(?: - sidechain)?(?: \([^\n]{1,200}\))?)?\*\*_\s*$/
const subagentLabel = /^_\*\*\w+ - sidechain/
const opening = /^\s*<(tool-use|think)[ >]/
const closing = /^\s*(?:<\/details>\s*)?<\/tool-use>\s*$/
/** Older versions have no `<tool-use>` around a tool's details. */
const bareDetails = /^\s*<details>\s*<summary>(?:Tool use:|Listed |Searched |Grep |(?:Read|Edit) file:)/
/** The oldest have no tags at all. The call then fills the section between two rules. */
const bareCall = /^(?:Tool use: \*\*|Read file: )/
const summary = /<summary>([^\n]{0,2000}?)<\/summary>/

const agents: Readonly<Record<string, Source>> = {
  cursor: 'cursor',
  claude: 'claude-code',
  codex: 'codex',
  gemini: 'gemini-cli',
  factory: 'droid',
  droid: 'droid',
  vscode: 'github-copilot',
  copilot: 'github-copilot',
  antigravity: 'antigravity',
}
/** The program that the header names. */
export const specStoryAgent = (header: string): Source | undefined =>
  lookUp(agents, /^<!-- (\w+)[\w -]{0,30} Session /m.exec(header)?.[1]?.toLowerCase())

interface Section {
  /** The tag of a block. Undefined for other text. */
  tag?: string
  lines: string[]
}

/** The last line of each tool block, by its first. Blocks nest when a tool prints another transcript. */
function toolBlockEnds(lines: readonly string[]): Map<number, number> {
  const ends = new Map<number, number>()
  const open: number[] = []
  for (const [at, line] of lines.entries()) {
    if (opening.exec(line)?.[1] === 'tool-use' && !line.includes('</tool-use>')) open.push(at)
    else if (closing.test(line)) ends.set(open.pop() ?? -1, at)
  }
  return ends
}

/** Splits at blocks and labels. A block that is never closed ends before the next label. */
function sectionsOf(markdown: string): Section[] {
  const lines = markdown.split('\n')
  const ends = toolBlockEnds(lines)
  function endOf(start: number, tag: string): number {
    let end = start
    while (end + 1 < lines.length && !lines[end]?.includes(`</${tag}>`) && !label.test(lines[end + 1] ?? '')) end++
    return end
  }
  const sections: Section[] = []
  let previous = ''
  for (let at = 0; at < lines.length; at++) {
    const line = lines[at] ?? ''
    const tag = opening.exec(line)?.[1] ?? (line.trim() && bareDetails.test(line + lines[at + 1]) ? 'details' : undefined)
    const last = sections.at(-1)
    if (tag) {
      const end = ends.get(at) ?? endOf(at, tag)
      sections.push({ tag, lines: lines.slice(at, end + 1) })
      at = end
    } else if (!last || last.tag || (label.test(line) && previous === '---')) sections.push({ lines: [line] })
    else last.lines.push(line)
    previous = line.trim() || previous
  }
  return sections
}

/** SpecStory cuts tool output short, fences included. So a fence never reaches past a block or into the next turn. */
export const specStoryLines = (markdown: string): MarkdownLine[] =>
  sectionsOf(markdown).flatMap(({ tag, lines }) =>
    tag ? lines.map((line) => ({ line, fenced: true })) : markdownLines(lines.join('\n')),
  )

const bodyOf = (inside: string): string =>
  inside
    .replace(summary, '')
    .trim()
    .replace(/^<details>|<\/details>$/g, '')
    .trim()

function toolRun(heading: string, body: string, name = /^Tool use: \*\*([^*]+)/.exec(heading)?.[1] ?? 'tool'): Part[] {
  const questions = /^AskUser/.test(name) ? body.match(/(?<=^\*\*).+(?=\*\*$)/gm) : null
  const call: Part = { type: 'tool-call', name, input: questions ? { question: questions.join('\n\n') } : heading }
  // The input comes first, and the result is the last fenced text.
  const at = body.lastIndexOf('```text\n')
  const result = body.slice(at + '```text\n'.length).replace(/\n```$/, '')
  if (at < 0 || !isRefusal(result)) return [call, { type: 'tool-result', text: body }]
  return [
    { ...call, input: `${heading}\n${body.slice(0, at)}`.trim() },
    { type: 'tool-result', text: result, error: true },
  ]
}

const trimRules = (text: string): string =>
  text
    .trim()
    .replace(/^---$|^---\n|\n---$/g, '')
    .trim()

function textParts(text: string): Part[] {
  const pieces = [{ isCall: false, text: '' }]
  let startsSection = true
  for (const { line, fenced } of markdownLines(text)) {
    const isLabel = !fenced && line.trim() === '_****_'
    const isRule = !fenced && line.trim() === '---'
    const isCall = startsSection && bareCall.test(line)
    const last = pieces.at(-1)
    if (!last || isLabel || isCall || (isRule && last.isCall)) pieces.push({ isCall, text: isCall ? line : '' })
    else last.text += `\n${line}`
    if (line.trim()) startsSection = isLabel || isRule
  }
  return pieces.flatMap((piece): Part[] => {
    const own = trimRules(piece.text)
    const [heading = ''] = own.split('\n', 1)
    if (piece.isCall) return toolRun(heading, own.slice(heading.length).trim())
    return own ? [{ type: 'text', text: own }] : []
  })
}

function sectionParts({ tag, lines }: Section): Part[] {
  const text = lines.join('\n')
  if (!tag) return textParts(text)
  const start = text.indexOf('>') + 1
  const end = lines.at(-1)?.includes(`</${tag}>`) ? text.lastIndexOf(`</${tag}>`) : text.length
  const inside = text.slice(start, end)
  const after = textParts(text.slice(end + `</${tag}>`.length))
  if (tag === 'think') return [{ type: 'reasoning', text: bodyOf(inside) }, ...after]
  const name = /data-tool-name="([^"]+)"/.exec(text.slice(0, start))?.[1]
  return [...toolRun(summary.exec(inside)?.[1] ?? '', bodyOf(inside), name), ...after]
}

function partsOf(text: string, isAnswer: boolean): Part[] {
  const lines = text.split('\n')
  const at = specStoryLines(text).findIndex(({ line, fenced }) => !fenced && subagentLabel.test(line))
  const own = at < 0 ? text : trimRules(lines.slice(0, at).join('\n'))
  const parts: Part[] = isAnswer ? sectionsOf(own).flatMap(sectionParts) : [{ type: 'text', text: own }]
  if (at >= 0) return [...parts, { type: 'tool-result', name: 'subagent', text: lines.slice(at).join('\n') }]
  // Plain text keeps its rules, so that its units stay those that are stored.
  return parts.every(({ type }) => type === 'text') && !text.includes('_****_') ? [{ type: 'text', text }] : parts
}

/** Call it after the ids are made, which stay those of the unchanged text. */
export function separateBlocks(message: Message): void {
  message.parts = message.parts.flatMap((part) => {
    if (part.type === 'reasoning') return { ...part, text: bodyOf(part.text) }
    return part.type === 'text' ? partsOf(part.text, message.role === 'assistant') : part
  })
}
