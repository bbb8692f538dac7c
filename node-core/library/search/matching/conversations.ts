// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/**
 * Ranks conversations. A query's words are usually spread over several messages, so each conversation is scored with BM25 as
 * one text, and its best message adds to that.
 */
import { documentRoles } from '../../../ports/documents.ts'
import { codeLength, documentsPerBlock } from '../segments/columns.ts'
import { streamBlockBytes } from '../segments/format.ts'
import type { OpenSegment } from '../segments/open-segment.ts'
import { seek } from '../segments/postings.ts'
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
  /** 1 for a candidate outside the dates that were asked for. Its words count for its conversation, but it is never the best passage. */
  outside?: Uint8Array | undefined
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
/**
 * A table with a row for each conversation of the index. It is stored by column, because a short prefix matches nearly every
 * conversation, and an object for each would take longer than the scoring.
 */
export interface Ranking {
  /** The rows with a hit. */
  rows: number[]
  /** A standalone note is its own conversation, with a negative number. */
  ids: readonly number[]
  /** Without the score of the best passage. */
  scores: Float64Array
  /** The score of the best passage. */
  bestScores: Float64Array
  /** Bit `c` is set if a message matches clause `c`. */
  clauses: Int32Array
  best(row: number): Passage
  passages(row: number): Passage[]
}

/** The weight of a message's score, beside 1 for its conversation's and for a run of words. */
const MESSAGE_WEIGHT = 0.25
/** For a conversation, a longer word that begins with a prefix counts this much of the word itself. */
const LONGER_WORD = 0.5

/** A segment's documents are sorted by conversation. Span `i` ends before document `ends[i]`. */
interface Spans {
  /** As in {@link Ranking}. */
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
  // Rows are keyed by this object, so two searches that read a segment at once must get the same one.
  return knownSpans.getOrInsert(segment, spans)
}

/** The part of a ranking that every query shares. */
interface Rows {
  ids: number[]
  norms: Float64Array
  /** The row of each span, by segment. */
  ofSpans: Map<Spans, Uint32Array>
}
/** By an index's first segment. */
const knownRows = new WeakMap<Spans, Rows>()

export async function rowsOf(segments: readonly OpenSegment[]): Promise<Rows> {
  const all: Spans[] = []
  for (const segment of segments) all.push(await spansOf(segment))
  const known = all[0] && knownRows.get(all[0])
  if (known?.ofSpans.size === all.length && all.every((spans) => known.ofSpans.has(spans))) return known
  const made = numberRows(all)
  if (all[0]) knownRows.set(all[0], made)
  return made
}

function numberRows(all: readonly Spans[]): Rows {
  const byId = new Map<number, number>()
  const lengths: number[] = []
  const ofSpans = new Map<Spans, Uint32Array>()
  for (const spans of all) {
    const rows = new Uint32Array(spans.ids.length)
    for (let span = 0; span < rows.length; span++) {
      const row = byId.get(spans.ids[span]!) ?? lengths.length
      if (row === lengths.length) byId.set(spans.ids[span]!, row)
      rows[span] = row
      lengths[row] = (lengths[row] ?? 0) + spans.words[span]!
    }
    ofSpans.set(spans, rows)
  }
  const average = lengths.reduce((sum, length) => sum + length, 0) / lengths.length
  return { ids: [...byId.keys()], norms: new Float64Array(lengths.map((length) => lengthNorm(length, average))), ofSpans }
}

/** Puts the message scores of `found` on the scale of conversation scores, and adds their runs. */
export function weighMessages(found: readonly Scored[]): void {
  for (const { candidates, scores, runs } of found)
    for (let at = 0; at < candidates.count; at++)
      scores[at] = scores[at]! * MESSAGE_WEIGHT + (runs?.get(candidates.documents[at]!) ?? 0)
}

export const isTitle = ({ of, at }: Passage): boolean => of.boosts?.[at] === roleWeights[documentRoles.title]
export const isOutside = ({ of, at }: Passage): boolean => of.outside?.[at] === 1
export const scoreOf = ({ of, at }: Passage): number => of.scores[at]!

/** A segment's candidates, with the ends and rows of its spans. */
interface Part {
  of: Scored
  ends: readonly number[]
  rows: Uint32Array
}

interface Columns extends Pick<Ranking, 'bestScores' | 'clauses'> {
  /** Matches of each clause, weighted by role. */
  times: Float64Array[]
  /** The best passage's part, and its place among that part's candidates. */
  bestPart: Uint32Array
  bestAt: Uint32Array
}

/** `segments` is the whole index. Clauses that are not `counted` add nothing to a conversation's score. */
export async function scoreConversations(
  segments: readonly OpenSegment[],
  found: readonly Scored[],
  counted: readonly boolean[],
): Promise<Ranking> {
  const { ids, norms, ofSpans } = await rowsOf(segments)
  const columns: Columns = {
    times: counted.map(() => new Float64Array(ids.length)),
    clauses: new Int32Array(ids.length),
    bestScores: new Float64Array(ids.length).fill(Number.NaN),
    bestPart: new Uint32Array(ids.length),
    bestAt: new Uint32Array(ids.length),
  }
  const parts: Part[] = []
  for (const of of found) {
    of.boosts = await boostsOf(of.segment, of.candidates)
    const spans = await spansOf(of.segment)
    const part = { of, ends: spans.ends, rows: ofSpans.get(spans)! }
    addMatches(part, parts.push(part) - 1, columns)
  }
  const { times, clauses, bestScores, bestPart, bestAt } = columns
  const scores = new Float64Array(ids.length)
  for (const [c, counts] of counted.entries()) if (counts) addScores(times[c]!, norms, scores)
  return {
    rows: rowsWithHit(bestScores),
    ids,
    scores,
    bestScores,
    clauses,
    best: (row) => ({ of: parts[bestPart[row]!]!.of, at: bestAt[row]! }),
    passages: (row) => parts.flatMap((part) => passagesIn(part, row)),
  }
}

function rowsWithHit(bestScores: Float64Array): number[] {
  const rows: number[] = []
  for (let row = 0; row < bestScores.length; row++) if (!Number.isNaN(bestScores[row])) rows.push(row)
  return rows
}

function addMatches({ of, ends, rows }: Part, part: number, columns: Columns): void {
  const { candidates, scores, boosts, outside } = of
  const { count, documents, times, exact } = candidates
  const { clauses, bestScores, bestPart, bestAt } = columns
  for (let first = 0, span = 0, end = 0; first < count; first = end) {
    while (documents[first]! >= ends[span]!) span++
    const row = rows[span]!
    let best = -1
    for (; end < count && documents[end]! < ends[span]!; end++)
      if (!outside?.[end] && (best < 0 || isBetter(scores[end]!, scores[best]!))) best = end
    if (best >= 0 && isBetter(scores[best]!, bestScores[row]!)) {
      bestScores[row] = scores[best]!
      bestPart[row] = part
      bestAt[row] = best
    }
    for (let c = 0; c < times.length; c++)
      for (let at = first, ofClause = times[c]!, whole = exact[c], sums = columns.times[c]!; at < end; at++) {
        const found = ofClause[at]! & ~fuzzyFlag
        if (found === 0) continue
        sums[row]! += boosts![at]! * (whole ? whole[at]! + LONGER_WORD * (found - whole[at]!) : found)
        if (!Number.isNaN(scores[at])) clauses[row]! |= 1 << c
      }
  }
}

const isBetter = (score: number, than: number): boolean => score > than || Number.isNaN(than)

function addScores(times: Float64Array, norms: Float64Array, scores: Float64Array): void {
  let matching = 0
  for (let row = 0; row < times.length; row++) if (times[row]! > 0) matching++
  const idf = inverseDocumentFrequency(times.length, matching)
  for (let row = 0; row < times.length; row++) if (times[row]! > 0) scores[row]! += weight(idf, times[row]!, norms[row]!)
}

function passagesIn({ of, ends, rows }: Part, row: number): Passage[] {
  const span = rows.indexOf(row)
  if (span < 0) return []
  const { documents, count } = of.candidates
  const first = seek(documents, 0, count, ends[span - 1] ?? 0)
  const length = seek(documents, first, count, ends[span]!) - first
  return Array.from({ length }, (_, n) => ({ of, at: first + n })).filter((passage) => !Number.isNaN(scoreOf(passage)))
}
