/**
 * `keychain.txt` in the data directory records which backend holds the keys, so that a missing backend can be reported.
 * Invariant: it is written only after a node has opened with that backend.
 */
import { join } from 'node:path'
import { replaceFile } from '../../adapters/durable-file.ts'
import { readIfThere } from '../../adapters/optional-file.ts'
import { VivimError } from '../../contract/errors.ts'

/** `os`: the OS keychain. `file`: `keychain.json`, encrypted with a passphrase. */
export type Backend = 'os' | 'file'

const pathIn = (directory: string): string => join(directory, 'keychain.txt')

/** Returns undefined if there is no marker. Error: `keychain-corrupt` for an unknown value. */
export async function readMarker(directory: string): Promise<Backend | undefined> {
  const text = await readIfThere(pathIn(directory)).catch((error: unknown) => {
    throw new VivimError('keychain-unavailable', 'The file keychain.txt of the data directory cannot be read.', { cause: error })
  })
  const word = text?.trim()
  if (word === undefined || word === 'os' || word === 'file') return word
  throw new VivimError('keychain-corrupt', 'The file keychain.txt of the data directory must hold “os” or “file”.')
}

export async function writeMarker(directory: string, backend: Backend): Promise<void> {
  if ((await readMarker(directory)) !== backend) await replaceFile(pathIn(directory), Buffer.from(`${backend}\n`))
}
