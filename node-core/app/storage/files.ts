/** Opens a data directory's blobs and staged files. Shared by all threads. */
import { join } from 'node:path'
import { openFsBlobs } from '../../adapters/blobs-fs/blobs.ts'
import { openRandomAccess } from '../../adapters/random-access-file.ts'
import { leaseCheck } from '../../adapters/storage-postgres/lease-check.ts'
import type { OpenAccount } from '../../base/accounts.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { FrameReader, sealFrames } from '../../crypto/frames.ts'
import { keyedHash } from '../../crypto/seal.ts'
import { createStaging, type Staging } from '../../library/imports/staging.ts'
import type { Blobs } from '../../ports/blobs.ts'
import type { RandomBytes } from '../../ports/clock.ts'
import type { Reader } from '../../ports/storage.ts'
import type { SharedStore } from './database.ts'

export const blobsDirectory = (dataDirectory: string): string => join(dataDirectory, 'blobs')
export const stagingDirectory = (dataDirectory: string): string => join(dataDirectory, 'staging')

/** In a cluster, only the process that holds an account can delete its blobs. */
export async function openBlobs(
  dataDirectory: string,
  find: (did: Did) => Pick<OpenAccount, 'blobs' | 'names'>,
  random: RandomBytes,
  cluster?: { shared: SharedStore; primary: Reader },
): Promise<Blobs> {
  const keys = (did: Did) => {
    const account = find(did)
    return { seal: account.blobs, name: keyedHash(account.names) }
  }
  if (!cluster) return await openFsBlobs({ directory: blobsDirectory(dataDirectory), keys, random })
  const { bucket, blobs: directory, holder } = cluster.shared
  const lease = leaseCheck(cluster.primary, holder)
  if (bucket) return (await import('../../adapters/blobs-s3/blobs.ts')).openS3Blobs({ ...bucket, keys, random, lease })
  return await openFsBlobs({ directory, keys, random, lease })
}

/** Staged files are encrypted with the account's blob key, with their name as associated data. */
export function openStaging(dataDirectory: string, account: Pick<OpenAccount, 'did' | 'blobs'>, random: RandomBytes): Staging {
  const place = (name: string): string => `staging/${account.did}/${name}`
  return createStaging(
    stagingDirectory(dataDirectory),
    {
      seal: (name, bytes) => sealFrames(bytes, { keys: account.blobs, random, place: () => place(name) }),
      open: async (name, path) => FrameReader.open(await openRandomAccess(path), account.blobs, place(name)),
    },
    () => random(16).toHex(),
  )
}

/** Reads a whole blob. Use only for blobs known to fit in memory. Error: `blob-not-found`, also for a damaged one. */
export async function readWholeBlob(blobs: Blobs, owner: Did, id: string): Promise<Uint8Array> {
  const pieces: Uint8Array[] = []
  try {
    for await (const piece of blobs.read(owner, id as Parameters<Blobs['read']>[1])) pieces.push(piece)
  } catch (cause) {
    throw isVivimError(cause, 'storage-corrupt') ? new VivimError('blob-not-found', 'It is damaged.', { cause }) : cause
  }
  return Buffer.concat(pieces)
}
