/** A keychain wrapper whose backend can change while the node runs. */

import { FileKeychain } from '../../adapters/keychain-file/keychain.ts'
import { VivimError } from '../../contract/errors.ts'
import type { KeyBackend, Keychain, MovableKeychain } from '../../ports/keychain.ts'
import { createLock } from '../../util/lock.ts'
import { type MoveOptions, moveToFile, moveToOs, removeCopies } from './move.ts'

export interface StoreKeychainDeps extends MoveOptions {
  /** Opens the OS keychain. Throws `keychain-unavailable` if there is none. */
  readonly openOs: () => Promise<Keychain>
  /** Called after the keys have moved. */
  readonly onMoved?: ((keychain: MovableKeychain) => void | Promise<void>) | undefined
}

export class StoreKeychain implements MovableKeychain {
  #current: Keychain
  readonly #parts: StoreKeychainDeps
  /** Serializes operations so that no read or write overlaps a move. */
  readonly #exclusive = createLock()

  constructor(current: Keychain, parts: StoreKeychainDeps) {
    this.#current = current
    this.#parts = parts
  }

  get name(): string {
    return this.#current.name
  }
  get place(): KeyBackend {
    return this.#current instanceof FileKeychain ? 'file' : 'os'
  }
  get(entry: string): Promise<Uint8Array | undefined> {
    return this.#exclusive(() => this.#current.get(entry))
  }
  set(entry: string, secret: Uint8Array): Promise<void> {
    const kept = Uint8Array.from(secret)
    return this.#exclusive(() => this.#current.set(entry, kept))
  }
  delete(entry: string): Promise<void> {
    return this.#exclusive(() => this.#current.delete(entry))
  }
  changePassphrase(current: Uint8Array, next: Uint8Array): Promise<void> {
    return this.#exclusive(async () => await this.#file().changePassphrase(current, next))
  }
  checkPassphrase(passphrase: Uint8Array): Promise<void> {
    return this.#exclusive(async () => await this.#file().checkPassphrase(passphrase))
  }

  moveTo(place: KeyBackend, entries: readonly string[], passphrase: Uint8Array): Promise<void> {
    return this.#exclusive(async () => {
      try {
        if (place === this.place) throw new VivimError('already-there', `The keys are already stored there: ${this.name}.`)
        if (place === 'os') {
          const file = this.#file()
          await file.checkPassphrase(passphrase)
          this.#current = await moveToOs(file, await this.#parts.openOs(), this.#parts)
        } else this.#current = await moveToFile(this.#current, entries, passphrase, this.#parts)
        await this.#parts.onMoved?.(this)
      } finally {
        passphrase.fill(0)
      }
    })
  }

  /** If the backend is a key file, deletes copies that an interrupted move left in the OS keychain. */
  dropCopies(names: readonly string[]): Promise<void> {
    return this.#exclusive(async () => {
      if (!(this.#current instanceof FileKeychain) || names.length === 0) return
      await removeCopies(await this.#parts.openOs(), this.#current, names)
    })
  }

  #file(): FileKeychain {
    if (this.#current instanceof FileKeychain) return this.#current
    throw new VivimError('keychain-unavailable', `The keys are stored in ${this.name}, which does not use a VIVIM passphrase.`)
  }
}
