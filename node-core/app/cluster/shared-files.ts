/** Checks that a process sees the cluster's files. The first process leaves an empty marker among them, and the database names it. */
import { join } from 'node:path'
import { makeFolder, replaceFile } from '../../adapters/durable-file.ts'
import { pathExists } from '../../adapters/optional-file.ts'
import { VivimError } from '../../contract/errors.ts'
import type { RandomBytes } from '../../ports/clock.ts'
import type { Keychain } from '../../ports/keychain.ts'
import type { SharedStore } from '../storage/database.ts'

const ENTRY = 'file-store-marker'
const empty = new Uint8Array()

interface Markers {
  has(name: string): Promise<boolean>
  add(name: string): Promise<void>
}

async function markersIn({ bucket: options, blobs }: SharedStore): Promise<Markers> {
  if (!options)
    return {
      has: (name) => pathExists(join(blobs, name)),
      add: (name) => makeFolder(blobs).then(() => replaceFile(join(blobs, name), empty)),
    }
  const bucket = (await import('../../adapters/blobs-s3/bucket.ts')).openBucket(options)
  return {
    has: async (name) => (await bucket.stat(name)) !== undefined,
    add: (name) => bucket.put(name, { size: 0, read: async () => empty, async close() {} }),
  }
}

/** Only one process at a time may call it. Errors: `bad-request`; `unavailable` if S3 cannot be reached. */
export async function assertSharedFiles(shared: SharedStore, keychain: Keychain, random: RandomBytes): Promise<void> {
  const markers = await markersIn(shared)
  const known = await keychain.get(ENTRY)
  const id = known ?? random(8)
  const name = `cluster-${id.toHex()}`
  if (!known) {
    await markers.add(name)
    await keychain.set(ENTRY, id)
  } else if (!(await markers.has(name)))
    throw new VivimError(
      'bad-request',
      `This process does not share the cluster’s files: ${shared.bucket?.url ?? shared.blobs} lacks the file “${name}”. ` +
        'Give every process the same folder (--blobs-directory) or bucket (s3Url). If they had a folder each, first copy the contents of all into the shared one.',
    )
}
