// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/**
 * Ranks conversations. A query's words are usually spread over several messages, so each conversation is scored with BM25 as
 * one text, and its best message adds to that.
 */
import { documentRoles } from '../../../ports/documents.ts'
import { codeLength, documentsPerBlock } from '../segments/columns.ts'
import { streamBlockBytes } from '../segments/format.ts'
import type { OpenSegment } from '../segments/open-segment.ts'
import type { Candidates } from './candidates.ts'
import { fuzzyFlag } from './matches.ts'
import { inverseDocumentFrequency, lengthNorm, roleWeights, weight } from './rank.ts'
import { boostsOf } from './score.ts'

/** A segment's candidates and their scores as single messages. */
export interface Scored {
  segment: OpenSegment
  candidates: Candidates
  /** NaN for a candidate that counts for its conversation, but must not be a hit. */
  scores: Float64Array
  /** The weight of each candidate's role. */
  boosts?: Float64Array
  /** The weight of each document's best run of the query's words. */
  runs?: Map<number, number>
}
/** Candidate `at` of a segment. */
export interface Passage {
  of: Scored
  at: number
}
export interface RankedConversation {
  /** A standalone note is its own conversation, with a negative number. */
  id: number
  /** Without the score of `best`. */
  score: number
  best: Passage
  /** Bit `c` is set if a message matches clause `c`. */
  clauses: number
  /** Its candidates, as ranges. */
  spans: (Passage & { end: number })[]
}

/** The weight of a message's score, beside 1 for its conversation's and for a run of words. */
const MESSAGE_WEIGHT = 0.25
/** For a conversation, a longer word that begins with a prefix counts this much of the word itself. */
const LONGER_WORD = 0.5

/** A segment's documents are sorted by conversation. Span `i` ends before document `ends[i]`. */
interface Spans {
  /** As in {@link RankedConversation}. */
  ids: number[]
  ends: number[]
  /** Length in words, weighted by role. */
  words: number[]
}

const knownSpans = new WeakMap<OpenSegment, Spans>()

export async function spansOf(segment: OpenSegment): Promise<Spans> {
  const known = knownSpans.get(segment)
  if (known) return known
  const spans: Spans = { ids: [], ends: [], words: [] }
  for (let first = 0; first < segment.header.documents; first += documentsPerBlock) {
    const block = await segment.documents(first / documentsPerBlock)
    const codes = await segment.block('lengths', Math.floor(first / streamBlockBytes))
    for (let at = 0; at < block.count; at++) {
      const id = block.conversation(at) || -1 - block.ordinal(at)
      if (id !== spans.ids.at(-1)) {
        spans.ids.push(id)
        spans.words.push(0)
      }
      const span = spans.ids.length - 1
      spans.ends[span] = first + at + 1
      spans.words[span]! += roleWeights[block.role(at)]! * codeLength[codes[(first + at) % streamBlockBytes]!]!
    }
  }
  knownSpans.set(segment, spans)
  return spans
}

interface Lengths {
  /** By conversation, in weighted words. */
  lengths: Map<number, number>
  total: number
  of: Spans[]
}
/** By an index's first segment. */
const knownLengths = new WeakMap<Spans, Lengths>()

async function lengthsOf(segments: readonly OpenSegment[]): Promise<Lengths> {
  const of: Spans[] = []
  for (const segment of segments) of.push(await spansOf(segment))
  const known = of[0] && knownLengths.get(of[0])
  if (known?.of.length === of.length && known.of.every((spans, at) => spans === of[at])) return known
  const made: Lengths = { lengths: new Map(), total: 0, of }
  for (const { ids, words } of of)
    for (const [span, id] of ids.entries()) {
      made.lengths.set(id, (made.lengths.get(id) ?? 0) + words[span]!)
      made.total += words[span]!
    }
  if (of[0]) knownLengths.set(of[0], made)
  return made
}

/** Puts the message scores of `found` on the scale of conversation scores, and adds their runs. */
export function weighMessages(found: readonly Scored[]): void {
  for (const { candidates, scores, runs } of found)
    for (let at = 0; at < candidates.count; at++)
      scores[at] = scores[at]! * MESSAGE_WEIGHT + (runs?.get(candidates.documents[at]!) ?? 0)
}

export const isTitle = ({ of, at }: Passage): boolean => of.boosts?.[at] === roleWeights[documentRoles.title]
export const scoreOf = ({ of, at }: Passage): number => of.scores[at]!

/**
 * The conversations with a hit in `found`, in no order. `segments` is the whole index. Clauses that are not `counted` add nothing
 * to a conversation's score.
 */
export async function scoreConversations(
  segments: readonly OpenSegment[],
  found: readonly Scored[],
  counted: readonly boolean[],
): Promise<RankedConversation[]> {
  const { lengths, total } = await lengthsOf(segments)
  const matched = new Map<number, Matched>()
  for (const scored of found) {
    scored.boosts = await boostsOf(scored.segment, scored.candidates)
    addMatches(scored, await spansOf(scored.segment), scored.boosts, matched)
  }
  const all = [...matched.values()]
  const idfs = counted.map((counts, c) =>
    counts ? inverseDocumentFrequency(lengths.size, all.filter(({ times }) => times[c]! > 0).length) : 0,
  )
  for (const one of all) {
    const norm = lengthNorm(lengths.get(one.id)!, total / lengths.size)
    one.score = idfs.reduce((sum, idf, c) => sum + weight(idf, one.times[c]!, norm), 0)
  }
  return all.filter(({ best }) => !Number.isNaN(scoreOf(best)))
}

interface Matched extends RankedConversation {
  /** Matches per clause, weighted by role. */
  times: number[]
}

function addMatches(of: Scored, { ids, ends }: Spans, boosts: Float64Array, matched: Map<number, Matched>): void {
  const { candidates, scores } = of
  const { count, documents, times, exact } = candidates
  for (let first = 0, span = 0, end = 0; first < count; first = end) {
    while (documents[first]! >= ends[span]!) span++
    let best = first
    for (; end < count && documents[end]! < ends[span]!; end++) if (isBetter(scores[end]!, scores[best]!)) best = end
    const id = ids[span]!
    const range = { of, at: first, end }
    let one = matched.get(id)
    if (one) one.spans.push(range)
    else {
      // Most conversations have one range, and a push to an empty array would allocate room for 17.
      one = { id, score: 0, best: { of, at: best }, clauses: 0, spans: [range], times: times.map(() => 0) }
      matched.set(id, one)
    }
    if (isBetter(scores[best]!, scoreOf(one.best))) one.best = { of, at: best }
    for (let c = 0; c < times.length; c++)
      for (let at = first, ofClause = times[c]!, whole = exact[c]; at < end; at++) {
        const found = ofClause[at]! & ~fuzzyFlag
        if (found === 0) continue
        one.times[c]! += boosts[at]! * (whole ? whole[at]! + LONGER_WORD * (found - whole[at]!) : found)
        if (!Number.isNaN(scores[at])) one.clauses |= 1 << c
      }
  }
}

const isBetter = (score: number, than: number): boolean => score > than || Number.isNaN(than)

export function passagesOf({ spans }: RankedConversation): Passage[] {
  return spans
    .flatMap(({ of, at, end }) => Array.from({ length: end - at }, (_, n) => ({ of, at: at + n })))
    .filter((passage) => !Number.isNaN(scoreOf(passage)))
}
