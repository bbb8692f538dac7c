/**
 * Fallback keychain: a passphrase-encrypted `keychain.json`.
 * Invariant: the file is replaced atomically. It is created by the first `set`, so opening never replaces a lost keychain
 * with an empty one.
 */

import type { KeyObject } from 'node:crypto'
import { join } from 'node:path'
import { z } from 'zod'
import { VivimError } from '../../contract/errors.ts'
import { type Kdf, type KdfCost, newKdf, openFile, parseSealedFile, passphraseKey, sealFile } from '../../crypto/passphrase.ts'
import type { RandomBytes } from '../../ports/clock.ts'
import type { Keychain } from '../../ports/keychain.ts'
import { createLock } from '../../util/lock.ts'
import { makeFolder, replaceFile } from '../durable-file.ts'
import { readIfThere } from '../optional-file.ts'

const LIMIT = 2048
const schema = z.record(z.string(), z.base64())

export interface FileKeychainOptions {
  /** Directory of `keychain.json`. Created if missing. */
  readonly directory: string
  /** Encoded by `crypto/passphrase.ts`. Zeroed after key derivation. */
  readonly passphrase: Uint8Array
  readonly random: RandomBytes
  /** KDF cost for a new file. An existing file stores its own. */
  readonly cost?: KdfCost
  /** Called once another thread is deriving the key of an existing file, so that the caller can use the wait. */
  readonly onDeriving?: (() => void) | undefined
}

/** Whether a keychain file exists, so the user must enter its passphrase instead of choosing one. */
export const hasFileKeychain = async (directory: string): Promise<boolean> => (await readKeyFile(pathIn(directory))) !== undefined

/** Opens the file, or prepares a new one. Errors: `keychain-wrong-passphrase`, `keychain-corrupt`, `keychain-unavailable`. */
export async function openFileKeychain({
  directory,
  passphrase,
  random,
  cost,
  onDeriving,
}: FileKeychainOptions): Promise<FileKeychain> {
  try {
    const path = pathIn(directory)
    const text = await readKeyFile(path)
    if (text !== undefined) {
      const unlocking = unlock(text, passphrase)
      onDeriving?.()
      return new FileKeychain({ path, random, text, ...(await unlocking) })
    }
    if (passphrase.length === 0) throw new VivimError('bad-request', 'The passphrase is empty.')
    await makeFolder(directory)
    const kdf = newKdf(random, cost)
    return new FileKeychain({ path, random, text, kdf, key: await passphraseKey(passphrase, kdf), entries: new Map() })
  } finally {
    passphrase.fill(0)
  }
}

interface Unlocked {
  readonly kdf: Kdf
  readonly key: KeyObject
  readonly entries: ReadonlyMap<string, Uint8Array>
}

export class FileKeychain implements Keychain {
  readonly name = 'passphrase file'
  readonly #path: string
  readonly #random: RandomBytes
  /** File content as last read or written. Undefined until the file exists. */
  #text: string | undefined
  #state: Unlocked
  /** Serializes writes. */
  readonly #exclusive = createLock()

  constructor({ path, random, text, ...state }: { path: string; random: RandomBytes; text: string | undefined } & Unlocked) {
    this.#path = path
    this.#random = random
    this.#text = text
    this.#state = state
  }

  async get(entry: string): Promise<Uint8Array | undefined> {
    await this.#exclusive.idle()
    const secret = this.#state.entries.get(entry)
    return secret && Uint8Array.from(secret)
  }

  set(entry: string, secret: Uint8Array): Promise<void> {
    // Buffer.slice would not copy.
    const kept = Uint8Array.from(secret)
    return this.#exclusive(async () => {
      if (kept.length > LIMIT) throw new VivimError('too-large', 'A keychain entry holds at most 2 KiB.')
      await this.#write({ ...this.#state, entries: new Map([...this.#state.entries, [entry, kept]]) })
    })
  }

  delete(entry: string): Promise<void> {
    return this.#exclusive(async () => {
      if (!this.#state.entries.has(entry)) return
      await this.#write({ ...this.#state, entries: new Map([...this.#state.entries].filter(([name]) => name !== entry)) })
    })
  }

  /** Lists entry names. */
  async entries(): Promise<string[]> {
    await this.#exclusive.idle()
    return [...this.#state.entries.keys()]
  }

  /** Verifies and then zeroes `passphrase`. Error: `keychain-wrong-passphrase`. */
  checkPassphrase(passphrase: Uint8Array): Promise<void> {
    return this.#exclusive(async () => {
      try {
        if (this.#text !== undefined) await unlock(this.#text, passphrase)
      } finally {
        passphrase.fill(0)
      }
    })
  }

  /**
   * Re-encrypts the file with a new passphrase and salt, then zeroes both passphrases.
   * Errors: `keychain-wrong-passphrase` if `current` is wrong, `bad-request` if `next` is empty.
   */
  changePassphrase(current: Uint8Array, next: Uint8Array, cost?: KdfCost): Promise<void> {
    return this.#exclusive(async () => {
      try {
        if (next.length === 0) throw new VivimError('bad-request', 'The new passphrase is empty.')
        const kdf = newKdf(this.#random, cost)
        const checked = this.#text === undefined ? this.#state : await unlock(this.#text, current)
        await this.#write({ kdf, key: await passphraseKey(next, kdf), entries: checked.entries })
      } finally {
        current.fill(0)
        next.fill(0)
      }
    })
  }

  async #write(state: Unlocked): Promise<void> {
    // Overwriting a change by another process, such as the CLI, would lose keys.
    if ((await readKeyFile(this.#path)) !== this.#text)
      throw new VivimError('conflict', 'The key file was changed by another process.')
    const plain = Buffer.from(
      JSON.stringify(Object.fromEntries([...state.entries].map(([name, secret]) => [name, secret.toBase64()]))),
    )
    const text = sealFile(plain, state.key, state.kdf, this.#random)
    plain.fill(0)
    await replaceFile(this.#path, Buffer.from(text))
    this.#text = text
    this.#state = state
  }
}

const pathIn = (directory: string): string => join(directory, 'keychain.json')

async function unlock(text: string, passphrase: Uint8Array): Promise<Unlocked> {
  const file = parseSealedFile(text)
  const key = await passphraseKey(passphrase, file.kdf)
  const plain = openFile(file, key)
  try {
    const entries = schema.parse(JSON.parse(new TextDecoder().decode(plain)))
    return {
      kdf: file.kdf,
      key,
      entries: new Map(Object.entries(entries).map(([name, secret]) => [name, Uint8Array.from(Buffer.from(secret, 'base64'))])),
    }
  } catch (cause) {
    throw new VivimError('keychain-corrupt', undefined, { cause })
  } finally {
    plain.fill(0)
  }
}

const readKeyFile = (path: string): Promise<string | undefined> =>
  readIfThere(path).catch((cause: unknown) => {
    throw new VivimError('keychain-unavailable', 'The key file cannot be read.', { cause })
  })
