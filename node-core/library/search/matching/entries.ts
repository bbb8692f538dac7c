// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/** Chooses the conversations of a page, and the passages that stand for each. */
import { isOutside, isTitle, type Passage, type Ranking, scoreOf } from './conversations.ts'
import { type Hit, hitAt, type Place } from './score.ts'

/** A conversation, as its best passage with the conversation's score. */
export interface Entry extends Hit {
  /** Whether the conversation has all the words. */
  complete: boolean
  /** The title, and the passages with the words that the best one lacks. */
  also: Hit[]
  /** How many of its messages and notes have all the words or, if none does, any. */
  passages: number
}
export interface EntryOptions {
  limit: number
  order?: 'best' | 'newest' | undefined
  /** How many conversations with only some of the words may be listed beside complete ones. */
  partial: number
  /** Whether they are listed if none is complete, and then without that limit. */
  orNearest: boolean
}

const placeOf = ({ of, at }: Passage): Place => ({ segment: of.segment, document: of.candidates.documents[at]! })
const runOf = (passage: Passage) => passage.of.runs?.get(placeOf(passage).document)
const hasClause = ({ of, at }: Passage, clause: number): boolean => of.candidates.times[clause]![at]! > 0

/** An error recurs until it is fixed, so of the passages that quote the query equally well, the last leads to the fix. */
async function lastQuotation(best: Passage, passages: readonly Passage[]): Promise<Passage> {
  const run = runOf(best)
  if (!run) return best
  let last = { passage: best, hit: await hitAt(placeOf(best), 0) }
  for (const passage of passages.filter((one) => runOf(one) === run)) {
    const hit = await hitAt(placeOf(passage), 0)
    if (hit.role === last.hit.role && hit.ordinal > last.hit.ordinal) last = { passage, hit }
  }
  return last.passage
}

const bestAmong = (passages: readonly Passage[]): Passage | undefined =>
  passages.reduce((best, one) => (best && scoreOf(best) >= scoreOf(one) ? best : one), passages[0])

/** The best passage, the title if it matches and, if the conversation has all the words, passages with those that they lack. */
async function shownOf(all: readonly Passage[], clauses: number, hasAll: boolean): Promise<{ shown: Passage[]; count: number }> {
  const texts = all.filter((passage) => !isTitle(passage))
  const passages = texts.filter((passage) => !isOutside(passage))
  const best = bestAmong(passages)
  const shown = [...(best ? [await lastQuotation(best, passages)] : []), ...all.filter(isTitle)]
  for (let clause = 0; clause < clauses && hasAll; clause++)
    if (!shown.some((passage) => hasClause(passage, clause)))
      shown.push(bestAmong(texts.filter((passage) => hasClause(passage, clause)))!)
  const whole = passages.filter(({ of, at }) => of.candidates.times.every((times) => times[at]! > 0))
  return { shown, count: whole.length || passages.length }
}

/** The first `count` items in order. A short prefix matches nearly every conversation, and sorting them all is slow. */
function firstOf<T>(items: readonly T[], count: number, compare: (a: T, b: T) => number): T[] {
  let kept: T[] = []
  let last: T | undefined
  for (const item of count > 0 ? items : []) {
    if ((last !== undefined && compare(item, last) > 0) || kept.push(item) < 2 * count) continue
    kept = kept.sort(compare).slice(0, count)
    last = kept.at(-1)
  }
  return kept.sort(compare).slice(0, count)
}

/**
 * By relevance, having all the words gives no precedence. People misremember a word, and a long conversation has most words by
 * chance. `places` are all the documents on which the result rests.
 */
export async function entriesOf(ranking: Ranking, clauses: number, options: EntryOptions) {
  const { rows, ids, scores, bestScores } = ranking
  const byTime = options.order === 'newest'
  const allBits = 2 ** clauses - 1
  const hasAll = (row: number): boolean => ranking.clauses[row]! >>> 0 === allBits
  const total = (row: number): number => bestScores[row]! + (byTime ? 0 : scores[row]!)
  const tier = (row: number): number => Number(byTime && hasAll(row))
  const byRank = (a: number, b: number): number => tier(b) - tier(a) || total(b) - total(a) || ids[a]! - ids[b]!
  const complete = rows.filter(hasAll)
  const others = rows.filter((row) => !hasAll(row))
  const partial = Math.min(others.length, complete.length > 0 ? options.partial : options.orNearest ? others.length : 0)
  const first = firstOf(complete, options.limit + 1, byRank)
  const listed = [...first, ...firstOf(others, Math.min(partial, options.limit + 1), byRank)].sort(byRank)
  const entries: Entry[] = []
  const places = first[0] === undefined ? [] : (await shownOf(ranking.passages(first[0]), clauses, true)).shown.map(placeOf)
  for (const row of listed.slice(0, options.limit + 1)) {
    const { shown, count } = await shownOf(ranking.passages(row), clauses, hasAll(row))
    places.push(placeOf(ranking.best(row)), ...shown.map(placeOf))
    const [best, ...also] = await Promise.all(shown.map((passage) => hitAt(placeOf(passage), total(row))))
    entries.push({ ...best!, clauses: ranking.clauses[row]!, complete: hasAll(row), also, passages: count })
  }
  return { entries, places, complete: complete.length, listed: complete.length + partial }
}

/** The conversations that have all the words. Notes that belong to no conversation are left out. */
export const completeIn = ({ rows, ids, clauses }: Ranking, count: number): number[] =>
  rows.flatMap((row) => (clauses[row]! >>> 0 === 2 ** count - 1 && ids[row]! > 0 ? ids[row]! : []))
