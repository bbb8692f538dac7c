// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/** Scores a segment's candidates and converts the best to hits. */

import { type DocumentBlock, documentsPerBlock } from '../segments/columns.ts'
import { streamBlockBytes } from '../segments/format.ts'
import type { OpenSegment } from '../segments/open-segment.ts'
import type { Candidates } from './candidates.ts'
import { fuzzyFlag } from './matches.ts'
import { fuzzyPenalty, roleWeights, type TopHits, weight } from './rank.ts'

/** A matching document. `score` is BM25, or the timestamp when sorting by newest. */
export interface Hit {
  conversation: number
  ordinal: number
  role: number
  /** Seconds since 1970. */
  time: number
  score: number
  /** For a nearest match: bit `c` is set if its conversation matches clause `c`. */
  clauses?: number
}

/** Inverse document frequency of each clause, and of the exact word for prefix clauses. */
export interface ClauseIdfs {
  clauses: number[]
  exact: number[]
}

/** Among nearest matches, another form of a word counts almost as much as the word. */
const OTHER_FORM = 0.9

/** BM25 score per candidate. Summed in clause order, so equal documents score identically in any segment. */
export async function relevance(
  segment: OpenSegment,
  candidates: Candidates,
  rarities: ClauseIdfs,
  norms: Float64Array,
  nearest: boolean,
): Promise<Float64Array> {
  const norm = await normsOf(segment, candidates, norms)
  return sumScores(candidates, rarities, norm, await boostsOf(segment, candidates), nearest)
}

function sumScores(
  { count, times, exact }: Candidates,
  rarities: ClauseIdfs,
  norm: Float64Array,
  boost: Float64Array,
  nearest: boolean,
): Float64Array {
  const scores = new Float64Array(count)
  for (const [c, of] of times.entries()) {
    const idf = rarities.clauses[c]!
    const alsoExact = exact[c]
    const idfExact = rarities.exact[c]!
    for (let i = 0; i < count; i++) {
      const time = of[i]!
      if (time === 0) continue
      const score = boost[i]! * weight(idf, time & (fuzzyFlag - 1), norm[i]!)
      scores[i]! += nearest && time & fuzzyFlag ? score * OTHER_FORM : score
      if (!nearest && time & fuzzyFlag) scores[i]! -= fuzzyPenalty
      if (alsoExact && alsoExact[i]! > 0) scores[i]! += boost[i]! * weight(idfExact, alsoExact[i]!, norm[i]!)
    }
  }
  return scores
}

/**
 * From candidate `at` on, sets `values` to `table` at each one's code. `codes` begins at document `first`. Returns the next
 * candidate. V8 optimises such a loop much better in a synchronous function.
 */
function lookUpCodes(
  { count, documents }: Candidates,
  at: number,
  codes: Uint8Array,
  first: number,
  table: Float64Array,
  values: Float64Array,
): number {
  let i = at
  do values[i] = table[codes[documents[i]! - first]!]!
  while (++i < count && documents[i]! < first + codes.length)
  return i
}

/** Role columns by block, at one byte per document, so that ranking does not fill the cache with whole blocks. */
const roleColumns = new WeakMap<OpenSegment, Uint8Array[]>()

/** The weight of each candidate's role. */
export async function boostsOf(segment: OpenSegment, candidates: Candidates): Promise<Float64Array> {
  const columns = roleColumns.getOrInsert(segment, [])
  const found = new Float64Array(candidates.count)
  for (let i = 0; i < candidates.count;) {
    const index = Math.floor(candidates.documents[i]! / documentsPerBlock)
    if (!columns[index]) {
      const block = await segment.documents(index)
      columns[index] = new Uint8Array(block.count).map((_, at) => block.role(at))
    }
    i = lookUpCodes(candidates, i, columns[index], index * documentsPerBlock, roleWeights, found)
  }
  return found
}

async function normsOf(segment: OpenSegment, candidates: Candidates, norms: Float64Array): Promise<Float64Array> {
  const found = new Float64Array(candidates.count)
  for (let i = 0; i < candidates.count;) {
    const index = Math.floor(candidates.documents[i]! / streamBlockBytes)
    i = lookUpCodes(candidates, i, await segment.block('lengths', index), index * streamBlockBytes, norms, found)
  }
  return found
}

/** Each candidate's time. */
export async function times(segment: OpenSegment, { count, documents }: Candidates): Promise<Float64Array> {
  const found = new Float64Array(count)
  let block: DocumentBlock | undefined
  let open = -1
  for (let i = 0; i < count; i++) {
    const index = Math.floor(documents[i]! / documentsPerBlock)
    if (!block || index !== open) {
      block = await segment.documents(index)
      open = index
    }
    found[i] = block.time(documents[i]! % documentsPerBlock)
  }
  return found
}

/** Pagination position. Later hits have a lower score, or an equal score and a higher id. */
export type SearchAfter = Pick<Hit, 'score' | 'conversation' | 'ordinal'>

/** Offers the candidates that come after `after` and score at least `least`, which NaN never does. */
export async function offerAll(
  segment: OpenSegment,
  { count, documents }: Candidates,
  scores: Float64Array,
  best: TopHits,
  least: number,
  after: SearchAfter | undefined,
): Promise<void> {
  const bound = after ? await segment.lowerBound(after.conversation, after.ordinal + 1) : 0
  const most = after ? after.score : Number.POSITIVE_INFINITY
  for (let i = 0; i < count; i++) {
    const score = scores[i]!
    if (!(score >= least) || score > most || (score === most && documents[i]! < bound)) continue
    best.offer(score, documents[i]!)
  }
}

/** A document of the index. */
export interface Place {
  segment: OpenSegment
  document: number
}

/** Loads a document's metadata. */
export async function hitAt({ segment, document }: Place, score: number): Promise<Hit> {
  const block = await segment.documents(Math.floor(document / documentsPerBlock))
  const at = document % documentsPerBlock
  return { conversation: block.conversation(at), ordinal: block.ordinal(at), role: block.role(at), time: block.time(at), score }
}

export const byRank = (a: SearchAfter, b: SearchAfter): number =>
  b.score - a.score || a.conversation - b.conversation || a.ordinal - b.ordinal
