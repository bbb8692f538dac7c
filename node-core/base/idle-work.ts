/** Does work ahead of need, one step at a time, while nothing else happens. Nothing may depend on it having run. */
import { setImmediate } from 'node:timers/promises'
import { foreground } from '../util/foreground.ts'
import { createLock } from '../util/lock.ts'
import type { ContextWith, FeatureHooks } from './feature.ts'

type Account = ReturnType<ContextWith<'accounts'>['accounts']>[number]
/** Each `yield` is a point where the work can pause. */
export type IdleSteps = (account: Account) => AsyncIterator<unknown>

/** The wait after a start or a change, and after finding the node busy. */
export const IDLE_AFTER_MS = 15_000

/** Accounts, and nodes in one process, take turns. */
const inTurn = createLock()

export function createIdleWork(
  context: ContextWith<'accounts' | 'scheduler'>,
  name: string,
  mayRun: () => boolean,
  stepsOf: IdleSteps,
): { wake(account: number, delayMs?: number): void; hooks: FeatureHooks } {
  const tasks = context.scheduler.scope(name)
  /** `isBehind`: something has changed since the steps began. */
  const begun = new Map<number, { steps: ReturnType<IdleSteps>; isBehind?: true }>()
  const schedule = (id: number, delayMs = IDLE_AFTER_MS): void => tasks.later(`${id}`, delayMs, () => run(id))

  async function run(id: number): Promise<void> {
    for (; !tasks.signal.aborted; await setImmediate()) {
      const account = context.accounts().find((open) => open.id === id)
      if (!account) return
      if (!mayRun() || foreground.isBusy()) return schedule(id)
      const work = begun.getOrInsertComputed(id, () => ({ steps: stepsOf(account) }))
      const { done } = await inTurn(() => work.steps.next()).catch((error: unknown) => {
        begun.delete(id)
        throw error
      })
      if (!done) continue
      begun.delete(id)
      return work.isBehind && schedule(id)
    }
  }
  function wake(id: number, delayMs?: number): void {
    const work = begun.get(id)
    if (work && delayMs === undefined) work.isBehind = true
    schedule(id, delayMs)
  }
  const hooks: FeatureHooks = {
    openAccount: ({ id }) => wake(id),
    closeAccount: ({ id }) => void begun.delete(id),
    stop: tasks.stop,
  }
  return { wake, hooks }
}
