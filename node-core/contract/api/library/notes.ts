/** The user's tags and notes on conversations, messages and units. */
import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { cursor, label, limitOf, noteId, nothing, pageOf, targetId, time, unitId } from '../fields.ts'

const text = z.string().min(1).max(100_000)
const note = z
  .object({
    id: noteId,
    target: targetId.nullable(),
    text: z.string(),
    revision: z.string().describe('Identifies this version of the text. Pass it when updating to merge concurrent edits.'),
    created: time,
    updated: time,
    edits: z
      .object({ original: z.string() })
      .optional()
      .describe('Present if the note is an edited version of its target unit. Holds the unit’s text at the first edit.'),
  })
  .meta({ id: 'Note' })
const tag = z.object({ target: targetId, tag: z.string(), time }).meta({ id: 'Tag' })

export const notes = defineMethods({
  'tags.list': {
    http: 'GET /api/v1/tags',
    summary: 'Lists the user’s tags, by target or name.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({
      target: targetId.optional(),
      within: z.boolean().optional().describe('Include tags on the target’s messages and units.'),
      tag: label.optional(),
      cursor: cursor.optional(),
      limit: limitOf(100),
    }),
    output: pageOf(tag),
    errors: [],
  },
  'tags.add': {
    http: 'POST /api/v1/tags',
    summary: 'Adds a tag. Idempotent. Tags are case-insensitive and shown with their latest spelling.',
    kind: 'json',
    callers: 'session',
    capability: 'write',
    reads: 'library',
    input: z.strictObject({ target: targetId, tag: label }),
    output: tag,
    errors: ['not-found', 'conflict', 'storage-full'],
  },
  'tags.remove': {
    http: 'DELETE /api/v1/tags',
    summary: 'Removes a tag. Idempotent.',
    kind: 'json',
    callers: 'session',
    capability: 'write',
    reads: 'library',
    input: z.strictObject({ target: targetId, tag: label }),
    output: nothing,
    errors: ['not-found', 'storage-full'],
  },
  'notes.list': {
    http: 'GET /api/v1/notes',
    shows: ['library'],
    summary: 'Lists notes, most recently changed first. A conversation target includes notes on its messages and units.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({
      target: targetId.optional(),
      alone: z.boolean().optional().describe('If `target` is absent, list only standalone notes.'),
      cursor: cursor.optional(),
      limit: limitOf(50),
    }),
    output: pageOf(note),
    errors: [],
  },
  'notes.create': {
    http: 'POST /api/v1/notes',
    summary: 'Creates a note, optionally attached to a target.',
    kind: 'json',
    callers: 'session',
    capability: 'write',
    reads: 'library',
    input: z.strictObject({
      id: noteId.optional().describe('A client-generated id: 16 random bytes in base32. Repeating it returns the existing note.'),
      target: targetId.optional(),
      text,
    }),
    output: note,
    errors: ['not-found', 'conflict', 'storage-full'],
  },
  'units.edit': {
    http: 'POST /api/v1/units/{unit}/edit',
    summary:
      'Creates a note that replaces a unit’s text. Deleting the note restores the original. `text` defaults to the ' +
      'current text. A blank text takes the unit out, and is the only one that a step, a document or a file takes.',
    kind: 'json',
    callers: 'session',
    capability: 'write',
    reads: 'library',
    input: z.strictObject({ unit: unitId, text: text.optional() }),
    output: note,
    errors: ['not-found', 'conflict', 'storage-full'],
  },
  'notes.get': {
    http: 'GET /api/v1/notes/{note}',
    shows: ['library'],
    summary: 'One note.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({ note: noteId }),
    output: note,
    errors: ['not-found'],
  },
  'notes.update': {
    http: 'PATCH /api/v1/notes/{note}',
    summary: 'Updates a note. Concurrent edits are merged if `revision` is given, and overwritten otherwise.',
    kind: 'json',
    callers: 'session',
    capability: 'write',
    reads: 'library',
    input: z.strictObject({ note: noteId, text, revision: z.string().max(1000).optional() }),
    output: note,
    errors: ['not-found', 'conflict', 'storage-full'],
  },
  'notes.delete': {
    http: 'DELETE /api/v1/notes/{note}',
    summary: 'Permanently deletes a note.',
    kind: 'json',
    callers: 'session',
    capability: 'write',
    reads: 'library',
    input: z.strictObject({ note: noteId }),
    output: nothing,
    errors: ['not-found', 'storage-full'],
  },
})
