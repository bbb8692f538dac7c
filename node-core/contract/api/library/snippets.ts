/** Text that the user types or pastes into the library. */
import { z } from 'zod'
import { MAX_TAG_LENGTH } from '../../content.ts'
import { entityPattern } from '../../ids.ts'
import { defineMethods } from '../../method.ts'
import { label, title, workingFolder } from '../fields.ts'
import { conversationSummary } from './conversations.ts'

/** In UTF-16 code units. Chosen so that a snippet in any script fits in one chunk. */
export const MAX_SNIPPET_LENGTH = 60_000
export const MAX_SNIPPET_TAGS = 20

const MAX_RETOLD_MESSAGES = 200

/** A chat as an assistant wrote it down. */
export const retoldMessages = z
  .array(z.strictObject({ role: z.enum(['user', 'assistant']), text: z.string().min(1).max(MAX_SNIPPET_LENGTH) }))
  .min(1)
  .max(MAX_RETOLD_MESSAGES)

const placing = {
  title: title.optional(),
  tags: z.array(z.string().trim().min(1).max(MAX_TAG_LENGTH)).max(MAX_SNIPPET_TAGS).default([]),
  folder: workingFolder.optional(),
  withSessions: z.boolean().optional().describe('Opens it to the assistants that read coding sessions.'),
  key: z.string().regex(entityPattern).optional().describe('An idempotency key: 16 random bytes in base32.'),
}

export const snippets = defineMethods({
  'library.capture': {
    http: 'POST /api/v1/snippets',
    summary: 'Saves text to the library as a conversation with one user message.',
    kind: 'json',
    callers: 'session',
    capability: 'write',
    reads: 'library',
    input: z.strictObject({
      text: z
        .string()
        .max(MAX_SNIPPET_LENGTH)
        .refine((text) => text.trim() !== '', 'not empty'),
      ...placing,
    }),
    output: conversationSummary,
    errors: ['storage-full', 'conflict'],
  },
  'library.save-retold': {
    http: 'POST /api/v1/snippets/retold',
    summary: 'Saves a chat that an assistant retold, and marks it so in `extra.retoldBy`.',
    kind: 'json',
    callers: 'local',
    capability: 'write',
    reads: 'library',
    input: z.strictObject({ messages: retoldMessages, retoldBy: label, ...placing }),
    output: conversationSummary,
    errors: ['too-large', 'storage-full', 'conflict'],
  },
})
