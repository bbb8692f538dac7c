/**
 * Backfills chunks and blobs that events reference but this node lacks. Any peer can supply them, whichever side connects.
 * Event sync never waits for this.
 * Invariant: completed data matches its digest. Pieces of a large file are kept, so transfers resume.
 */

import {
  FILL_LIMITS,
  type FilePiece,
  type FillCursor,
  type FillPayload,
  type FillWants,
  PIECE_BYTES,
} from '../../contract/api/sync.ts'
import { VivimError } from '../../contract/errors.ts'
import type { BlobId, Did } from '../../contract/ids.ts'
import { blobIdOf } from '../../crypto/blob-id.ts'
import { damagedFiles, isPaused } from '../../log/damage/rows.ts'
import { digestOf, digestStream } from '../../log/encoding/cid.ts'
import { usageOf } from '../../log/quota.ts'
import { awaitedChunks, awaitedCount, chunkBytes } from '../../log/refill.ts'
import type { AwaitedFiles, FilePieces } from '../../ports/awaited-files.ts'
import type { Blobs } from '../../ports/blobs.ts'
import type { RandomBytes } from '../../ports/clock.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Query, Reader } from '../../ports/storage.ts'
import { createLocks } from '../../util/lock.ts'

export interface FillDeps {
  reader: Reader
  keysOf: KeysOf
  blobs: Blobs
  files: AwaitedFiles
  random: RandomBytes
  writer: {
    refill(account: number, chunks: readonly Uint8Array[]): Promise<number>
    write(queries: readonly Query[]): Promise<void>
  }
}
export interface AccountRef {
  id: number
  did: Did
}
/** One page of missing items. */
export interface MissingPage {
  wanted: FillWants
  /** Cursor for the next page, or null on the last. */
  next: FillCursor | null
}
export interface Backfiller {
  /** Number of chunks and blobs known to be missing. */
  count(account: number): Promise<number>
  lacking(account: AccountRef, after: FillCursor | null): Promise<MissingPage>
  /** Reads the requested items that are available locally. Errors: `seal-broken`, `storage-corrupt`. */
  read(account: AccountRef, wanted: FillWants): Promise<FillPayload>
  /**
   * Stores missing items and returns how many were accepted. Errors: `quota-exceeded`, `storage-full`, chunk validation
   * errors.
   */
  take(account: AccountRef, given: FillPayload): Promise<number>
}

/** Random bytes prepended to a piece, so it never shares a blob with another file. */
const SALT = 16
/** Files checked per query. */
const SCAN_BATCH = 64
const START: FillCursor = { part: 0, blob: new Uint8Array(0) }

export function createBackfiller(parts: FillDeps): Backfiller {
  const { reader, keysOf, blobs, files, writer } = parts
  /** Serializes writes per account, since two peers may send the same data. */
  const exclusive = createLocks()

  /** Lists the next missing files, and marks any that already exist as received. */
  async function lackingFiles(
    { id, did }: AccountRef,
    after: Uint8Array,
  ): Promise<Pick<MissingPage, 'next'> & { blobs: FillWants['blobs'] }> {
    const found: FillWants['blobs'] = []
    const damaged = await damagedFiles(reader, id, keysOf(id))
    for (let at = after; ;) {
      const page = await files.list(id, at, SCAN_BATCH)
      const here: BlobId[] = []
      for (const file of page) {
        at = file.name
        if (!damaged.has(file.id) && (await blobs.size(did, file.id)) !== undefined) here.push(file.id)
        else found.push({ blob: file.id, from: received(file.pieces) })
        if (found.length === FILL_LIMITS.blobs) break
      }
      if (here.length > 0) await files.arrived(id, here)
      if (found.length === FILL_LIMITS.blobs) return { blobs: found, next: { part: 0, blob: plain(at) } }
      if (page.length < SCAN_BATCH) return { blobs: found, next: null }
    }
  }

  async function store(
    account: AccountRef,
    bytes: AsyncIterable<Uint8Array>,
    size: number,
  ): Promise<{ id: BlobId; added: number }> {
    const row = await usageOf(reader, account.id)
    if (row.quota !== 0 && row.used + size > row.quota) throw new VivimError('quota-exceeded')
    const { id, added } = await blobs.put(account.did, bytes)
    await countFiles(account.id, added)
    return { id, added }
  }
  const countFiles = (account: number, added: number): Promise<void> =>
    writer.write([
      {
        sql: 'UPDATE account SET files = CASE WHEN files + ? > 0 THEN files + ? ELSE 0 END WHERE id = ?',
        parameters: [added, added, account],
      },
    ])

  /** Deletes a file's temporary pieces. */
  async function dropPieces(account: AccountRef, of: BlobId, pieces: FilePieces | undefined): Promise<void> {
    if (!pieces) return
    await files.keep(account.id, of, undefined)
    for (const [blob, , added] of pieces.pieces) {
      await blobs.delete(account.did, blob)
      await countFiles(account.id, -added)
    }
  }

  /** Stores a piece. Returns true if it extended or completed the file. */
  async function takePiece(account: AccountRef, { blob, from, size, bytes }: FilePiece): Promise<boolean> {
    const file = await files.get(account.id, blob)
    if (!file || bytes.length !== Math.min(PIECE_BYTES, size - from)) return false
    if (file.pieces && (await isGone(account, file.pieces))) {
      await dropPieces(account, blob, file.pieces)
      return false
    }
    if (from !== received(file.pieces) || (file.pieces && file.pieces.size !== size)) return false
    if (from === 0 && bytes.length === size) {
      if (blobIdOf(digestOf(bytes)) !== blob) return false
      await store(account, once(bytes), size)
      await files.arrived(account.id, [blob])
      return true
    }
    const salted = Buffer.concat([parts.random(SALT), bytes])
    // Check the quota against the rest of the file, not just this piece.
    const kept = await store(account, once(salted), size - from)
    const pieces: FilePieces = { size, pieces: [...(file.pieces?.pieces ?? []), [kept.id, bytes.length, kept.added]] }
    await files.keep(account.id, blob, pieces)
    if (received(pieces) < size) return true
    const right = blobIdOf(await digestStream(joined(account, pieces))) === blob
    if (right) {
      await store(account, joined(account, pieces), 0)
      await files.arrived(account.id, [blob])
    }
    await dropPieces(account, blob, pieces)
    return right
  }
  /** Whether maintenance has deleted any piece of a stalled transfer. */
  async function isGone(account: AccountRef, { pieces }: FilePieces): Promise<boolean> {
    for (const [blob] of pieces) if ((await blobs.size(account.did, blob)) === undefined) return true
    return false
  }
  async function* joined(account: AccountRef, { pieces }: FilePieces): AsyncGenerator<Uint8Array> {
    for (const [blob, bytes] of pieces) yield* blobs.read(account.did, blob, { start: SALT, end: SALT + bytes })
  }

  return {
    count: async (account) => (await awaitedCount(reader, account)) + (await files.count(account)),
    async lacking(account, after) {
      const { part, blob } = after ?? START
      const listed = blob.length > 0 ? [] : await awaitedChunks(reader, account.id, part, FILL_LIMITS.parts)
      const more = listed.length === FILL_LIMITS.parts
      const found = more
        ? { blobs: [], next: { part: listed.at(-1)?.id ?? 0, blob: START.blob } }
        : await lackingFiles(account, blob)
      return { wanted: { parts: listed.map(({ digest }) => plain(digest)), blobs: found.blobs }, next: found.next }
    },
    async read(account, { parts: digests, blobs: pieces }) {
      const { sealer } = keysOf(account.id)
      const given: FillPayload = { parts: [], blobs: [] }
      if (await isPaused(reader, account.id)) return given
      const damaged = await damagedFiles(reader, account.id, keysOf(account.id))
      for (const digest of digests.slice(0, FILL_LIMITS.parts)) {
        const bytes = await chunkBytes(reader, account.id, sealer, digest)
        if (bytes) given.parts.push(plain(bytes))
      }
      for (const { blob, from } of pieces.slice(0, FILL_LIMITS.blobs)) {
        const size =
          !damaged.has(blob) && (await files.isUsed(account.id, blob)) ? await blobs.size(account.did, blob) : undefined
        if (size === undefined || from > size) continue
        const range = { start: from, end: Math.min(size, from + PIECE_BYTES) }
        const read: Uint8Array[] = []
        for await (const one of blobs.read(account.did, blob, range)) read.push(one)
        given.blobs.push({ blob, from, size, bytes: plain(Buffer.concat(read)) })
      }
      return given
    },
    take: (account, { parts: chunks, blobs: pieces }) =>
      exclusive(account.id, async () => {
        let taken = chunks.length > 0 ? await writer.refill(account.id, chunks) : 0
        for (const piece of pieces) if (await takePiece(account, piece)) taken++
        return taken
      }),
  }
}

const received = (pieces: FilePieces | undefined): number => pieces?.pieces.reduce((sum, [, bytes]) => sum + bytes, 0) ?? 0
async function* once(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  yield bytes
}
/** Views a Buffer as a plain `Uint8Array`, which the encoder requires. */
const plain = (bytes: Uint8Array): Uint8Array => new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length)
