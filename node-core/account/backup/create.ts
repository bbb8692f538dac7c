/** Creates an online backup: a database snapshot and every blob it references. */
import { createHash } from 'node:crypto'
import { open, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, isAbsolute, join } from 'node:path'
import { writeAndRename } from '../../adapters/durable-file.ts'
import { isMissing, pathExists } from '../../adapters/optional-file.ts'
import { ensureFree } from '../../adapters/storage-sqlite/free-disk.ts'
import { isVivimError, throwIfCancelled, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { sealedSize, sealFrames } from '../../crypto/frames.ts'
import type { Clock, RandomBytes } from '../../ports/clock.ts'
import type { Reader, StorageStats } from '../../ports/storage.ts'
import { type BlockFilter, blockFilter } from './blocks.ts'
import { BLOCK, encodeManifest, type Manifest, newHeader, storeMember, TRAILER } from './format.ts'
import { blobMembers, type Member, totalSize } from './members.ts'

export interface BackupDeps {
  dataDirectory: string
  /** The product's version. */
  product: string
  reader: Reader
  writer: { copyTo(path: string): Promise<void>; facts(): Promise<StorageStats> }
  clock: Clock
  random: RandomBytes
  /** A key for each damaged part, from a check just before the backup. */
  damage?: readonly string[] | undefined
}
export interface BackupResult {
  path: string
  /** An increment holds the changes since the previous backup in its folder. */
  kind: 'whole' | 'increment'
  bytes: number
  created: number
  seconds: number
}

/** The previous backup's state, needed to create an increment. */
export interface Base {
  /** SHA-256 of its header. */
  file: Uint8Array
  /** Concatenated database block digests ({@link digestOfBlock}). */
  blocks: Uint8Array
  /** Names of its files. */
  blobs: ReadonlySet<string>
}

export interface StreamOptions {
  /** Name of the temporary snapshot in the data directory. The next backup removes one left by a crash. */
  copy: string
  /** Holds the snapshot if the data directory has no room. Defaults to the system's temporary folder. */
  spare?: string
  /** Milliseconds since 1970. */
  created: number
  /** Fails with `forbidden` if the store holds any other account. */
  only?: Did
  /** Called with the estimated size before any output. */
  before?(bytes: number): Promise<void>
  /** Creates an increment on this base. */
  base?: Base | undefined
  /** Receives the base state for the next increment. */
  onDone?(base: Base): void
}

const PIECE = 256 * 1024

/**
 * Writes a backup atomically to the new file `path`. Calls must not overlap.
 * Errors: `bad-request` (relative path or missing folder), `already-there`, `storage-full`, `cancelled`, storage errors.
 */
export async function createBackup(parts: BackupDeps, path: string, signal?: AbortSignal): Promise<BackupResult> {
  const { clock, dataDirectory } = parts
  const from = clock.monotonic()
  const created = clock.now()
  if (!isAbsolute(path)) throw new VivimError('bad-request', 'path: must be absolute.')
  const folder = dirname(path)
  if (!(await pathExists(folder))) throw new VivimError('bad-request', 'path: its folder does not exist.')
  await refuseExisting(path)
  const facts = await parts.writer.facts()
  const blobs = await blobMembers(dataDirectory, signal)
  await ensureFree(folder, Math.ceil((facts.bytes + totalSize(blobs)) * 1.01) + PIECE)
  const bytes = await writeBackup(parts, path, { created }, signal)
  return { path, kind: 'whole', bytes, created, seconds: (clock.monotonic() - from) / 1000 }
}

/** Writes a backup atomically to the new file `path` and returns its size. Errors: see {@link createBackup}. */
export async function writeBackup(
  parts: BackupDeps,
  path: string,
  options: Omit<StreamOptions, 'copy' | 'only' | 'before'>,
  signal?: AbortSignal,
): Promise<number> {
  const folder = dirname(path)
  const unfinished = `${path}.${parts.random(4).toHex()}.part`
  const before = (bytes: number): Promise<void> => ensureFree(folder, bytes)
  const content = backupBytes(parts, { ...options, copy: 'backing-up.db', spare: folder, before }, signal)
  return await writeAndRename(unfinished, content, 'wx', () => refuseExisting(path).then(() => path))
}

/**
 * Streams a backup. Discard the output on failure. Calls with the same `copy` must not overlap.
 * Errors: `forbidden`, `storage-full`, `cancelled`, storage errors.
 */
export async function* backupBytes(
  parts: BackupDeps,
  { copy: name, spare = tmpdir(), created, only, before, base, onDone }: StreamOptions,
  signal?: AbortSignal,
): AsyncGenerator<Uint8Array, void, undefined> {
  const { dataDirectory, random, reader, writer, product } = parts
  let copy = join(dataDirectory, name)
  try {
    await removeCopy(copy)
    const accounts = async () => {
      const all = await reader.all<{ did: Did; recovery: Uint8Array; invited: number | null }>(
        'SELECT a.did, a.recovery, h.invited FROM account a LEFT JOIN hosted_account h ON h.did = a.did ORDER BY a.id',
      )
      if (only !== undefined && all.some(({ did }) => did !== only))
        throw new VivimError(
          'forbidden',
          'This node hosts several accounts, so only its operator can back it up (“vivim backup”).',
        )
      return all
    }
    await accounts()
    try {
      await writer.copyTo(copy)
    } catch (error) {
      if (!isVivimError(error, 'storage-full')) throw error
      copy = join(spare, `.vivim-${random(8).toHex()}-${name}`)
      await writer.copyTo(copy)
    }
    // List blobs after the snapshot, so every blob it references exists.
    const store = { name: storeMember, path: copy, size: (await stat(copy)).size }
    const blobs = await blobMembers(dataDirectory, signal)
    const added = blobs.filter(({ name }) => !base?.blobs.has(name))
    const all = await accounts()
    const { bytes: header, key } = await newHeader(
      // A hosted user's phrase must not open a backup that holds other accounts.
      all.flatMap(({ recovery, invited }) => (invited ? [] : [recovery])),
      random,
    )
    const { schemaVersion: schema } = await writer.facts()
    const manifest: Manifest = { v: 1, created, product, schema, accounts: all.map(({ did }) => did), members: [] }
    if (parts.damage) manifest.damaged = parts.damage.length
    // The size of an increment's database changes is unknown until the snapshot is read.
    await before?.(sealedSize(totalSize(added) + (base ? 0 : store.size)) + PIECE)
    yield header
    const there = new Set(blobs.map((one) => one.name))
    const gone = base && [...base.blobs].filter((one) => !there.has(one))
    const changes = blockFilter(base?.blocks)
    yield* sealFrames(
      contents({ store, added, changes, base: base && { file: base.file, gone: gone ?? [] } }, manifest, signal),
      {
        keys: key.keys,
        random,
        place: () => key.place,
      },
    )
    // Blobs deleted during the backup were not saved.
    const skipped = new Set(added.map((one) => one.name).filter((one) => !manifest.members.some((member) => member.name === one)))
    onDone?.({ file: key.file, blocks: changes.digests(), blobs: new Set([...there].filter((one) => !skipped.has(one))) })
  } finally {
    await removeCopy(copy)
  }
}

interface Contents {
  store: Member
  added: readonly Member[]
  changes: BlockFilter
  base: { file: Uint8Array; gone: string[] } | undefined
}

/** Yields the plaintext: the members, then the manifest with their hashes. */
async function* contents(
  { store, added, changes, base }: Contents,
  manifest: Manifest,
  signal: AbortSignal | undefined,
): AsyncGenerator<Uint8Array> {
  const passed = createChecksum()
  for await (const block of piecesOf(store.path, BLOCK, signal)) if (changes.take(block)) yield passed.take(block)
  manifest.members.push({ name: storeMember, ...passed.done() })
  if (base) manifest.base = { ...base, store: changes.done() }
  for (const { name, path } of added) {
    const sums = createChecksum()
    try {
      for await (const piece of piecesOf(path, PIECE, signal)) yield sums.take(piece)
    } catch (error) {
      // The blob was deleted after the snapshot.
      if (sums.size() === 0 && isMissing(error)) continue
      throw error
    }
    manifest.members.push({ name, ...sums.done() })
  }
  const encoded = encodeManifest(manifest)
  const trailer = Buffer.alloc(TRAILER)
  trailer.writeBigUInt64BE(BigInt(encoded.length))
  yield encoded
  yield trailer
}

/**
 * Reads a file in pieces of `size`, which must divide {@link PIECE}. The last may be shorter. The buffer is reused between
 * pieces.
 */
async function* piecesOf(path: string, size: number, signal: AbortSignal | undefined): AsyncGenerator<Uint8Array> {
  const file = await open(path, 'r')
  try {
    const buffer = new Uint8Array(PIECE)
    for (let filled = PIECE; filled === PIECE;) {
      throwIfCancelled(signal)
      filled = 0
      for (let read = -1; read !== 0 && filled < PIECE; filled += read)
        read = (await file.read(buffer, filled, PIECE - filled)).bytesRead
      for (let at = 0; at < filled; at += size) yield buffer.subarray(at, Math.min(at + size, filled))
    }
  } finally {
    await file.close()
  }
}

/** Tracks the size and hash of a stream. */
function createChecksum() {
  const hash = createHash('sha256')
  let size = 0
  return {
    take(piece: Uint8Array): Uint8Array {
      hash.update(piece)
      size += piece.length
      return piece
    },
    size: () => size,
    done: () => ({ size, sha256: new Uint8Array(hash.digest()) }),
  }
}

/** Writes and fsyncs a new file. Returns its size. */
async function removeCopy(copy: string): Promise<void> {
  for (const end of ['', '.part', '.part-wal', '.part-shm', '.part-journal']) await rm(copy + end, { force: true })
}

async function refuseExisting(path: string): Promise<void> {
  if (await pathExists(path)) throw new VivimError('already-there', 'Choose a different file name.')
}
