// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/** Finds the matches of single conversations. A common word is in most of them, so nothing is allocated for the others. */
import { codeLength } from '../segments/columns.ts'
import { streamBlockBytes } from '../segments/format.ts'
import type { OpenSegment } from '../segments/open-segment.ts'
import { seek } from '../segments/postings.ts'
import { rowsOf, spansOf } from './conversations.ts'
import type { Matches } from './matches.ts'
import type { Place } from './score.ts'

/** Loading a document takes as long as checking this many words. */
const LOAD_COST = 200

/** A segment's matches, with the ends and rows of its spans. */
interface Part extends Pick<Matches, 'documents' | 'count'> {
  segment: OpenSegment
  ends: readonly number[]
  rows: Uint32Array
}
export interface Grouped {
  parts: Part[]
  conversations: number
}

/** `segments` is the whole index. */
export async function groupMatches(
  segments: readonly OpenSegment[],
  matchesIn: (segment: OpenSegment) => Promise<Matches>,
): Promise<Grouped> {
  const { ids, ofSpans } = await rowsOf(segments)
  const parts: Part[] = []
  for (const segment of segments) {
    const { documents, count } = await matchesIn(segment)
    if (count === 0) continue
    const spans = await spansOf(segment)
    parts.push({ segment, documents, count, ends: spans.ends, rows: ofSpans.get(spans)! })
  }
  return { parts, conversations: ids.length }
}

function placesOf({ parts }: Grouped, row: number): Place[] {
  const places: Place[] = []
  for (const { segment, documents, count, ends, rows } of parts)
    for (let span = rows.indexOf(row); span >= 0; span = rows.indexOf(row, span + 1))
      for (let at = seek(documents, 0, count, ends[span - 1] ?? 0); at < count && documents[at]! < ends[span]!; at++)
        places.push({ segment, document: documents[at]! })
  return places
}

/** The matches of each conversation in which one of `hits` is a match. */
export function besideHits(grouped: Grouped, hits: readonly Place[]): Place[][] {
  const rows = grouped.parts.flatMap(({ segment, documents, count, ends, rows }) =>
    hits
      .filter((hit) => hit.segment === segment && documents.subarray(0, count).includes(hit.document))
      .map(({ document }) => rows[ends.findIndex((end) => end > document)]!),
  )
  return [...new Set(rows)].map((row) => placesOf(grouped, row))
}

/** Adds to `costs` what it takes to read the part's matches. A match that was read before counts least, but more than none. */
function addCosts(
  { documents, count, ends, rows }: Part,
  lengths: Uint8Array[],
  read: ReadonlySet<number> | undefined,
  costs: Float64Array,
): void {
  for (let at = 0, span = 0; at < count; at++) {
    const document = documents[at]!
    while (document >= ends[span]!) span++
    const code = lengths[Math.floor(document / streamBlockBytes)]![document % streamBlockBytes]!
    costs[rows[span]!]! += read?.has(document) ? 1 : LOAD_COST + codeLength[code]!
  }
}

/** The matches of one conversation after another, the quickest to read first. `readIn` gives the documents that need no reading. */
export async function* quickestFirst(
  grouped: Grouped,
  readIn: (segment: OpenSegment) => ReadonlySet<number> | undefined,
): AsyncGenerator<Place[]> {
  const costs = new Float64Array(grouped.conversations)
  for (const part of grouped.parts) {
    const lengths: Uint8Array[] = []
    for (let at = 0; at < part.count;) {
      const block = Math.floor(part.documents[at]! / streamBlockBytes)
      lengths[block] = await part.segment.block('lengths', block)
      at = seek(part.documents, at, part.count, (block + 1) * streamBlockBytes)
    }
    addCosts(part, lengths, readIn(part.segment), costs)
  }
  // The caller nearly always stops after three conversations, so sorting them all would cost more.
  for (let row = cheapest(costs); row >= 0; row = cheapest(costs)) {
    costs[row] = 0
    yield placesOf(grouped, row)
  }
}

/** The row with the lowest cost above zero, or -1. */
function cheapest(costs: Float64Array): number {
  let best = -1
  for (let row = 0; row < costs.length; row++) if (costs[row]! > 0 && (best < 0 || costs[row]! < costs[best]!)) best = row
  return best
}
