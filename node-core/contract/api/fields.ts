/** Fields that the methods of several resources share, parsed into the contract's own types. */
import { z } from 'zod'
import { roles, sources } from '../content.ts'
import {
  type BlobId,
  blobPattern,
  type ConversationId,
  type Cursor,
  type Did,
  didPattern,
  type EventId,
  entityPattern,
  eventPattern,
  type ImportId,
  type MessageId,
  messagePattern,
  type NoteId,
  type UnitId,
  unitPattern,
} from '../ids.ts'
import type { SessionId } from '../method.ts'

/** Validates a string against `pattern` and brands it as `T`. All API input gets its brands here. */
export const branded = <T extends string>(pattern: RegExp, description: string): z.ZodType<T, T> =>
  z.string().regex(pattern).describe(description) as unknown as z.ZodType<T, T>

export const did = branded<Did>(didPattern, 'An account or device: did:key (Ed25519).')
export const conversationId = branded<ConversationId>(entityPattern, 'A conversation.')
export const messageId = branded<MessageId>(messagePattern, 'A message.')
export const unitId = branded<UnitId>(unitPattern, 'A unit: the smallest thing that can be shared.')
export const importId = branded<ImportId>(entityPattern, 'One run of the importer.')
export const noteId = branded<NoteId>(entityPattern, 'A note.')
export const eventId = branded<EventId>(eventPattern, 'CID of an event.')
export const blobId = branded<BlobId>(blobPattern, 'A file: CID (raw, sha2-256) of its bytes.')
export const sessionId = branded<SessionId>(entityPattern, 'A session.')
export const cursor = branded<Cursor>(/^[A-Za-z0-9_-]{1,1024}$/, 'An opaque cursor from the previous page.')
/** The target of a tag or note. */
export const targetId: z.ZodType<ConversationId | MessageId | UnitId> = z
  .union([conversationId, messageId, unitId])
  .describe('A conversation, message or unit.')

export const time = z.int().min(0).describe('Milliseconds since 1970.')
export const count = z.int().min(0)
export const bytes = z.int().min(0).describe('Bytes.')
export const source = z.enum(sources)
export const role = z.enum(roles)
/** Short user-entered text, such as a name or tag. */
export const label = z.string().trim().min(1).max(200)
export const title = z.string().trim().min(1).max(1000)
/** The window gives each call a key if its method's `key` is this schema. */
export const retryKey = z
  .string()
  .min(1)
  .max(64)
  .optional()
  .describe('Makes a retry safe: calls with the same key take effect only once.')
/** How much of the library is open to an assistant or token. Private conversations never are. */
export const assistantReads = z
  .enum(['sessions', 'all'])
  .describe(
    'sessions: coding sessions, and chats that were moved into a repository’s project. all: everything that is not private.',
  )
export type AssistantReads = z.output<typeof assistantReads>
export const importAsPrivate = z
  .boolean()
  .optional()
  .describe('Makes all its conversations private before any can be read, also those that were in the library already.')
/** A page size with the given default. */
export const limitOf = (usual: number) => z.int().min(1).max(200).default(usual).describe('Maximum items per page.')

/** One page of a listing; `next` is null on the last. */
export const pageOf = <T extends z.ZodType>(item: T) => z.object({ items: z.array(item), next: cursor.nullable() })
/** An empty response. */
export const nothing = z.object({})

/** Filters that listing, finding and exporting share. Several values of one filter mean “any of these”. */
export const conversationFilters = {
  source: z.array(source).max(20).optional(),
  model: z.array(label).max(20).optional(),
  project: z
    .array(label)
    .max(20)
    .optional()
    .describe('Ids or names of projects. A name that no project has selects by the imported name. Letter case is ignored.'),
  projectLimit: z.array(label).max(20).optional().describe('As in a token’s limit: ids of projects, or imported names.'),
  private: z.boolean().optional().describe('Only private conversations, or none of them.'),
  tag: z.array(label).max(20).optional(),
  from: time.optional().describe('Not before: milliseconds since 1970.'),
  to: time.optional().describe('Before: milliseconds since 1970.'),
}

export const workingFolder = z
  .string()
  .max(4096)
  .describe('The caller’s folder on this computer. A snippet is private if the folder that it was saved from is.')

export const MAX_KNOWN_ITEMS = 100
/** The versions of the items that a client has, joined by dots. */
export const knownVersions = z.string().max(MAX_KNOWN_ITEMS * 12)
