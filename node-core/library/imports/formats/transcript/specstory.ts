/** SpecStory writes tool calls and reasoning into an answer's Markdown, as HTML blocks. */
import type { Conversation, Message, Part } from '../../../../contract/content.ts'
import type { FormatContext } from '../format.ts'
import { type MarkdownLine, markdownLines } from '../shared/markdown-lines.ts'

const opensTool = /^\s*<tool-use[ >]/
/** Its label, which no message holds by chance. */
const label = /^_\*\*(?:User|Agent|Assistant)(?: \([^\n]{1,200}\))?\*\*_\s*$/

/** SpecStory cuts tool output short, fences included. So a fence never reaches past a tool block or into the next turn. */
export function specStoryLines(markdown: string): MarkdownLine[] {
  const sections: string[][] = [[]]
  let previous = ''
  let inTool = false
  const lines = markdown.split('\n')
  const lastClose = lines.findLastIndex((line) => line.includes('</tool-use>'))
  for (const [at, line] of lines.entries()) {
    const startsTool: boolean = !inTool && opensTool.test(line) && at <= lastClose
    // A tool may print another transcript, whose labels are not turns. Its block then closes before another opens.
    const startsTurn: boolean = label.test(line) && previous === '---' && !(inTool && closesFirst(lines, at))
    if (startsTool || startsTurn) sections.push([])
    inTool = startsTool || (inTool && !startsTurn)
    sections.at(-1)?.push(line)
    if (inTool && line.includes('</tool-use>')) {
      inTool = false
      sections.push([])
    }
    previous = line.trim() || previous
  }
  return sections
    .filter((section) => section.length > 0)
    .flatMap((section) =>
      opensTool.test(section[0] ?? '') ? section.map((line) => ({ line, fenced: true })) : markdownLines(section.join('\n')),
    )
}

/** Lines that are searched for the end of a tool block. */
const LOOK_AHEAD = 2000
const closesFirst = (lines: readonly string[], from: number): boolean =>
  lines
    .slice(from, from + LOOK_AHEAD)
    .find((line) => line.includes('tool-use'))
    ?.includes('</tool-use>') ?? false

/** A block that is never closed reaches to the end of its message. */
const block = /^[ \t]*<(tool-use|think)(?=[ >])([^>\n]{0,500})>([\s\S]*?)(?:<\/\1>|(?![\s\S]))/gm
const summary = /<summary>([^\n]{0,2000}?)<\/summary>/

function partsOf(text: string): Part[] {
  const parts: Part[] = []
  const keep = (own: string): void => {
    const trimmed = own
      .trim()
      .replace(/^---$|^---\n|\n---$/g, '')
      .trim()
    if (trimmed) parts.push({ type: 'text', text: trimmed })
  }
  let at = 0
  for (const { 0: whole, 1: tag, 2: attributes = '', 3: inside = '', index } of text.matchAll(block)) {
    keep(text.slice(at, index))
    at = index + whole.length
    const body = inside
      .replace(summary, '')
      .replace(/^\s*<details>|<\/details>\s*$/g, '')
      .trim()
    if (tag === 'think') parts.push({ type: 'reasoning', text: body })
    else {
      const name = /data-tool-name="([^"]+)"/.exec(attributes)?.[1] ?? 'tool'
      parts.push({ type: 'tool-call', name, input: summary.exec(inside)?.[1] ?? '' }, { type: 'tool-result', text: body })
    }
  }
  if (at === 0) return [{ type: 'text', text }]
  keep(text.slice(at))
  return parts
}

/** Call it after the ids are made, which stay those of the unchanged text. */
export function separateBlocks(message: Message): void {
  if (message.role !== 'assistant') return
  message.parts = message.parts.flatMap((part) => (part.type === 'text' ? partsOf(part.text) : part))
}

/**
 * Earlier releases missed the labels after a stray fence, and ids are made from the text. If such a reading is stored, its key
 * and ids are taken over, so that it is repaired in place. `places` holds each message's line, in both readings.
 */
export async function adoptStoredIds(
  conversation: Conversation,
  earlier: Conversation,
  places: ReadonlyMap<Message, number | undefined>,
  context: FormatContext,
): Promise<void> {
  const stored = await context.thread?.(earlier.source, earlier.key)
  if (!stored) return
  const ids = new Set(stored.messages.map(({ id }) => id))
  const byPlace = new Map(earlier.messages.filter(({ id }) => ids.has(id)).map((message) => [places.get(message), message.id]))
  conversation.key = earlier.key
  for (const [at, message] of conversation.messages.entries()) {
    message.id = byPlace.get(places.get(message)) ?? message.id
    message.parent = conversation.messages[at - 1]?.id ?? null
    conversation.current = message.id
  }
}
