/** Opening and checking a backup with an account's phrase. */
import { createHash } from 'node:crypto'
import { isMissing } from '../../adapters/optional-file.ts'
import { openRandomAccess } from '../../adapters/random-access-file.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import { FrameReader, type RandomAccess } from '../../crypto/frames.ts'
import { deriveSeed, parsePhrase, seedOf } from '../../crypto/phrase.ts'
import { x25519Of } from '../../crypto/x25519.ts'
import {
  damaged,
  fileIdOf,
  headerLength,
  type Manifest,
  openHeader,
  PREFIX,
  parseManifest,
  storeMember,
  TRAILER,
} from './format.ts'

/** Progress callback, in bytes. */
export type BackupProgress = (done: number, total: number) => void

export interface OpenBackup extends AsyncDisposable {
  readonly manifest: Manifest
  readonly path: string
  /** SHA-256 of the header. */
  readonly file: Uint8Array
  /** Bytes of all members. */
  readonly size: number
  /** Reads a range of the database member. Errors: see {@link members}. */
  readStore(start: number, length: number): Promise<Uint8Array>
  /**
   * Yields the members in order. Consume each one's bytes before advancing. A stream ends with `backup-damaged` if its hash
   * does not match.
   */
  members(signal?: AbortSignal): AsyncIterable<{ name: string; size: number; bytes: AsyncIterable<Uint8Array> }>
}

/** A recovery phrase, or the recovery key that it gives. */
export type BackupSecret = string | Uint8Array

/** Error: `phrase-invalid`. */
export const recoveryKeyOf = (secret: BackupSecret): Uint8Array =>
  typeof secret === 'string' ? x25519Of(deriveSeed(seedOf(parsePhrase(secret)), 'recovery')).privateKey : secret

/** Errors: `not-found`, `backup-unknown`, `backup-too-new`, `backup-damaged`, `phrase-invalid`, `phrase-mismatch`. */
export async function openBackup(path: string, secret: BackupSecret): Promise<OpenBackup> {
  const recovery = recoveryKeyOf(secret)
  const access = await openRandomAccess(path).catch((error: unknown) => {
    throw isMissing(error) ? new VivimError('not-found', 'There is no such file.') : error
  })
  try {
    const { reader, file } = await openFrames(access, recovery)
    const manifest = await readManifest(reader)
    const size = manifest.members.reduce((sum, member) => sum + member.size, 0)
    const storeAt = manifest.members
      .slice(
        0,
        manifest.members.findIndex(({ name }) => name === storeMember),
      )
      .reduce((sum, member) => sum + member.size, 0)
    return {
      manifest,
      path,
      file,
      size,
      readStore: (start, length) => mapDecryptionError(reader.read(storeAt + start, length)),
      async *members(signal) {
        let at = 0
        for (const { name, size, sha256 } of manifest.members) {
          yield { name, size, bytes: readVerified(reader, name, at, at + size, sha256, signal) }
          at += size
        }
      },
      [Symbol.asyncDispose]: () => access.close(),
    }
  } catch (error) {
    await access.close()
    throw error
  }
}

/** Reads a backup's ID without the recovery phrase. Returns undefined if the file is not a backup. */
export async function fileIdAt(path: string): Promise<Uint8Array | undefined> {
  const access = await openRandomAccess(path).catch(() => undefined)
  if (!access) return undefined
  try {
    const length = headerLength(await access.read(0, PREFIX))
    return fileIdOf(await access.read(0, PREFIX + length))
  } catch {
    return undefined
  } finally {
    await access.close()
  }
}

export async function openFrames(
  access: RandomAccess,
  recovery: Uint8Array,
  magic?: Buffer,
): Promise<{ reader: FrameReader; file: Uint8Array }> {
  const length = headerLength(await access.read(0, PREFIX), magic)
  const whole = await access.read(0, PREFIX + length)
  if (whole.length < PREFIX + length) throw damaged('The file is truncated.')
  const { keys, place, file } = await openHeader(whole, recovery)
  const rest: RandomAccess = {
    size: access.size - whole.length,
    read: (position, size) => access.read(whole.length + position, size),
    close: () => access.close(),
  }
  return { reader: await mapDecryptionError(FrameReader.open(rest, keys, place)), file }
}

async function readManifest(reader: FrameReader): Promise<Manifest> {
  const trailer = Buffer.from(await mapDecryptionError(reader.read(Math.max(0, reader.size - TRAILER), TRAILER)))
  const length = trailer.length === TRAILER ? Number(trailer.readBigUInt64BE()) : Number.POSITIVE_INFINITY
  const start = reader.size - TRAILER - length
  if (start < 0) throw damaged('The manifest is missing.')
  const manifest = parseManifest(await mapDecryptionError(reader.read(start, length)))
  if (manifest.members.reduce((sum, { size }) => sum + size, 0) !== start) throw damaged('The manifest does not match the data.')
  return manifest
}

async function* readVerified(
  reader: FrameReader,
  name: string,
  start: number,
  end: number,
  sha256: Uint8Array,
  signal: AbortSignal | undefined,
): AsyncGenerator<Uint8Array> {
  const hash = createHash('sha256')
  try {
    for await (const piece of reader.stream(start, end, signal)) {
      hash.update(piece)
      yield piece
    }
  } catch (error) {
    throw asDamage(error)
  }
  if (Buffer.compare(hash.digest(), sha256) !== 0) throw damaged(`“${name}” does not match its checksum.`)
}

const mapDecryptionError = <T>(reading: Promise<T>): Promise<T> =>
  reading.catch((error: unknown) => {
    throw asDamage(error)
  })
export const asDamage = (error: unknown): unknown =>
  isVivimError(error, 'seal-broken') ? damaged('The file was truncated or modified.', error) : error
