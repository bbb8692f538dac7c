/** Gives the steps of a conversation or a post: those that its source stated, or else those that a call's name suggests. Pure. */
import type { FileChange } from './changes.ts'
import { endingOf } from './endings.ts'
import { readerByName } from './inputs.ts'
import type { Ending, Step } from './step-types.ts'

/** A library unit has its input in `data`, and a shared unit has it as JSON in `text`. */
export interface ToolUnit {
  readonly kind: string
  readonly text: string
  readonly name?: string | undefined
  readonly data?: unknown
  readonly call?: string | undefined
  readonly error?: boolean | undefined
  readonly steps?: readonly Step[] | undefined
}

export function inputOf({ data, text }: ToolUnit): unknown {
  const input = data ?? text
  if (typeof input !== 'string' || !/^\s*[{["]/.test(input)) return input
  try {
    return JSON.parse(input)
  } catch {
    return input
  }
}

interface ToolPart {
  readonly type: string
  readonly text?: string
  readonly name?: string
  readonly id?: string
  readonly input?: unknown
  readonly error?: boolean
  readonly steps?: readonly Step[]
}

/** A message's part in the form that this file reads. */
export const toolUnitOf = ({ type, text = '', name, id, input, error, steps }: ToolPart): ToolUnit => ({
  kind: type,
  text,
  name,
  call: id,
  data: input,
  error,
  steps,
})

const guessed = new WeakMap<ToolUnit, Step>()

/** A script has several steps. Text has some only if its program writes calls as text. */
export function stepsOf(unit: ToolUnit): readonly Step[] {
  if (unit.steps || unit.kind !== 'tool-call') return unit.steps ?? []
  const step = guessed.get(unit) ?? readerByName(unit.name)?.(inputOf(unit)) ?? { kind: 'other' }
  guessed.set(unit, step)
  return [step]
}

export const changesOf = (unit: ToolUnit): FileChange[] =>
  stepsOf(unit).flatMap((step) =>
    step.kind === 'edit' && step.state !== 'failed' && step.state !== 'not-run' ? step.changes : [],
  )

/** The one step that a call is shown as. Of a script, that is its edits, or else its commands. */
export function stepOf(unit: ToolUnit): Step {
  const steps = stepsOf(unit)
  if (steps.length < 2) return steps[0] ?? { kind: 'other' }
  const changes = changesOf(unit)
  const command = steps.flatMap((step) => (step.kind === 'shell' ? step.command : [])).join('\n')
  return changes.length > 0 ? { kind: 'edit', changes } : command ? { kind: 'shell', command } : { kind: 'other' }
}

export const isTool = ({ kind }: { readonly kind: string }): boolean => kind === 'tool-call' || kind === 'tool-result'

/** Maps calls to their results: by id, or else to the oldest unanswered call of the same tool in the same batch. */
export function pairResults<T extends ToolUnit>(units: readonly T[]): Map<T, T> {
  const results = new Map<T, T>()
  let waiting: T[] = []
  let answered = false
  for (const unit of units) {
    if (unit.kind === 'tool-call') {
      if (answered) waiting = waiting.filter(({ call }) => call !== undefined)
      answered = false
      waiting.push(unit)
    } else if (unit.kind === 'tool-result') {
      answered = true
      const fits = ({ name }: T): boolean => !unit.name || unit.name === name
      const same = waiting.findIndex((one) => one.call === unit.call && (unit.call !== undefined || fits(one)))
      const index =
        same >= 0 ? same : waiting.findIndex((one) => (one.call === undefined || unit.call === undefined) && fits(one))
      const [call] = index < 0 ? [] : waiting.splice(index, 1)
      if (call) results.set(call, unit)
    }
  }
  return results
}

export interface TakenStep<T> extends Ending {
  readonly step: Step
  readonly call: T
  readonly result: T | undefined
}

/** Every step with its ending, in order. A result without its call gives none. */
export function stepsIn<T extends ToolUnit>(units: readonly T[]): TakenStep<T>[] {
  const results = pairResults(units)
  return units.flatMap((call) =>
    stepsOf(call).map((step) => {
      const result = results.get(call)
      // Some programs record no results, and a post may leave them out. Otherwise a call without one did not run.
      const unanswered = results.size === 0 && call.call === undefined ? 'unknown' : 'not-run'
      const shown: Ending = result ? endingOf(result) : { state: call.error ? 'failed' : unanswered, output: '' }
      return {
        step,
        call,
        result,
        state: step.state ?? shown.state,
        exit: (step.state ? step : shown).exit,
        output: step.output ?? shown.output,
      }
    }),
  )
}

/** A post may leave out results, so a missing one counts only if the source stated that. */
export const isUndone = ({ step, result, state }: TakenStep<ToolUnit>): boolean =>
  state === 'failed' || (state === 'not-run' && (result ?? step.state) !== undefined)

/** The changes of the calls that did not fail. */
export const changesIn = (units: readonly ToolUnit[]): FileChange[] =>
  stepsIn(units).flatMap((taken) => (taken.step.kind === 'edit' && !isUndone(taken) ? taken.step.changes : []))

/** The shell commands that failed, in order. */
export const failedCommands = (units: readonly ToolUnit[]): string[] =>
  stepsIn(units).flatMap(({ step, state }) => (step.kind === 'shell' && state === 'failed' ? step.command : []))

const testCommand =
  /(?:^|[;&|(]) ?(?:(?:npx|bunx|(?:uv|poetry) run|python3? -m|bundle exec) )?(?:pytest|unittest|vitest|jest|mocha|rspec|phpunit|ctest|tox|node --test|(?:npm|pnpm|yarn|bun|deno|go|cargo|make|mvn|dotnet|mix|swift|\.\/gradlew)(?: run)? test)\b/m

export type Tally = Record<'read' | 'edited' | 'searched' | 'tests' | 'commands' | 'plans' | 'agents' | 'others', number>

/** Counts what a run of calls did. Files count once each, and a failed edit counts as another call. */
export function tallyOf(units: readonly ToolUnit[]): Tally {
  const steps = stepsIn(units).map(
    (taken): Step => (taken.step.kind === 'edit' && isUndone(taken) ? { kind: 'other' } : taken.step),
  )
  const count = (kind: Step['kind']): number => steps.filter((step) => step.kind === kind).length
  const tests = steps.filter((step) => step.kind === 'shell' && testCommand.test(step.command)).length
  return {
    read: new Set(steps.flatMap((step) => (step.kind === 'read' ? step.paths : []))).size,
    searched: count('search'),
    edited: new Set(steps.flatMap((step) => (step.kind === 'edit' ? step.changes.map(({ path }) => path) : []))).size,
    commands: count('shell') - tests,
    tests,
    agents: count('agent'),
    plans: count('plan'),
    others: count('other') + count('question') + count('report'),
  }
}
