/**
 * The rules for versions of a record that two computers wrote without knowing of each other. Every collection names one.
 * Where the choice affects who can read something, the stricter change must win. Pure.
 */
import type { Did } from '../../contract/ids.ts'
import type { ChangedBy } from './history.ts'

/** Combines two concurrent values. All computers pass the same two in the same order. */
export type Combine<T> = (older: T, newer: T) => T

export interface Conflict {
  /** The account whose record it is. Undefined for a reader that only has its store. */
  readonly account: Did | undefined
  changedBy(field: string): ChangedBy
}

/** A rule that needs more than the two values. */
export interface TrackingRule<T> {
  /** The parts of a value whose changes are counted, by name. The names are stored permanently. */
  fields(value: T): Record<string, unknown>
  combine(older: T, newer: T, conflict: Conflict): T
}
/** A method's parameters are compared loosely, which lets any collection pass as a `Collection<unknown>`. */
export type MergeRule<T> = { combine(older: T, newer: T): T }['combine'] | TrackingRule<T>

/** For bookkeeping, for values that never change, and for marks such as a block, whose presence is the stricter state. */
export const lastWriter = <T>(_older: T, newer: T): T => newer

/** True wins. */
export const either = <T extends boolean | undefined>(older: T, newer: T): T => (older ? older : newer)
/** False wins, and so does no value. */
export const both = <T extends boolean | undefined>(older: T, newer: T): T => (older ? newer : older)

/** A merge function that keeps the highest value. A restore recognizes it, and repeats that collection's changes. */
export interface Highest<T> {
  (older: T, newer: T): T
  isHighest: true
}

/** The value with the higher rank wins, and the last writer in a tie. */
export const highest = <T>(rank: (value: T) => number | string): Highest<T> =>
  Object.assign((older: T, newer: T) => (rank(older) > rank(newer) ? older : newer), { isHighest: true } as const)

/** The value of the version that changed a field. `stricter` decides if both may have. */
export const pickField = <V>(changed: ChangedBy, older: V, newer: V, stricter: Combine<V> = lastWriter): V =>
  changed === 'older' ? older : changed === 'newer' ? newer : stricter(older, newer)

/** A change to one field leaves the others alone. If both versions changed a field, its rule in `stricter` or the last writer wins. */
export const byField = <T extends object>(stricter: { [Field in keyof T]?: Combine<T[Field]> } = {}): TrackingRule<T> => ({
  fields: (value) => ({ ...value }) as Record<string, unknown>,
  combine(older, newer, { changedBy }) {
    const merged: Partial<T> = {}
    for (const field of Object.keys({ ...older, ...newer }) as (keyof T & string)[]) {
      const value = pickField(changedBy(field), older[field], newer[field], stricter[field])
      if (value !== undefined) merged[field] = value
    }
    return merged as T
  },
})
