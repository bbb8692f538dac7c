/** Background work that an account's home node runs at startup, after commits, and at a time that the work names. */
import type { Did } from '../contract/ids.ts'
import type { FeatureContext, FeatureHooks } from './feature.ts'

/** Spaces out the runs during a stream of commits, such as an import. */
const COMMIT_DELAY = 250
/** Timers stand still while the computer sleeps, so a long wait is checked against the clock. */
const MAX_DELAY = 60_000

interface HomeTask {
  name: string
  isHome(account: Did): Promise<boolean>
  /** Returns the time of the next run, or Infinity. */
  run(account: Did): Promise<number>
}

export function createHomeTask(context: FeatureContext, { name, isHome, run }: HomeTask): FeatureHooks {
  const tasks = context.scheduler.scope(name)
  let started = false
  const isOpenHome = async (account: Did): Promise<boolean> =>
    context.accounts().some(({ did }) => did === account) && (await isHome(account))

  async function runOnce(account: Did): Promise<void> {
    const next = (await isOpenHome(account)) ? await run(account) : Infinity
    if (next < Infinity)
      tasks.later(account, Math.min(MAX_DELAY, Math.max(0, next - context.clock.now())), () => runOnce(account))
  }
  function wake({ did }: { did: Did }): void {
    if (!started) return
    tasks.run(`wake ${did}`, async () => {
      if (await isOpenHome(did)) tasks.soon(did, COMMIT_DELAY, () => runOnce(did))
    })
  }

  context.onCommit((id) => {
    const account = context.accounts().find((open) => open.id === id)
    if (account) wake(account)
  })
  return {
    openAccount: wake,
    closeAccount({ did }) {
      tasks.cancel(`wake ${did}`)
      tasks.cancel(did)
    },
    start() {
      started = true
      context.accounts().forEach(wake)
    },
    stop: tasks.stop,
  }
}
