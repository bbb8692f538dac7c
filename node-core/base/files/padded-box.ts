/**
 * Stores an AES-256-GCM box without its zero padding. Encrypted zeros are the cipher's key stream, so the key restores the
 * same bytes. The trimmed form contains that key, and must itself be encrypted.
 *
 *     box     = nonce (12) | ciphertext | tag (16)
 *     trimmed = key (32) | length of the box (4) | the box up to its padding | tag (16)
 */
import { createCipheriv } from 'node:crypto'

const KEY = 32
const HEADER = KEY + 4
const NONCE = 12
const TAG = 16
/** The part that is kept is a multiple of this, so that a row's size does not give the text's length. */
const STEP = 256

/** A box of `length` bytes that holds only zeros, without its tag. */
function emptyBox(key: Uint8Array, nonce: Uint8Array, length: number): Buffer {
  const stream = createCipheriv('aes-256-gcm', key, nonce).update(Buffer.alloc(length - NONCE - TAG))
  return Buffer.concat([nonce, stream])
}

/** The box's length must be a multiple of `STEP`, as a package's is. A box with little padding is returned whole. */
export function trimBox(box: Uint8Array, key: Uint8Array): Uint8Array {
  if (box.length % STEP !== 0) throw new RangeError('The box is not padded.')
  const empty = emptyBox(key, box.subarray(0, NONCE), box.length)
  const length = Buffer.alloc(HEADER - KEY)
  length.writeUInt32BE(box.length)
  for (let kept = STEP; kept < empty.length; kept += STEP)
    if (empty.subarray(kept).equals(box.subarray(kept, -TAG)))
      return Buffer.concat([key, length, box.subarray(0, kept), box.subarray(-TAG)])
  return box
}

/** Undoes `trimBox`. A whole box, which is all that earlier releases stored, is recognized by its length. */
export function restoreBox(stored: Uint8Array): Uint8Array {
  if (stored.length % STEP === 0) return stored
  const kept = stored.subarray(HEADER, -TAG)
  const box = new Uint8Array(new DataView(stored.buffer, stored.byteOffset).getUint32(KEY))
  box.set(emptyBox(stored.subarray(0, KEY), kept.subarray(0, NONCE), box.length))
  box.set(kept)
  box.set(stored.subarray(-TAG), box.length - TAG)
  return box
}
