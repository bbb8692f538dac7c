/** The interface through which the importer writes to the library. */

import type { Conversation, JsonObject, Source } from '../contract/content.ts'
import type { ExportedPrivacy } from '../contract/library/export.ts'

/** The user's edits, tags and notes, read from a VIVIM export. */
export interface PersonalRecord {
  /** What must be private, whether or not it is stored yet. */
  privacy?: ExportedPrivacy
  conversation?: { source: Source; key: string }
  edits?: { title?: string; archived?: boolean; starred?: boolean }
  tags: readonly { message?: string; unit?: number; tag: string }[]
  /** `created`, `updated`: milliseconds since 1970. */
  notes: readonly {
    id: string
    message?: string
    unit?: number
    text: string
    edits?: { original: string }
    fromDeleted?: boolean
    created?: number
    updated?: number
  }[]
  stars?: readonly (StarredPart & { rest: readonly StarredPart[]; time: number })[]
}
export interface StarredPart {
  message: string
  unit?: number
}

/** Import totals as counted by the store. */
export interface IntakeCounts {
  conversations: { imported: number; updated: number; unchanged: number }
  /** Messages that were new. */
  added: number
  documents: number
}

/** A stored conversation's structure without content, used to merge new messages into it. */
export interface ExistingThread {
  key: string
  messages: readonly ExistingMessage[]
}
export interface ExistingMessage {
  id: string
  /** The parent's id in the source format; null for a root. */
  parent: string | null
  /** Milliseconds since 1970. */
  time?: number
  /** The role and the start of the text. Set only by {@link Intake.thread}, and not for a message stored as a blob. */
  opening?: string
}

/** A stored conversation's row, and a tag that changes with its imported content. */
export interface StoredVersion {
  local: number
  tag: string
}

/** The end of a stored conversation, read from the same place before and after it grew. */
export interface Growth {
  stored: StoredVersion
  before: Conversation
  after: Conversation
  /** Set if the conversation's `extra` has changed. */
  changeExtra?: ((stored: JsonObject, project: string | undefined) => JsonObject) | undefined
}

export interface Intake {
  /** Queues a conversation for the next batch. Applies backpressure. Returns nothing if the library has more of it. */
  add(conversation: Conversation): Promise<StoredVersion | undefined>
  /** Stores what has changed. Returns nothing if that needs the whole conversation. */
  grow(growth: Growth): Promise<StoredVersion | undefined>
  /** Records that this import also holds the first `contributions` of a stored conversation. */
  vouch(local: number, contributions: number): Promise<void>
  /** Returns a test for whether a visible conversation has a message. */
  storedIds(source: Source, key: string): Promise<(id: string) => boolean>
  personal(record: PersonalRecord): Promise<void>
  /** Visible threads from `source` that have any of these message ids or conversation keys. Only those that the token `uploader` brought, or else that none did. */
  holding(source: Source, messages: readonly string[], uploader?: string): Promise<ExistingThread[]>
  /** The structure of a visible conversation. */
  thread(source: Source, key: string): Promise<ExistingThread | undefined>
  /** Finds a visible conversation and returns the title it was imported with. */
  find(source: Source, key: string): Promise<{ title: string | undefined } | undefined>
  /** The key of a visible session in `folder` that has a prompt from the second at `time`. */
  findPrompted(source: Source, time: number, folder: string | undefined): Promise<string | undefined>
  /** Whether a stored part of the conversation is damaged. */
  needsRepair(source: Source, key: string): Promise<boolean>
  isDeleted(source: Source, key: string): Promise<boolean>
  /** Keeps this import from restoring the conversation, even if it is deleted meanwhile. Returns whether it is deleted now. */
  keepDeleted(source: Source, key: string): Promise<boolean>
  /** Resolves when everything queued is durable. */
  flush(): Promise<void>
  counts(): Promise<IntakeCounts>
  /** After a failure, drops queued items and waits for in-flight writes. */
  abandon(): Promise<void>
}
