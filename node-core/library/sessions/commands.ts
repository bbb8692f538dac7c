/** Reads what a shell command's output shows: whether it passed, its error, and what it did to the repository. Pure. */

import { hash } from 'node:crypto'
import { substanceOf } from '../../text/substance.ts'
import { commitsIn } from '../../text/tools/work.ts'
import { oneLine } from './gist.ts'

export type Check = 'test' | 'lint' | 'build'
/** Tells which runs are runs of the same thing. */
export interface Signature {
  /** Hashes of its simple commands. */
  steps: string[]
  checks: Check[]
  /** It runs only some tests. */
  isPartial: boolean
}
export type GitStep =
  | { kind: 'commit'; hash: string; subject: string; amends: boolean }
  /** `to` is a hash, or a number of commits. `discards`: the changes are gone too. */
  | { kind: 'reset'; to: string | number; discards: boolean }
  | { kind: 'restore'; paths: string[] }

const MAX_COMMAND = 4000
const ERROR_LINES = 3
const ERROR_CHARACTERS = 200

const checkWords: Record<Check, RegExp> = {
  test: /\b(?:tests?|pytest|unittest|vitest|jest|mocha|rspec|phpunit|ctest|tox)\b(?![./_-])/g,
  lint: /\b(?:\w*lint|vet|clippy|ruff|biome|rubocop)\b(?![./_])/g,
  build: /\b(?:build|compile|tsc|typecheck|mypy)\b(?![./_-])/g,
}
const checks = Object.keys(checkWords) as Check[]
/** Commands that only look or move around. Their failure is an answer, and not a fault. */
const looking =
  /^(?:cd|ls|cat|echo|printf|head|tail|grep|rg|find|which|wc|sed|awk|sleep|pwd|test|\[|true|diff|export|for|do|done|if|then|fi|git (?:diff|log|show|status|blame))(?: |$)/

/** Without here-documents, pipes and redirections. */
const simpleCommands = (command: string): string[] =>
  (command.slice(0, MAX_COMMAND).split('<<', 1)[0] ?? '')
    .replace(/"[^"]*"|'[^']*'/g, (quoted) => quoted.replace(/[|;&\n]/g, ' '))
    .split(/&&|\|\||[;\n]/)
    .map((one) =>
      (one.split('|', 1)[0] ?? '')
        .replace(/\d?>>?\s*\S+| -v\b/g, '')
        .trim()
        .replace(/\s+/g, ' '),
    )
    .filter((one) => one !== '' && !one.startsWith('#') && !looking.test(one))

export function signatureOf(command: string): Signature {
  const all = simpleCommands(command)
  const programs = all.filter((one) => !/^(?:git|gh|rm|mv|cp|mkdir) /.test(one)).map((one) => one.split(' ', 5).join(' '))
  return {
    steps: all.map((one) => hash('sha256', one, 'base64url').slice(0, 8)),
    checks: checks.filter((check) => programs.some((one) => one.search(checkWords[check]) >= 0)),
    isPartial: all.some((one) => / -(?:run|k|t|-grep|-filter)[ =]|[._](?:test|spec)\.\w+|\btest_\w+\.py/.test(one)),
  }
}

/** Of a chain of checks, the one that failed is the last that the output names. */
export function failedPart(signature: Signature, output: string): Signature {
  if (signature.checks.length < 2) return signature
  const lastAt = (check: Check): number => [...output.slice(-4000).matchAll(checkWords[check])].at(-1)?.index ?? -1
  const [last] = signature.checks.filter((check) => lastAt(check) >= 0).sort((a, b) => lastAt(b) - lastAt(a))
  return last ? { ...signature, checks: [last] } : signature
}

/** Whether `later` runs again what had failed. */
export const repeats = (later: Signature, failed: Signature): boolean =>
  failed.steps.every((step) => later.steps.includes(step)) ||
  (failed.checks.length > 0 &&
    failed.checks.every((check) => later.checks.includes(check) || (check === 'build' && later.checks.length > 0)) &&
    (!later.isPartial || later.steps.some((step) => failed.steps.includes(step))))

const notRun =
  /^(?:<tool_use_error>|The user (?:doesn't|does not|rejected)|Permission (?:to use|for this)|\[Request interrupted|Command running in background|(?:exec command )?rejected by user|aborted)|^(?:.{0,100}\n){0,4}Process running with session/
/** Codex and Gemini CLI do not mark a failure. They put the exit code beside the output. */
const failedExit =
  /^(?:(?!Output:).{0,100}\n){0,4}(?:Exit code:?|Process exited with code) -?[1-9]|\nExit Code: [1-9]|"exit_code": ?[1-9]/
/** A pipe into `tail` hides the exit code, so a check's output must tell. */
const failedCheck =
  /^[ \t]*(?:--- )?FAIL(?:ED)?\b|^\S+:\d+:\d+: (?!warning)|^error(?:\[\w+\])?:|: error TS\d|\b[1-9]\d* (?:failed|failing)\b|ERROR task failed/m

export function resultOf(signature: Signature, output: string, isError: boolean): 'passed' | 'failed' | 'not run' {
  if (notRun.test(output)) return 'not run'
  return isError || failedExit.test(output) || (signature.checks.length > 0 && failedCheck.test(output)) ? 'failed' : 'passed'
}

const framing =
  /^(?:Exit code|Process exited|Wall time|Chunk ID|Original token|Output:$|Traceback|\[[\w:-]+\] (?:\$|ERROR task failed))|\b(?:INFO|DEBUG|WARN)\b/
/** The most telling kind first. */
const errorLines = [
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
      if (!pattern.test(line) || (pattern !== errorLines[0] && substanceOf(line) < 2)) return []
      // Go prints the reason beside the name of a test.
      const reason = line.startsWith('--- FAIL') && [lines[at + 1], lines[at - 1]].find((one = '') => /^\S+:\d+: /.test(one))
      return reason ? [line, reason] : line
    })
    const first = [...new Set(found)].slice(0, ERROR_LINES)
    if (first.length > 0) return first.map((line) => oneLine(line, ERROR_CHARACTERS)).join('\n')
  }
  return ''
}

/** The first line of the message in a `git commit`. Git cuts nothing, but prints nothing with `-q`. */
const messageIn = (command: string): string =>
  /\bcommit\b[^\n]{0,200}? -\w*m ?(?:"\$\(cat <<-?\s*\S+\n\s*(.+)|"([^"\n]+)|'([^'\n]+))/.exec(command)?.slice(1).find(Boolean) ??
  ''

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

export function gitStepsIn(command: string, output: string, hasPassed: boolean): GitStep[] {
  if (inScratchRepository.test(command.slice(0, MAX_COMMAND).split(/\bcommit\b/, 1)[0] ?? '')) return []
  const commits = commitsIn(command, output).map(({ hash, subject }): GitStep => {
    return { kind: 'commit', hash, subject: oneLine(subject || messageIn(command)), amends: command.includes('--amend') }
  })
  return [...(hasPassed ? undoingIn(command, output) : []), ...commits]
}

const pullRequest = /https:\/\/[\w.-]{1,100}(?:\/[\w.-]{1,100}){2,6}\/(?:pull|merge_requests|pulls|pull-requests)\/\d{1,9}\b/
export const pullRequestIn = (text: string): string | undefined => pullRequest.exec(text)?.[0]
export const opensPullRequest = (command: string): boolean => /\b(?:gh pr|glab mr|tea pr) create\b/.test(command)
