/** Write interface to the search index, used by library transactions. */
import type { RandomBytes } from '../../ports/clock.ts'
import type { Documents, PreparedDocuments, SearchDocument } from '../../ports/documents.ts'
import type { Sealer } from '../../ports/sealer.ts'
import { clearAccount, deleteDocuments, insertSegment } from './projection.ts'
import { createIndexer, type PreparedSegment, prepareSegment } from './segments/prepare.ts'

/** Indexes and encrypts documents in batches, off the writer thread. */
export interface DocumentBatches {
  add(document: SearchDocument): void
  /** Returns the documents added since the last call as one batch. */
  finish(): PreparedDocuments | undefined
}

/** A larger batch becomes several segments, because building one takes about four bytes of memory per character. */
const SEGMENT_CHARACTERS = 4 * 1024 * 1024

/** `characters` is the expected text length per batch. */
export function documentBatches(sealer: Sealer, random: RandomBytes, account: number, characters: number): DocumentBatches {
  const indexer = createIndexer(sealer, random, account, characters)
  const segments: PreparedSegment[] = []
  let added = 0
  function closeSegment(): void {
    const segment = indexer.finish()
    if (segment) segments.push(segment)
    added = 0
  }
  return {
    add(document) {
      indexer.add(document)
      added += document.text.length
      if (added >= SEGMENT_CHARACTERS) closeSegment()
    },
    finish() {
      closeSegment()
      return segments.length > 0 ? (segments.splice(0) as unknown as PreparedDocuments) : undefined
    },
  }
}

export function documentIndex(searchSealer: (account: number) => Sealer, random: RandomBytes): Documents {
  return {
    async put(tx, account, documents) {
      if (documents.length > 0)
        await insertSegment(tx, account, prepareSegment(documents, searchSealer(account), random, account))
    },
    async insert(tx, account, prepared) {
      for (const segment of prepared as unknown as PreparedSegment[]) await insertSegment(tx, account, segment)
    },
    remove: deleteDocuments,
    clear: clearAccount,
  }
}
