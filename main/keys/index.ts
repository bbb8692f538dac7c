/** Wires up key management and locking for main/app.ts. */
import { join } from 'node:path'
import { classifyKeychainError } from '../../node-core/adapters/keychain-os/classify-error.ts'
import { openOsKeychain } from '../../node-core/adapters/keychain-os/keychain.ts'
import type { KeysState } from '../../node-core/contract/desktop/shell-keys.ts'
import { VivimError } from '../../node-core/contract/errors.ts'
import type { RandomBytes } from '../../node-core/ports/clock.ts'
import type { NodeProcess } from '../node/node-process.ts'
import { writeSmallFile } from '../small-file.ts'
import { type KeysHandlerDeps, type KeysHandlers, keysHandlers } from './handlers.ts'
import { type ScreenWatch, watchScreen } from './idle.ts'
import { createKeychainProxy } from './keychain-proxy.ts'
import { createKeys, type Keys } from './keys.ts'
import { createLocks, type Locks } from './locks.ts'
import { openEntryNames } from './names.ts'
import { persistLock } from './persist-lock.ts'
import { createRestore, type Restore, type RestoreDeps } from './restore.ts'
import { openLockSettings } from './settings.ts'
import { classifyKeychainProblem, stateOf } from './state.ts'

export type { RandomBytes }

/** Timeout for the OS keychain's unlock prompt, in milliseconds. */
const keychainTimeoutMs = 120_000

export interface KeyringDeps {
  /** The app's user data folder. */
  readonly folder: string
  /** The data directory, or empty for the default one. */
  readonly store: string
  /** Returns the name of Electron's `safeStorage` backend. */
  readonly sealedBy: () => string
  readonly screen: ScreenWatch
  /** Undefined if the OS has no authentication prompt. */
  readonly touch: KeysHandlerDeps['touch'] | undefined
  readonly showPhrase: KeysHandlerDeps['showPhrase']
  readonly chooseBackup: RestoreDeps['chooseBackup']
  readonly mayPutAside: RestoreDeps['mayPutAside']
  readonly mayGiveUp: RestoreDeps['mayGiveUp']
  /** Starts the node with these keys. */
  readonly start: (keys: Keys) => NodeProcess
  /** Reloads all windows. */
  readonly clearWindows: () => void
  /** Sends the state to all windows. */
  readonly tell: (state: KeysState) => void
  readonly random: RandomBytes
  readonly repeat: (milliseconds: number, work: () => void) => void
}

export interface Keyring {
  /** The node. `start` does nothing while the app is fully locked. */
  readonly node: NodeProcess
  /** The node's address for windows. Rejects while they are locked. */
  readonly address: NodeProcess['address']
  readonly locks: Locks
  readonly state: () => KeysState
  /** Whether the keys were unlocked with a user-entered passphrase. */
  readonly typed: () => boolean
  /** See {@link Restore}. */
  readonly mayStop: Restore['mayStop']
  readonly handlers: KeysHandlers & Restore['handlers']
}

export function createKeyring(parts: KeyringDeps): Keyring {
  const { folder, store, sealedBy, screen, touch, showPhrase, start, clearWindows, tell, random, repeat } = parts
  const { chooseBackup, mayPutAside, mayGiveUp } = parts
  const proxy = createKeychainProxy(
    () => openOsKeychain({ random, timeoutMs: keychainTimeoutMs }),
    openEntryNames(join(folder, 'keychain-names.json'), store),
  )
  const settings = openLockSettings(join(folder, 'locks.json'))
  let node: NodeProcess | undefined
  let restore: Restore | undefined
  let dataDirectory = store
  const keys = createKeys({
    proxy,
    say: (message) => node?.post(message),
    windowsLocked: () => locks.state.is === 'windows',
    changed: () => tell(state()),
  })
  const locks = createLocks({
    tellNode: (type) => {
      node?.post({ type })
      // The user is back, so retry a node that crashed repeatedly.
      if (type === 'unlock' && node?.state.state === 'given-up') node.start()
    },
    mayStop: () => restore?.mayStop(),
    async stopNode() {
      // Otherwise an agent's command, or the service, would open the store as soon as the node has closed it.
      if (dataDirectory) writeSmallFile(join(dataDirectory, 'locked'), '')
      await node?.stop()
    },
    startNode: () => node?.start(),
    forgetKeys: () => keys.forget(),
    clearWindows,
  })
  const state = (): KeysState =>
    stateOf({
      lock: locks.state,
      how: keys.typed ? 'passphrase' : touch ? 'touch' : 'click',
      node: node?.state ?? { state: 'starting' },
      trouble: classifyKeychainProblem(classifyKeychainError(proxy.trouble), sealedBy()),
      recovering: keys.recovering,
      restore: restore?.state,
    })
  locks.on(() => tell(state()))
  if (touch) persistLock(locks, join(folder, 'locked'), () => keys.typed)
  watchScreen(locks, screen, () => settings.current, repeat)
  const started = start(keys)
  node = started
  started.onMessage((message) => {
    if (message.type === 'folder') dataDirectory = message.path
  })
  started.on((now) => {
    if (now.state !== 'ready') keys.ended()
    tell(state())
  })
  restore = createRestore({
    keys,
    node: started,
    shown: state,
    chooseBackup,
    mayPutAside,
    mayGiveUp,
    changed: () => tell(state()),
  })
  return {
    node: {
      address: started.address,
      get state() {
        return started.state
      },
      on: started.on,
      onMessage: started.onMessage,
      post: started.post,
      refused: started.refused,
      start: () => {
        if (locks.state.is !== 'closed') started.start()
      },
      restart: started.restart,
      stop: started.stop,
    },
    address: async (signal) => {
      if (locks.state.is !== 'open') throw new VivimError('locked')
      return await started.address(signal)
    },
    locks,
    state,
    typed: () => keys.typed,
    mayStop: () => restore?.mayStop(),
    handlers: {
      ...restore.handlers,
      ...keysHandlers({
        keys,
        locks,
        settings,
        state,
        showPhrase,
        again: started.start,
        touch: async (why) => {
          await touch?.(why).catch((cause: unknown) => {
            throw new VivimError('cancelled', undefined, { cause })
          })
        },
      }),
    },
  }
}
