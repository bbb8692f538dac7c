/** Background work that an account's home node runs at startup, after commits, and at a time that the work names. */
import type { Did } from '../contract/ids.ts'
import type { FeatureContext, FeatureHooks } from './feature.ts'

/** Spaces out the runs during a stream of commits, such as an import. */
const COMMIT_DELAY = 250
const RETRY_DELAY = 10_000
/** Timers stand still while the computer sleeps, so a long wait is checked against the clock. */
const MAX_DELAY = 60_000

interface HomeTask {
  name: string
  isHome(account: Did): Promise<boolean>
  /** Returns the time of the next run, or Infinity. */
  run(account: Did): Promise<number>
}

export function createHomeTask(context: FeatureContext, { name, isHome, run }: HomeTask): FeatureHooks {
  const timers = new Map<Did, { at: number; cancel(): void }>()
  const running = new Map<Did, Promise<void>>()
  let started = false

  function schedule(account: Did, delay: number): void {
    const at = context.clock.monotonic() + delay
    const timer = timers.get(account)
    if (!started || (timer && timer.at <= at)) return
    timer?.cancel()
    const cancel = context.after(delay, () => {
      timers.delete(account)
      if (running.has(account)) schedule(account, COMMIT_DELAY)
      else
        running.set(
          account,
          runOnce(account).finally(() => running.delete(account)),
        )
    })
    timers.set(account, { at, cancel })
  }

  async function runOnce(account: Did): Promise<void> {
    try {
      const next = (await isHome(account)) ? await run(account) : Infinity
      if (next < Infinity) schedule(account, Math.min(MAX_DELAY, Math.max(0, next - context.clock.now())))
    } catch (error) {
      context.failed(name)(error)
      schedule(account, RETRY_DELAY)
    }
  }

  function wake({ did }: { did: Did }): void {
    if (started) isHome(did).then((home) => home && schedule(did, COMMIT_DELAY), context.failed(name))
  }

  context.onCommit((id) => {
    const account = context.accounts().find((open) => open.id === id)
    if (account) wake(account)
  })
  return {
    openAccount: wake,
    closeAccount({ did }) {
      timers.get(did)?.cancel()
      timers.delete(did)
    },
    start() {
      started = true
      context.accounts().forEach(wake)
    },
    async stop() {
      started = false
      for (const { cancel } of timers.values()) cancel()
      await Promise.all(running.values())
    },
  }
}
