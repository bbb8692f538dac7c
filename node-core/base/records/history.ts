/**
 * What a version of a record knows of earlier changes, so that a merge can tell a change from a value that was only carried
 * along. Releases up to 0.7.0 ignore it, and write none. Pure.
 */
import { hash } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'

/** A version vector: how many changes of each device are included. */
const vector = z.record(z.string(), z.int())
type Vector = z.output<typeof vector>

const historySchema = z.object({
  /** Names the version since which `fields` has counted. Counts from different bases cannot be compared. */
  base: z.string().optional(),
  fields: z.record(z.string(), vector).optional(),
  /** The deletions of the record that the writer knew of. */
  deletions: vector.optional(),
})
export type History = z.output<typeof historySchema>

/** Which of two concurrent versions changed a field without the other knowing. `unknown`: they share no history. */
export type ChangedBy = 'older' | 'newer' | 'both' | 'unknown'

/** Beyond this, counting starts again, so that the history of a long member list fits its record. */
const MAX_FIELDS = 1200
const DEVICE_CHARACTERS = 8

const nameOf = (text: string | Uint8Array): string => hash('sha256', text, 'base64url').slice(0, 8)
export const covers = (a: Vector = {}, b: Vector = {}): boolean => Object.entries(b).every(([device, n]) => (a[device] ?? 0) >= n)
const isAhead = (a: Vector | undefined, b: Vector | undefined): boolean => covers(a, b) && !covers(b, a)

function join(a: Vector = {}, b: Vector = {}): Vector {
  const joined = { ...a }
  for (const [device, n] of Object.entries(b)) joined[device] = Math.max(n, joined[device] ?? 0)
  return joined
}
function withChange(before: Vector | undefined, device: string): Vector {
  const name = device.slice(-DEVICE_CHARACTERS)
  return { ...before, [name]: (before?.[name] ?? 0) + 1 }
}

/** A version without a history is the base of those that follow it. */
export function readHistory(stored: unknown, digest: Uint8Array): History {
  const history = (stored === undefined ? undefined : historySchema.safeParse(stored).data) ?? {}
  return { ...history, base: history.base ?? nameOf(digest) }
}

export function changedBy(older: History, newer: History, field: string): ChangedBy {
  if (older.base !== newer.base) return 'unknown'
  const [a, b] = [older.fields?.[field], newer.fields?.[field]]
  return isAhead(a, b) ? 'older' : isAhead(b, a) ? 'newer' : 'both'
}

export function joinHistories(a: History, b: History): History {
  if (a.base !== b.base) return { base: nameOf(`${a.base} ${b.base}`) }
  const fields = { ...a.fields }
  for (const [field, changes] of Object.entries(b.fields ?? {})) fields[field] = join(fields[field], changes)
  return { base: a.base, fields }
}

/** Counts a change by `device` for each field that differs. */
export function withChangedFields(
  { base, fields: known = {} }: History,
  device: string,
  before: Record<string, unknown>,
  after: Record<string, unknown>,
): History {
  const fields = { ...known }
  for (const field of new Set([...Object.keys(before), ...Object.keys(after)]))
    if (!isDeepStrictEqual(before[field], after[field])) fields[field] = withChange(fields[field], device)
  return Object.keys(fields).length > MAX_FIELDS ? {} : { base, fields }
}

export const knownDeletions = (histories: readonly History[]): Vector =>
  histories.reduce<Vector>((all, { deletions }) => join(all, deletions), {})

export const withDeletion = (deletions: Vector, device: string): History => ({ deletions: withChange(deletions, device) })

interface Version {
  isDeletion: boolean
  history: History
}
/**
 * Whether the version at `index` was written without knowing of a deletion. `versions` are ordered oldest first. A version from
 * an earlier release does not say what it knew, so it loses only to a later deletion.
 */
export function isOverruled(versions: readonly Version[], index: number): boolean {
  const known = versions[index]?.history.deletions
  if (!known) return versions.slice(index + 1).some(({ isDeletion }) => isDeletion)
  // Writing a deleted record again erases the deletion, and carries it on.
  return versions.some(({ isDeletion, history }) =>
    isDeletion ? !covers(known, history.deletions) : isAhead(history.deletions, known),
  )
}
