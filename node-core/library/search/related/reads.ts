// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/** What the comparison of conversations reads from the index. */
import { spansOf } from '../matching/conversations.ts'
import { bytesOf } from '../matching/resolve.ts'
import { type Hit, hitAt } from '../matching/score.ts'
import { isDeleted } from '../segments/deletions.ts'
import type { OpenSegment } from '../segments/open-segment.ts'
import type { SegmentSet } from '../segments/segment-set.ts'

/** A small library says little about which words are rare, so it counts as having this many more documents without them. */
const UNSEEN_DOCUMENTS = 200
/** In a larger library, rarity is estimated from evenly spaced segments with about this many documents. */
const SAMPLED_DOCUMENTS = 16_384

const documentsOf = (segments: readonly OpenSegment[]): number => segments.reduce((sum, { header }) => sum + header.documents, 0)

export async function raritiesIn(set: Pick<SegmentSet, 'current'>, words: readonly string[]): Promise<number[]> {
  const all = await set.current()
  const step = Math.ceil(documentsOf(all) / SAMPLED_DOCUMENTS) || 1
  const segments = all.filter((_, at) => at % step === 0)
  const total = documentsOf(segments) + UNSEEN_DOCUMENTS
  const rarities: number[] = []
  for (const term of words.map(bytesOf)) {
    let documents = 0
    for (const segment of segments) {
      const entry = segment.find(term)
      documents += (entry instanceof Promise ? await entry : entry)?.documents ?? 0
    }
    rarities.push(Math.log(total / (documents + 2)))
  }
  return rarities
}

/** The documents of the wanted conversations, in the order in which they were added. */
export async function documentsIn(set: SegmentSet, isWanted: (conversation: number) => boolean): Promise<Hit[]> {
  const hits: Hit[] = []
  for (const segment of await set.current()) {
    const { ids, ends } = await spansOf(segment)
    for (const [span, id] of ids.entries()) {
      if (!isWanted(id)) continue
      const deleted = await set.deleted(segment)
      for (let document = ends[span - 1] ?? 0; document < ends[span]!; document++)
        if (!deleted || !isDeleted(deleted, document)) hits.push(await hitAt({ segment, document }, 0))
    }
  }
  return hits.sort((a, b) => a.ordinal - b.ordinal)
}
