// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/** Phrase matching: intersects documents, then checks word positions. */
import type { TermEntry } from '../segments/dictionary.ts'
import type { OpenSegment } from '../segments/open-segment.ts'
import { collectPositions, decodePostings, maxTermFrequency, type Postings, positionSpan } from '../segments/postings.ts'
import { addEntries, entriesWith, gather, type Matches, none, type ResolvedClause } from './matches.ts'

/** `times` in the result counts phrase occurrences. */
export async function matchPhrase(segment: OpenSegment, parts: (ResolvedClause & { kind: 'phrase' })['parts']): Promise<Matches> {
  const entries: TermEntry[][] = []
  for (const part of parts) {
    const found: TermEntry[] = []
    if (part.prefix) for await (const batch of entriesWith(segment, part.term)) found.push(...batch)
    else {
      const entry = await segment.find(part.term)
      if (entry) found.push(entry)
    }
    if (found.length === 0) return none
    entries.push(found)
  }
  const decoded = new Map<TermEntry, Postings>()
  const wanted = await documentsWithAll(segment, entries, decoded)
  if (wanted.length === 0) return none
  let starts: number[] | undefined
  for (const [i, part] of parts.entries()) {
    const places = await placesOf(segment, entries[i]!, decoded, wanted, part.offset - parts[0]!.offset)
    starts = inBoth(starts ?? places, places)
    if (starts.length === 0) return none
  }
  return countPlaces(starts ?? [], wanted)
}

/** Sorted {@link collectPositions} keys for adjacent dictionary entries, read as one byte range. */
async function placesOf(
  segment: OpenSegment,
  group: readonly TermEntry[],
  decoded: ReadonlyMap<TermEntry, Postings>,
  wanted: Uint32Array,
  offset: number,
): Promise<ArrayLike<number>> {
  const [first, last] = [group[0]!, group.at(-1)!]
  const positions = await segment.range('positions', first.positions, last.positionsEnd)
  const keys: number[] = []
  const alone = decoded.get(first)
  if (alone) {
    collectPositions(alone, positions, wanted, offset, keys)
    return keys
  }
  const bytes = await segment.range('postings', first.postings, last.postingsEnd)
  for (const entry of group) {
    const postings = decode(bytes.subarray(entry.postings - first.postings), entry.documents)
    collectPositions(postings, positions.subarray(entry.positions - first.positions), wanted, offset, keys)
  }
  return new Float64Array(keys).sort()
}

function decode(bytes: Uint8Array, count: number): Postings {
  const postings = { documents: new Uint32Array(count), times: new Uint32Array(count) }
  decodePostings(bytes, count, postings.documents, postings.times)
  return postings
}

/** Documents containing every phrase part. Caches single-term postings in `decoded`. */
async function documentsWithAll(
  segment: OpenSegment,
  entries: readonly TermEntry[][],
  decoded: Map<TermEntry, Postings>,
): Promise<Uint32Array> {
  let common: Uint32Array | undefined
  for (const group of [...entries].sort((a, b) => total(a) - total(b))) {
    let documents: Uint32Array
    if (group.length === 1) {
      const entry = group[0]!
      const postings = decode(await segment.range('postings', entry.postings, entry.postingsEnd), entry.documents)
      decoded.set(entry, postings)
      documents = postings.documents
    } else {
      const times = new Uint16Array(segment.header.documents)
      await addEntries(segment, group, times)
      const matches = gather(times, undefined, undefined, times.length)
      documents = matches.documents.subarray(0, matches.count)
    }
    common = common ? intersect(common, documents) : documents
    if (common.length === 0) return common
  }
  return common ?? new Uint32Array()
}

const total = (entries: readonly TermEntry[]): number => entries.reduce((sum, { documents }) => sum + documents, 0)

function intersect(a: Uint32Array, b: Uint32Array): Uint32Array {
  const both = new Uint32Array(Math.min(a.length, b.length))
  let count = 0
  let j = 0
  for (let i = 0; i < a.length; i++) {
    const document = a[i]!
    while (j < b.length && b[j]! < document) j++
    if (b[j] === document) both[count++] = document
  }
  return both.subarray(0, count)
}

function inBoth(a: ArrayLike<number>, b: ArrayLike<number>): number[] {
  const both: number[] = []
  let j = 0
  for (let i = 0; i < a.length; i++) {
    const key = a[i]!
    while (j < b.length && b[j]! < key) j++
    if (b[j] === key && both[both.length - 1] !== key) both.push(key)
  }
  return both
}

function countPlaces(starts: readonly number[], wanted: Uint32Array): Matches {
  const documents = new Uint32Array(wanted.length)
  const times = new Uint16Array(wanted.length)
  let count = 0
  for (const key of starts) {
    const document = wanted[Math.floor(key / positionSpan)]!
    if (count > 0 && documents[count - 1] === document) times[count - 1] = Math.min(maxTermFrequency, times[count - 1]! + 1)
    else {
      documents[count] = document
      times[count++] = 1
    }
  }
  return { count, documents, times, exact: undefined }
}
