/**
 * The backup format: one encrypted file, full or incremental, that the recovery phrase of any of the operator's accounts opens.
 * Layout: `VIVB`, version 1, three zero bytes, header length (uint32 BE), header, frames (`crypto/frames.ts`). The header is
 * DAG-CBOR: a 16-byte salt and the file key, HPKE-encrypted to each recovery key. Frames use the file key, with the header's
 * SHA-256 as associated data.
 * Plaintext: the concatenated members, the {@link Manifest} (DAG-CBOR) and its length (uint64 BE). Nothing outside the
 * frames identifies the owner.
 * Invariant: the only members are the database and blobs, both already encrypted. Keychains, device keys, locks, sockets and
 * staged files are excluded.
 */
import { createHash, createSecretKey } from 'node:crypto'
import { decode, encode } from '@ipld/dag-cbor'
import { z } from 'zod'
import { VivimError } from '../../contract/errors.ts'
import { hpkeOpen, hpkeSeal } from '../../crypto/hpke.ts'
import type { SealerKeys } from '../../crypto/seal.ts'
import type { RandomBytes } from '../../ports/clock.ts'

export const storeMember = 'store.db'
/** Blob paths, which consist of keyed hashes. */
const blobMember = /^blobs\/[0-9a-f]{16}\/[0-9a-f]{2}\/[0-9a-f]{32}$/

const bytes = (length: number) => z.custom<Uint8Array>((value) => value instanceof Uint8Array && value.length === length)
const size = z.int().min(0)
const manifest = z.object({
  v: z.literal(1),
  /** Milliseconds since 1970. */
  created: z.int(),
  /** The product's version. */
  product: z.string(),
  /** The store's schema version. */
  schema: z.int(),
  /** DIDs. */
  accounts: z.array(z.string()).min(1),
  members: z.array(z.object({ name: z.string().regex(blobMember).or(z.literal(storeMember)), size, sha256: bytes(32) })),
  /** How many parts of the store were damaged. Absent if it was not checked, as up to 0.6.0. */
  damaged: size.optional(),
  /** Set on increments, which cannot be restored without their base. */
  base: z
    .object({
      /** SHA-256 of the base's header (the bytes passed to {@link openHeader}). */
      file: bytes(32),
      /** Blobs deleted since the base. */
      gone: z.array(z.string().regex(blobMember)),
      /** Describes the resulting database. The member itself holds only the changed blocks, concatenated. */
      store: z.object({ size, sha256: bytes(32), changed: z.array(z.tuple([size, z.int().min(1)])) }),
    })
    .optional(),
})
export type Manifest = z.output<typeof manifest>
/** Block size for change detection, in bytes. The last block may be shorter. */
export const BLOCK = 16 * 1024
/** Expands `[first, count]` ranges into block numbers. */
export function* blocksIn(runs: readonly (readonly [number, number])[]): Generator<number> {
  for (const [first, count] of runs) for (let n = 0; n < count; n++) yield first + n
}

const storeMagic = Buffer.from('VIVB')
/** Magic, version and length. */
export const PREFIX = 12
export const BACKUP_VERSION = 1
/** Enough for over ten thousand accounts. */
const MAX_HEADER_BYTES = 1024 * 1024
/** Size of the trailing manifest length, in bytes. */
export const TRAILER = 8

const header = z.object({
  salt: bytes(16),
  keys: z.array(z.custom<Uint8Array>((value) => value instanceof Uint8Array)).min(1),
})

/** The key and associated data for the frames. */
export interface BackupKey {
  keys: SealerKeys
  place: string
  /** SHA-256 of the header. Increments use it to refer to their base. */
  file: Uint8Array
}

/** Generates a file key and a header that wraps it for each X25519 recovery public key. */
export async function newHeader(
  recovery: readonly Uint8Array[],
  random: RandomBytes,
  magic: Buffer = storeMagic,
): Promise<{ bytes: Uint8Array; key: BackupKey }> {
  const salt = random(16)
  const secret = random(32)
  const keys = await Promise.all(recovery.map((publicKey) => hpkeSeal('backup', keyWrapAssociatedData(salt), secret, publicKey)))
  const encoded = encode({ salt, keys })
  const front = Buffer.alloc(PREFIX)
  magic.copy(front)
  front[4] = BACKUP_VERSION
  front.writeUInt32BE(encoded.length, 8)
  const whole = Buffer.concat([front, encoded])
  return { bytes: whole, key: keyOf(secret, whole) }
}

/** Reads the header length from the first {@link PREFIX} bytes. Errors: `backup-unknown`, `backup-too-new`. */
export function headerLength(front: Uint8Array, magic: Buffer = storeMagic): number {
  const view = Buffer.from(front.buffer, front.byteOffset, front.length)
  if (view.length < PREFIX || !view.subarray(0, 4).equals(magic)) throw new VivimError('backup-unknown')
  if (view[4] !== BACKUP_VERSION) throw new VivimError('backup-too-new', `The backup uses format version ${view[4]}.`)
  const length = view.readUInt32BE(8)
  if (length === 0 || length > MAX_HEADER_BYTES) throw damaged('The header is corrupt.')
  return length
}

/** Unwraps the file key, given the prefix and header. Errors: `backup-damaged`, `phrase-mismatch`. */
export async function openHeader(whole: Uint8Array, recoveryKey: Uint8Array): Promise<BackupKey> {
  const { salt, keys } = parse(header, whole.subarray(PREFIX))
  for (const sealed of keys) {
    const secret = await hpkeOpen('backup', keyWrapAssociatedData(salt), sealed, recoveryKey).catch(() => undefined)
    if (secret) return keyOf(secret, whole)
  }
  throw new VivimError('phrase-mismatch', 'The recovery phrase matches no account in the backup.')
}

export const encodeManifest = (value: Manifest): Uint8Array => encode(value)

/** Throws `backup-damaged` for a malformed manifest, including invalid or duplicate member names. */
export function parseManifest(encoded: Uint8Array): Manifest {
  const parsed = parse(manifest, encoded)
  const names = new Set(parsed.members.map(({ name }) => name))
  if (names.size !== parsed.members.length || !names.has(storeMember)) throw damaged('The manifest is corrupt.')
  if (parsed.base) checkChanged(parsed.base.store, parsed.members.find(({ name }) => name === storeMember)?.size)
  return parsed
}

/** Checks that an increment's block ranges are ordered, in bounds and match the member's size. */
function checkChanged(
  { size: whole, changed }: { size: number; changed: readonly (readonly [number, number])[] },
  held = 0,
): void {
  const count = Math.ceil(whole / BLOCK)
  let next = 0
  let bytes = 0
  for (const [first, blocks] of changed) {
    if (first < next || first + blocks > count) throw damaged('The list of changed blocks is corrupt.')
    next = first + blocks
    bytes += Math.min(whole, next * BLOCK) - first * BLOCK
  }
  if (bytes !== held) throw damaged('The list of changed blocks does not match the data.')
}

export const damaged = (detail: string, cause?: unknown): VivimError => new VivimError('backup-damaged', detail, { cause })

function parse<T extends z.ZodType>(schema: T, encoded: Uint8Array): z.output<T> {
  try {
    return schema.parse(decode(encoded))
  } catch (cause) {
    throw damaged('The header or manifest is malformed.', cause)
  }
}

const keyWrapAssociatedData = (salt: Uint8Array): string => `backup/${salt.toHex()}`
/** Computes a backup's ID from its prefix and header. */
export const fileIdOf = (whole: Uint8Array): Uint8Array => new Uint8Array(createHash('sha256').update(whole).digest())
function keyOf(secret: Uint8Array, whole: Uint8Array): BackupKey {
  const file = fileIdOf(whole)
  const keys = { current: 1, keys: new Map([[1, createSecretKey(secret)]]) }
  return { keys, place: `backup/${file.toHex()}`, file }
}
