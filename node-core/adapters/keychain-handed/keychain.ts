/**
 * Keychain that delegates to the desktop app. Secrets passed at startup are cached in memory.
 * Invariants: `set` and `delete` update the cache and resolve only after the app confirms. A cache miss always queries the
 * app.
 */

import { VivimError } from '../../contract/errors.ts'
import type { Keychain } from '../../ports/keychain.ts'
import { createLock } from '../../util/lock.ts'

const LIMIT = 2048

/** The process that owns the keychain. Calls throw `VivimError` if the keychain fails or the process is gone. */
export interface KeychainHolder extends Omit<Keychain, 'name'> {
  /** Verifies that the keychain works and returns its name. Error: `keychain-unavailable`. */
  open(): Promise<string>
}

export interface DelegatedKeychainOptions {
  readonly holder: KeychainHolder
  /** Secrets passed at startup. The keychain takes ownership of these buffers. */
  readonly held: ReadonlyMap<string, Uint8Array>
}

/** Error: `keychain-unavailable`. */
export async function openDelegatedKeychain({ holder, held }: DelegatedKeychainOptions): Promise<DelegatedKeychain> {
  return new DelegatedKeychain(await holder.open(), holder, held)
}

export class DelegatedKeychain implements Keychain {
  readonly name: string
  readonly #holder: KeychainHolder
  readonly #held: Map<string, Uint8Array>
  /** Serializes operations so that the cache matches the keychain. */
  readonly #exclusive = createLock()

  constructor(name: string, holder: KeychainHolder, held: ReadonlyMap<string, Uint8Array>) {
    this.name = name
    this.#holder = holder
    this.#held = new Map(held)
  }

  get(entry: string): Promise<Uint8Array | undefined> {
    return this.#exclusive(async () => {
      const held = this.#held.get(entry) ?? (await this.#holder.get(entry))
      if (held) this.#held.set(entry, held)
      return held && Uint8Array.from(held)
    })
  }

  set(entry: string, secret: Uint8Array): Promise<void> {
    const kept = Uint8Array.from(secret)
    return this.#exclusive(async () => {
      if (kept.length > LIMIT) throw new VivimError('too-large', 'A keychain entry holds at most 2 KiB.')
      await this.#holder.set(entry, Uint8Array.from(kept))
      this.#held.get(entry)?.fill(0)
      this.#held.set(entry, kept)
    })
  }

  delete(entry: string): Promise<void> {
    return this.#exclusive(async () => {
      await this.#holder.delete(entry)
      this.#held.get(entry)?.fill(0)
      this.#held.delete(entry)
    })
  }

  /** Zeroes and clears the cache. Later reads go to the holder. */
  forget(): void {
    for (const secret of this.#held.values()) secret.fill(0)
    this.#held.clear()
  }
}
