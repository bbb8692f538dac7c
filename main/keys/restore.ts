/**
 * Getting everything back from another machine. The node ends, makes the library beside the one that is here, and then opens
 * what has taken its place. Meanwhile nothing reaches the old library: what is opened with the app or sent by other devices
 * waits for the new one. Whatever fails leaves all as it was.
 */
import { errorOf, VivimError } from '../../node-core/contract/errors.ts'
import { isDamaged, type KeysState } from '../../node-core/contract/shell-keys.ts'
import type { NodeProcess } from '../node/node-process.ts'
import type { ShellHandlers } from '../shell/dispatch.ts'
import type { IpcCaller } from './handlers.ts'
import { bytesOf, type Keys } from './keys.ts'
import type { RestoreState } from './state.ts'

export interface RestoreDeps {
  readonly keys: Pick<Keys, 'task' | 'restore'>
  readonly node: Pick<NodeProcess, 'hear' | 'on' | 'post' | 'restart'>
  /** What windows show now. */
  readonly shown: () => KeysState
  /** Has the person choose a backup; undefined where they did not. */
  readonly chooseBackup: (kind: 'file' | 'folder', asker: IpcCaller) => Promise<string | undefined>
  /** Whether the person has the library that is here put aside. */
  readonly mayPutAside: (asker: IpcCaller) => Promise<boolean>
  /** Whether the person gives up what is coming back. */
  readonly mayGiveUp: () => Promise<boolean>
  readonly changed: () => void
}

export interface Restore {
  readonly state: RestoreState | undefined
  /** The person's answer whether the node may end, where that would lose what has come back so far; undefined elsewhere. */
  mayStop(): Promise<boolean> | undefined
  readonly handlers: Pick<ShellHandlers<IpcCaller>, 'restore.begin' | 'restore.cancel' | 'restore.seen'>
}

export function createRestore(parts: RestoreDeps): Restore {
  const { keys, node, shown, chooseBackup, mayPutAside, mayGiveUp, changed } = parts
  let state: RestoreState | undefined
  /** The page that asked, until the words have opened the backup: there they can still be put right. */
  let asked: PromiseWithResolvers<void> | undefined
  /** What the node had against that; the page hears it once the library that is here is open again, and it can ask anew. */
  let refusal: VivimError | undefined
  let question: Promise<boolean> | undefined
  const become = (next: RestoreState | undefined) => {
    state = next
    changed()
  }
  node.hear((message) => {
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
    // Whoever made it would have said how that went.
    const ended = { code: 'unavailable', text: 'The node ended meanwhile.' }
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
      // Once all of it is there the next start goes on with it.
      if (state?.is !== 'restoring' || state.total === 0) return undefined
      question ??= mayGiveUp().finally(() => {
        question = undefined
      })
      return question
    },
    handlers: {
      async 'restore.begin'({ phrase, from }, asker) {
        const alone = from === 'words'
        // Of a library that does not open nobody can say what it holds.
        const { holds } =
          mayBegin().is === 'open' ? await keys.task({ do: 'check-phrase', phrase: bytesOf(phrase), alone }) : { holds: false }
        const backup = alone ? undefined : await chooseBackup(from, asker)
        if (!alone && backup === undefined) throw new VivimError('cancelled')
        if (holds && !(await mayPutAside(asker))) throw new VivimError('cancelled')
        // A lock may have closed meanwhile, or another window have begun the same.
        const now = mayBegin()
        asked = Promise.withResolvers()
        // The page keeps what was typed for as long as it may have to be put right.
        if (now.is === 'failed') become(now)
        keys.restore(phrase, backup)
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
