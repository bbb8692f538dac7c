/**
 * Reading positions per conversation and history entry. Only ids and numbers go to session storage to survive reloads, never
 * content.
 */
import type { CacheSnapshot, VirtualizerHandle } from 'virtua'
import { pageEntry } from '../../../app/entry-state.ts'
import { recentMap } from '../../../app/recent-map.ts'
import { tabPositions } from '../../../app/tab-positions.ts'
import type { UnitSource } from '../../../queries/library/units.ts'

export interface Position {
  /** The anchor unit (-1 for the header) and how many pixels above the viewport it starts. */
  readonly index: number
  readonly above: number
  /** Row heights, valid while `total` is unchanged. Lost on reload. */
  readonly cache?: CacheSnapshot
  readonly total: number
}

const ofConversations = recentMap<Position>(50)
const ofEntries = recentMap<Position>(50)
const ofTab = tabPositions('reader', 50)

const nameOf = (path: UnitSource): string => ('shared' in path ? path.shared : `${path.conversation} ${path.leaf ?? ''}`)
/** Without the Navigation API, the fragment keeps a link to a reply from opening at the position of an earlier visit. */
function entryOf(path: UnitSource): string {
  const entry = pageEntry()
  return entry === undefined ? ` ${nameOf(path)}${location.hash}` : `${entry} ${nameOf(path)}`
}

/** The saved position of a history entry. */
export function positionOfEntry(entry: string): Position | undefined {
  const position = ofEntries.get(entry)
  if (position) return position
  const [index, above, total] = ofTab.get(entry) ?? []
  return index === undefined || above === undefined || total === undefined ? undefined : { index, above, total }
}
/** The conversation's last position in any history entry. */
export const positionOf = (path: UnitSource): Position | undefined => ofConversations.get(nameOf(path))
/** The key of the current history entry. Call before navigating away. */
export const currentEntryKey = entryOf

export function savePosition(path: UnitSource, entry: string, position: Position): void {
  ofConversations.set(nameOf(path), position)
  ofEntries.set(entry, position)
  // A post can be revoked while the page is closed, so the browser stores nothing about it.
  if ('shared' in path) return
  // The node knows which branch was read last.
  if (path.leaf) ofConversations.delete(nameOf({ ...path, leaf: undefined }))
  const { index, above, total } = position
  // Without the Navigation API, entries cannot be distinguished.
  if (!entry.startsWith(' ')) ofTab.set(entry, [index, above, total])
}

/**
 * Anchors to the first unit starting in the viewport, or else the one filling it, so height changes above do not matter.
 * Reads the offset from `box` because the list's may lag. `head` is the header height in pixels.
 */
export function scrollAnchor(
  list: Pick<VirtualizerHandle, 'findItemIndex' | 'getItemOffset'>,
  box: Pick<HTMLElement, 'scrollTop' | 'clientHeight'>,
  head: number,
  total: number,
): Pick<Position, 'index' | 'above'> {
  const { scrollTop, clientHeight } = box
  if (scrollTop < head) return { index: -1, above: scrollTop }
  const from = scrollTop - head
  const first = list.findItemIndex(scrollTop)
  const next = Math.min(first + 1, total - 1)
  const stays = list.getItemOffset(first) >= from || list.getItemOffset(next) >= from + clientHeight
  const index = stays ? first : next
  return { index, above: from - list.getItemOffset(index) }
}
