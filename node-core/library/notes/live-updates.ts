/** Validates and encodes Yjs updates for live notes. */
import * as Y from 'yjs'
import type { liveNotes } from '../../contract/api/library/live-notes.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Output } from '../../contract/method.ts'
import { splitTextUpdate } from '../../text/split.ts'
import { readUpdate, type TextUpdate, updateLimits } from '../../text/yjs-update.ts'

export type RoomMessage = Output<(typeof liveNotes)['notes.follow']>

/** Updates up to this many bytes cannot exceed any limit and need no splitting. */
const UNSPLIT_BYTES = 1000

/** Splits an update into `changed` messages. */
export const updateMessages = (update: Uint8Array): RoomMessage[] =>
  (update.length <= UNSPLIT_BYTES ? [update] : splitTextUpdate(update)).map((one) => ({
    event: 'changed',
    data: { update: encodeBase64Url(one) },
  }))
export const encodeBase64Url = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('base64url')

/** Parses a base64url state vector. Error: `bad-request`. */
export function parseStateVector(text: string): Uint8Array {
  const vector = Buffer.from(text, 'base64url')
  try {
    Y.decodeStateVector(vector)
    return vector
  } catch (cause) {
    throw new VivimError('bad-request', 'vector: not a state vector.', { cause })
  }
}

/** Characters an update may insert, minus those it deletes. Error: `bad-request` for an invalid update. */
export function lengthDelta(update: Uint8Array): number {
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
    // Reported below.
  }
  throw new VivimError('bad-request', 'update: not a valid Yjs text update.')
}

/**
 * Adds other writers' unsaved updates if `written` depends on them. Their authors may never save them, which would make
 * `written` impossible to apply.
 */
export function withDependencies(written: Uint8Array, logged: Uint8Array, doc: Y.Doc): Uint8Array {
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
