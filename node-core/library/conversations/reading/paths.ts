/** Positions and cursors on a root-to-leaf conversation path. Pure. */
import { VivimError } from '../../../contract/errors.ts'
import type { Cursor } from '../../../contract/ids.ts'
import type { TreeEntry } from '../store/tree-block.ts'
import type { IndexedConversation } from './read.ts'
import { NONE, type NodeList } from './tree-index.ts'

/** A message index on the path and a unit index within that message (0 for the message itself). */
export interface PathPosition {
  at: number
  unit: number
}

/** The path through `leaf` to its newest descendant, or the active path by default. Error: `not-found`. */
export function pathOf({ index }: IndexedConversation, leaf: string | undefined): NodeList {
  const through = leaf === undefined ? undefined : index.find(leaf)
  if (through === NONE) throw new VivimError('not-found')
  return index.path(through)
}

/** An opaque cursor that stays valid as the conversation grows. */
export const cursorAt = (entry: TreeEntry | undefined, unit: number): Cursor | null =>
  entry ? (Buffer.from(`${entry.id}.${unit}`).toString('base64url') as Cursor) : null

/** Resolves a cursor to a position. Error: `bad-request`. */
export function positionOfCursor(path: NodeList, cursor: Cursor): PathPosition {
  const [id = '', unit] = Buffer.from(cursor, 'base64url').toString().split('.')
  const at = path.indexOf(id)
  if (at === -1 || !/^\d+$/.test(unit ?? '')) throw new VivimError('bad-request', 'cursor: not valid for this list.')
  return { at, unit: Number(unit) }
}

/** Moves a position forward or backward by `by` units, clamped to the path. */
export function move(path: NodeList, from: PathPosition, by: number): PathPosition {
  const end = path.unitsBefore(Math.min(from.at + 1, path.length))
  const wanted = Math.min(unitsBefore(path, from), end) + by
  if (wanted < 0) return { at: 0, unit: 0 }
  if (wanted >= path.unitsBefore(path.length)) return endOf(path)
  // Find the last message that starts at or before the wanted unit.
  let [low, high] = [0, path.length]
  while (high - low > 1) {
    const middle = (low + high) >>> 1
    if (path.unitsBefore(middle) <= wanted) low = middle
    else high = middle
  }
  return { at: low, unit: wanted - path.unitsBefore(low) }
}

/** Number of units before a position. */
export const unitsBefore = (path: NodeList, { at, unit }: PathPosition): number => path.unitsBefore(at) + unit

/** The position after a path's last unit. */
export const endOf = (path: NodeList): PathPosition => ({ at: path.length, unit: 0 })

export const isFirst = (place: PathPosition): boolean => place.at === 0 && place.unit === 0
