/** Splits text that was copied from a chat site at its speakers' labels. */
import type { Role } from '../../../../contract/content.ts'
import { labelIn, type SpeakerLabels } from '../../../../text/speaker-labels.ts'
import { time } from '../fields.ts'
import type { MarkdownLine } from '../shared/markdown-lines.ts'

export interface Turn {
  role: Role
  lines: string[]
  time?: number | undefined
  /** The line of its label. */
  at?: number
}

const lettersOf = (text: string): string => text.replace(/[^\p{L}\p{N}]/gu, '')
/** Claude shows the time or the day under a prompt. */
const shownTime = String.raw`(?:[01]?\d|2[0-3]):\d\d(?:\s[APap][Mm])?|(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec) \d{1,2}(?:, \d{4})?`
const controls = new RegExp(String.raw`(?:\n\n?(?:Show more|Show thinking))?(?:\n\n?(?:${shownTime}))?$`)
const runOnAnswer = new RegExp(`(?:Show more)?(${shownTime})(?=Claude responded: )`, 'g')
const MAX_PREVIEW_LENGTH = 300

/** Removes the buttons and the time that a site shows under a prompt. */
export const withoutControls = (prompt: string): string => prompt.replace(controls, '')

/** A copy from Claude may have no line breaks between a message, its time and the next label. */
export function withLabelsOnOwnLines(text: string): string {
  const split = text.includes('Claude responded: ') ? text.replace(runOnAnswer, '\n$1\n') : text
  return split === text ? text : split.replace(/(?<=\S)(?=You said: |Claude responded: )/g, '\n')
}

/** In such a copy, the message also follows its preview on the same line. */
function withoutPreview(line: string): string {
  for (let end = Math.min(MAX_PREVIEW_LENGTH, line.length - 1); end > 1; end--)
    if (line.startsWith(line.slice(0, end).replace(/…$/, ''), end)) return line.slice(end)
  return line
}

/** Claude's label ends in a preview of the message, which then follows in full. */
function tidy(turn: Turn, hasPreview: boolean): Turn {
  const [first = '', ...lines] = turn.lines
  const start = hasPreview ? lettersOf(first).slice(0, 60) : ''
  const repeats = start !== '' && lettersOf(lines.join('').slice(0, 4000)).includes(start)
  const own = (repeats ? lines : [hasPreview ? withoutPreview(first) : first, ...lines]).join('\n').trim()
  const hasControls = turn.role === 'user' && (hasPreview || own.endsWith('Show thinking'))
  return { ...turn, lines: [hasControls ? withoutControls(own) : own] }
}

function withTime(turn: Turn): Turn {
  const [first = '', ...lines] = turn.lines.join('\n').trimStart().split('\n')
  const written = time(/^message time: (\d[\d :-]+)$/.exec(first)?.[1])
  return written ? { ...turn, lines, time: written } : turn
}

/** `before`: the lines before the first label. */
export function copiedTurns(lines: readonly MarkdownLine[], labels: SpeakerLabels): { before: string[]; turns: Turn[] } {
  const before: string[] = []
  const turns: Turn[] = []
  for (const { line, fenced } of lines) {
    const found = fenced ? undefined : labelIn(line)
    const role = found?.label === labels.user ? 'user' : found?.label === labels.assistant ? 'assistant' : undefined
    if (found && role) turns.push({ role, lines: [found.rest] })
    else (turns.at(-1)?.lines ?? before).push(line)
  }
  return { before, turns: turns.map(withTime).map((turn) => tidy(turn, /claude/i.test(labels.assistant))) }
}
