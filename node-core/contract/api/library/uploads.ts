/** Adding conversations with a token that reads nothing, and managing what such tokens have brought. */
import { z } from 'zod'
import { entityPattern } from '../../ids.ts'
import { speakerAnswer } from '../../library/speakers.ts'
import { defineMethods } from '../../method.ts'
import { conversationId, count, cursor, importId, label, limitOf, nothing, pageOf, time } from '../fields.ts'
import { finding } from './imports.ts'

const token = z.string().regex(entityPattern).describe('The id of a token with the `upload` scope.')

const uploader = z
  .object({
    id: token,
    name: z.string(),
    import: importId.describe('One import holds all that the token has brought. It is replaced after an undo.'),
    conversations: count,
    assistants: z.boolean().describe('Whether assistants and tokens may read its conversations.'),
  })
  .meta({ id: 'Uploader' })
export type Uploader = z.output<typeof uploader>

const uploaded = z.object({
  state: z
    .enum(['imported', 'waiting'])
    .describe('`waiting`: the node has stored the file, and has not yet finished importing it.'),
  format: z.string().nullable().describe('Null while it waits.'),
  unreadable: z.array(finding).describe('The first 20 files and records that could not be read.'),
})
export type Uploaded = z.output<typeof uploaded>

const change = z.object({
  id: conversationId,
  title: z.string().nullable(),
  changed: time.describe('When the node received the last change. The token cannot choose this time.'),
  isNew: z.boolean().describe('False if the token had already brought the conversation before `since`.'),
})
export type UploadChange = z.output<typeof change>

const admin = { kind: 'json', callers: 'session', capability: 'admin' } as const

export const uploads = defineMethods({
  'uploads.send': {
    http: 'POST /api/v1/uploads',
    summary:
      'Adds the conversations in a file, a text or a link, and detects the format. It needs a token with the `upload` scope. ' +
      'The answer describes only what was sent.',
    kind: 'upload',
    callers: 'session',
    capability: 'write',
    permission: 'upload',
    reads: 'nothing',
    input: speakerAnswer.extend({
      name: label.optional().describe('The file’s name, which some formats need.'),
      folder: z.string().min(1).max(1024).optional().describe('Where a session ran, if its file does not say.'),
      remote: z.string().min(1).max(2000).optional().describe('The git remote of that folder. Both can only make it private.'),
    }),
    output: uploaded,
    errors: [
      ...([
        'import-empty',
        'import-unknown-format',
        'import-damaged',
        'import-bomb',
        'import-unsafe-name',
        'import-too-large',
      ] as const),
      ...(['too-large', 'storage-full', 'quota-exceeded', 'cancelled'] as const),
      ...(['site-challenge', 'site-changed', 'not-found', 'peer-unreachable'] as const),
    ],
  },
  'uploads.list': {
    ...admin,
    http: 'GET /api/v1/uploads',
    shows: ['library'],
    summary: 'Lists the tokens that have uploaded or been allowed, also revoked ones and those of your other computers.',
    input: z.strictObject({}),
    output: pageOf(uploader),
    errors: [],
  },
  'uploads.changes': {
    ...admin,
    http: 'GET /api/v1/uploads/{token}/changes',
    shows: ['library'],
    summary: 'Lists the conversations that a token has brought or changed since a time, such as when it was stolen.',
    input: z.strictObject({ token, since: time, cursor: cursor.optional(), limit: limitOf(50) }),
    output: pageOf(change),
    errors: ['not-found'],
  },
  'uploads.allow': {
    ...admin,
    http: 'PATCH /api/v1/uploads/{token}',
    summary: 'Opens a token’s conversations to assistants and tokens, including its later ones, or closes them again.',
    protective: true,
    input: z.strictObject({ token, assistants: z.boolean() }),
    output: nothing,
    errors: ['not-found'],
  },
  'uploads.undo': {
    ...admin,
    http: 'POST /api/v1/uploads/{token}/undo',
    summary: 'Hides all that a token has brought, and erases it after 30 days. It does not revoke the token.',
    protective: true,
    input: z.strictObject({ token }),
    output: nothing,
    errors: ['not-found'],
  },
})
