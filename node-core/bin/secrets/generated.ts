/**
 * A generated passphrase for unattended machines without an OS keychain. It is stored in the user's configuration directory,
 * so a copy of the data directory alone cannot be decrypted.
 */
import { createHash } from 'node:crypto'
import { readdir, rm } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { makeFolder, replaceFile } from '../../adapters/durable-file.ts'
import { readIfThere } from '../../adapters/optional-file.ts'
import { VivimError } from '../../contract/errors.ts'
import { toBase32 } from '../../contract/ids.ts'
import type { RandomBytes } from '../../ports/clock.ts'

/** Returns the passphrase file's path for a data directory. */
export function generatedPath(configDirectory: string, dataDirectory: string): string {
  const name = createHash('sha256').update(resolve(dataDirectory)).digest('hex').slice(0, 16)
  return join(configDirectory, `passphrase-${name}`)
}

/** Returns the generated passphrase, or undefined if there is none. */
export async function readGenerated(path: string): Promise<string | undefined> {
  return await readIfThere(path).catch((cause: unknown) => {
    throw new VivimError('keychain-unavailable', `The passphrase file ${path} cannot be read.`, { cause })
  })
}

/** Trying one costs a key derivation. */
const MAX_TRIED = 16

/** All generated passphrases of this user. A data directory that has moved no longer gives its own file's name. */
export async function allGenerated(configDirectory: string): Promise<string[]> {
  const names = (await readdir(configDirectory).catch(() => [])).filter((name) => /^passphrase-[0-9a-f]{16}$/.test(name))
  const texts = await Promise.all(names.map((name) => readIfThere(join(configDirectory, name)).catch(() => undefined)))
  return [...new Set(texts.flatMap((text) => (text?.trim() ? text : [])))].slice(0, MAX_TRIED)
}

/** Returns the existing passphrase or generates one. */
export async function makeGenerated(path: string, random: RandomBytes): Promise<string> {
  const there = await readGenerated(path)
  if (there !== undefined) return there
  const text = `${toBase32(random(20))}\n`
  await makeFolder(dirname(path))
  await replaceFile(path, Buffer.from(text))
  return text
}

/** Copies the passphrase for data directory `to`, so its copy of the key file opens even if the original's changes. */
export async function copyGenerated(configDirectory: string, from: string, to: string): Promise<void> {
  const text = await readGenerated(generatedPath(configDirectory, from))
  if (text !== undefined) await replaceFile(generatedPath(configDirectory, to), Buffer.from(text))
}

export const removeGenerated = (path: string): Promise<void> => rm(path, { force: true })
