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
const shownTime = /^(?:\d{1,2}:\d\d(?:\s[AP]M)?|(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec) \d{1,2}(?:, \d{4})?)$/

/** Claude's label ends in the start of the message, which then follows in full. */
function tidy(turn: Turn): Turn {
  const [preview = '', ...lines] = turn.lines
  const start = lettersOf(preview).slice(0, 60)
  const repeats = start !== '' && lettersOf(lines.join('').slice(0, 4000)).includes(start)
  const own = (repeats ? lines : turn.lines).join('\n').trim().split('\n')
  if (repeats && turn.role === 'user' && own.length > 1 && shownTime.test(own.at(-1) ?? '')) own.pop()
  return { ...turn, lines: own }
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
  return { before, turns: turns.map(withTime).map((turn) => (/claude/i.test(labels.assistant) ? tidy(turn) : turn)) }
}
