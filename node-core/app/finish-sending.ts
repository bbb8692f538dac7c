/** Gives waiting messages a last chance to leave before the node stops. */
import { setTimeout } from 'node:timers/promises'
import type { FeatureHooks, Unsent } from '../base/feature.ts'
import type { Scheduler } from '../base/scheduler.ts'

/** Container engines kill a process ten seconds after they ask it to stop. */
const LIMIT_MS = 8000
/** Background tasks may be about to queue a message, but some of them run for minutes. */
const TASKS_MS = 300
const POLL_MS = 100

/** Returns the number of messages that are still on this computer, counted once for each recipient. */
export async function finishSending(hooks: readonly FeatureHooks[], scheduler: Pick<Scheduler, 'idle'>): Promise<number> {
  const deadline = AbortSignal.timeout(LIMIT_MS)
  for (const feature of hooks) feature.prepareStop?.()
  for (let wasSending = false; ;) {
    await Promise.race([scheduler.idle(), setTimeout(TASKS_MS, undefined, { ref: false })])
    let [left, isSending] = [0, false]
    // In order, because a message moves from the outbox to a transport, which is a later feature.
    for (const feature of hooks) {
      const unsent: Unsent | undefined = await feature.sendWaiting?.(isSending)
      left += unsent?.messages ?? 0
      isSending ||= unsent?.isSending === true
    }
    // What has just finished may have queued a message in a feature that was asked earlier.
    if (!(isSending || wasSending) || deadline.aborted) return left
    wasSending = isSending
    await setTimeout(POLL_MS)
  }
}
