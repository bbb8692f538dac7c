/** Fetches the node's state after each change event, and periodically for changes that emit none. */
import type { ScheduleTimeout } from '../node/node-process.ts'
import { isBusy, type NodeSnapshot } from './notices.ts'
import type { SnapshotSource } from './snapshot.ts'

/** Delays in milliseconds: after a change, while busy, while idle, and before reconnecting. */
const pauses = { changed: 1000, busy: 3000, calm: 60_000, broken: 5000 }

/** Calls `looked` with the previous and current snapshots until `signal` aborts. */
export function pollNode(
  eyes: SnapshotSource,
  later: ScheduleTimeout,
  looked: (before: NodeSnapshot | undefined, now: NodeSnapshot) => void,
  signal: AbortSignal,
): void {
  let before: NodeSnapshot | undefined
  let cancel: (() => void) | undefined
  let soon = false
  let looking = false
  const lookIn = (pause: number) => {
    if (signal.aborted || looking) return
    cancel?.()
    cancel = later(pause, look)
  }
  const look = async () => {
    looking = true
    soon = false
    try {
      const now = await eyes.look(signal)
      looked(before, now)
      before = now
    } catch {
      // The node is starting or stopped. Keep the last snapshot for the next comparison.
    }
    looking = false
    lookIn(soon ? pauses.changed : before && isBusy(before) ? pauses.busy : pauses.calm)
  }
  const changed = () => {
    if (soon) return
    soon = true
    lookIn(pauses.changed)
  }
  const watch = async () => {
    try {
      await eyes.watch(changed, signal)
    } catch {
      // The node is starting or stopped. Reconnect below.
    }
    if (!signal.aborted) later(pauses.broken, () => void watch())
  }
  signal.addEventListener('abort', () => cancel?.(), { once: true })
  void look()
  void watch()
}
