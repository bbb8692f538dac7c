/**
 * Key management messages between the desktop app, which owns the system keychain, and its node. Secrets travel only over
 * the utility process port, as bytes, and are never persisted in transit.
 */
import { z } from 'zod'
import { did } from '../api/fields.ts'

const bytes = (longest: number) =>
  z.custom<Uint8Array>((value) => value instanceof Uint8Array && value.length <= longest, `at most ${longest} bytes`)
const entry = z.string().min(1).max(300)
/** The keychain port's size limit. */
const secret = bytes(2048)
/** A user-entered secret as UTF-8 bytes, which unlike strings can be zeroed. */
export const secretInput = bytes(4096)
const ask = z.int().nonnegative()

/** Key material passed at startup. */
export const startKeys = z.object({
  /** This store's known entries in the system keychain. */
  held: z.array(z.object({ entry, secret })).max(1000),
  /** Unlocks the key file, or encrypts a new one. */
  passphrase: secretInput.optional(),
  /** For a new store without a keychain: generate a passphrase and save it in a private file. */
  generate: z.boolean().optional(),
  /** The recovery phrase, to recover lost keys before opening. */
  phrase: secretInput.optional(),
  /**
   * Before opening, replaces the library with this phrase's account: from a backup (a file, or the newest in a folder) or
   * empty. Reported through `restoring` and `not-restored`.
   */
  restore: z
    .object({ phrase: secretInput, backup: z.string().min(1).max(4096).optional(), merge: z.boolean().optional() })
    .optional(),
})
export type StartKeys = z.output<typeof startKeys>

/** A keychain request from the node to the app. */
export const keychainRequest = z.discriminatedUnion('do', [
  /** Checks that the keychain works and returns its name. */
  z.object({ do: z.literal('open') }),
  z.object({ do: z.literal('get'), entry }),
  /** Acknowledged after the value has been read back. */
  z.object({ do: z.literal('set'), entry, secret }),
  z.object({ do: z.literal('delete'), entry }),
])
export type KeychainRequest = z.output<typeof keychainRequest>

/** A serialized error. */
export const failedAnswer = z.object({ code: z.string(), text: z.string() })

export const keychainAnswer = z.object({
  type: z.literal('keychain-answer'),
  ask,
  /** Response to `open`. */
  name: z.string().optional(),
  /** Response to `get`; absent if the keychain confirms that there is no such entry. */
  secret: secret.optional(),
  failed: failedAnswer.optional(),
})
export type KeychainAnswer = z.output<typeof keychainAnswer>

/** A key operation that the user requests through the app. */
export const keysTask = z.discriminatedUnion('do', [
  /** Whether this passphrase opens the key file. */
  z.object({ do: z.literal('check'), passphrase: secretInput }),
  /** `current` is absent if the passphrase was generated and saved in a file. */
  z.object({ do: z.literal('change-passphrase'), current: secretInput.optional(), next: secretInput }),
  /** From the key file into the system's keychain. */
  z.object({ do: z.literal('move-to-keychain'), current: secretInput.optional() }),
  /** From the system's keychain into a key file. */
  z.object({ do: z.literal('move-to-passphrase'), next: secretInput }),
  /** Returns the recovery phrase, until it is confirmed. */
  z.object({ do: z.literal('phrase') }),
  /** Confirms the recovery phrase. The node then deletes its copy. */
  z.object({ do: z.literal('confirm-phrase'), phrase: secretInput }),
  /** Derives the root key from the recovery phrase and stores it in the keychain. */
  z.object({ do: z.literal('keep-root'), phrase: secretInput }),
  /** Checks that a restore can use this phrase (`alone`: without a backup). Returns whether the current library has content. */
  z.object({ do: z.literal('check-phrase'), phrase: secretInput, alone: z.boolean() }),
])
export type KeysTask = z.output<typeof keysTask>

const keysAnswer = z.object({
  type: z.literal('keys-answer'),
  ask,
  /** Response to `phrase`. */
  phrase: secretInput.optional(),
  /** Response to `check-phrase`. */
  holds: z.boolean().optional(),
  failed: failedAnswer.optional(),
})
/** The result of a key operation. */
export type KeysAnswer = Omit<z.output<typeof keysAnswer>, 'type' | 'ask'>

/** Where keys are stored: the system keychain or a passphrase-protected file. */
export const keyLocation = z.object({ backend: z.enum(['os', 'file']), name: z.string() })
export type KeyLocation = z.output<typeof keyLocation>

export const keysToNode = [
  keychainAnswer,
  z.object({ type: z.literal('keys'), ask, task: keysTask }),
  /** Ends the window's session and creates no new one until `unlock`. */
  z.object({ type: z.literal('lock') }),
  z.object({ type: z.literal('unlock') }),
  /** Cancels a restore in progress. */
  z.object({ type: z.literal('cancel-restore') }),
  /** Acknowledges `restored`, so that it is not sent again. */
  z.object({ type: z.literal('restored-seen') }),
] as const

export const keysFromNode = [
  z.object({ type: z.literal('keychain'), ask, question: keychainRequest }),
  keysAnswer,
  /** Sent once the node has opened, and whenever it changes. */
  z.object({ type: z.literal('keys-place'), place: keyLocation }),
  /** The window’s session has ended, as `lock` asked. */
  z.object({ type: z.literal('locked') }),
  /** Restore progress in bytes, sent once the backup is unlocked. Both are 0 while the restored store opens. */
  z.object({ type: z.literal('restoring'), done: z.int().min(0), total: z.int().min(0) }),
  /** The restore failed and the previous library is opened. */
  z.object({ type: z.literal('not-restored'), code: z.string(), text: z.string() }),
  /** The restore succeeded. Sent at each start until acknowledged. See `restored` in `keysState`. */
  z.object({ type: z.literal('restored'), aside: z.string(), holds: z.boolean(), devices: z.array(did) }),
] as const
