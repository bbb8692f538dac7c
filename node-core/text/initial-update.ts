/**
 * Deterministic initial Yjs updates. Two devices that create the same note independently produce identical bytes, so merging
 * does not duplicate the text. Also runs in browsers.
 */
import { sha256 } from '@noble/hashes/sha2.js'
import { concatByteArrays, encodeVarString, encodeVarUint } from './bytes.ts'
import { splitTextUpdate } from './split.ts'
import { textName } from './yjs-update.ts'

const portableSha256 = (text: string): Uint8Array => sha256(new TextEncoder().encode(text))

/** An update that inserts `text` as one item from `client`, a 32-bit id. */
export const initialTextUpdate = (client: number, text: string): Uint8Array =>
  // Items cannot be empty, so empty text is an empty update.
  text === ''
    ? Uint8Array.of(0, 0)
    : concatByteArrays([
        // One client with one item, at clock 0.
        [1, 1, ...encodeVarUint(client), 0],
        // String content, whose parent is the named root text.
        [4, 1],
        encodeVarString(textName),
        encodeVarString(text),
        // An empty delete set.
        [0],
      ])

/** Derives the initial client id from the note id and text. Retries are then idempotent, and different texts do not collide. */
export function firstClient(note: string, text: string, hash = portableSha256): number {
  const digest = hash(['vivim/v1/note', note, text].join('\0'))
  return new DataView(digest.buffer, digest.byteOffset).getUint32(0, true)
}

/** A new note's initial text, split into updates that each fit a chunk. `hash` may be a faster, native SHA-256. */
export const initialNoteUpdates = (note: string, text: string, hash = portableSha256): Uint8Array[] =>
  splitTextUpdate(initialTextUpdate(firstClient(note, text, hash), text))
