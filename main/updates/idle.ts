/** Decides whether the app can restart without disturbing the user. */
import type { LockState } from '../keys/locks.ts'
import { askRunningNode } from '../node/ask.ts'
import type { NodeProcess } from '../node/node-process.ts'

export interface IdleDeps {
  readonly node: Pick<NodeProcess, 'state' | 'onMessage' | 'on' | 'post'>
  /** Whether any window is open. Minimized and hidden windows count, since they may hold drafts. */
  windowOpen(): boolean
  /** Seconds since keyboard or mouse were used. */
  untouched(): number
}

/** Seconds of inactivity after which the user counts as away. */
const idleSeconds = 300

/** True if no window is open, the user is away, and the node is running with no imports. */
export async function isIdle({ node, windowOpen, untouched }: IdleDeps): Promise<boolean> {
  if (node.state.state !== 'ready') return false
  const asked = askRunningNode(node, { type: 'busy' }, (message) => (message.type === 'busy' ? message.busy : undefined))
  const busy = await asked.catch(() => true)
  return !busy && !windowOpen() && untouched() >= idleSeconds
}

/** False if a restart would lose an entered passphrase, a sync pause or a manual lock. */
export const restartPreservesState = ({ typed, paused, lock }: { typed: boolean; paused: boolean; lock: LockState }): boolean =>
  !typed && !paused && (lock.is === 'open' || (lock.is === 'windows' && lock.by !== 'person'))
