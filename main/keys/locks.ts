/**
 * The two lock levels. The window lock ends the UI session and clears the windows while the node keeps running. The full
 * lock also stops the node and discards its keys.
 */
import type { LockedBy } from './state.ts'

export type LockState = { readonly is: 'open' | 'closed' } | { readonly is: 'windows'; readonly by: LockedBy }

/** Lock controls, used by the menus and the tray. */
export interface Locks {
  readonly state: LockState
  /** Ends the windows' session. Does nothing if already locked. */
  lockWindows(by?: LockedBy): void
  /** Stops the node and discards its keys. Resolves when it has stopped or the user cancels. */
  lockEverything(): Promise<void>
  /** Unlocks the windows or restarts the node. The caller must authenticate the user first. */
  unlock(): void
  /** Subscribes to state changes and returns an unsubscribe function. */
  on(listener: (state: LockState) => void): () => void
}

export interface LockDeps {
  /** Tells the node to end the windows' session, or to begin one again. */
  tellNode(lock: 'lock' | 'unlock'): void
  /** Asks the user whether the node may stop. Returns undefined if no confirmation is needed. */
  mayStop(): Promise<boolean> | undefined
  stopNode(): Promise<void>
  startNode(): void
  forgetKeys(): void
  /** Reloads all windows, clearing renderer memory. */
  clearWindows(): void
}

export function createLocks({ tellNode, mayStop, stopNode, startNode, forgetKeys, clearWindows }: LockDeps): Locks {
  let state: LockState = { is: 'open' }
  const listeners = new Set<(state: LockState) => void>()
  const become = (next: LockState) => {
    state = next
    for (const listener of listeners) listener(next)
  }
  let stopping: Promise<void> | undefined
  return {
    get state() {
      return state
    },
    lockWindows(by = 'person') {
      if (state.is !== 'open') return
      become({ is: 'windows', by })
      tellNode('lock')
      clearWindows()
    },
    async lockEverything() {
      const answer = state.is === 'closed' ? undefined : mayStop()
      if (answer && !(await answer)) return
      if (state.is !== 'closed') {
        become({ is: 'closed' })
        clearWindows()
        stopping = stopNode().finally(forgetKeys)
      }
      await stopping
    },
    unlock() {
      const { is } = state
      if (is === 'open') return
      become({ is: 'open' })
      if (is === 'windows') tellNode('unlock')
      // The node may still be closing its store.
      else void stopping?.then(startNode)
    },
    on(listener) {
      listeners.add(listener)
      return () => void listeners.delete(listener)
    },
  }
}
