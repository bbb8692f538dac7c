/**
 * Restores a library. The node restarts, builds the new library next to the current one, then swaps it in. Imports and sync
 * wait until then, so nothing is written to the old library. A failure leaves everything unchanged.
 */

import { isDamaged, type KeysState } from '../../node-core/contract/desktop/shell-keys.ts'
import { errorOf, VivimError } from '../../node-core/contract/errors.ts'
import type { NodeProcess } from '../node/node-process.ts'
import type { ShellHandlers } from '../shell/dispatch.ts'
import type { IpcCaller } from './handlers.ts'
import { bytesOf, type Keys } from './keys.ts'
import type { RestoreState } from './state.ts'

export interface RestoreDeps {
  readonly keys: Pick<Keys, 'task' | 'restore'>
  readonly node: Pick<NodeProcess, 'onMessage' | 'on' | 'post' | 'restart'>
  /** The current UI state. */
  readonly shown: () => KeysState
  /** Shows a backup picker. Resolves to undefined if cancelled. */
  readonly chooseBackup: (kind: 'file' | 'folder', asker: IpcCaller) => Promise<string | undefined>
  /** Asks what becomes of the current library. It is moved aside in both cases. */
  readonly mayPutAside: (asker: IpcCaller) => Promise<'merge' | 'replace' | false>
  /** Asks the user to confirm abandoning the restore. */
  readonly mayGiveUp: () => Promise<boolean>
  readonly changed: () => void
}

export interface Restore {
  readonly state: RestoreState | undefined
  /** Asks for confirmation if stopping the node would lose restore progress. Otherwise returns undefined. */
  mayStop(): Promise<boolean> | undefined
  readonly handlers: Pick<ShellHandlers<IpcCaller>, 'restore.begin' | 'restore.cancel' | 'restore.seen'>
}

export function createRestore(parts: RestoreDeps): Restore {
  const { keys, node, shown, chooseBackup, mayPutAside, mayGiveUp, changed } = parts
  let state: RestoreState | undefined
  /** The renderer's call. It stays pending until the phrase has opened the backup, so a mistake can be corrected in the form. */
  let asked: PromiseWithResolvers<void> | undefined
  /** The node's error, reported once the current library has reopened and a retry is possible. */
  let refusal: VivimError | undefined
  let question: Promise<boolean> | undefined
  const become = (next: RestoreState | undefined) => {
    state = next
    changed()
  }
  node.onMessage((message) => {
    if (message.type === 'restoring') {
      become({ is: 'restoring', done: message.done, total: message.total })
      asked?.resolve()
      asked = undefined
    } else if (message.type === 'restored') {
      const { aside, holds, devices } = message
      become({ is: 'restored', aside, holds, devices })
    } else if (message.type === 'not-restored') {
      const { code, text } = message
      if (asked) refusal = errorOf(message)
      else become(code === 'cancelled' ? undefined : { is: 'not-restored', code, text })
    }
  })
  node.on(({ state: now }) => {
    if (now === 'starting') return
    // A finished restore would have reported its result by now.
    const ended = { code: 'unavailable', text: 'The node stopped during the restore.' }
    asked?.reject(refusal ?? errorOf(ended))
    asked = refusal = undefined
    if (state?.is === 'failed') become(undefined)
    else if (state?.is === 'restoring')
      become(now === 'ready' || now === 'given-up' ? { is: 'not-restored', ...ended } : undefined)
  })
  const mayBegin = (): KeysState => {
    const now = shown()
    if (asked || (now.is !== 'open' && !isDamaged(now))) throw new VivimError('conflict')
    return now
  }

  return {
    get state() {
      return state
    },
    mayStop() {
      // Once all data is staged, the next start completes the restore.
      if (state?.is !== 'restoring' || state.total === 0) return undefined
      question ??= mayGiveUp().finally(() => {
        question = undefined
      })
      return question
    },
    handlers: {
      async 'restore.begin'({ phrase, from }, asker) {
        const alone = from === 'words'
        // A library that does not open cannot be checked for content.
        const { holds } =
          mayBegin().is === 'open' ? await keys.task({ do: 'check-phrase', phrase: bytesOf(phrase), alone }) : { holds: false }
        const backup = alone ? undefined : await chooseBackup(from, asker)
        if (!alone && backup === undefined) throw new VivimError('cancelled')
        const choice = holds ? await mayPutAside(asker) : 'replace'
        if (!choice) throw new VivimError('cancelled')
        // Check again: the app may have locked, or another window may have started a restore.
        const now = mayBegin()
        asked = Promise.withResolvers()
        // Stay on this screen so that the form keeps its input.
        if (now.is === 'failed') become(now)
        keys.restore(phrase, backup, choice === 'merge')
        await Promise.all([asked.promise, node.restart()])
      },
      'restore.cancel': () => void node.post({ type: 'cancel-restore' }),
      'restore.seen'() {
        if (state?.is === 'restored') node.post({ type: 'restored-seen' })
        if (state?.is !== 'restoring') become(undefined)
      },
    },
  }
}
