/** The write side of the search index. Runs inside the caller's transaction. */
import type { Query, Transaction } from './storage.ts'

/**
 * Document kinds in addition to the message roles (0 to 3). `toolUse` and `mostlyToolUse` are assistant messages that
 * consist only or mostly of tool calls and results. `tags` occurs in hits but is never indexed.
 */
export const documentRoles = { title: 4, note: 5, toolUse: 6, mostlyToolUse: 7, tags: 8 } as const

export const isMessageRole = (role: number): boolean =>
  role < documentRoles.title || role === documentRoles.toolUse || role === documentRoles.mostlyToolUse

export interface SearchDocument {
  /** Local conversation id; 0 for a standalone note. */
  conversation: number
  /** The document's number inside its conversation; never used twice. */
  ordinal: number
  /** Seconds since 1970; 0 where unknown. */
  time: number
  /** Index into the contract's `roles`, or one of {@link documentRoles}. */
  role: number
  model?: string | undefined
  text: string
}
/** Documents already tokenised and sealed off the writer's thread. Opaque to all but the index. */
export type PreparedDocuments = { readonly prepared: unique symbol }

export interface Documents {
  put(tx: Transaction, account: number, documents: readonly SearchDocument[]): Promise<void>
  insert(tx: Transaction, account: number, prepared: PreparedDocuments): Promise<void>
  remove(tx: Transaction, account: number, conversation: number, ordinals: readonly number[] | 'all'): Promise<void>
  clear(tx: Transaction, account: number): Promise<void>
}

/** One transaction on the index of posts. A post's number stands for a conversation, and each passage is a document. */
export interface PostIndexChange {
  clear?: boolean
  removed?: readonly number[]
  /** Their numbers must count up from the index's version. */
  added?: readonly SearchDocument[]
  queries?: readonly Query[]
}
