/** Builds encrypted segments ready to insert. Pure except for randomness, so it can run on any thread. */
import type { RandomBytes } from '../../../ports/clock.ts'
import type { SearchDocument } from '../../../ports/documents.ts'
import type { Sealer } from '../../../ports/sealer.ts'
import { Tokenizer } from '../../../text/search/tokenize.ts'
import { blockAad, blockNumber, headerBlock } from './format.ts'
import { SegmentBuilder } from './segment.ts'

/** An encrypted segment. Can be posted to another thread, transferring `blocks[].sealed.buffer`. */
export interface PreparedSegment {
  /** 16 random bytes. */
  id: Uint8Array
  documents: number
  blocks: { number: number; sealed: Uint8Array }[]
}

// Shared, because building is synchronous and allocation would dominate a one-message segment.
const tokenizer = new Tokenizer()
const smallBuilder = new SegmentBuilder(tokenizer, 4096)
/** Batches up to this many characters use the shared builder. */
const smallCharacters = 16 * 1024

/** Builds successive segments from a stream of documents. */
export interface Indexer {
  /** Adds a document to the next segment. Its text is not retained. */
  add(document: SearchDocument): void
  /** Builds a segment from the documents added since the last call, if any. */
  finish(): PreparedSegment | undefined
}

/** Creates an indexer that reuses its buffers. `characters` is the expected text length per segment. */
export function createIndexer(sealer: Sealer, random: RandomBytes, account: number, characters: number): Indexer {
  const builder = new SegmentBuilder(tokenizer, characters)
  return {
    add: (document) => builder.add(document),
    finish() {
      if (builder.documents === 0) return undefined
      const prepared = seal(builder, sealer, random, account)
      builder.clear()
      return prepared
    },
  }
}

/**
 * Indexes `documents` as one segment. Their (conversation, ordinal) ids must be unique; delete any already indexed in the
 * transaction that inserts the segment. An 80-word message takes about 15 µs in a batch and 35 µs alone.
 */
export function prepareSegment(
  documents: readonly SearchDocument[],
  sealer: Sealer,
  random: RandomBytes,
  account: number,
): PreparedSegment {
  const characters = documents.reduce((sum, { text }) => sum + text.length, 0)
  const builder = characters > smallCharacters ? new SegmentBuilder(tokenizer, characters) : smallBuilder
  builder.clear()
  for (const document of documents) builder.add(document)
  return seal(builder, sealer, random, account)
}

function seal(builder: SegmentBuilder, sealer: Sealer, random: RandomBytes, account: number): PreparedSegment {
  const id = random(16)
  const hex = id.toHex()
  const blocks: PreparedSegment['blocks'] = []
  const add = (number: number, bytes: Uint8Array) => {
    blocks.push({ number, sealed: sealer.seal(blockAad(account, hex, number), bytes) })
  }
  const { documents } = builder
  add(
    headerBlock,
    builder.finish((stream, index, bytes) => add(blockNumber(stream, index), bytes)),
  )
  return { id, documents, blocks }
}
