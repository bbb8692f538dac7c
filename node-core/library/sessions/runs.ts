/** Decides whether a command passed, and whether a later one would have shown its error. Pure. */
import { hash } from 'node:crypto'
import type { Ending } from '../../text/tools/step-types.ts'
import { withoutData } from '../../text/tools/work.ts'

const checkWords = {
  types: /\b(?:tsc|tsgo|type-?check|check[:-]types|mypy|pyright)\b(?![./_-])/g,
  format: /\b(?:prettier|(?:go|ox)?fmt|format|black|isort)\b(?![./_])/g,
  lint: /\b(?:\w*lint|vet|clippy|ruff|flake8|biome|rubocop)\b(?![./_])/g,
  test: /\b(?:tests?|pytest|unittest|vitest|jest|mocha|rspec|phpunit|ctest|tox)\b(?![./_-])/g,
  build: /\b(?:build|compile|cargo check)\b(?![./_-])/g,
  all: /\b(?:check|verify)\b(?![./_-])/g,
}
/** A task runner such as `make` has none, and may run any. */
const toolchains = {
  node: /\b(?:npm|npx|pnpm|yarn|bunx?|node|tsc|vitest|jest|eslint)\b/,
  python: /\b(?:python3?|uv|poetry|pytest|mypy|ruff)\b/,
  compiled: /\b(?:go|cargo|dotnet|swift|mvnw?|gradlew?)\b/,
}
const firstMatching = (patterns: Record<string, RegExp>, text: string): string | undefined =>
  Object.entries(patterns).find(([, pattern]) => text.search(pattern) >= 0)?.[0]

interface Check {
  kind: string
  toolchain: string | undefined
  /** The files, folders and test names that it is limited to. */
  targets: string[]
}
/** Tells which runs are runs of the same thing. */
export interface Signature {
  /** Hashes of its simple commands. */
  steps: string[]
  checks: Check[]
  /** It changes files or the environment, so it may be what fixed an error. */
  mayRepair: boolean
  /** The last name of the folder that it asks for. */
  folder: string | undefined
}

const MAX_COMMAND = 4000
/** Commands that only look or move around. Their failure is an answer, and not a fault. */
const looking =
  /^(?:cd|ls|cat|nl|echo|printf|head|tail|grep|rg|find|which|command|wc|sed(?! -i)|awk|sleep|pwd|test|\[|true|diff|export|set|source|for|do|done|if|then|else|fi|ps|lsof|(?:Get|Select|Test)-\w+|git (?:--no-pager )?(?:diff|log|show|status|blame|grep|rev-parse))(?: |$)/

const repairing =
  /^(?:sudo )?(?:rm|mv|cp|ln|mkdir|chmod|chown|touch|p?kill|sed|perl)\b|^git (?:pull|fetch|rebase|merge|stash|checkout|switch|restore|reset|config|init|remote (?:add|set))|^(?!git ).*?[ :](?:(?:un)?install|i|ci|add|get|remove|sync|tidy|update|upgrade|rebuild|generate|migrate|trust|login|up|(?:re)?start|clean|fmt|(?:--)?fix|--write|-w)(?: |$)/

/** Without here-documents, pipes and redirections. */
export const simpleCommands = (command: string): string[] =>
  withoutData(command)
    .slice(0, MAX_COMMAND)
    .replaceAll('\\\n', ' ')
    .split(/&&|\|\||[;\n]/)
    .map((one) =>
      (one.split('|', 1)[0] ?? '')
        .replace(/\d?>>?\s*\S+| -v\b/g, '')
        .trim()
        .replace(/\s+/g, ' ')
        .replace(/^\(?(?:rtk )?|\)$/g, ''),
    )
    .filter((one) => one !== '' && !one.startsWith('#') && !looking.test(one))

function checkIn(command: string): Check | undefined {
  const words = command
    .replace(/^(?:env |\w+=\S* ?)+/, '')
    .replace(/^\S*\//, '')
    .split(' ')
  const program = words
    .filter((word) => !/^(?!--test$)[-"']|\/(?!bin\/|\.bin\/)\S*\//.test(word))
    .slice(0, 6)
    .join(' ')
  const kind = firstMatching(checkWords, program)
  if (
    !kind ||
    /^(?:git|gh|rm|mv|cp|mkdir|curl|sed|pkill) | (?:install|add|i|ls)\b/.test(program) ||
    / --(?:help|version)\b/.test(command)
  )
    return undefined
  const isTarget = (word: string, at: number): boolean =>
    at > 0 && (/^(?!-)(?!.*bin\/).*(?:\/|\.[a-z]|::)/.test(word) || /^-(?:run|k|t|p|-grep|-filter)$/.test(words[at - 1] ?? ''))
  const targets = words.filter(isTarget).map((word) => word.replace(/^["']?(?:\.\/)?|\/?(?:\.\.\.)?["']?$/g, ''))
  return { kind, toolchain: firstMatching(toolchains, program), targets: targets.filter(Boolean) }
}

export function signatureOf(command: string, folder: string | undefined): Signature {
  const all = simpleCommands(command)
  // Two scripts for one interpreter differ only in their here-documents.
  const script = (one: string): string => (command.includes('<<') && /(?: -|^\S+)$/.test(one) ? command : '')
  return {
    steps: all.map((one) => hash('sha256', one + script(one), 'base64url').slice(0, 8)),
    checks: all.flatMap((one) => checkIn(one) ?? []),
    mayRepair: all.some((one) => repairing.test(one)),
    folder: (/^\(?cd ([^&;\n]+)/.exec(command)?.[1] ?? folder)?.match(/[^\\/"'\s]+/g)?.at(-1),
  }
}

/** Of a chain of checks, the one that failed is the last that the output names. */
export function failedPart(signature: Signature, output: string): Signature {
  const end = output.slice(-4000).replaceAll('error TS', 'tsc ').replaceAll('reformat', ' format ')
  const [last] = Object.entries(checkWords)
    .map(([name, words]) => ({
      checks: signature.checks.filter(({ kind }) => kind === name),
      at: [...end.matchAll(words)].at(-1)?.index ?? -1,
    }))
    .filter(({ checks, at }) => checks.length > 0 && at >= 0)
    .sort((a, b) => b.at - a.at)
  return last ? { ...signature, checks: last.checks } : signature
}

const agree = (a: string | undefined, b: string | undefined): boolean => !a || !b || a === b

function covers(later: Check, failed: Check, error: string): boolean {
  // The tests and linters of a compiled language build first. Those of others do not check types.
  const builds = failed.kind === 'build' && failed.toolchain === 'compiled' && later.kind !== 'format'
  if ((later.kind !== failed.kind && !builds) || !agree(later.toolchain, failed.toolchain)) return false
  const isRelevant = (target: string): boolean =>
    error.includes(target) ||
    failed.targets.some((one) => one === target || (/^[/:]/.test(one.slice(target.length)) && one.startsWith(target)))
  const { files = [], names = [] } = Object.groupBy(later.targets, (one) => (/[/.]/.test(one) ? 'files' : 'names'))
  return [files, names].every((targets) => targets.length === 0 || targets.some(isRelevant))
}

/** Whether `later` would show the error of the run that had failed. */
export const repeats = (later: Signature, failed: Signature, error: string): boolean =>
  agree(later.folder, failed.folder) &&
  (failed.steps.every((step) => later.steps.includes(step)) ||
    (failed.checks.length > 0 && failed.checks.every((check) => later.checks.some((one) => covers(one, check, error)))))

const failedTotal =
  /^[ \t]*(?:--- )?FAIL(?:ED)?\b|error TS\d|\b[1-9]\d* (?:fail(?:ed|ing|ures?)?\b|errors?(?: in |[.,]|$))|^[#ℹ] fail [1-9]|ERROR task failed|ELIFECYCLE|Failed to compile|could not compile|BUILD FAIL/m
const passedTotal =
  /\b0 (?:fail(?:ed|ures)?|errors)\b|^[#ℹ] fail 0|\b\d+ pass(?:ed|ing)?\b|^(?:ok|OK|PASS)\b|(?:ompiled|built) (?:successfully|in )|All checks passed|BUILD SUCCE|^ *Finished /m
/** The check was called wrongly, and checked nothing. */
const misspelt = /^error: (?:unknown|unrecognized|unexpected) (?:option|argument|flag)/im
const loggedError = /^\S+:\d+:\d+: (?!warning)|^error(?:\[\w+\])?:|^Traceback |command not found|^npm (?:ERR!|error) /m

/** A pipe into `tail` hides the exit code, so a check's output counts too. Its totals outrank what it logged on the way. */
export function resultOf({ checks }: Signature, { state, output }: Ending): 'passed' | 'failed' | undefined {
  if (state === 'not-run' || (state === 'failed' && checks.length > 0 && misspelt.test(output))) return undefined
  if (state === 'failed') return 'failed'
  if (checks.length > 0) {
    if (failedTotal.test(output)) return 'failed'
    if (passedTotal.test(output)) return 'passed'
    if (loggedError.test(output)) return 'failed'
  }
  return state === 'done' ? 'passed' : undefined
}
