/** Groups a conversation's messages into turns, by the tree alone. Pure. */
import type { TreeEntry } from '../conversations/index.ts'

type Node = Pick<TreeEntry, 'id' | 'parent' | 'role' | 'folded' | 'hidden'>
export interface Segment<T> {
  entries: T[]
  /** False for what was taken back or answered again. */
  isActive: boolean
}

/** `entries` have parents first, and `path` holds the ids of the active path. A subagent belongs to the turn that started it. */
export function segmentsOf<T extends Node>(entries: readonly T[], path: ReadonlySet<string>): Segment<T>[] {
  const segments: Segment<T>[] = []
  const segmentOf = new Map<string | null, Segment<T>>()
  for (const entry of entries) {
    const above = segmentOf.get(entry.parent)
    const isActive = path.has(entry.id) || (entry.folded && above?.isActive !== false)
    const isPrompt = entry.role === 'user' && !entry.folded && !entry.hidden
    const segment = above && !isPrompt && above.isActive === isActive ? above : { entries: [], isActive }
    if (segment !== above) segments.push(segment)
    segment.entries.push(entry)
    segmentOf.set(entry.id, segment)
  }
  return segments
}
