/** Tiered merge policy: merges similarly sized segments once enough have accumulated. */
import type { LiveSegment } from '../tables.ts'

export interface MergePolicy {
  /** Segment count that triggers a tier's merge. Also the size ratio between tiers. */
  factor: number
  /** Segments with fewer documents are in the lowest tier. */
  smallDocuments: number
  /** Segment count that triggers a merge of the lowest tier. */
  smallCount: number
  /** Rewrites every segment with deleted documents, regardless of size, to erase them from disk. */
  purge: boolean
}

export const defaultMergePolicy: MergePolicy = { factor: 8, smallDocuments: 256, smallCount: 48, purge: false }

/** Memory that the inputs of one merge may take. */
const memoryBudget = 32 * 1024 * 1024
/** Memory per large input: its header and one block per stream. */
const blocksMemory = 256 * 1024
const inputLimit = 4096

const tierOf = (documents: number, { factor, smallDocuments }: MergePolicy): number =>
  documents < smallDocuments ? 0 : 1 + Math.floor(Math.log(documents / smallDocuments) / Math.log(factor))

/** The segments to merge, smallest first. Empty if no merge is due. */
export function planMerge(segments: readonly LiveSegment[], policy: MergePolicy): LiveSegment[] {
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
  const chosen: LiveSegment[] = []
  for (const segment of [...segments].sort((a, b) => a.documents - b.documents || a.seq - b.seq)) {
    memory += Math.min(segment.bytes * 2, blocksMemory)
    if (tierOf(segment.documents, policy) > lowest || chosen.length >= inputLimit || memory > memoryBudget) break
    chosen.push(segment)
  }
  return chosen.length > 1 ? chosen : []
}
