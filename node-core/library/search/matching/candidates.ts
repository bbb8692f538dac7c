// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/** The documents of one segment that satisfy a whole query and its filters. */
import { isMessageRole } from '../../../ports/documents.ts'
import { type DocumentBlock, documentsPerBlock } from '../segments/columns.ts'
import { isDeleted } from '../segments/deletions.ts'
import type { OpenSegment } from '../segments/open-segment.ts'
import { seek } from '../segments/postings.ts'
import type { Matches } from './matches.ts'

/** Search filters. A hit must satisfy all that are set. */
export interface SearchFilter {
  /** Role numbers. */
  roles?: ReadonlySet<number> | undefined
  models?: ReadonlySet<string> | undefined
  /** Seconds, inclusive. */
  from?: number | undefined
  /** Seconds, exclusive. */
  to?: number | undefined
  conversation?: ((conversation: number) => boolean) | undefined
}

/** Sorted documents. `times[c]` and `exact[c]` hold each document's match counts for clause `c`. */
export interface Candidates {
  count: number
  documents: Uint32Array
  times: Uint16Array[]
  exact: (Uint16Array | undefined)[]
}

/** Intersects `matches`, taking ownership of their arrays. */
export function allOf(matches: readonly Matches[]): Candidates {
  const least = matches.reduce((a, m) => (m.count < a.count ? m : a))
  const kept = least.documents.slice(0, least.count)
  let count = least.count
  for (const other of matches) if (other !== least) count = keepCommon(kept, count, other)
  const candidates: Candidates = { count, documents: kept, times: [], exact: [] }
  for (const { documents, times, exact, count: of } of matches) {
    if (of === count) {
      candidates.times.push(times)
      candidates.exact.push(exact)
      continue
    }
    const keptTimes = new Uint16Array(count)
    const keptExact = exact ? new Uint16Array(count) : undefined
    let j = 0
    for (let i = 0; i < count; i++) {
      j = seek(documents, j, of, kept[i]!)
      keptTimes[i] = times[j]!
      if (keptExact) keptExact[i] = exact![j]!
    }
    candidates.times.push(keptTimes)
    candidates.exact.push(keptExact)
  }
  return candidates
}

/** Unites `matches` in a segment of `size` documents. A clause that a document lacks has a count of 0. */
export function anyOf(matches: readonly Matches[], size: number): Candidates {
  if (matches.length === 1) return allOf(matches)
  const places = new Uint32Array(size)
  for (const { documents, count } of matches) for (let i = 0; i < count; i++) places[documents[i]!] = 1
  const documents = new Uint32Array(size)
  let count = 0
  for (let document = 0; document < size; document++) {
    if (places[document] === 0) continue
    places[document] = count
    documents[count++] = document
  }
  function spread(found: Matches, counts: Uint16Array): Uint16Array {
    const all = new Uint16Array(count)
    for (let i = 0; i < found.count; i++) all[places[found.documents[i]!]!] = counts[i]!
    return all
  }
  const times = matches.map((found) => spread(found, found.times))
  return { count, documents, times, exact: matches.map((found) => found.exact && spread(found, found.exact)) }
}

function keepCommon(kept: Uint32Array, count: number, other: Matches): number {
  let common = 0
  let j = 0
  for (let i = 0; i < count; i++) {
    const document = kept[i]!
    j = seek(other.documents, j, other.count, document)
    if (j < other.count && other.documents[j] === document) kept[common++] = document
  }
  return common
}

/** Keeps the candidates whose number `keep` accepts, in place. */
function retain(candidates: Candidates, keep: (document: number) => boolean): void {
  const { documents, times, exact } = candidates
  let count = 0
  for (let i = 0; i < candidates.count; i++) {
    if (!keep(documents[i]!)) continue
    if (count !== i) {
      documents[count] = documents[i]!
      for (const of of times) of[count] = of[i]!
      for (const of of exact) if (of) of[count] = of[i]!
    }
    count++
  }
  candidates.count = count
}

/** Removes candidates that are deleted or match an excluded clause. */
export function removeExcluded(candidates: Candidates, deleted: Uint8Array | undefined, excluded: readonly Matches[]): void {
  if (deleted) retain(candidates, (document) => !isDeleted(deleted, document))
  for (const { documents, count } of excluded) {
    let j = 0
    retain(candidates, (document) => {
      j = seek(documents, j, count, document)
      return j >= count || documents[j] !== document
    })
  }
}

/** Whether any filter is set. */
export const hasFilters = ({ roles, models, from, to, conversation }: SearchFilter): boolean =>
  roles !== undefined || models !== undefined || from !== undefined || to !== undefined || conversation !== undefined

/** Removes candidates that fail the filter. */
export async function applyFilter(segment: OpenSegment, candidates: Candidates, filter: SearchFilter): Promise<void> {
  const accepts = acceptor(segment, filter)
  const blocks = new Map<number, DocumentBlock>()
  for (let i = 0; i < candidates.count; i++) {
    const index = Math.floor(candidates.documents[i]! / documentsPerBlock)
    if (!blocks.has(index)) blocks.set(index, await segment.documents(index))
  }
  retain(candidates, (document) => accepts(blocks.get(Math.floor(document / documentsPerBlock))!, document % documentsPerBlock))
}

/** Marks with 1 the candidates that are outside the filter's dates. Undefined if it has none. */
export async function outsideDates(
  segment: OpenSegment,
  { count, documents }: Candidates,
  { from, to }: SearchFilter,
): Promise<Uint8Array | undefined> {
  if (from === undefined && to === undefined) return undefined
  const accepts = acceptor(segment, { from, to })
  const outside = new Uint8Array(count)
  for (let i = 0; i < count;) {
    const index = Math.floor(documents[i]! / documentsPerBlock)
    const block = await segment.documents(index)
    for (; i < count && documents[i]! < (index + 1) * documentsPerBlock; i++)
      outside[i] = Number(!accepts(block, documents[i]! % documentsPerBlock))
  }
  return outside
}

function acceptor(segment: OpenSegment, { roles, models, from = 0, to = 2 ** 32, conversation }: SearchFilter) {
  const numbers = models && new Set(segment.header.models.flatMap((model, i) => (models.has(model) ? [i + 1] : [])))
  let asked = -1
  let answer = false
  return (block: DocumentBlock, at: number): boolean => {
    if (roles && !roles.has(block.role(at))) return false
    // Titles and notes have no model, so the conversation filter decides for them.
    if (numbers && isMessageRole(block.role(at)) && !numbers.has(block.model(at))) return false
    const time = block.time(at)
    if (time < from || time >= to) return false
    if (!conversation) return true
    const number = block.conversation(at)
    if (number !== asked) {
      asked = number
      answer = conversation(number)
    }
    return answer
  }
}
