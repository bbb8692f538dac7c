/**
 * What a document of a text begins with: the same bytes for the same words, whoever writes them, so that two devices that
 * begin it without each other begin one text and not the text twice. Pure; runs in browsers too.
 */
import { sha256 } from '@noble/hashes/sha2.js'
import { joined, numberBytes, textBytes } from './bytes.ts'
import { cutUpdate } from './split.ts'
import { textName } from './update.ts'

/** An update that says a text as one run of a client: a 32-bit number. */
export const beginning = (client: number, text: string): Uint8Array =>
  // a run has characters: no text is no run of no client
  text === ''
    ? Uint8Array.of(0, 0)
    : joined([
        // one client with one run, from its first character on
        [1, 1, ...numberBytes(client), 0],
        // characters, at the beginning of the text of that name
        [4, 1],
        textBytes(textName),
        textBytes(text),
        // and nothing deleted
        [0],
      ])

/**
 * The number of the client that first writes `text` into a note. It follows from both: sent once more the words change
 * nothing, and others under the same id never stand in the place of these.
 */
export function firstClient(note: string, text: string): number {
  const digest = sha256(new TextEncoder().encode(['vivim/v1/note', note, text].join('\0')))
  return new DataView(digest.buffer, digest.byteOffset).getUint32(0, true)
}

/** A new note's first words, in as many updates as an event needs. */
export const firstWords = (note: string, text: string): Uint8Array[] => cutUpdate(beginning(firstClient(note, text), text))
