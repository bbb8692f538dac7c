/**
 * Recognises what VIVIM told an agent, when it comes back in that agent's transcript. It is a copy of other conversations, so it
 * is not indexed, recalled or shared.
 */

/** The first and last line of the brief. Stored transcripts hold them, so they never change. */
export const briefMarks = { start: '<vivim-recall>', end: '</vivim-recall>' } as const
/** The error message puts this text before its list of projects. */
export const projectsMark = 'VIVIM has these projects:'

/** The fields of a message's part that are read here. */
interface AnyPart {
  readonly type: string
  readonly text?: string | undefined
  readonly name?: string | undefined
  readonly id?: string | undefined
  readonly input?: unknown
  readonly steps?: readonly { readonly kind: string; readonly command?: string }[] | undefined
}
export interface RecalledRange {
  readonly start: number
  readonly end: number
}

/** Programs cut long results at the end or in the middle, so the start is enough. */
const RESULT_START = 16_384
/** The fields of a reply from the MCP tools of any release. A program may indent that JSON, or quote it again. */
const toolReply =
  /"(?:(?:conversation|post)\\*": ?\\*"[a-z2-7]{26}\\*",[\s\\n]*"(?:title|kind|author|answers)|unit\\*": ?\\*"[a-z2-7]{26}-|kind\\*": ?\\*"note\\*",[\s\\n]*"role)/
const mcpTool = /(?:^|[^a-z])vivim(?:[^a-z]|$)/i
/** The `vivim` command, as opposed to a folder or a word of that name. */
const vivimCommand =
  /(?:^|[\n;&|(`]|\b(?:npx|node|run) | -(?:s|l?c) )[ "']*(?:[^\s;&|]*[/\\])?vivim(?:-desktop|\.js|\.cmd)?["']? +[a-z-]/
/** Gemini CLI escapes the angle brackets in a hook's output. */
const spellings = [briefMarks, { start: '&lt;vivim-recall&gt;', end: '&lt;/vivim-recall&gt;' }].map((marks) => ({
  ...marks,
  firstLine: new RegExp(String.raw`${marks.start}(?:\r?\n|\\+n)`),
}))
const WHOLE: RecalledRange = { start: 0, end: Number.POSITIVE_INFINITY }

const isReply = (text: string): boolean => toolReply.test(text) || text.includes(projectsMark)

function callsVivim({ name = '', input, steps }: AnyPart): boolean {
  if (mcpTool.test(name)) return true
  const command: unknown =
    typeof input === 'object' && input ? (Reflect.get(input, 'command') ?? Reflect.get(input, 'cmd')) : undefined
  const line = Array.isArray(command) ? command.join(' ') : (command ?? steps?.map((step) => step.command).join('\n'))
  return typeof line === 'string' && line.includes('vivim') && vivimCommand.test(line.slice(0, RESULT_START))
}

/** A brief that was cut short reaches to the end of the text. */
function briefIn(text: string): RecalledRange | undefined {
  const ranges = spellings.flatMap((marks) => {
    const start = text.includes(marks.start) ? text.search(marks.firstLine) : -1
    if (start < 0) return []
    const last = text.lastIndexOf(marks.end)
    return { start, end: last > text.lastIndexOf(marks.start) ? last + marks.end.length : text.length }
  })
  if (ranges.length === 0) return undefined
  return { start: Math.min(...ranges.map(({ start }) => start)), end: Math.max(...ranges.map(({ end }) => end)) }
}

/**
 * The recalled text of a message, by the index of its part. A call to VIVIM, its result and the files that hold the rest of that
 * result count as one.
 */
export function findRecalled(parts: readonly AnyPart[]): Map<number, RecalledRange> {
  const found = new Map<number, RecalledRange>()
  /** A result without an id belongs to the latest call. */
  const calls = new Map<string | undefined, number>()
  for (const [at, part] of parts.entries()) {
    const { type, id, text = '' } = part
    if (type === 'tool-call') {
      calls.set(id, at).set(undefined, at)
      if (callsVivim(part)) found.set(at, WHOLE)
    } else if (type === 'tool-result') {
      const call = calls.get(id) ?? -1
      if (!found.has(call) && !callsVivim(part) && !isReply(text.slice(0, RESULT_START)) && !briefIn(text)) continue
      found.set(at, WHOLE)
      if (call >= 0) found.set(call, WHOLE)
    } else if (type === 'attachment') {
      if (found.get(at - 1) === WHOLE) found.set(at, WHOLE)
    } else {
      const brief = briefIn(text)
      if (brief) found.set(at, brief)
    }
  }
  return found
}

export function withoutRecalled<Part extends AnyPart>(parts: readonly Part[]): readonly Part[] {
  const found = findRecalled(parts)
  if (found.size === 0) return parts
  return parts.flatMap((part, at) => {
    const range = found.get(at)
    if (!range) return part
    const text = range === WHOLE ? '' : `${part.text?.slice(0, range.start)}${part.text?.slice(range.end)}`
    return text.trim() ? { ...part, text } : []
  })
}
