// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/**
 * Ranks the hits of a question. Its words are usually spread over several messages, so each conversation is also scored with
 * BM25, as one text. Only its best message gets that score, which keeps one conversation from filling the page.
 */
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
  scores: Float64Array
}

/** The weight of a message's score, beside 1 for its conversation's. */
const MESSAGE_WEIGHT = 0.25

/** A segment's documents are sorted by conversation. Run `i` ends before document `ends[i]`. */
interface Runs {
  /** The conversation. A standalone note is its own, with a negative number. */
  ids: number[]
  ends: number[]
  /** Length in words, weighted by role. */
  words: number[]
}

interface Matched {
  /** Matches per clause, weighted by role. */
  times: Float64Array
  best: { of: Scored; at: number; score: number }
}

const knownRuns = new WeakMap<OpenSegment, Runs>()

async function runsOf(segment: OpenSegment): Promise<Runs> {
  const known = knownRuns.get(segment)
  if (known) return known
  const runs: Runs = { ids: [], ends: [], words: [] }
  for (let first = 0; first < segment.header.documents; first += documentsPerBlock) {
    const block = await segment.documents(first / documentsPerBlock)
    const codes = await segment.block('lengths', Math.floor(first / streamBlockBytes))
    for (let at = 0; at < block.count; at++) {
      const id = block.conversation(at) || -1 - block.ordinal(at)
      if (id !== runs.ids.at(-1)) {
        runs.ids.push(id)
        runs.words.push(0)
      }
      const run = runs.ids.length - 1
      runs.ends[run] = first + at + 1
      runs.words[run]! += roleWeights[block.role(at)]! * codeLength[codes[(first + at) % streamBlockBytes]!]!
    }
  }
  knownRuns.set(segment, runs)
  return runs
}

/** Turns the message scores in `found` into final scores, in place. `segments` is the whole index. */
export async function scoreConversations(segments: readonly OpenSegment[], found: readonly Scored[]): Promise<void> {
  const lengths = new Map<number, number>()
  let total = 0
  for (const segment of segments) {
    const { ids, words } = await runsOf(segment)
    for (const [run, id] of ids.entries()) {
      lengths.set(id, (lengths.get(id) ?? 0) + words[run]!)
      total += words[run]!
    }
  }
  const matched = new Map<number, Matched>()
  for (const scored of found) await addMatches(scored, matched)
  const all = [...matched.values()]
  const idfs = (found[0]?.candidates.times ?? []).map((_, c) =>
    inverseDocumentFrequency(lengths.size, all.filter(({ times }) => times[c]! > 0).length),
  )
  for (const [id, { times, best }] of matched) {
    const norm = lengthNorm(lengths.get(id)!, total / lengths.size)
    best.of.scores[best.at]! += idfs.reduce((sum, idf, c) => sum + weight(idf, times[c]!, norm), 0)
  }
}

/** Adds a segment's candidates to their conversations, and scales their scores. */
async function addMatches(scored: Scored, matched: Map<number, Matched>): Promise<void> {
  const { segment, candidates, scores } = scored
  const { ids, ends } = await runsOf(segment)
  const boosts = await boostsOf(segment, candidates)
  const clauses = candidates.times
  let run = 0
  for (let at = 0; at < candidates.count; at++) {
    while (candidates.documents[at]! >= ends[run]!) run++
    scores[at]! *= MESSAGE_WEIGHT
    const score = scores[at]!
    let conversation = matched.get(ids[run]!)
    if (!conversation) {
      conversation = { times: new Float64Array(clauses.length), best: { of: scored, at, score } }
      matched.set(ids[run]!, conversation)
    } else if (score > conversation.best.score) conversation.best = { of: scored, at, score }
    for (let c = 0; c < clauses.length; c++) conversation.times[c]! += boosts[at]! * (clauses[c]![at]! & ~fuzzyFlag)
  }
}
