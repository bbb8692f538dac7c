/** Positions and cursors on a root-to-leaf conversation path. Pure. */
import { VivimError } from '../../../contract/errors.ts'
import type { Cursor } from '../../../contract/ids.ts'
import { byIdOf, newestLeaf, pathTo } from '../../../contract/tree.ts'
import type { TreeEntry } from '../store/tree-block.ts'
import type { ConversationTree } from './read.ts'

/** A message index on the path and a unit index within that message (0 for the message itself). */
export interface PathPosition {
  at: number
  unit: number
}

/** The path through `leaf` to its newest descendant, or the active path by default. Error: `not-found`. */
export function pathOf(tree: ConversationTree, leaf: string | undefined): readonly TreeEntry[] {
  if (leaf === undefined) return tree.view.leaf ? pathTo(byIdOf(tree.entries), tree.view.leaf) : []
  const byId = byIdOf(tree.entries)
  const through = byId.get(leaf)
  if (!through) throw new VivimError('not-found')
  return pathTo(byId, newestLeaf(tree.entries, through))
}

/** An opaque cursor that stays valid as the conversation grows. */
export const cursorAt = (entry: TreeEntry | undefined, unit: number): Cursor | null =>
  entry ? (Buffer.from(`${entry.id}.${unit}`).toString('base64url') as Cursor) : null

/** Resolves a cursor to a position. Error: `bad-request`. */
export function positionOfCursor(path: readonly TreeEntry[], cursor: Cursor): PathPosition {
  const [id, unit] = Buffer.from(cursor, 'base64url').toString().split('.')
  const at = path.findIndex((entry) => entry.id === id)
  if (at === -1 || !/^\d+$/.test(unit ?? '')) throw new VivimError('bad-request', 'cursor: not valid for this list.')
  return { at, unit: Number(unit) }
}

/** Moves a position forward or backward by `by` units, clamped to the path. */
export function move(path: readonly TreeEntry[], from: PathPosition, by: number): PathPosition {
  let { at, unit } = from
  let left = Math.abs(by)
  if (by >= 0) {
    for (; at < path.length; at++) {
      const rest = (path[at]?.units ?? 0) - unit
      if (left < rest) return { at, unit: unit + left }
      left -= Math.max(rest, 0)
      unit = 0
    }
    return { at: path.length, unit: 0 }
  }
  while (left > unit) {
    if (at === 0) return { at: 0, unit: 0 }
    left -= unit
    at--
    unit = path[at]?.units ?? 0
  }
  return { at, unit: unit - left }
}

/** Number of units before a position. */
export function unitsBefore(path: readonly TreeEntry[], { at, unit }: PathPosition): number {
  let count = unit
  for (let n = 0; n < at; n++) count += path[n]?.units ?? 0
  return count
}

/** The position after a path's last unit. */
export const endOf = (path: readonly TreeEntry[]): PathPosition => ({ at: path.length, unit: 0 })

export const hexOf = (message: Uint8Array): string => Buffer.from(message).toString('hex')
export const isFirst = (place: PathPosition): boolean => place.at === 0 && place.unit === 0
