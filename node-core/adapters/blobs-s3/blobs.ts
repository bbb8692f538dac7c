/**
 * Stores blobs in an S3 bucket, with the same names and encryption as `blobs-fs`. A folder of blobs can therefore be copied
 * into a bucket, and back.
 */
import { createHash } from 'node:crypto'
import { open, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { BlobId, Did } from '../../contract/ids.ts'
import { blobIdOf, digestOfBlob } from '../../crypto/blob-id.ts'
import { FrameReader, type RandomAccess, sealFrames } from '../../crypto/frames.ts'
import type { Blobs } from '../../ports/blobs.ts'
import type { RandomBytes } from '../../ports/clock.ts'
import type { LeaseCheck } from '../../ports/cluster.ts'
import { abortable } from '../abortable.ts'
import { associatedData, type BlobKeys, damaged, nameOf } from '../blobs-fs/blobs.ts'
import { gather } from '../blobs-fs/gather.ts'
import { diskError } from '../durable-file.ts'
import { type Bucket, type BucketOptions, openBucket, type Validity } from './bucket.ts'

export interface S3BlobsOptions extends BucketOptions {
  /** Throws for an unknown account. */
  readonly keys: (account: Did) => BlobKeys
  readonly random: RandomBytes
  /** If set, deletions need the account's lease. */
  readonly lease?: LeaseCheck | undefined
}

const MAX_BUFFERED_BYTES = 1024 * 1024
/** The first request for an object, which covers a small one entirely, and each later request. */
const FIRST_READ_BYTES = 256 * 1024
const READ_AHEAD_BYTES = 2 * 1024 * 1024
/** Storing a blob again encrypts it under a new file key. A reader that notices opens it again, up to this often. */
const MAX_REOPENS = 3

export function openS3Blobs({ keys, random, lease, ...options }: S3BlobsOptions): Blobs {
  const bucket = openBucket(options)
  const prefixOf = (account: Did): string => `${Buffer.from(keys(account).name('blobs', account)).toString('hex', 0, 8)}/`
  function locate(account: Did, id: BlobId): { key: string; place: string } {
    const name = nameOf(keys(account), digestOfBlob(id))
    return { key: `${prefixOf(account)}${name.slice(0, 2)}/${name}`, place: associatedData(name) }
  }

  /** Makes a deletion expire before the lease does. S3's clock is read first, so a pause only shortens the time left. */
  async function validityOf(account: Did, key: string): Promise<Validity | undefined> {
    if (!lease) return undefined
    const from = await bucket.now(key)
    const seconds = Math.floor((await lease(account)) / 1000)
    if (seconds < 1) throw new VivimError('unavailable', 'The account’s lease ends too soon to delete a file.')
    return { from, seconds }
  }

  /** Runs `use` on the open blob, and again if the object was replaced meanwhile. */
  async function* withReader<Item>(
    account: Did,
    id: BlobId,
    signal: AbortSignal | undefined,
    use: (reader: FrameReader) => AsyncIterable<Item> | Iterable<Item>,
  ): AsyncGenerator<Item> {
    const { key, place } = locate(account, id)
    for (let reopened = 0; ; reopened++) {
      try {
        return yield* use(await FrameReader.open(await openObject(bucket, key, signal), keys(account).seal, place))
      } catch (error) {
        if (!isVivimError(error, 'conflict') || reopened === MAX_REOPENS) throw damaged(error)
      }
    }
  }

  return {
    async put(account, bytes, signal) {
      const hash = createHash('sha256')
      let size = 0
      async function* counted(): AsyncGenerator<Uint8Array> {
        for await (const piece of abortable(bytes, signal)) {
          hash.update(piece)
          size += piece.length
          yield piece
        }
      }
      const place = (): string => locate(account, blobIdOf(hash.copy().digest())).place
      // The object's name depends on its hash, so the upload cannot start before the stream ends.
      const sealed = await spool(sealFrames(counted(), { keys: keys(account).seal, random, place }), random)
      try {
        const id = blobIdOf(hash.digest())
        const { key } = locate(account, id)
        const before = await bucket.stat(key)
        // A duplicate is uploaded too. That replaces a damaged copy, and renews the time that protects it from a sweep.
        await bucket.put(key, sealed, signal)
        return { id, size, added: sealed.size - (before?.size ?? 0) }
      } finally {
        await sealed.close()
      }
    },
    async size(account, id) {
      try {
        for await (const size of withReader(account, id, undefined, (reader) => [reader.size])) return size
      } catch (error) {
        if (!isVivimError(error, 'blob-not-found')) throw error
      }
      return undefined
    },
    async *read(account, id, range, signal) {
      let position = range?.start ?? 0
      for await (const piece of withReader(account, id, signal, (reader) => reader.stream(position, range?.end, signal))) {
        position += piece.length
        yield piece
      }
    },
    async delete(account, id) {
      const { key } = locate(account, id)
      await bucket.delete(key, await validityOf(account, key))
    },
    async sweep(account, keep, before, shouldContinue = () => true) {
      const kept = new Set([...keep].map((id) => locate(account, id).key))
      let removed = 0
      for await (const { key, modified } of bucket.list(prefixOf(account))) {
        if (kept.has(key) || !(modified < before)) continue
        if (!shouldContinue()) break
        const validity = await validityOf(account, key)
        // The blob may have been stored again since it was listed.
        const current = await bucket.stat(key)
        if (!current || !(current.modified < before)) continue
        await bucket.delete(key, validity)
        removed++
      }
      return removed
    },
    async used(account) {
      let bytes = 0
      for await (const { size } of bucket.list(prefixOf(account))) bytes += size
      return bytes
    },
  }
}

/** Errors: `blob-not-found`; `conflict` from a read after the object was replaced. */
async function openObject(bucket: Bucket, key: string, signal: AbortSignal | undefined): Promise<RandomAccess> {
  async function get(start: number, length: number) {
    const found = await bucket.get(key, start, length, signal)
    if (!found) throw new VivimError('blob-not-found')
    return { ...found, start }
  }
  const first = await get(0, FIRST_READ_BYTES)
  let latest = first
  return {
    size: first.size,
    async read(position, length) {
      const end = Math.min(position + length, first.size)
      let window = [first, latest].find(({ start, bytes }) => start <= position && end <= start + bytes.length)
      if (!window) {
        window = await get(position, Math.max(length, READ_AHEAD_BYTES))
        if (window.version !== first.version) throw new VivimError('conflict')
        latest = window
      }
      return window.bytes.subarray(position - window.start, end - window.start)
    },
    close: async () => undefined,
  }
}

/** Holds a stream in memory, or in a temporary file that is unlinked at once so that a crash leaves nothing. */
async function spool(source: AsyncGenerator<Uint8Array>, random: RandomBytes): Promise<RandomAccess> {
  const { held, whole, all } = await gather(source, MAX_BUFFERED_BYTES)
  if (whole)
    return { size: held.length, read: async (at, length) => held.subarray(at, at + length), close: async () => undefined }
  await using cleanup = new AsyncDisposableStack()
  cleanup.defer(async () => void (await source.return(undefined)))
  try {
    const path = join(tmpdir(), `vivim-${random(16).toHex()}`)
    const file = cleanup.use(await open(path, 'wx+', 0o600))
    await rm(path)
    for await (const piece of all()) await file.appendFile(piece)
    const { size } = await file.stat()
    const opened = cleanup.move()
    return {
      size,
      async read(position, length) {
        const bytes = new Uint8Array(Math.min(length, size - position))
        const { bytesRead } = await file.read(bytes, 0, bytes.length, position)
        if (bytesRead < bytes.length) throw new VivimError('storage-corrupt', 'A temporary file was truncated.')
        return bytes
      },
      close: () => opened.disposeAsync(),
    }
  } catch (error) {
    throw diskError(error)
  }
}
