/** IPC handlers for keys and locks. */

import { isKeyFileCorrupt, type KeysState } from '../../node-core/contract/desktop/shell-keys.ts'
import type { ShellMethodName } from '../../node-core/contract/desktop/shell-names.ts'
import { VivimError } from '../../node-core/contract/errors.ts'
import type { ShellHandlers } from '../shell/dispatch.ts'
import { bytesOf, type Keys } from './keys.ts'
import type { Locks } from './locks.ts'
import type { LockSettingsStore } from './settings.ts'

/** The renderer that made the call. */
export interface IpcCaller {
  readonly sender: Electron.WebContents
}
type KeysMethodName = Extract<ShellMethodName, `keys.${string}` | `locks.${string}` | 'phrase.confirm' | 'phrase.keep-root'>
export type KeysHandlers = Pick<ShellHandlers<unknown>, KeysMethodName> & Pick<ShellHandlers<IpcCaller>, 'phrase.show'>

export interface KeysHandlerDeps {
  readonly keys: Keys
  readonly locks: Locks
  readonly settings: LockSettingsStore
  readonly state: () => KeysState
  /** Starts the node if it is not running. */
  readonly again: () => void
  /** Shows the OS authentication prompt (Touch ID) with a reason. Rejects unless it succeeds. */
  readonly touch: (why: 'locks.touch' | 'phrase.touch') => Promise<void>
  /** Shows the recovery phrase in a dialog on the caller's window, until dismissed or `closing` aborts. True if the user saved it as a sheet. */
  readonly showPhrase: (phrase: string, asker: IpcCaller, closing: AbortSignal, backups: string | null) => Promise<boolean>
}

export function keysHandlers({ keys, locks, settings, state, again, touch, showPhrase }: KeysHandlerDeps): KeysHandlers {
  const given = (current: string | undefined) => (current === undefined ? {} : { current: bytesOf(current) })
  /** Rejects an action unless the screen that offers it is showing. */
  const while_ = (...shown: KeysState['is'][]) => {
    if (!shown.includes(state().is)) throw new VivimError('conflict')
  }
  const checked = async (passphrase: string | undefined) => {
    if (passphrase === undefined) throw new VivimError('passphrase-needed')
    await keys.check(passphrase)
  }
  return {
    'keys.state': state,
    'keys.again'() {
      while_('passphrase', 'choose', 'keychain', 'missing', 'refused', 'failed')
      again()
    },
    'keys.passphrase'({ passphrase }) {
      while_('passphrase')
      keys.give(passphrase)
      again()
    },
    'keys.choose'(choice) {
      while_('choose')
      if ('passphrase' in choice) keys.give(choice.passphrase)
      else keys.generate()
      again()
    },
    'keys.recover'({ phrase, passphrase }) {
      if (!isKeyFileCorrupt(state())) while_('keychain', 'missing', 'refused', 'passphrase')
      keys.recover(phrase, passphrase)
      again()
    },
    'keys.about': () => keys.about ?? null,
    async 'keys.change-passphrase'({ current, next }) {
      while_('open')
      await keys.task({ do: 'change-passphrase', ...given(current), next: bytesOf(next) })
    },
    async 'keys.move'(move) {
      while_('open')
      await keys.task(
        move.to === 'os'
          ? { do: 'move-to-keychain', ...given(move.current) }
          : { do: 'move-to-passphrase', next: bytesOf(move.next) },
      )
    },
    async 'phrase.show'({ passphrase, backups = null }, asker) {
      while_('open')
      // The phrase is more sensitive than the library, so authenticate again. Require the OS prompt even with a passphrase,
      // because anyone at an unlocked window can put keychain keys under a passphrase of their own.
      if (keys.typed) await checked(passphrase)
      await touch('phrase.touch')
      const { phrase } = await keys.task({ do: 'phrase' })
      if (!phrase) throw new VivimError('internal')
      const text = new TextDecoder().decode(phrase)
      phrase.fill(0)
      // The app may have locked while waiting. A later lock dismisses the dialog.
      while_('open')
      const closing = new AbortController()
      const end = locks.on(() => closing.abort())
      const isSaved = await showPhrase(text, asker, closing.signal, backups).finally(end)
      if (isSaved) await keys.task({ do: 'confirm-phrase', phrase: bytesOf(text) })
    },
    async 'phrase.confirm'({ phrase }) {
      while_('open')
      await keys.task({ do: 'confirm-phrase', phrase: bytesOf(phrase) })
    },
    async 'phrase.keep-root'({ phrase }) {
      while_('open')
      await keys.task({ do: 'keep-root', phrase: bytesOf(phrase) })
    },
    'locks.windows': () => void locks.lockWindows('person'),
    async 'locks.everything'() {
      await locks.lockEverything()
    },
    async 'locks.unlock'({ passphrase }) {
      // Use the lock state, not the UI state, which shows a node failure even while locked.
      const { is } = locks.state
      // A full lock discards the passphrase, so in that case the node asks for it at startup.
      if (is === 'windows' && keys.typed) await checked(passphrase)
      else if (is !== 'open') await touch('locks.touch')
      // Do not release a different lock that engaged during authentication.
      if (locks.state.is !== is) throw new VivimError('conflict')
      locks.unlock()
    },
    'locks.settings': () => settings.current,
    'locks.change': (next) => void settings.change(next),
  }
}
