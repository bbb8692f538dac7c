/**
 * The VIVIM export format. It is permanent: fields may be added but never change meaning.
 * - `vivim-export.json`: an {@link exportManifest}.
 * - `conversations/NAME.json`, `documents/NAME.json`: an {@link exportedConversation}, with a readable `NAME.md`.
 * - `personal/NAME.json`: its {@link exportedPersonal}. `personal/notes.json` holds standalone notes.
 * - `blobs/<id>.<extension>`: files.
 */

import { z } from 'zod'
import { MAX_STARRED_PARTS } from '../api/library/bookmarks.ts'
import { authors, documentDoubts, fileOrigins, type Json, type JsonObject, roles, sources } from '../content.ts'
import { blobPattern } from '../ids.ts'
import { steps } from './steps.ts'
import { MAX_ORIGINAL_LENGTH } from './unit-version.ts'

export const exportFormat = 'vivim-export'
export const exportVersion = 1
export const manifestName = `${exportFormat}.json`
export const notesName = 'notes'

const count = z.int().min(0)
const text = z.string()
const millis = z.number()
/** 16 bytes in base32. The last character encodes only three bits. */
const noteId = /^[a-z2-7]{25}[aeimquy4]$/
const unit = z.int().min(0).max(9_999_999).exactOptional()
/** No deep check is needed: the value comes from a JSON parser. */
const json = z.custom<Json>((value) => value !== undefined)
const jsonObject = z.custom<JsonObject>((value) => typeof value === 'object' && value !== null && !Array.isArray(value))

/** What is private. A project is named by its kind and its folder, remote or id at the service. Releases up to 0.7.0 ignore it. */
const exportedPrivacy = z.object({
  conversations: z.array(z.object({ source: text, key: text })),
  projects: z.array(z.array(text).max(3)),
})
export type ExportedPrivacy = z.output<typeof exportedPrivacy>

export const exportManifest = z.object({
  format: z.literal(exportFormat),
  version: z.int().min(1),
  /** Milliseconds since 1970. */
  exported: millis,
  account: text.optional(),
  counts: z.object({ conversations: count, documents: count, messages: count, notes: count, blobs: count }),
  /** Items that are missing or truncated because they could not be read. */
  incomplete: z.array(z.object({ path: text, what: text })),
  private: exportedPrivacy.optional(),
})
export type ExportManifest = z.output<typeof exportManifest>

const written = z.object({ author: z.enum(authors).exactOptional(), steps: steps.exactOptional() })

const attachment = written.extend({
  type: z.literal('attachment'),
  kind: z.enum(['image', 'audio', 'video', 'file']),
  name: text,
  mime: text,
  pointer: text,
  origin: z.enum(fileOrigins).exactOptional(),
  size: z.number().exactOptional(),
  width: z.number().exactOptional(),
  height: z.number().exactOptional(),
  blob: text.regex(blobPattern).exactOptional(),
  text: text.exactOptional(),
})

const part = z.discriminatedUnion('type', [
  written.extend({ type: z.literal('text'), text, citations: z.array(json).exactOptional() }),
  written.extend({ type: z.literal('reasoning'), text, summary: text.exactOptional() }),
  written.extend({ type: z.literal('code'), text, language: text }),
  written.extend({ type: z.literal('tool-call'), name: text, id: text.exactOptional(), input: json }),
  written.extend({
    type: z.literal('tool-result'),
    name: text.exactOptional(),
    id: text.exactOptional(),
    text,
    error: z.boolean().exactOptional(),
    raw: json.exactOptional(),
  }),
  written.extend({
    type: z.literal('artifact'),
    id: text,
    kind: text,
    title: text.exactOptional(),
    language: text.exactOptional(),
    text,
    doubt: z.enum(documentDoubts).exactOptional(),
    citations: z.array(json).exactOptional(),
    raw: json.exactOptional(),
  }),
  written.extend({ type: z.literal('quote'), text, title: text.exactOptional(), url: text.exactOptional() }),
  attachment,
  written.extend({ type: z.literal('unknown'), kind: text, raw: json }),
])

const message = z.object({
  id: text,
  parent: text.nullable(),
  role: z.enum(roles),
  author: text.exactOptional(),
  time: millis.exactOptional(),
  updated: millis.exactOptional(),
  model: text.exactOptional(),
  hidden: z.boolean().exactOptional(),
  folded: z.boolean().exactOptional(),
  parts: z.array(part),
  extra: jsonObject.exactOptional(),
})

/** The contract's `Conversation`. */
export const exportedConversation = z.object({
  source: z.enum(sources),
  key: text,
  title: text.exactOptional(),
  created: millis.exactOptional(),
  updated: millis.exactOptional(),
  asOf: millis.exactOptional(),
  model: text.exactOptional(),
  project: z.object({ id: text, name: text.exactOptional() }).exactOptional(),
  archived: z.boolean().exactOptional(),
  starred: z.boolean().exactOptional(),
  tags: z.array(text).exactOptional(),
  current: text.exactOptional(),
  inferred: z.boolean().exactOptional(),
  messages: z.array(message),
  extra: jsonObject.exactOptional(),
})

const starredPart = z.object({ message: text, unit })

/** The user's edits, tags, notes and stars for a conversation. Without `conversation`, standalone notes. */
export const exportedPersonal = z.object({
  conversation: z.object({ source: z.enum(sources), key: text }).exactOptional(),
  /** Overrides of imported values. */
  edits: z
    .object({
      title: text.max(2000).exactOptional(),
      archived: z.boolean().exactOptional(),
      starred: z.boolean().exactOptional(),
    })
    .exactOptional(),
  /** `message`: the provider's id; absent, the conversation itself. `unit`: index inside the message. */
  tags: z.array(z.object({ message: text.exactOptional(), unit, tag: text.min(1).max(100) })),
  notes: z.array(
    z.object({
      /** It outlived its conversation, and is closed to tokens. */
      fromDeleted: z.boolean().exactOptional(),
      id: text.regex(noteId),
      message: text.exactOptional(),
      unit,
      text,
      /** Set if the note replaces its unit's `original` text. */
      edits: z.object({ original: text.min(1).max(MAX_ORIGINAL_LENGTH) }).exactOptional(),
      created: millis.exactOptional(),
      updated: millis.exactOptional(),
    }),
  ),
  /** Starred answers and passages. `rest` holds a passage's other parts. Releases up to 0.5.0 ignore them. */
  stars: z.array(starredPart.extend({ rest: z.array(starredPart).max(MAX_STARRED_PARTS), time: z.int().min(0) })).exactOptional(),
})
export type ExportedPersonal = z.output<typeof exportedPersonal>
