/** Whether the app can be started again without anybody noticing. Knows no Electron. */
import type { LockState } from '../keys/locks.ts'
import { askRunningNode } from '../node/ask.ts'
import type { NodeProcess } from '../node/node-process.ts'

export interface IdleDeps {
  readonly node: Pick<NodeProcess, 'state' | 'hear' | 'on' | 'post'>
  /** Whether a person has a window open. A minimised or hidden one counts: something may be half-written in it. */
  windowOpen(): boolean
  /** Seconds since keyboard or mouse were used. */
  untouched(): number
}

/** Seconds after which nobody is at the machine. */
const idleSeconds = 300

/** No window, nobody at the machine, and a node that runs and imports nothing. */
export async function isIdle({ node, windowOpen, untouched }: IdleDeps): Promise<boolean> {
  if (node.state.state !== 'ready') return false
  const asked = askRunningNode(node, { type: 'busy' }, (message) => (message.type === 'busy' ? message.busy : undefined))
  const busy = await asked.catch(() => true)
  return !busy && !windowOpen() && untouched() >= idleSeconds
}

/** Whether a restart undoes nothing that a person did for this run: a passphrase `typed`, sync `paused`, a lock by their hand. */
export const restartPreservesState = ({ typed, paused, lock }: { typed: boolean; paused: boolean; lock: LockState }): boolean =>
  !typed && !paused && (lock.is === 'open' || (lock.is === 'windows' && lock.by !== 'person'))
