// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/**
 * Segment reader that loads blocks on demand. Cached data is returned synchronously, which avoids an await per small
 * segment.
 */
import { VivimError } from '../../../contract/errors.ts'
import type { Sealer } from '../../../ports/sealer.ts'
import type { Reader } from '../../../ports/storage.ts'
import { type LiveSegment, selectBlock } from '../tables.ts'
import { DocumentBlock, documentsPerBlock } from './columns.ts'
import { blockFor, findInBlock, type TermEntry } from './dictionary.ts'
import {
  blockAad,
  blockNumber,
  decodeHeader,
  documentsIn,
  headerBlock,
  type SegmentHeader,
  type Stream,
  streamBlockBytes,
} from './format.ts'

/** Loads and decrypts a block. Errors: `conflict` if a merge removed the segment, `seal-broken`. */
export type LoadBlock = (number: number) => Uint8Array | Promise<Uint8Array>

/** Creates a loader that reads a segment's blocks from storage. */
export function blockLoader(reader: Reader, sealer: Sealer, account: number, id: Uint8Array): LoadBlock {
  const hex = id.toHex()
  return async (number) => {
    const row = await reader.get<{ sealed: Uint8Array }>(selectBlock, [account, id, number])
    if (!row) throw new VivimError('conflict', 'The segment was merged.')
    return sealer.open(blockAad(account, hex, number), row.sealed)
  }
}

export async function openSegment(row: LiveSegment, load: LoadBlock): Promise<OpenSegment> {
  const bytes = await load(headerBlock)
  return new OpenSegment(row, decodeHeader(bytes), bytes.length, load)
}

export class OpenSegment {
  readonly row: LiveSegment
  readonly header: SegmentHeader
  /** Estimated memory use, in bytes. */
  readonly bytes: number
  readonly #load: LoadBlock

  constructor(row: LiveSegment, facts: SegmentHeader, bytes: number, load: LoadBlock) {
    this.row = row
    this.header = facts
    this.bytes = bytes + 500 + facts.dictionary.length * 100 + facts.ranges.length * 100
    this.#load = load
  }

  /** A whole block of a stream. */
  block(stream: Stream, index: number): Uint8Array | Promise<Uint8Array> {
    return this.header.inline ? this.header.inline[stream] : this.#load(blockNumber(stream, index))
  }

  /** The bytes `from..to` of a stream of fixed blocks. */
  range(stream: 'lengths' | 'postings' | 'positions', from: number, to: number): Uint8Array | Promise<Uint8Array> {
    const { inline } = this.header
    if (inline) return inline[stream].subarray(from, to)
    const first = Math.floor(from / streamBlockBytes)
    const start = first * streamBlockBytes
    if (to > start + streamBlockBytes) return this.#blocks(stream, from, to)
    const bytes = this.block(stream, first)
    return bytes instanceof Uint8Array
      ? bytes.subarray(from - start, to - start)
      : bytes.then((opened) => opened.subarray(from - start, to - start))
  }

  /** Like {@link range}, across several blocks. */
  async #blocks(stream: Stream, from: number, to: number): Promise<Uint8Array> {
    const first = Math.floor(from / streamBlockBytes)
    const whole = new Uint8Array(to - from)
    for (let index = first; index * streamBlockBytes < to; index++) {
      const at = index * streamBlockBytes
      const bytes = await this.block(stream, index)
      whole.set(bytes.subarray(Math.max(0, from - at), to - at), Math.max(0, at - from))
    }
    return whole
  }

  /** Block `index` of the documents. */
  documents(index: number): DocumentBlock | Promise<DocumentBlock> {
    const bytes = this.block('documents', index)
    const count = documentsIn(this.header, index)
    return bytes instanceof Uint8Array
      ? new DocumentBlock(bytes, count)
      : bytes.then((opened) => new DocumentBlock(opened, count))
  }

  /** Looks up a term in the dictionary. */
  find(term: Uint8Array): TermEntry | undefined | Promise<TermEntry | undefined> {
    const blocks = this.header.dictionary
    if (blocks.length === 0) return undefined
    const index = blockFor(blocks, term)
    const bytes = this.block('dictionary', index)
    return bytes instanceof Uint8Array
      ? findInBlock(bytes, blocks[index]!, term)
      : bytes.then((opened) => findInBlock(opened, blocks[index]!, term))
  }

  /** Number of the first document at or after (`conversation`, `ordinal`). */
  async lowerBound(conversation: number, ordinal: number): Promise<number> {
    const { ranges } = this.header
    let low = 0
    let high = ranges.length
    while (low < high) {
      const middle = (low + high) >>> 1
      const { lastConversation, lastOrdinal } = ranges[middle]!
      if (lastConversation < conversation || (lastConversation === conversation && lastOrdinal < ordinal)) low = middle + 1
      else high = middle
    }
    if (low === ranges.length) return this.header.documents
    const range = ranges[low]!
    const whole =
      range.firstConversation > conversation || (range.firstConversation === conversation && range.firstOrdinal >= ordinal)
    return low * documentsPerBlock + (whole ? 0 : (await this.documents(low)).lowerBound(conversation, ordinal))
  }
}
