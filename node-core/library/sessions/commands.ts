/** Reads what a shell command's output shows: its error, and what it did to the repository. Pure. */
import { substanceOf } from '../../text/substance.ts'
import type { TakenStep } from '../../text/tools/steps.ts'
import { commitsIn } from '../../text/tools/work.ts'
import { oneLine } from './gist.ts'
import { simpleCommands } from './runs.ts'
export type GitStep =
  | { kind: 'commit'; hash: string; subject: string; amends: boolean }
  /** `to` is a hash, or a number of commits. `discards`: the changes are gone too. */
  | { kind: 'reset'; to: string | number; discards: boolean }
  | { kind: 'restore'; paths: string[] }

const MAX_COMMAND = 4000
const ERROR_LINES = 3
const ERROR_CHARACTERS = 200

const framing =
  /^(?:Exit code|Process exited|Wall time|Chunk ID|Original token|Output:$|Traceback|\[[\w:-]+\] (?:\$|ERROR task failed))|\b(?:INFO|DEBUG|WARN)\b/
/** The most telling kind first. */
const errorLines = [
  /^\(fail\) /,
  /^(?:--- FAIL|FAILED |FAIL +\S+ >|panic:|fatal:|CONFLICT|E {3}|[✗✕×●] )|^\S+:\d+:\d+:? |^\S+\(\d+,\d+\): |^[\w.]*(?:Error|Exception)\b.*:|^error\b.*:/,
  /\b(?:errors?|failed|cannot|not found|no such|denied|unknown|invalid|undefined)\b/i,
  /\p{L}/u,
]

/** The lines of an output that say what went wrong. Empty if it has none. */
export function errorIn(output: string): string {
  const lines = output
    // biome-ignore lint/suspicious/noControlCharactersInRegex: a terminal's colours
    .replace(/\x1b\[[\d;]*m/g, '')
    .split(/\n|\\n/)
    .map((line) => line.trim().slice(0, 2000))
    .filter((line) => line !== '' && !framing.test(line))
    // Task runners put the task's name before each line.
    .map((line) => line.replace(/^\[[a-z][\w:-]*\] +(?=\S+:\d)/, ''))
  for (const pattern of errorLines) {
    const found = lines.flatMap((line, at) => {
      if (!pattern.test(line) || (errorLines.indexOf(pattern) > 1 && substanceOf(line) < 2)) return []
      // Go prints the reason beside the name of a test.
      const reason = line.startsWith('--- FAIL') && [lines[at + 1], lines[at - 1]].find((one = '') => /^\S+:\d+: /.test(one))
      return reason ? [line, reason] : line
    })
    const first = [...new Set(found)].slice(0, ERROR_LINES)
    if (first.length > 0) return first.map((line) => oneLine(line, ERROR_CHARACTERS)).join('\n')
  }
  return ''
}

function undoingIn(command: string, output: string): GitStep[] {
  return simpleCommands(command).flatMap((one): GitStep[] => {
    const [, verb, rest = ''] = /^git (?:-C \S+ )?(reset|restore|checkout) (.*)/.exec(one) ?? []
    const words = rest.split(' ').filter((word) => !word.startsWith('-'))
    if (verb === 'restore' ? !rest.includes('--staged') : verb === 'checkout' && /^(?:HEAD )?-- |^\.$/.test(rest))
      return [{ kind: 'restore', paths: words }]
    if (verb !== 'reset') return []
    const [target = 'HEAD'] = words
    const discards = rest.includes('--hard')
    const back = /^HEAD(?:~(\d+)|([~^]*))$/.exec(target)
    const to = back ? Number(back[1] ?? back[2]?.length) : (/HEAD is now at (\w+)/.exec(output)?.[1] ?? target)
    return discards || back || /^[\da-f]{7,64}$/.test(target) ? [{ kind: 'reset', to, discards }] : []
  })
}

/** Agents try things out in repositories that they make for the purpose. */
const inScratchRepository =
  /\bmktemp\b|\b(?:cd|mkdir|-C) [^\n]{0,200}[\s\S]{0,200}\bgit init\b|\bcd "?(?:\/private)?\/(?:tmp|var\/folders)\b/

export function gitStepsIn(taken: Pick<TakenStep<unknown>, 'step' | 'state' | 'output'>): GitStep[] {
  const { step, state, output } = taken
  const command = step.kind === 'shell' ? step.command : ''
  if (inScratchRepository.test(command.slice(0, MAX_COMMAND).split(/\bcommit\b/, 1)[0] ?? '')) return []
  const commits = commitsIn(taken).map(({ hash, subject }): GitStep => {
    return { kind: 'commit', hash, subject: oneLine(subject), amends: command.includes('--amend') }
  })
  return [
    ...(state === 'done' || (state === 'unknown' && output.includes('HEAD is now at')) ? undoingIn(command, output) : []),
    ...commits,
  ]
}

const pullRequest = /https:\/\/[\w.-]{1,100}(?:\/[\w.-]{1,100}){2,6}\/(?:pull|merge_requests|pulls|pull-requests)\/\d{1,9}\b/
export const pullRequestIn = (text: string): string | undefined => pullRequest.exec(text)?.[0]
export const opensPullRequest = (command: string): boolean => /\b(?:gh pr|glab mr|tea pr) create\b/.test(command)
