/** Updates of a note that is open: as they come from its writers, go to the others, and go into the log. */
import * as Y from 'yjs'
import { VivimError } from '../../contract/errors.ts'
import { cutUpdate } from '../../text/split.ts'
import { readUpdate, type TextUpdate, updateLimits } from '../../text/update.ts'
import type { Letter } from './message-queue.ts'

/** Bytes in which no update holds more than one may. */
const SHORT = 1000

/** Letters that bring an update, as many as it takes. */
export const changed = (update: Uint8Array): Letter[] =>
  (update.length <= SHORT ? [update] : cutUpdate(update)).map((one) => ({
    event: 'changed',
    data: { update: textOf(one) },
  }))
export const textOf = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('base64url')

/** A state vector as it is sent. Error: `bad-request`. */
export function vectorIn(text: string): Uint8Array {
  const vector = Buffer.from(text, 'base64url')
  try {
    Y.decodeStateVector(vector)
    return vector
  } catch (cause) {
    throw new VivimError('bad-request', 'vector: not a state vector.', { cause })
  }
}

/** Characters that an update may add, less those that it deletes. Error: `bad-request` for what is no update of a text. */
export function lengthIn(update: Uint8Array): number {
  const { clients, deletions } = parsed(update)
  let length = 0
  for (const { structs } of clients) for (const struct of structs) if (struct.kind === 'text') length += struct.length
  for (const { ranges } of deletions) for (const [, gone] of ranges) length -= gone
  return length
}
function parsed(update: Uint8Array): TextUpdate {
  try {
    if (update.length <= updateLimits.bytes) return readUpdate(update)
  } catch {
    // answered below
  }
  throw new VivimError('bad-request', 'update: not an update of a text.')
}

/**
 * What one wrote, as the log takes it: where it stands on words of others that the log lacks, these come along. Whoever wrote
 * them may never bring them, and without them it could not be shown.
 */
export function withGround(written: Uint8Array, logged: Uint8Array, doc: Y.Doc): Uint8Array {
  const known = new Y.Doc()
  try {
    Y.applyUpdate(known, logged)
    Y.applyUpdate(known, written)
    const { pendingStructs, pendingDs } = known.store
    return pendingStructs || pendingDs ? Y.encodeStateAsUpdate(doc, Y.encodeStateVectorFromUpdate(logged)) : written
  } finally {
    known.destroy()
  }
}
