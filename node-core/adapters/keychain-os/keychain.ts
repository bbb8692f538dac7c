/**
 * OS keychain: Secret Service (Linux), macOS Keychain or Windows Credential Manager.
 * Invariants: Linux always uses the Secret Service, because the library's fallback, the kernel keyring, is lost on reboot.
 * An entry is reported missing only after the backend passes a write-and-read probe.
 */
import type { AsyncEntry } from '@napi-rs/keyring'
import { VivimError } from '../../contract/errors.ts'
import type { RandomBytes } from '../../ports/clock.ts'
import type { Keychain } from '../../ports/keychain.ts'
import { describeLoadFailure } from './classify-error.ts'
import { probeSessionBus } from './session-bus.ts'

const LIMIT = 2048
const PROMPT_MS = 1500
const options = { linux: { store: 'secret-service' } } as const
const names: Partial<Record<NodeJS.Platform, string>> = {
  linux: 'Secret Service',
  darwin: 'macOS Keychain',
  win32: 'Windows Credential Manager',
}

export interface OsKeychainOptions {
  readonly random: RandomBytes
  /** Service name for the entries. */
  readonly service?: string
  /** Per-call timeout. Allow time for the user to unlock the keychain. */
  readonly timeoutMs?: number
  /** Called once if a call is so slow that the system probably shows a prompt. */
  readonly onWaiting?: () => void
}

/** Opens and probes the OS keychain. Error: `keychain-unavailable` if it is missing, locked or times out. */
export async function openOsKeychain({
  random,
  service = 'vivim-node',
  timeoutMs = 30_000,
  onWaiting,
}: OsKeychainOptions): Promise<Keychain> {
  const keychain = new OsKeychain(await loadedEntry(), service, random, timeoutMs, onWaiting)
  await keychain.probe()
  return keychain
}

/** Loads the native module lazily, so a missing or incompatible binary disables only the keychain. */
async function loadedEntry(): Promise<typeof AsyncEntry> {
  try {
    return (await import('@napi-rs/keyring')).AsyncEntry
  } catch (cause) {
    throw new VivimError('keychain-unavailable', describeLoadFailure(process.platform), { cause })
  }
}

class OsKeychain implements Keychain {
  readonly name = names[process.platform] ?? process.platform
  readonly #Entry: typeof AsyncEntry
  readonly #service: string
  readonly #random: RandomBytes
  readonly #timeoutMs: number
  #onWaiting: (() => void) | undefined

  constructor(Entry: typeof AsyncEntry, service: string, random: RandomBytes, timeoutMs: number, onWaiting?: () => void) {
    this.#onWaiting = onWaiting
    this.#Entry = Entry
    this.#service = service
    this.#random = random
    this.#timeoutMs = timeoutMs
  }

  async get(entry: string): Promise<Uint8Array | undefined> {
    const secret = await this.#read(entry)
    if (secret) return secret
    // Some backends answer “no such entry” while they are locked.
    await this.probe()
    return await this.#read(entry)
  }

  async set(entry: string, secret: Uint8Array): Promise<void> {
    if (secret.length > LIMIT) throw new VivimError('too-large', 'A keychain entry holds at most 2 KiB.')
    // Raw bytes, not base64: Windows limits an entry to 2,560 bytes.
    const kept = Uint8Array.from(secret)
    await this.#ask(entry, (backend, signal) => backend.setSecret(kept, signal))
  }

  async delete(entry: string): Promise<void> {
    await this.#ask(entry, (backend, signal) => backend.deleteCredential(signal))
    // The library has reported a deletion as done that macOS refused.
    if (await this.#read(entry)) throw new VivimError('keychain-unavailable', 'The keychain refused to delete an entry.')
  }

  /** Writes, reads and deletes a temporary entry. */
  async probe(): Promise<void> {
    const entry = `probe:${this.#random(8).toHex()}`
    const secret = this.#random(32)
    await this.set(entry, secret)
    const kept = await this.#read(entry)
    await this.delete(entry)
    if (!kept || Buffer.compare(kept, secret) !== 0)
      throw new VivimError('keychain-unavailable', 'The keychain failed to store a test entry.')
  }

  async #read(entry: string): Promise<Uint8Array | undefined> {
    const secret = await this.#ask(entry, (backend, signal) => backend.getSecret(signal))
    return secret ? Uint8Array.from(secret) : undefined
  }

  async #ask<T>(entry: string, question: (backend: AsyncEntry, signal: AbortSignal) => Promise<T>): Promise<T> {
    if (process.platform === 'linux') await probeSessionBus(process.env['DBUS_SESSION_BUS_ADDRESS'], this.#timeoutMs)
    const signal = AbortSignal.timeout(this.#timeoutMs)
    const { promise: late, reject } = Promise.withResolvers<never>()
    late.catch(() => undefined)
    // The library can only abort calls that have not started.
    signal.addEventListener('abort', () => reject(signal.reason), { once: true })
    using _waiting = setTimeout(() => {
      this.#onWaiting?.()
      this.#onWaiting = undefined
    }, PROMPT_MS)
    try {
      return await Promise.race([question(new this.#Entry(this.#service, entry, options), signal), late])
    } catch (cause) {
      const detail = signal.aborted
        ? `The keychain did not respond within ${Math.ceil(this.#timeoutMs / 1000)} seconds.`
        : 'The keychain denied access.'
      throw new VivimError(
        'keychain-unavailable',
        `${detail} Unlock the ${this.name} and try again, or keep the keys in a passphrase file.`,
        { cause },
      )
    }
  }
}
