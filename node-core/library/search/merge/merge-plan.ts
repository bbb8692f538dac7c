/** Tiered merge policy: merges similarly sized segments once enough have accumulated, up to a maximum size. */
import type { LiveSegment } from '../tables.ts'

export interface MergePolicy {
  /** Segment count that triggers a tier's merge. Also the size ratio between tiers. */
  factor: number
  /** Segments with fewer documents are in the lowest tier. */
  smallDocuments: number
  /** Segment count that triggers a merge of the lowest tier. */
  smallCount: number
  /** Erasing a document rewrites its segment, so this bounds the cost of a deletion. Larger segments are split. */
  maxDocuments: number
  /** Rewrites every segment with deleted documents, regardless of size, to erase them from disk. */
  purge: boolean
}

export const defaultMergePolicy: MergePolicy = {
  factor: 8,
  smallDocuments: 256,
  smallCount: 48,
  maxDocuments: 4096,
  purge: false,
}

/** Memory that the inputs of one merge may take. */
const memoryBudget = 32 * 1024 * 1024
/** Memory per large input: its header and one block per stream. */
const blocksMemory = 256 * 1024

const tierOf = (documents: number, { factor, smallDocuments }: MergePolicy): number =>
  documents < smallDocuments ? 0 : 1 + Math.floor(Math.log(documents / smallDocuments) / Math.log(factor))

/** The segments to merge, smallest first, or one segment to split. Empty if neither is due. */
export function planMerge(all: readonly LiveSegment[], policy: MergePolicy): LiveSegment[] {
  const oversized = all.find(({ documents }) => documents > policy.maxDocuments)
  if (oversized) return [oversized]
  // Any two of these fit in one segment.
  const segments = all.filter(({ documents }) => documents <= policy.maxDocuments / 2)
  const byTier = new Map<number, number>()
  for (const { documents } of segments) {
    const tier = tierOf(documents, policy)
    byTier.set(tier, (byTier.get(tier) ?? 0) + 1)
  }
  const tiers = [...byTier]
    .filter(([tier, count]) => count >= (tier === 0 ? policy.smallCount : policy.factor))
    .map(([tier]) => tier)
  if (tiers.length === 0) return []
  const lowest = Math.min(...tiers)
  let memory = 0
  let documents = 0
  const chosen: LiveSegment[] = []
  for (const segment of segments.sort((a, b) => a.documents - b.documents || a.seq - b.seq)) {
    memory += Math.min(segment.bytes * 2, blocksMemory)
    documents += segment.documents
    if (tierOf(segment.documents, policy) > lowest || documents > policy.maxDocuments || memory > memoryBudget) break
    chosen.push(segment)
  }
  return chosen.length > 1 ? chosen : []
}
