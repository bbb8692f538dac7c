/** Write interface to the search index, used by library transactions. */
import type { RandomBytes } from '../../ports/clock.ts'
import type { Documents, PreparedDocuments, SearchDocument } from '../../ports/documents.ts'
import type { Sealer } from '../../ports/sealer.ts'
import { createIndexer, type PreparedSegment, prepareSegment } from './prepare.ts'
import { clearAccount, deleteDocuments, insertSegment } from './projection.ts'

/** Indexes and encrypts documents in batches, off the writer thread. */
export interface DocumentBatches {
  add(document: SearchDocument): void
  /** Returns the documents added since the last call as one batch. */
  finish(): PreparedDocuments | undefined
}

/** `characters` is the expected text length per batch. */
export const documentBatches = (sealer: Sealer, random: RandomBytes, account: number, characters: number): DocumentBatches =>
  createIndexer(sealer, random, account, characters) as unknown as DocumentBatches

export function documentIndex(searchSealer: (account: number) => Sealer, random: RandomBytes): Documents {
  return {
    async put(tx, account, documents) {
      if (documents.length > 0)
        await insertSegment(tx, account, prepareSegment(documents, searchSealer(account), random, account))
    },
    insert: (tx, account, prepared) => insertSegment(tx, account, prepared as unknown as PreparedSegment),
    remove: deleteDocuments,
    clear: clearAccount,
  }
}
