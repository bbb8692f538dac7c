/** Pure functions on notes. A note is a Yjs document with one text, `note`, so edits from several devices merge. */
import { hash } from 'node:crypto'
import * as Y from 'yjs'
import type { EventTarget } from '../../../contract/events.ts'
import { pack, unpack } from '../../../log/encoding/chunk.ts'
import { encode } from '../../../log/encoding/dag-cbor.ts'
import { decode } from '../../../log/encoding/dag-cbor-read.ts'
import type { AccountKeys } from '../../../ports/sealer.ts'
import { encodeVarUint } from '../../../text/bytes.ts'
import { differences } from '../../../text/diff.ts'
import { initialTextUpdate } from '../../../text/initial-update.ts'
import { NO_COUNT_LIMITS, splitTextUpdate } from '../../../text/split.ts'
import { readUpdate, textName } from '../../../text/yjs-update.ts'

/** Decrypted content of `note.sealed`. */
export interface NoteState {
  id: Uint8Array
  target: EventTarget | null
  update: Uint8Array
  /** Set if the note replaces its target's text. */
  edits?: { original: string }
  fromDeleted?: true
}

/**
 * The id of a conversation that never arrives. Its row holds the notes that outlived their own conversations, so that a scope can
 * close those apart from the other standalone notes.
 */
export const KEPT_NOTES = new Uint8Array(16)

const TEXT = textName
const associatedData = (account: number, name: Uint8Array): string => `note/${account}/${name.toHex()}/sealed`

export const noteName = (keys: AccountKeys, id: Uint8Array): Uint8Array => keys.keyed('note', id)
export const sealNote = (account: number, keys: AccountKeys, name: Uint8Array, note: NoteState): Uint8Array =>
  keys.sealer.seal(associatedData(account, name), pack(encode(note)))
export const openNote = (account: number, keys: AccountKeys, name: Uint8Array, sealed: Uint8Array): NoteState =>
  decode(unpack(keys.sealer.open(associatedData(account, name), sealed)))

/**
 * Deterministic id of the note that replaces a unit's text, so devices editing the same text share it. `time` counts
 * previously discarded edits.
 */
export const editId = (unit: string, original: string, time: number): Uint8Array =>
  hash('sha256', ['vivim/v1/edit', unit, hash('sha256', original), time].join('\0'), 'buffer').subarray(0, 16)
/** Initial update of a unit edit: the original text, under a client id derived from `id`. */
export const editBase = (id: Uint8Array, original: string): Uint8Array =>
  initialTextUpdate(Buffer.from(id).readUInt32LE(), original)

/** The text of a document's state. */
export function textIn(update: Uint8Array): string {
  const plain = uneditedNote(update)
  if (plain) return plain.utf8.toString()
  const doc = docOf(update)
  try {
    return doc.getText(TEXT).toString()
  } finally {
    doc.destroy()
  }
}
/** Fast path that reads a never-edited note without building a Y.Doc. Undefined for other notes. */
function uneditedNote(update: Uint8Array): { utf8: Buffer; vector: Uint8Array } | undefined {
  const { clients, deletions } = readUpdate(update, NO_COUNT_LIMITS)
  const only = clients.length === 1 && deletions.length === 0 ? clients[0] : undefined
  const [struct, more] = only?.structs ?? []
  if (!only || !struct || more || struct.kind !== 'text' || struct.clock !== 0) return undefined
  // Skip the varint length prefix.
  let from = struct.content
  while ((update[from] ?? 0) > 127) from++
  return {
    utf8: Buffer.from(update.buffer, update.byteOffset + from + 1, struct.to - from - 1),
    vector: Uint8Array.of(1, ...encodeVarUint(only.client), ...encodeVarUint(struct.length)),
  }
}
/** Merges two states. Commutative. */
export const mergeUpdates = (a: Uint8Array, b: Uint8Array): Uint8Array => Y.mergeUpdates([a, b])
/** Garbage-collects deleted text. Concurrent edits still merge with the result. */
export function garbageCollect(update: Uint8Array): Uint8Array {
  const doc = new Y.Doc({ gc: true })
  try {
    Y.applyUpdate(doc, update)
    return Y.encodeStateAsUpdate(doc)
  } finally {
    doc.destroy()
  }
}

/** A revision has HASH bytes of text hash and up to VECTOR bytes of state vector. Longer vectors are omitted. */
const HASH = 8
const VECTOR = 600
const hashOf = (text: string | Uint8Array): Uint8Array => hash('sha256', text, 'buffer').subarray(0, HASH)

/** A note's text, and a token for that state: the text hash followed by the state vector. */
export function textAndRevision(update: Uint8Array): { text: string; revision: Buffer } {
  const plain = uneditedNote(update)
  const text = plain ? plain.utf8.toString() : textIn(update)
  const vector = plain?.vector ?? Y.encodeStateVectorFromUpdate(update)
  return { text, revision: Buffer.concat([hashOf(plain?.utf8 ?? text), vector.length > VECTOR ? new Uint8Array(0) : vector]) }
}

/** The text at a revision. Undefined if the revision belongs to another note or cannot be reconstructed. */
export function textAt(update: Uint8Array, revision: Uint8Array): string | undefined {
  const [wanted, vector] = [revision.subarray(0, HASH), revision.subarray(HASH)]
  const is = (text: string): boolean => Buffer.compare(hashOf(text), wanted) === 0
  const now = textIn(update)
  if (is(now) || vector.length === 0) return is(now) ? now : undefined
  try {
    // Yjs deletions have no clock, so try both with and without them.
    const [visible, all] = [true, false].map((gone) => textIn(Y.encodeStateAsUpdate(docUpTo(update, vector, gone))))
    if (visible !== undefined && is(visible)) return visible
    return all !== undefined && (is(all) || !isGarbageCollected(update)) ? all : undefined
  } catch {
    return undefined
  }
}
const isGarbageCollected = (update: Uint8Array): boolean =>
  readUpdate(update, NO_COUNT_LIMITS).clients.some(({ structs }) => structs.some(({ kind }) => kind === 'gone'))

/**
 * Returns ordered updates, each small enough for an event part, that change the note to `text`. Given `seen`, the text the
 * writer started from, only the writer's changes are applied and concurrent edits survive. `client` is a random 32-bit
 * number.
 */
export function rewrite(state: Uint8Array | undefined, text: string, client: number, seen?: string): Uint8Array[] {
  const doc = docOf(state)
  try {
    doc.clientID = client
    const shared = doc.getText(TEXT)
    let update: Uint8Array | undefined
    doc.on('update', (one: Uint8Array) => {
      update = one
    })
    const now = shared.toString()
    // `now === text` means a retried request, which must not be merged twice.
    const wanted = seen === undefined || seen === now || now === text ? text : threeWayMerge(seen, now, text)
    change(shared, now, wanted)
    // An empty update still records the write.
    return splitTextUpdate(update ?? Y.encodeStateAsUpdate(new Y.Doc()))
  } finally {
    doc.destroy()
  }
}

/** Three-way merge using Yjs semantics. */
function threeWayMerge(base: string, theirs: string, ours: string): string {
  const [a, b] = [new Y.Doc(), new Y.Doc()]
  a.clientID = 1
  b.clientID = 2
  a.getText(TEXT).insert(0, base)
  Y.applyUpdate(b, Y.encodeStateAsUpdate(a))
  change(a.getText(TEXT), base, theirs)
  change(b.getText(TEXT), base, ours)
  Y.applyUpdate(a, Y.encodeStateAsUpdate(b))
  return a.getText(TEXT).toString()
}

/** Applies the word-level diff from `now` to `wanted`. */
function change(shared: Y.Text, now: string, wanted: string): void {
  shared.doc?.transact(() => {
    for (const { from, to, at, insert } of differences(now, wanted).reverse()) {
      // Insert before deleting. Between two deleted items Yjs would choose a different position.
      shared.insert(at, insert)
      shared.delete(at + insert.length, to - at)
      shared.delete(from, at - from)
    }
  })
}

/** The document as of a state vector. Deletions are applied only if `gone` is set. */
function docUpTo(update: Uint8Array, vector: Uint8Array, gone: boolean): Y.Doc {
  const whole = docOf(update)
  const wanted = Y.decodeStateVector(vector)
  const has = Y.decodeStateVector(Y.encodeStateVector(whole))
  for (const [client, clock] of wanted) if ((has.get(client) ?? 0) < clock) throw new RangeError('an unknown revision')
  return Y.createDocFromSnapshot(whole, new Y.Snapshot(gone ? Y.snapshot(whole).ds : Y.createDeleteSet(), wanted))
}

function docOf(update: Uint8Array | undefined): Y.Doc {
  const doc = new Y.Doc({ gc: false })
  if (update) Y.applyUpdate(doc, update)
  return doc
}
