/** Projection data precomputed by the importer. Plain objects, passed between threads. */
import type { PreparedDocuments } from '../../../ports/documents.ts'
import type { ConversationRow } from '../store/rows.ts'

/** Stored codes for a conversation's import outcome. */
export const outcomes = { imported: 0, updated: 1, unchanged: 2 } as const
export type Outcome = (typeof outcomes)[keyof typeof outcomes]

/** The rows that the projection writes for one conversation. */
export interface PreparedConversation {
  import: Uint8Array
  local: number
  /** The version this was computed from, or 0 if there was no row. */
  base: number
  /** Local id of the deleted row this replaces. It is not reused, so that search document ids stay unique. */
  replaces: number | null
  incarnation: number
  row: ConversationRow
  /** Null if the export does not cover all visible content, so that a re-import is compared in full. */
  fingerprint: Uint8Array | null
  /** `part` is the index in the event; `n` is the contribution number in the conversation. */
  contributions: { part: number; n: number; updated: number }[]
  outcome: Outcome
  added: number
  /** The encrypted facet cell. */
  facets: Uint8Array
  /** Ids of newly referenced blobs. */
  blobs: string[]
  /** Ordinals of stale search documents. */
  dead: number[]
}

/** Precomputed data attached to an import event. */
export interface PreparedImport {
  conversations: PreparedConversation[]
  documents: PreparedDocuments | undefined
}

/** A shallow check is enough because the value was created in this process. */
export const isPrepared = (prepared: unknown): prepared is PreparedImport =>
  typeof prepared === 'object' && prepared !== null && 'conversations' in prepared
