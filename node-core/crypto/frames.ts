/**
 * Seekable streaming encryption for blobs, staged exports and backups.
 * File: a header, then frames of 64 KiB plaintext (the last may be shorter), each with a 16-byte tag.
 * Header (28 bytes): `VIVF`, version 1, log2 of the frame size, two zeros, key number (4, BE), random file id (16).
 * AES-256-GCM key: HKDF-SHA256(data key, salt = file id, info = `vivim/v1/frames`).
 * Nonce: the frame number and a last-frame flag. Associated data: the header, plus `place` for the last frame.
 * Invariant: modified, missing, added or reordered frames and truncated, extended or swapped files fail with `seal-broken`.
 * Length and `place` are verified on open.
 */
import { createCipheriv, createDecipheriv, createSecretKey, hkdfSync, type KeyObject } from 'node:crypto'
import { throwIfCancelled, VivimError } from '../contract/errors.ts'
import type { RandomBytes } from '../ports/clock.ts'
import type { SealerKeys } from './seal.ts'

/** A seekable byte source. `read` returns fewer bytes only at the end. */
export interface RandomAccess {
  readonly size: number
  read(position: number, length: number): Promise<Uint8Array>
  close(): Promise<void>
}

/** Plaintext bytes of a frame. */
export const FRAME = 65_536
const TAG = 16
const SEALED = FRAME + TAG
const HEADER = 28
const magic = Buffer.from([0x56, 0x49, 0x56, 0x46, 1, 16, 0, 0])
/** Frames read at once when streaming. */
const AHEAD = 4

export interface FrameSealing {
  readonly keys: SealerKeys
  readonly random: RandomBytes
  /** The file's location, used as associated data. Evaluated at the last frame, so it may depend on the content. */
  readonly place: () => string
}

/** Encrypts `source` as a stream. */
export async function* sealFrames(
  source: AsyncIterable<Uint8Array>,
  { keys, random, place }: FrameSealing,
): AsyncGenerator<Uint8Array> {
  const header = new Uint8Array(HEADER)
  header.set(magic)
  new DataView(header.buffer).setUint32(8, keys.current)
  header.set(random(16), 12)
  const key = fileKey(keys, header)
  yield header
  const frame = new Uint8Array(FRAME)
  let filled = 0
  let number = 0
  for await (const piece of source) {
    for (let taken = 0; taken < piece.length;) {
      // Hold a full frame until more data shows that it is not the last.
      if (filled === FRAME) {
        yield sealFrame(key, header, number++, frame)
        filled = 0
      }
      const part = piece.subarray(taken, taken + FRAME - filled)
      frame.set(part, filled)
      filled += part.length
      taken += part.length
    }
  }
  yield sealFrame(key, header, number, frame.subarray(0, filled), place())
}

/** The encrypted size of `size` plaintext bytes. */
export const sealedSize = (size: number): number => HEADER + size + TAG * frameCount(size)

/** Random access to an encrypted file's plaintext. Closing it closes the underlying source. */
export class FrameReader implements RandomAccess {
  /** Bytes of plaintext. */
  readonly size: number
  readonly #access: RandomAccess
  readonly #key: KeyObject
  readonly #header: Uint8Array
  readonly #place: string
  readonly #count: number
  /** Caches the last decrypted frame, which archive readers request repeatedly. */
  #recent: { number: number; bytes: Uint8Array } | undefined

  /** Verifies the header, length, last frame and `place`. On failure the caller must close `access`. Error: `seal-broken`. */
  static async open(access: RandomAccess, keys: SealerKeys, place: string): Promise<FrameReader> {
    const header = await access.read(0, HEADER)
    if (header.length !== HEADER || !magic.equals(header.subarray(0, magic.length))) broken('Unrecognized encrypted file format.')
    const reader = new FrameReader(access, fileKey(keys, header), header, place)
    await reader.#frame(reader.#count - 1)
    return reader
  }

  private constructor(access: RandomAccess, key: KeyObject, header: Uint8Array, place: string) {
    const body = access.size - HEADER
    const count = Math.ceil(body / SEALED)
    const last = body - (count - 1) * SEALED
    if (count < 1 || last < TAG || (last === TAG && count > 1)) broken('The length is wrong.')
    this.size = body - TAG * count
    this.#access = access
    this.#key = key
    this.#header = Uint8Array.from(header)
    this.#place = place
    this.#count = count
  }

  /** Up to `length` bytes from `position`; fewer at the end. */
  async read(position: number, length: number): Promise<Uint8Array> {
    const end = Math.min(this.size, position + length)
    if (end <= position) return new Uint8Array(0)
    const out = new Uint8Array(end - position)
    let filled = 0
    for await (const piece of this.stream(position, end)) {
      out.set(piece, filled)
      filled += piece.length
    }
    return out
  }

  /** Streams the range [start, end). Errors: `range-not-satisfiable`, `seal-broken`, `cancelled`. */
  async *stream(start = 0, end = this.size, signal?: AbortSignal): AsyncGenerator<Uint8Array> {
    if (!(start >= 0 && start <= end && end <= this.size)) throw new VivimError('range-not-satisfiable')
    let number = Math.floor(start / FRAME)
    const until = Math.ceil(end / FRAME)
    while (start < end && number < until) {
      const frames =
        number === this.#recent?.number ? [this.#recent.bytes] : await this.#frames(number, Math.min(AHEAD, until - number))
      for (const bytes of frames) {
        throwIfCancelled(signal)
        const from = start - number * FRAME
        yield bytes.slice(from, Math.min(FRAME, end - number * FRAME))
        start = ++number * FRAME
      }
    }
  }

  close(): Promise<void> {
    return this.#access.close()
  }

  async #frame(number: number): Promise<void> {
    await this.#frames(number, 1)
  }

  async #frames(number: number, count: number): Promise<Uint8Array[]> {
    const position = HEADER + number * SEALED
    const length = Math.min(count * SEALED, this.#access.size - position)
    const sealed = await this.#access.read(position, length)
    if (sealed.length !== length) broken('The file was truncated.')
    const frames: Uint8Array[] = []
    for (let at = 0; at < length; at += SEALED, number++) {
      const bytes = openFrame(
        this.#key,
        this.#header,
        number,
        sealed.subarray(at, at + SEALED),
        number === this.#count - 1 ? this.#place : undefined,
      )
      this.#recent = { number, bytes }
      frames.push(bytes)
    }
    return frames
  }
}

const frameCount = (size: number): number => Math.max(1, Math.ceil(size / FRAME))

function fileKey(keys: SealerKeys, header: Uint8Array): KeyObject {
  const number = new DataView(header.buffer, header.byteOffset).getUint32(8)
  const key = keys.keys.get(number) ?? broken('The encryption key is missing.')
  return createSecretKey(new Uint8Array(hkdfSync('sha256', key, header.subarray(12, HEADER), 'vivim/v1/frames', 32)))
}

/** `place` is given for the last frame, and only for it. */
function sealFrame(key: KeyObject, header: Uint8Array, number: number, plain: Uint8Array, place?: string): Uint8Array {
  const cipher = createCipheriv('aes-256-gcm', key, nonceOf(number, place !== undefined)).setAAD(aadOf(header, place))
  const sealed = new Uint8Array(plain.length + TAG)
  sealed.set(cipher.update(plain))
  cipher.final()
  sealed.set(cipher.getAuthTag(), plain.length)
  return sealed
}

function openFrame(key: KeyObject, header: Uint8Array, number: number, sealed: Uint8Array, place?: string): Uint8Array {
  const end = sealed.length - TAG
  const decipher = createDecipheriv('aes-256-gcm', key, nonceOf(number, place !== undefined), { authTagLength: TAG })
  decipher.setAAD(aadOf(header, place)).setAuthTag(sealed.subarray(end))
  const plain = decipher.update(sealed.subarray(0, end))
  try {
    decipher.final()
  } catch (cause) {
    throw new VivimError('seal-broken', undefined, { cause })
  }
  return new Uint8Array(plain.buffer, plain.byteOffset, plain.length)
}

/** Unique under the file's own key: seven zeros, the frame's number, the last one's flag. */
function nonceOf(number: number, last: boolean): Uint8Array {
  const nonce = new Uint8Array(12)
  new DataView(nonce.buffer).setUint32(7, number)
  nonce[11] = last ? 1 : 0
  return nonce
}
const aadOf = (header: Uint8Array, place?: string): Uint8Array =>
  place === undefined ? header : Buffer.concat([header, Buffer.from(place)])

function broken(detail: string): never {
  throw new VivimError('seal-broken', detail)
}
