/**
 * Stores blobs as encrypted files at `<directory>/<account>/<aa>/<name>`. Account and name are keyed hashes, and `aa` is the
 * name's prefix. Writes are staged in `<directory>/incoming`, and a cluster's deletions in `<directory>/deleting`.
 * Invariant: files under an account are complete and fsynced; a crash leaves partial files only in `incoming`. The id is
 * computed from the content on write and authenticated as associated data on read.
 */
import { createHash, type Hash } from 'node:crypto'
import { readdir, rm, stat, utimes } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { ignoreErrors, isVivimError, throwIfCancelled, VivimError } from '../../contract/errors.ts'
import type { BlobId, Did } from '../../contract/ids.ts'
import { blobIdOf, digestOfBlob } from '../../crypto/blob-id.ts'
import { FrameReader, sealedSize, sealFrames } from '../../crypto/frames.ts'
import type { SealerKeys } from '../../crypto/seal.ts'
import type { Blobs } from '../../ports/blobs.ts'
import type { RandomBytes } from '../../ports/clock.ts'
import type { LeaseCheck } from '../../ports/cluster.ts'
import type { KeyedHash } from '../../ports/sealer.ts'
import { abortable } from '../abortable.ts'
import { makeFolder, syncFolder, writeAndRename } from '../durable-file.ts'
import { fileSize, isMissing, namesIn, unlessMissing } from '../optional-file.ts'
import { openRandomAccess } from '../random-access-file.ts'
import { gather } from './gather.ts'
import { fencedRemoval, type Removal, removeFolder, unfencedRemoval } from './removal.ts'

/** Keys that encrypt and name an account's blobs. */
export interface BlobKeys {
  readonly seal: SealerKeys
  readonly name: KeyedHash
}
export interface FsBlobsOptions {
  readonly directory: string
  /** Throws for an unknown account. */
  readonly keys: (account: Did) => BlobKeys
  readonly random: RandomBytes
  /** Set in a cluster, where deletions need the account's lease and only partial files that are a day old are removed. */
  readonly lease?: LeaseCheck | undefined
}

/** Opens or creates the directory and removes partial files left by a crash. */
export async function openFsBlobs({ directory, keys, random, lease }: FsBlobsOptions): Promise<Blobs> {
  const incoming = join(directory, 'incoming')
  if (!lease) await rm(incoming, { recursive: true, force: true })
  await makeFolder(incoming)
  const now = (await stat(incoming)).mtimeMs
  for (const name of await readdir(incoming)) {
    const written = (await stat(join(incoming, name)).catch(() => undefined))?.mtimeMs ?? now
    if (now - written > 86_400_000) await rm(join(incoming, name), { force: true })
  }
  return new FsBlobs(directory, incoming, keys, random, lease)
}

/** Blobs up to this size are hashed in memory first, so duplicates are not rewritten. */
const MAX_BUFFERED_BYTES = 1 << 20

class FsBlobs implements Blobs {
  readonly #directory: string
  readonly #incoming: string
  readonly #keys: (account: Did) => BlobKeys
  readonly #random: RandomBytes
  readonly #lease: LeaseCheck | undefined

  constructor(directory: string, incoming: string, keys: (account: Did) => BlobKeys, random: RandomBytes, lease?: LeaseCheck) {
    this.#directory = directory
    this.#incoming = incoming
    this.#keys = keys
    this.#random = random
    this.#lease = lease
  }

  async put(
    account: Did,
    bytes: AsyncIterable<Uint8Array>,
    signal?: AbortSignal,
  ): Promise<{ id: BlobId; size: number; added: number }> {
    const keys = this.#keys(account)
    const hash = createHash('sha256')
    let size = 0
    const counted = async function* (): AsyncGenerator<Uint8Array> {
      for await (const piece of abortable(bytes, signal)) {
        hash.update(piece)
        size += piece.length
        yield piece
      }
    }
    const source = counted()
    try {
      const { held, whole, all } = await gather(source, MAX_BUFFERED_BYTES)
      if (whole) {
        const id = blobIdOf(hash.copy().digest())
        if (await this.#intact(account, id, held)) return { id, size, added: 0 }
      }
      const written = await this.#write(account, keys, all(), hash)
      return { ...written, size }
    } finally {
      await source.return(undefined)
    }
  }

  /** `hash` must cover all of `bytes` by the time the stream ends. */
  async #write(
    account: Did,
    keys: BlobKeys,
    bytes: AsyncIterable<Uint8Array>,
    hash: Hash,
  ): Promise<{ id: BlobId; added: number }> {
    const aside = join(this.#incoming, this.#random(16).toHex())
    const place = () => associatedData(nameOf(keys, hash.copy().digest()))
    const id = () => blobIdOf(hash.copy().digest())
    let replaced = 0
    const written = await writeAndRename(
      aside,
      sealFrames(bytes, { keys: keys.seal, random: this.#random, place }),
      'wx',
      async () => {
        const path = this.#path(account, id())
        await makeFolder(dirname(path))
        // Replaces any existing copy, which may be corrupt.
        replaced = (await fileSize(path)) ?? 0
        return path
      },
    )
    return { id: id(), added: written - replaced }
  }

  async size(account: Did, id: BlobId): Promise<number | undefined> {
    const reader = await this.#open(account, id).catch(ignoreErrors('blob-not-found'))
    await reader?.close()
    return reader?.size
  }

  async *read(
    account: Did,
    id: BlobId,
    range?: { start: number; end: number },
    signal?: AbortSignal,
  ): AsyncGenerator<Uint8Array> {
    throwIfCancelled(signal)
    const reader = await this.#open(account, id)
    try {
      yield* reader.stream(range?.start ?? 0, range?.end ?? reader.size, signal)
    } catch (error) {
      throw damaged(error)
    } finally {
      await reader.close()
    }
  }

  async delete(account: Did, id: BlobId): Promise<void> {
    const path = this.#path(account, id)
    await using removal = await this.#removal(account)
    await unlessMissing(removal.remove(path).then(() => syncFolder(dirname(path))))
  }

  async sweep(account: Did, keep: ReadonlySet<BlobId>, before: number, shouldContinue = () => true): Promise<number> {
    const keys = this.#keys(account)
    const kept = new Set<string>()
    for (const id of keep) kept.add(nameOf(keys, digestOfBlob(id)))
    const folder = this.#folder(account)
    await using removal = await this.#removal(account)
    let removed = 0
    for (const part of await namesIn(folder)) {
      let here = 0
      for (const name of await namesIn(join(folder, part))) {
        if (kept.has(name)) continue
        const path = join(folder, part, name)
        const put = await unlessMissing(stat(path))
        if (!put || put.mtimeMs >= before) continue
        if (!shouldContinue()) return removed
        await removal.remove(path)
        here++
      }
      if (here > 0) await syncFolder(join(folder, part))
      removed += here
    }
    return removed
  }

  async takeOver(account: Did): Promise<void> {
    if (this.#lease) await removeFolder(this.#bins(account))
  }

  async used(account: Did): Promise<number> {
    const folder = this.#folder(account)
    let sum = 0
    for (const part of await namesIn(folder)) {
      for (const name of await namesIn(join(folder, part))) sum += (await fileSize(join(folder, part, name))) ?? 0
    }
    return sum
  }

  async #open(account: Did, id: BlobId): Promise<FrameReader> {
    const keys = this.#keys(account)
    const path = this.#path(account, id)
    const access = await openRandomAccess(path).catch((error: unknown) => {
      throw isMissing(error) ? new VivimError('blob-not-found') : error
    })
    try {
      return await FrameReader.open(access, keys.seal, associatedData(nameOf(keys, digestOfBlob(id))))
    } catch (error) {
      await access.close()
      throw damaged(error)
    }
  }

  /** Whether the stored copy decrypts to `expected`. A corrupt copy must not prevent a rewrite. */
  async #intact(account: Did, id: BlobId, expected: Uint8Array): Promise<boolean> {
    if ((await fileSize(this.#path(account, id))) !== sealedSize(expected.length)) return false
    try {
      const reader = await this.#open(account, id)
      try {
        if (Buffer.compare(await reader.read(0, reader.size), expected) !== 0) return false
      } finally {
        await reader.close()
      }
      // A concurrent writer may not have synced the directory yet.
      await syncFolder(dirname(this.#path(account, id)))
      // Refresh the mtime so that a sweep does not delete the blob before it is referenced.
      const now = new Date()
      await utimes(this.#path(account, id), now, now)
      return true
    } catch (error) {
      if (isVivimError(error)) return false
      throw error
    }
  }

  async #removal(account: Did): Promise<Removal> {
    const lease = this.#lease
    return lease
      ? await fencedRemoval(join(this.#bins(account), this.#random(16).toHex()), () => lease(account))
      : unfencedRemoval
  }

  #bins(account: Did): string {
    return join(this.#directory, 'deleting', basename(this.#folder(account)))
  }
  #folder(account: Did): string {
    return join(this.#directory, this.#keys(account).name('blobs', account).toHex().slice(0, 16))
  }
  #path(account: Did, id: BlobId): string {
    const name = nameOf(this.#keys(account), digestOfBlob(id))
    return join(this.#folder(account), name.slice(0, 2), name)
  }
}

export const nameOf = (keys: BlobKeys, digest: Uint8Array): string => keys.name('blob', digest).toHex()
export const associatedData = (name: string): string => `blob/${name}`

export const damaged = (error: unknown): unknown =>
  isVivimError(error, 'seal-broken') ? new VivimError('storage-corrupt', 'A stored file is damaged.', { cause: error }) : error
