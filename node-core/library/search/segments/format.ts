// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/**
 * Segment format: an encrypted header block and five streams of individually encrypted blocks. Small segments inline the
 * streams in the header, taking one row.
 * - `dictionary`: terms in byte order, with the lengths of their postings and positions.
 * - `documents`: document metadata (columns.ts).
 * - `lengths`: one byte per document.
 * - `postings`: per term, document delta × 2, plus 1 if the frequency is 1; otherwise the frequency follows.
 * - `positions`: delta-encoded positions per posting, read only for phrases.
 */
import { ByteReader, ByteWriter } from './bytes.ts'
import { documentsPerBlock } from './columns.ts'

export const streams = ['dictionary', 'documents', 'lengths', 'postings', 'positions'] as const
export type Stream = (typeof streams)[number]

/** A dictionary block is closed when it reaches this many bytes. */
export const dictionaryBlockBytes = 16 * 1024
/** Size of every `lengths`, `postings` and `positions` block except the last. */
export const streamBlockBytes = 32 * 1024
/** Streams up to this total size are inlined in the header block. */
export const inlineBytes = 32 * 1024
const formatVersion = 1

/** Block number of the header. */
export const headerBlock = 0
/** Segment-wide number of a stream's block `index`. */
export const blockNumber = (stream: Stream, index: number): number => (streams.indexOf(stream) + 1) * 0x1000000 + index

/** Associated data for encrypting a block. See `ports/sealer.ts`. */
export const blockAad = (account: number, segmentHex: string, number: number): string =>
  `search_block/${account}/${segmentHex}/${number}`

/** A dictionary block: its first term, and where the postings and positions of its terms begin. */
export interface DictionaryBlock {
  first: Uint8Array
  postings: number
  positions: number
}

/** The id and time range of a document block. */
export interface DocumentRange {
  firstConversation: number
  firstOrdinal: number
  lastConversation: number
  lastOrdinal: number
  earliest: number
  latest: number
}

/** The segment header. */
export interface SegmentHeader {
  documents: number
  /** Sum of the documents' coded lengths, in words. */
  words: number
  models: string[]
  dictionary: DictionaryBlock[]
  ranges: DocumentRange[]
  postingsBytes: number
  positionsBytes: number
  /** The streams of a small segment. Undefined if they are stored as separate blocks. */
  inline: Record<Stream, Uint8Array> | undefined
}

/** How many documents block `index` holds. */
export const documentsIn = (facts: SegmentHeader, index: number): number =>
  Math.min(documentsPerBlock, facts.documents - index * documentsPerBlock)

export function encodeHeader(facts: SegmentHeader): Uint8Array {
  const inlineSize = facts.inline ? streams.reduce((sum, stream) => sum + facts.inline![stream].length, 0) : 0
  const out = new ByteWriter(128 + inlineSize + facts.dictionary.length * 20 + facts.ranges.length * 24)
  out.varint(formatVersion)
  out.varint(facts.documents)
  out.number(facts.words)
  out.varint(facts.models.length)
  for (const model of facts.models) out.text(model)
  out.varint(facts.dictionary.length)
  let postings = 0
  let positions = 0
  for (const block of facts.dictionary) {
    out.varint(block.first.length)
    out.append(block.first)
    out.number(block.postings - postings)
    out.number(block.positions - positions)
    ;({ postings, positions } = block)
  }
  out.varint(facts.ranges.length)
  for (const range of facts.ranges) {
    out.number(range.firstConversation)
    out.number(range.firstOrdinal)
    out.number(range.lastConversation - range.firstConversation)
    out.number(range.lastOrdinal)
    out.number(range.earliest)
    out.number(range.latest - range.earliest)
  }
  out.number(facts.postingsBytes)
  out.number(facts.positionsBytes)
  out.varint(facts.inline ? 1 : 0)
  if (facts.inline) {
    for (const stream of streams) {
      out.varint(facts.inline[stream].length)
      out.append(facts.inline[stream])
    }
  }
  return out.view()
}

/** The inverse of {@link encodeHeader}. `bytes` must be authenticated, and are referenced without copying. */
export function decodeHeader(bytes: Uint8Array): SegmentHeader {
  const source = new ByteReader(bytes, 1)
  const documents = source.number()
  const words = source.number()
  const models = Array.from({ length: source.number() }, () => source.text())
  let postings = 0
  let positions = 0
  const dictionary = Array.from({ length: source.number() }, () => {
    const first = source.take(source.number())
    postings += source.number()
    positions += source.number()
    return { first, postings, positions }
  })
  const ranges = Array.from({ length: source.number() }, () => {
    const firstConversation = source.number()
    const firstOrdinal = source.number()
    const lastConversation = firstConversation + source.number()
    const lastOrdinal = source.number()
    const earliest = source.number()
    return { firstConversation, firstOrdinal, lastConversation, lastOrdinal, earliest, latest: earliest + source.number() }
  })
  const postingsBytes = source.number()
  const positionsBytes = source.number()
  const take = () => source.take(source.number())
  const inline =
    source.number() === 1
      ? { dictionary: take(), documents: take(), lengths: take(), postings: take(), positions: take() }
      : undefined
  return { documents, words, models, dictionary, ranges, postingsBytes, positionsBytes, inline }
}

/** Receives a finished block and takes ownership of its bytes. */
export type EmitBlock = (stream: Stream, index: number, bytes: Uint8Array) => void
