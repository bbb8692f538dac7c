/** The renderer's IPC contract for keys and locking. */
import { z } from 'zod'
import { did } from '../api/fields.ts'

/**
 * Why the system keychain is unusable. `none`: absent or unencrypted (`basic_text`). `wallet`: a KDE wallet without Secret
 * Service. `locked`: not unlocked. `silent`: not responding. `module`: the native module did not load. `runtime`: the same on
 * Windows, where it needs the Visual C++ runtime.
 */
export const keychainProblem = z.enum(['none', 'wallet', 'module', 'runtime', 'locked', 'silent'])
export type KeychainProblem = z.output<typeof keychainProblem>

/** Selects the screen that a window shows. Only `open` shows the library. */
export const keysState = z.discriminatedUnion('is', [
  z.object({ is: z.literal('open') }),
  /** The node is starting. The system may be prompting to unlock the keychain. */
  z.object({ is: z.literal('opening') }),
  /** The windows are locked while the node keeps running. `how` is the unlock method. */
  z.object({
    is: z.literal('locked'),
    by: z.enum(['system', 'idle', 'person']),
    how: z.enum(['touch', 'passphrase', 'click']),
  }),
  /** Fully locked: the node is stopped and its keys are out of memory. */
  z.object({ is: z.literal('closed') }),
  z.object({ is: z.literal('passphrase'), wrong: z.boolean() }),
  /** First run without a keychain. No store has been created yet. */
  z.object({ is: z.literal('choose'), trouble: keychainProblem }),
  /** A store whose keys are in a keychain that cannot be used now. */
  z.object({ is: z.literal('keychain'), trouble: keychainProblem }),
  /** The store's keys are missing from the keychain. */
  z.object({ is: z.literal('missing') }),
  /** The recovery phrase that was given did not open the store. */
  z.object({ is: z.literal('refused'), code: z.string() }),
  /** Anything else that keeps the node from starting. */
  z.object({ is: z.literal('failed'), code: z.string(), text: z.string() }),
  /** Restore progress in bytes. */
  z.object({ is: z.literal('restoring'), done: z.int().min(0), total: z.int().min(0) }),
  /**
   * The restore succeeded. `aside`: the folder holding the previous library. `holds`: whether the new one has content.
   * `devices`: the account's earlier devices.
   */
  z.object({ is: z.literal('restored'), aside: z.string(), holds: z.boolean(), devices: z.array(did) }),
  /** The restore failed and the previous library was kept. */
  z.object({ is: z.literal('not-restored'), code: z.string(), text: z.string() }),
])
export type KeysState = z.output<typeof keysState>
/** Whether the library is corrupt and needs a restore rather than a retry. */
export const isDamaged = (state: KeysState): boolean =>
  state.is === 'failed' && (state.code === 'storage-corrupt' || state.code === 'seal-broken')
/** Whether the key file is corrupt. The recovery phrase restores the keys. */
export const isKeyFileCorrupt = (state: KeysState): boolean => state.is === 'failed' && state.code === 'keychain-corrupt'

/** Where keys are stored. `typed`: the user enters a passphrase at each start. */
export const keyStorageInfo = z.object({
  place: z.enum(['os', 'file']),
  name: z.string(),
  typed: z.boolean(),
})
export type KeyStorageInfo = z.output<typeof keyStorageInfo>

/** Auto-lock settings. */
export const lockSettings = z.object({
  /** Minutes of system inactivity before locking; 0 disables it. */
  idleMinutes: z.int().min(0).max(240),
  /** When the system's screen locks. */
  withSystem: z.boolean(),
})
export type LockSettings = z.output<typeof lockSettings>

const passphrase = z.string().min(1).max(1024)
const newPassphrase = z.string().min(8).max(1024)
const phrase = z.string().min(1).max(1000)
const nothing = z.undefined()

export const keysMethods = {
  'keys.state': { input: nothing, output: keysState },
  'keys.again': { input: nothing, output: nothing },
  'keys.passphrase': { input: z.object({ passphrase }), output: nothing },
  /** For a new store: sets a passphrase, or generates one and saves it in a file. */
  'keys.choose': {
    input: z.union([z.object({ passphrase: newPassphrase }), z.object({ generate: z.literal(true) })]),
    output: nothing,
  },
  /** Recovers keys from the recovery phrase. `passphrase` protects a new key file if there is no keychain. */
  'keys.recover': {
    input: z.object({ phrase, passphrase: newPassphrase.optional() }),
    output: nothing,
  },
  'keys.about': { input: nothing, output: keyStorageInfo.nullable() },
  /** `current` is absent if the passphrase was generated. Error: `keychain-wrong-passphrase`. */
  'keys.change-passphrase': { input: z.object({ current: passphrase.optional(), next: newPassphrase }), output: nothing },
  'keys.move': {
    input: z.union([
      z.object({ to: z.literal('os'), current: passphrase.optional() }),
      z.object({ to: z.literal('file'), next: newPassphrase }),
    ]),
    output: nothing,
  },
  /**
   * Shows the recovery phrase in a native dialog and resolves when it closes. Needs `passphrase` if the user set one.
   * Errors: `passphrase-needed`, `keychain-wrong-passphrase`, `phrase-confirmed`, `cancelled`.
   */
  'phrase.show': {
    input: z.object({ passphrase: passphrase.optional(), backups: z.string().max(4096).optional() }),
    output: nothing,
  },
  /**
   * Confirms the recovery phrase and deletes the node's copy. Errors: `phrase-invalid`, `phrase-mismatch`,
   * `phrase-confirmed`.
   */
  'phrase.confirm': { input: z.object({ phrase }), output: nothing },
  /**
   * Stores the root key in the keychain, so that the node can authorize devices. Errors: `phrase-invalid`,
   * `phrase-mismatch`.
   */
  'phrase.keep-root': { input: z.object({ phrase }), output: nothing },
  /**
   * Replaces the library with a backup that the user picks, or with an empty account (`words`). Resolves once started;
   * `keys` events report progress. Errors: `phrase-invalid`, `phrase-mismatch`, `backup-…`, `cancelled`.
   */
  'restore.begin': { input: z.object({ phrase, from: z.enum(['file', 'folder', 'words']) }), output: nothing },
  'restore.cancel': { input: nothing, output: nothing },
  /** Dismisses the restore result. */
  'restore.seen': { input: nothing, output: nothing },
  'locks.windows': { input: nothing, output: nothing },
  'locks.everything': { input: nothing, output: nothing },
  /** Needs `passphrase` if that is the unlock method. Errors: `keychain-wrong-passphrase`, `cancelled`. */
  'locks.unlock': { input: z.object({ passphrase: passphrase.optional() }), output: nothing },
  'locks.settings': { input: nothing, output: lockSettings },
  'locks.change': { input: lockSettings, output: nothing },
} as const

export const keysEvent = z.object({ type: z.literal('keys'), state: keysState })
