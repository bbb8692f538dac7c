/** Background work that an account's home node runs at startup, after commits, and at a time that the work names. */
import type { Did } from '../contract/ids.ts'
import type { ContextWith, FeatureHooks } from './feature.ts'

/** Spaces out the runs during a stream of commits, such as an import. */
const COMMIT_DELAY = 250
const UNWATCHED_DELAY = 5000
/** Timers stand still while the computer sleeps, so a long wait is checked against the clock. */
const MAX_DELAY = 60_000

interface HomeTask {
  name: string
  isHome(account: Did): Promise<boolean>
  /** Prefixes of the collections that the task reads. After a local change to others only, it runs later. */
  watches?: readonly string[]
  /** Returns the time of the next run, or Infinity. */
  run(account: Did, signal: AbortSignal): Promise<number>
}

export function createHomeTask(
  context: ContextWith<'accounts' | 'clock' | 'onCommit' | 'scheduler'>,
  { name, isHome, watches = [''], run }: HomeTask,
): FeatureHooks {
  const tasks = context.scheduler.scope(name)
  let started = false
  const isOpenHome = async (account: Did): Promise<boolean> =>
    context.accounts().some(({ did }) => did === account) && (await isHome(account))

  async function runOnce(account: Did): Promise<void> {
    const next = (await isOpenHome(account)) ? await run(account, tasks.signal) : Infinity
    if (next < Infinity)
      tasks.later(account, Math.min(MAX_DELAY, Math.max(0, next - context.clock.now())), () => runOnce(account))
  }
  function wake({ did }: { did: Did }, delay = COMMIT_DELAY): void {
    if (!started) return
    tasks.run(`wake ${delay} ${did}`, async () => {
      if (await isOpenHome(did)) tasks.soon(did, delay, () => runOnce(did))
    })
  }

  context.onCommit((id, _, records) => {
    const account = context.accounts().find((open) => open.id === id)
    const isWatched = records?.some(({ collection }) => watches.some((prefix) => collection.startsWith(prefix))) ?? true
    if (account) wake(account, isWatched ? COMMIT_DELAY : UNWATCHED_DELAY)
  })
  return {
    openAccount: (account) => wake(account),
    closeAccount({ did }) {
      for (const delay of [COMMIT_DELAY, UNWATCHED_DELAY]) tasks.cancel(`wake ${delay} ${did}`)
      tasks.cancel(did)
    },
    start() {
      started = true
      for (const account of context.accounts()) wake(account)
    },
    stop: tasks.stop,
  }
}
