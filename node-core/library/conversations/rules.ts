/**
 * Merge rules for a conversation's imports and edits across devices (docs/reference/protocol.md, Merging). Pure.
 * Invariant: the state depends only on the set of contributions and edits, not on arrival order. Only `ordinal`,
 * `contribution` and array order are device-local.
 */

import type { Source } from '../../contract/content.ts'
import type { Origins } from '../../contract/library/origins.ts'
import { END, linkRecords, noteParents, type Parents, unlinkRecords } from './omitted-records.ts'
import type { TreeEntry } from './store/tree-block.ts'

/**
 * Orders writes by provider update time, then log clock, then device. The import id breaks ties caused by a cloned device
 * key.
 */
export interface Stamp {
  updated: number
  time: readonly [milliseconds: number, counter: number]
  device: string
  /** As hex. */
  import: string
}
/** Orders imported values so that an older export never overwrites a newer one. */
export const compareStamps = (a: Stamp, b: Stamp): number =>
  a.updated - b.updated ||
  a.time[0] - b.time[0] ||
  a.time[1] - b.time[1] ||
  compareText(a.device, b.device) ||
  compareText(a.import, b.import)

/** Negative if `a` sorts first. */
export const compareText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0)

/** Imported conversation fields. Each is a last-writer-wins register. */
export interface Fields {
  title: string
  created: number
  updated: number
  model: string
  project: { id: string; name?: string }
  archived: boolean
  starred: boolean
  tags: string[]
  /** Id (16 hex digits) of the provider's currently selected message. */
  current: string
  inferred: boolean
  /** Document type, such as `project` or `memory`. Unset for conversations. */
  kind: string
  /** From `extra`, so that it is known without reading that. Unset if it would be empty. */
  origins: Partial<Origins>
  /** Hash of the provider's other fields, which are stored in the contribution. */
  extra: string
}
export type FieldName = keyof Fields
/** Each field's value and the number of the contribution that set it. */
export type Registers = { [F in FieldName]?: [value: Fields[F], contribution: number] }

/** User overrides of imported fields. Null restores the imported value. */
export interface Edits {
  title?: string | null | undefined
  archived?: boolean | null | undefined
  starred?: boolean | null | undefined
}
export type EditRegisters = {
  [F in keyof Edits]?: { value: Exclude<Edits[F], undefined>; time: [number, number]; device: string }
}

export interface ConversationState {
  id: Uint8Array
  source: Source
  key: string
  registers: Registers
  edits: EditRegisters
  entries: TreeEntry[]
  /** Blob ids by provider pointer. Grow-only: an export that lacks a file does not remove it. */
  blobs: Record<string, string>
  parents?: Parents | undefined
  /** The next unused search document ordinal. */
  nextOrdinal: number
  /** Ordinal of the title's search document, or 0 if there is no title. */
  titleOrdinal: number
}

/** A message of a contribution, before it has an ordinal. */
export type IncomingEntry = Omit<TreeEntry, 'ordinal' | 'contribution'>

/** One part of an import event, holding data for one conversation. */
export interface Contribution {
  /** Local sequence number within the conversation. */
  n: number
  stamp: Stamp
  fields: Partial<Fields>
  blobs: Readonly<Record<string, string>>
  entries: readonly IncomingEntry[]
  /** The entries are not used again, so the state takes them over instead of copying them. */
  handedOver?: true
}

export interface MergeResult {
  /** Entries that are new or have a new content; they carry fresh ordinals. */
  changed: TreeEntry[]
  /** Ordinals of stale search documents. */
  dead: number[]
  added: number
  fields: FieldName[]
  /** Pointers whose blob id was added or changed. */
  pointers: string[]
}

export const emptyState = (id: Uint8Array, source: Source, key: string): ConversationState => ({
  id,
  source,
  key,
  registers: {},
  edits: {},
  entries: [],
  blobs: {},
  nextOrdinal: 1,
  titleOrdinal: 0,
})

/** Starts a fresh state for a hidden conversation, carrying over user edits and the ordinal counter. */
export const carryOverEdits = (state: ConversationState, before: ConversationState | undefined): ConversationState =>
  before ? { ...state, edits: before.edits, nextOrdinal: before.nextOrdinal } : state

const positionsIn = ({ entries }: ConversationState): Map<string, number> => new Map(entries.map((entry, at) => [entry.id, at]))

/**
 * Merges a contribution into `state` in place. `stampOf` returns the stamps of earlier contributions. `places` maps entry ids
 * to positions, and is kept up to date for the next call.
 */
export function mergeContribution(
  state: ConversationState,
  contribution: Contribution,
  stampOf: (n: number) => Stamp,
  places = positionsIn(state),
): MergeResult {
  const { n, stamp } = contribution
  const placed = contribution.handedOver ? placedItself : placedCopy
  const result: MergeResult = { changed: [], dead: [], added: 0, fields: [], pointers: [] }
  noteEnds(state, contribution, stampOf)
  for (const name of Object.keys(contribution.fields) as FieldName[]) {
    if (setField(state.registers, name, contribution.fields[name], n, stamp, stampOf)) result.fields.push(name)
  }
  for (const [pointer, blob] of Object.entries(contribution.blobs)) {
    // A pointer should identify one blob. If a provider reuses it, every device must pick the same winner.
    const known = state.blobs[pointer]
    if (known !== undefined && known >= blob) continue
    state.blobs[pointer] = blob
    result.pointers.push(pointer)
  }
  for (const incoming of contribution.entries) {
    const at = places.get(incoming.id)
    const known = at === undefined ? undefined : state.entries[at]
    if (known && at !== undefined) {
      noteParents(state, known.id, known.parent, incoming.parent)
      const before = { ...stampOf(known.contribution), updated: known.updated }
      const later = compareStamps({ ...stamp, updated: incoming.updated }, before)
      // Two parts of one import can disagree about a message. The content hash breaks the tie.
      if (later < 0 || (later === 0 && (known.contribution === n || incoming.hash <= known.hash))) continue
      if (known.hash === incoming.hash) {
        // Same content with a later stamp: adopt the stamp to outrank versions in between.
        state.entries[at] = placed(incoming, n, known.ordinal)
        continue
      }
      result.dead.push(known.ordinal)
      const entry = placed(incoming, n, state.nextOrdinal++)
      state.entries[at] = entry
      result.changed.push(entry)
    } else {
      const entry = placed(incoming, n, state.nextOrdinal++)
      places.set(entry.id, state.entries.length)
      state.entries.push(entry)
      result.changed.push(entry)
      result.added++
    }
  }
  return result
}

/**
 * Notes that two copies end at different messages, but only if they have the same update time. In a later copy, the last answer
 * may have been retried.
 */
function noteEnds(state: ConversationState, { fields, stamp }: Contribution, stampOf: (n: number) => Stamp): void {
  const known = state.registers.current
  if (!known || fields.current === undefined) return
  const later = stamp.updated - stampOf(known[1]).updated
  if (later === 0) noteParents(state, END, known[0], fields.current)
  else if (later > 0) delete state.parents?.[END]
}

const placedItself = (entry: IncomingEntry, contribution: number, ordinal: number): TreeEntry =>
  Object.assign(entry, { contribution, ordinal })

/** Lists the fields, because a spread copy takes about twice the memory. */
function placedCopy(entry: IncomingEntry, contribution: number, ordinal: number): TreeEntry {
  const { id, parent, role, time, updated, hash, index, units, order, model, hidden, folded, made } = entry
  return { id, parent, role, time, updated, hash, index, units, order, model, hidden, folded, made, contribution, ordinal }
}

/** Merges several contributions. Returns the surviving changed entries and whether visible content changed. */
export function mergeAll(
  state: ConversationState,
  contributions: readonly Contribution[],
  stampOf: (n: number) => Stamp,
): { changed: TreeEntry[]; dead: number[]; added: number; changes: boolean } {
  const changed: TreeEntry[] = []
  const dead: number[] = []
  let added = 0
  let changes = false
  const places = positionsIn(state)
  unlinkRecords(state)
  for (const one of contributions) {
    const result = mergeContribution(state, one, stampOf, places)
    changed.push(...result.changed)
    dead.push(...result.dead)
    added += result.added
    changes ||= result.changed.length + result.fields.length + result.pointers.length > 0
  }
  linkRecords(state)
  const gone = new Set(dead)
  return { changed: changed.filter((entry) => !gone.has(entry.ordinal)), dead, added, changes }
}

function setField<F extends FieldName>(
  registers: Registers,
  name: F,
  value: Fields[F] | undefined,
  n: number,
  stamp: Stamp,
  stampOf: (n: number) => Stamp,
): boolean {
  if (value === undefined) return false
  const known = registers[name] as [Fields[F], number] | undefined
  const later = known ? compareStamps(stamp, stampOf(known[1])) : 1
  if (later < 0 || (later === 0 && JSON.stringify(value) <= JSON.stringify(known?.[0]))) return false
  ;(registers as Record<F, [Fields[F], number]>)[name] = [value, n]
  return !known || JSON.stringify(known[0]) !== JSON.stringify(value)
}

/** Merges a user edit, last writer wins per field by (time, device). Returns whether anything changed. */
export function mergeEdit(state: ConversationState, edits: Edits, time: readonly [number, number], device: string): boolean {
  let changed = false
  for (const name of ['title', 'archived', 'starred'] as const) {
    const value = edits[name]
    if (value === undefined) continue
    const known = state.edits[name]
    if (
      known &&
      (known.time[0] - time[0] ||
        known.time[1] - time[1] ||
        compareText(known.device, device) ||
        compareText(JSON.stringify(known.value), JSON.stringify(value))) >= 0
    )
      continue
    Object.assign(state.edits, { [name]: { value, time: [time[0], time[1]], device } })
    changed = true
  }
  return changed
}
