/** Gives waiting messages a last chance to leave before the node stops. */
import { setTimeout } from 'node:timers/promises'
import type { FeatureHooks, Unsent } from '../base/feature.ts'
import type { Scheduler } from '../base/scheduler.ts'

/** Container engines kill a process ten seconds after they ask it to stop. */
const LIMIT_MS = 8000
/** Background tasks may be about to queue a message, but some of them run for minutes. */
const TASKS_MS = 300
const POLL_MS = 100
/** Enough for a post to the largest circle. */
const LONGEST_MS = 20 * 60_000

/** For a user who can be asked whether to wait. */
export interface Patience {
  /** Called once, if messages are still leaving after the usual limit. Sending then continues. */
  onOverdue(left: number): void
  /** Restores the usual limit. */
  readonly signal?: AbortSignal
}

/** Returns the number of messages that are still on this computer, counted once for each recipient. */
export async function finishSending(
  hooks: readonly FeatureHooks[],
  scheduler: Pick<Scheduler, 'idle'>,
  patience?: Patience,
): Promise<number> {
  const [deadline, latest] = [AbortSignal.timeout(LIMIT_MS), AbortSignal.timeout(LONGEST_MS)]
  /** Set once the usual limit is over, and renewed for as long as messages keep leaving. */
  let extension: AbortSignal | undefined
  for (const feature of hooks) feature.prepareStop?.()
  for (let wasSending = false; ;) {
    await Promise.race([scheduler.idle(), setTimeout(TASKS_MS, undefined, { ref: false })])
    let [left, isSending, needsTime] = [0, false, false]
    // In order, because a message moves from the outbox to a transport, which is a later feature.
    for (const feature of hooks) {
      const unsent: Unsent | undefined = await feature.sendWaiting?.(isSending)
      left += unsent?.messages ?? 0
      isSending ||= unsent?.isSending === true
      needsTime ||= unsent?.needsTime === true
    }
    // What has just finished may have queued a message in a feature that was asked earlier.
    if (!(isSending || wasSending)) return left
    if (deadline.aborted) {
      if (!patience || patience.signal?.aborted || latest.aborted) return left
      if (needsTime && left > 0) {
        if (!extension) patience.onOverdue(left)
        extension = AbortSignal.timeout(LIMIT_MS)
      }
      if (!extension || extension.aborted) return left
    }
    wasSending = isSending
    await setTimeout(POLL_MS)
  }
}
