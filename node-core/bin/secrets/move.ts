/**
 * Moves a store's keys between the OS keychain and a key file.
 * Invariant: `keychain.txt` always names a backend that has every key. A move copies and verifies the keys, updates the
 * marker, then clears the old backend. An interruption can leave duplicates but never loses a key.
 */
import { rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { makeFolder, syncFolder } from '../../adapters/durable-file.ts'
import { type FileKeychain, openFileKeychain } from '../../adapters/keychain-file/keychain.ts'
import { rename } from '../../adapters/rename.ts'
import { VivimError } from '../../contract/errors.ts'
import type { KdfCost } from '../../crypto/passphrase.ts'
import type { RandomBytes } from '../../ports/clock.ts'
import type { KeyBackend, Keychain } from '../../ports/keychain.ts'
import { writeMarker } from './marker.ts'

export interface MoveOptions {
  /** The data directory. */
  readonly directory: string
  readonly random: RandomBytes
  readonly cost?: KdfCost | undefined
  /** Called after each step, so tests can simulate a crash. */
  readonly onStep?: (step: 'filled' | 'placed' | 'marked' | 'emptied') => void
}

/** Staging folder for a new key file. */
const stagingFolder = 'keychain.moving'

/**
 * @param entries all entry names that `from` may contain
 * @param passphrase zeroed after use
 */
export async function moveToFile(
  from: Keychain,
  entries: readonly string[],
  passphrase: Uint8Array,
  { directory, random, cost, onStep }: MoveOptions,
): Promise<FileKeychain> {
  const again = Uint8Array.from(passphrase)
  const folder = join(directory, stagingFolder)
  try {
    // Remove the leftovers of an interrupted move.
    await rm(folder, { recursive: true, force: true })
    const made = await openFileKeychain({ directory: folder, passphrase, random, ...(cost && { cost }) })
    const there = await copy(from, made, entries)
    const opened = await openFileKeychain({ directory: folder, passphrase: Uint8Array.from(again), random })
    await compare(from, opened, there)
    onStep?.('filled')
    await rename(join(folder, 'keychain.json'), join(directory, 'keychain.json'))
    await syncFolder(directory)
    const placed = await openFileKeychain({ directory, passphrase: again, random })
    await compare(from, placed, there)
    onStep?.('placed')
    await writeMarker(directory, 'file')
    onStep?.('marked')
    await empty(from, there)
    onStep?.('emptied')
    return placed
  } finally {
    passphrase.fill(0)
    again.fill(0)
    await rm(folder, { recursive: true, force: true })
  }
}

/** Moves the keys to the OS keychain. Deletes the key file only after verifying the copies. */
export async function moveToOs(from: FileKeychain, to: Keychain, { directory, onStep }: MoveOptions): Promise<Keychain> {
  await makeFolder(join(directory, stagingFolder))
  const there = await copy(from, to, await from.entries())
  await compare(from, to, there)
  onStep?.('filled')
  await writeMarker(directory, 'os')
  onStep?.('marked')
  await finishMove(directory, 'os')
  onStep?.('emptied')
  return to
}

/**
 * Completes a possibly interrupted move to the OS keychain. The key file is deleted only if the staging folder exists and
 * the marker says `os`; otherwise someone else put it there.
 */
export async function finishMove(directory: string, place: KeyBackend): Promise<void> {
  const folder = join(directory, stagingFolder)
  if (!(await stat(folder).catch(() => undefined))) return
  if (place === 'os') await rm(join(directory, 'keychain.json'), { force: true })
  await syncFolder(directory)
  await rm(folder, { recursive: true, force: true })
}

/**
 * Deletes OS keychain entries that are identical in the key file, left by an interrupted move.
 * @param names the entries in the OS keychain
 */
export async function removeCopies(keychain: Keychain, file: FileKeychain, names: readonly string[]): Promise<void> {
  for (const name of names) {
    const [kept, copied] = [await file.get(name), await keychain.get(name)]
    if (kept && copied && Buffer.compare(kept, copied) === 0) await keychain.delete(name)
    kept?.fill(0)
    copied?.fill(0)
  }
}

/** Copies the entries that exist and returns their names. */
async function copy(from: Keychain, to: Keychain, entries: readonly string[]): Promise<string[]> {
  const there: string[] = []
  for (const entry of entries) {
    const secret = await from.get(entry)
    if (!secret) continue
    there.push(entry)
    await to.set(entry, secret)
    secret.fill(0)
  }
  // An empty destination would later look like lost keys.
  if (there.length === 0) throw new VivimError('keys-missing', `No keys for this store were found in: ${from.name}.`)
  return there
}

async function compare(from: Keychain, to: Keychain, entries: readonly string[]): Promise<void> {
  for (const entry of entries) {
    const [wanted, kept] = [await from.get(entry), await to.get(entry)]
    const same = wanted && kept && Buffer.compare(wanted, kept) === 0
    wanted?.fill(0)
    kept?.fill(0)
    if (!same)
      throw new VivimError('keychain-unavailable', `The keychain failed to store a key: ${to.name}. Nothing was changed.`)
  }
}

async function empty(from: Keychain, entries: readonly string[]): Promise<void> {
  for (const entry of entries) {
    // The new backend is already active. A failed deletion is retried at the next start.
    await from.delete(entry).catch(() => undefined)
  }
}
