// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/**
 * Keeps credentials out of one search. The index holds them like any other word, so this corrects its matches by reading:
 * 1. Each term that the query reaches is looked up until {@link FEW_DOCUMENTS} documents have it outside a credential. A term
 *    that stands only inside credentials therefore matches nothing, like one that is not in the library.
 * 2. Each hit is read. If it owes a match to a credential, the search runs again without that match. If the term may be a
 *    password, its other matches in the hit's conversation are read too, because one of them may label it.
 *
 * Documents outside the search's conversations match nothing, so their words have no effect either. Without a way
 * to read, only this rule applies.
 */
import { isDeleted } from '../segments/deletions.ts'
import type { OpenSegment } from '../segments/open-segment.ts'
import { seek } from '../segments/postings.ts'
import type { SegmentSet } from '../segments/segment-set.ts'
import { type Words, wordsAfterRedaction } from '../text/visible.ts'
import { besideHits, type Grouped, groupMatches, quickestFirst } from './by-conversation.ts'
import { spansOf } from './conversations.ts'
import { match } from './match.ts'
import { FEW_DOCUMENTS, fuzzyFlag, type Matches, type ResolvedClause } from './matches.ts'
import { type Hit, hitAt, type Place } from './score.ts'

/** Each document's text with and without its credentials. Those found in `context` are removed too. Undefined if it is gone. */
export type ReadTexts = (
  hits: readonly Hit[],
  context?: readonly Hit[],
) => Promise<({ text: string; redacted: string } | undefined)[]>

/** The documents that are known to hold no credential. A segment never changes, so this outlives a search. */
const cleanDocuments = new WeakMap<OpenSegment, Set<number>>()
const DOCUMENTS_PER_READ = 25
/** A credential is looked for in its conversation as this many of the documents that label it give it. */
const MAX_CONTEXT = 3
/** Ordinary words have too many matches to read them all in each conversation that is a hit. */
const mayBePassword = /^(?=.*\d)(?=.*\p{L}).{6}|^.{15}/u
const decoder = new TextDecoder()

const hitsAt = (places: readonly Place[]): Promise<Hit[]> => Promise.all(places.map((place) => hitAt(place, 0)))
const wordClause = (term: Uint8Array, prefix = false): ResolvedClause => ({ kind: 'word', term, prefix, alike: [] })

/** The words, prefixes and phrases that a clause unites. */
function leavesOf(clause: ResolvedClause): ResolvedClause[] {
  if (clause.kind === 'phrase') return [clause]
  const own = clause.kind === 'any' ? clause.clauses.flatMap(leavesOf) : [{ ...clause, alike: [] }]
  return [...own, ...clause.alike.map((term) => wordClause(term))]
}

export const hasPrefix = (clause: ResolvedClause): boolean =>
  leavesOf(clause).some((leaf) => partsOf(leaf).some(({ prefix }) => prefix))

const partsOf = (leaf: ResolvedClause): readonly { term: Uint8Array; prefix: boolean }[] =>
  leaf.kind === 'phrase' ? leaf.parts : leaf.kind === 'word' ? [leaf] : []

const keyOf = (leaf: ResolvedClause): string =>
  partsOf(leaf)
    .map(({ term, prefix }) => `${term}${prefix}`)
    .join(' ')

function positionsOf({ visible }: Words, bytes: Uint8Array, prefix: boolean): number[] {
  const term = decoder.decode(bytes)
  return prefix ? [...visible].flatMap(([other, at]) => (other.startsWith(term) ? at : [])) : (visible.get(term) ?? [])
}

/** What `match` would give for the visible words, as in {@link Matches.times}. */
function timesIn(words: Words, clause: ResolvedClause): number {
  if (clause.kind === 'phrase') {
    const [first, ...rest] = clause.parts.map(
      ({ term, prefix, offset }) => new Set(positionsOf(words, term, prefix).map((at) => at - offset)),
    )
    return Math.min(fuzzyFlag - 1, [...first!].filter((at) => rest.every((other) => other.has(at))).length)
  }
  const counts =
    clause.kind === 'any'
      ? clause.clauses.map((one) => timesIn(words, one))
      : [Math.min(fuzzyFlag - 1, positionsOf(words, clause.term, clause.prefix).length)]
  const own = Math.max(...counts.map((times) => (times & fuzzyFlag ? 0 : times)))
  const similar = clause.alike.reduce((sum, term) => sum + positionsOf(words, term, false).length, 0)
  const alike = Math.min(fuzzyFlag - 1, Math.max(similar, ...counts.map((times) => times & ~fuzzyFlag)))
  return own || (alike && alike | fuzzyFlag)
}

function reachesRemoved({ removed }: Words, clause: ResolvedClause): boolean {
  return leavesOf(clause)
    .flatMap(partsOf)
    .some(({ term: bytes, prefix }) => {
      const term = decoder.decode(bytes)
      return prefix ? removed.values().some((other) => other.startsWith(term)) : removed.has(term)
    })
}

/** Values by document. */
class PlaceMap<Value> {
  readonly #segments = new Map<OpenSegment, Map<number, Value>>()
  of(segment: OpenSegment): Map<number, Value> {
    return this.#segments.getOrInsertComputed(segment, () => new Map())
  }
}

export class SecretFilter {
  readonly #set: SegmentSet
  readonly #segments: readonly OpenSegment[]
  readonly #read: ReadTexts | undefined
  readonly #allows: ((conversation: number) => boolean) | undefined
  readonly #masks = new Map<OpenSegment, Uint8Array>()
  /** The words and prefixes that enough documents are known to have outside credentials. */
  readonly #common = new Set<string>()
  /** The documents read so far that hold a credential. */
  readonly #words = new PlaceMap<Words>()
  /**
   * Of those, the ones that correct a clause, and the hits, which correct every clause. They are kept apart, or a right guess
   * would cause a read that changes the counts of the query's other words.
   */
  readonly #ofClause = new Map<ResolvedClause, PlaceMap<Words>>()
  readonly #ofHits = new PlaceMap<Words | undefined>()

  constructor(set: SegmentSet, segments: readonly OpenSegment[], read?: ReadTexts, allows?: (conversation: number) => boolean) {
    this.#set = set
    this.#segments = segments
    this.#read = read
    this.#allows = allows
  }

  /** Whether at least `count` documents have a word, prefix or phrase outside a credential. If not, `corrections` say why. */
  async hasAtLeast(leaf: ResolvedClause, count: number, corrections = new PlaceMap<Words>()): Promise<boolean> {
    const key = keyOf(leaf)
    if (leaf.kind === 'word' && this.#common.has(key)) return true
    const seen: [Place, Words][] = []
    let found = 0
    for await (const places of quickestFirst(await this.#grouped(leaf), (segment) => cleanDocuments.get(segment))) {
      for (const [at, words] of (await this.#wordsTogether(places, leaf)).entries()) {
        if (!words || timesIn(words, leaf) > 0) found++
        if (words) seen.push([places[at]!, words])
      }
      if (found >= FEW_DOCUMENTS) this.#common.add(key)
      if (found >= count) return true
    }
    for (const [{ segment, document }, words] of seen) corrections.of(segment).set(document, words)
    return false
  }

  #grouped(leaf: ResolvedClause): Promise<Grouped> {
    return groupMatches(this.#segments, (segment) => this.#allowedMatches(segment, leaf))
  }

  /** A password that is labelled in one message often recurs without its label in another, and is removed there too. */
  async #wordsTogether(places: readonly Place[], leaf: ResolvedClause): Promise<(Words | undefined)[]> {
    const alone = await this.#wordsAt(places)
    const labelled = places.filter((_, at) => alone[at] && reachesRemoved(alone[at], leaf))
    if (labelled.length === 0 || !this.#read) return alone
    const context = await hitsAt(labelled.slice(0, MAX_CONTEXT))
    for (const [at, place] of places.entries()) {
      if (alone[at] && timesIn(alone[at], leaf) === 0) continue
      const [read] = await this.#read(await hitsAt([place]), context)
      alone[at] = wordsAfterRedaction(read?.text ?? '', read?.redacted ?? '')
    }
    return alone
  }

  /** Call once for each clause before matching it. */
  async audit(clause: ResolvedClause): Promise<void> {
    if (!this.#read) return
    const corrections = new PlaceMap<Words>()
    const leaves = leavesOf(clause)
    const inPhrases = leaves.flatMap((leaf) => (leaf.kind === 'phrase' ? leaf.parts : []))
    for (const leaf of [...leaves, ...inPhrases.map(({ term, prefix }) => wordClause(term, prefix))])
      await this.hasAtLeast(leaf, FEW_DOCUMENTS, corrections)
    this.#ofClause.set(clause, corrections)
  }

  /** The visible words of a document, if it was read for this clause or as a hit and holds a credential. */
  wordsFor(clause: ResolvedClause, { segment, document }: Place): Words | undefined {
    return this.#ofClause.get(clause)?.of(segment).get(document) ?? this.#ofHits.of(segment).get(document)
  }

  async match(segment: OpenSegment, clause: ResolvedClause): Promise<Matches> {
    const matches = await this.#allowedMatches(segment, clause)
    const { documents, times, exact, count } = matches
    const read = [...this.#ofHits.of(segment), ...(this.#ofClause.get(clause)?.of(segment) ?? [])]
    for (const [document, words] of read) {
      const at = seek(documents, 0, count, document)
      if (!words || at >= count || documents[at] !== document) continue
      times[at] = timesIn(words, clause)
      if (exact && clause.kind === 'word') exact[at] = timesIn(words, wordClause(clause.term))
    }
    return retained(matches, (at) => times[at]! > 0)
  }

  /** The hits that have a word of `clause` outside a credential. Others are not excluded before they were read. */
  async excluded(segment: OpenSegment, clause: ResolvedClause): Promise<Uint32Array> {
    const read = this.#ofHits.of(segment)
    if (read.size === 0) return new Uint32Array()
    const { documents, count } = await this.match(segment, clause)
    return documents.subarray(0, count).filter((document) => read.has(document))
  }

  /** Reads the hits. Returns whether that changed nothing for these clauses, so that the hits stand. */
  async confirm(
    hits: readonly Place[],
    required: readonly ResolvedClause[],
    excluded: readonly ResolvedClause[],
  ): Promise<boolean> {
    const fresh = hits.filter(({ segment, document }) => !this.#ofHits.of(segment).has(document))
    let stands = true
    for (const [at, words] of (await this.#wordsAt(fresh)).entries()) {
      this.#ofHits.of(fresh[at]!.segment).set(fresh[at]!.document, words)
      if (words && required.some((clause) => reachesRemoved(words, clause))) stands = false
    }
    for (const clause of [...required, ...excluded]) if (await this.#auditConversations(fresh, clause)) stands = false
    for (const [segment, places] of Map.groupBy(fresh, ({ segment }) => segment))
      for (const clause of excluded) {
        const out = await this.excluded(segment, clause)
        if (places.some(({ document }) => out.includes(document))) stands = false
      }
    return stands
  }

  /** Reads what `audit` skipped in the conversations of these hits. Returns whether that corrected the clause. */
  async #auditConversations(hits: readonly Place[], clause: ResolvedClause): Promise<boolean> {
    let corrected = false
    for (const { term, prefix } of hits.length > 0 ? leavesOf(clause).flatMap(partsOf) : []) {
      if (!prefix && !mayBePassword.test(decoder.decode(term))) continue
      const leaf = wordClause(term, prefix)
      if (!this.#common.has(keyOf(leaf))) continue
      for (const places of besideHits(await this.#grouped(leaf), hits)) {
        for (const [at, words] of (await this.#wordsTogether(places, leaf)).entries()) {
          if (!words || !reachesRemoved(words, leaf)) continue
          this.#ofClause.get(clause)?.of(places[at]!.segment).set(places[at]!.document, words)
          corrected = true
        }
      }
    }
    return corrected
  }

  /** Undefined for a document without a credential. */
  async #wordsAt(places: readonly Place[]): Promise<(Words | undefined)[]> {
    if (!this.#read) return places.map(() => undefined)
    const unknown = places.filter(
      ({ segment, document }) => !cleanDocuments.get(segment)?.has(document) && !this.#words.of(segment).has(document),
    )
    for (let first = 0; first < unknown.length; first += DOCUMENTS_PER_READ) {
      const batch = unknown.slice(first, first + DOCUMENTS_PER_READ)
      const texts = await this.#read(await hitsAt(batch))
      for (const [at, { segment, document }] of batch.entries()) {
        const read = texts[at]
        if (read && read.text === read.redacted) cleanDocuments.getOrInsertComputed(segment, () => new Set()).add(document)
        else this.#words.of(segment).set(document, wordsAfterRedaction(read?.text ?? '', read?.redacted ?? ''))
      }
    }
    return places.map(({ segment, document }) => this.#words.of(segment).get(document))
  }

  async #allowedMatches(segment: OpenSegment, clause: ResolvedClause): Promise<Matches> {
    const matches = await match(segment, clause)
    if (matches.count === 0) return matches
    const mask = this.#masks.get(segment) ?? (await this.#maskOf(segment))
    const deleted = await this.#set.deleted(segment)
    const { documents } = matches
    return retained(matches, (at) => mask[documents[at]!] === 1 && !(deleted && isDeleted(deleted, documents[at]!)))
  }

  async #maskOf(segment: OpenSegment): Promise<Uint8Array> {
    const mask = new Uint8Array(segment.header.documents)
    const { ids, ends } = await spansOf(segment)
    for (const [at, id] of ids.entries()) if (this.#allows?.(Math.max(0, id)) ?? true) mask.fill(1, ends[at - 1] ?? 0, ends[at])
    this.#masks.set(segment, mask)
    return mask
  }
}

/** Keeps the matches whose index `keep` accepts. Their arrays are reused. */
function retained(matches: Matches, keep: (at: number) => boolean): Matches {
  const { documents, times, exact } = matches
  let count = 0
  for (let at = 0; at < matches.count; at++) {
    if (!keep(at)) continue
    documents[count] = documents[at]!
    times[count] = times[at]!
    if (exact) exact[count] = exact[at]!
    count++
  }
  return { ...matches, count }
}
