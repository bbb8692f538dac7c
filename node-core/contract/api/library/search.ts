/** Search: words, "phrases", prefixes* and -exclusions, with typo tolerance. */

import { z } from 'zod'
import { MAX_PASTED, shortenedQuery } from '../../../text/long-query.ts'
import { entityPattern } from '../../ids.ts'
import { defineMethods } from '../../method.ts'
import { circleId } from '../../social/ids.ts'
import { person } from '../../social/person.ts'
import {
  conversationFilters,
  conversationId,
  count,
  cursor,
  importId,
  limitOf,
  messageId,
  noteId,
  pageOf,
  role,
  source,
  time,
  unitId,
} from '../fields.ts'
import { failure } from '../models.ts'
import { libraryFilters } from './conversations.ts'

const kinds = ['message', 'title', 'note'] as const
export const searchScopes = ['library', 'posts', 'messages', 'people', 'social', 'all'] as const
export type SearchScope = (typeof searchScopes)[number]

const socialHit = z.object({
  id: z.string().describe('The post, reply, chat message or person.'),
  post: z.string().optional().describe('The post to open, for a post or a reply.'),
  chat: z.string().optional(),
  found: z
    .array(z.tuple([count, count]))
    .optional()
    .describe('For a post: the snippet’s marks within its whole text.'),
  unit: count.optional().describe('For a post: the index of the unit at which the snippet’s passage starts.'),
  own: z.boolean().optional().describe('Whether you wrote the post or reply.'),
  title: z.string().nullable().describe('The title of the post, or the name of the chat.'),
  person: person.describe('The author, or the person who was found.'),
})
export type SocialHit = z.output<typeof socialHit>

const snippet = z.object({
  text: z.string(),
  marks: z.array(z.tuple([count, count])).describe('[from, to) of each found word, in UTF-16 code units of `text`.'),
})
const passage = z.object({
  kind: z.enum(kinds),
  message: messageId.optional(),
  unit: unitId.optional(),
  note: noteId.optional(),
  role: role.nullable(),
  snippet,
})

const hit = z
  .object({
    conversation: z
      .object({ id: conversationId, title: z.string().nullable(), source })
      .nullable()
      .describe('Null for a note that stands on its own, and outside the library.'),
    social: socialHit.optional().describe('Present for a hit outside the library.'),
    kind: z
      .enum([...kinds, 'post', 'reply', 'chat', 'person'])
      .describe('A tag match is a `title` hit whose snippet lists the tags after the title.'),
    message: messageId.optional(),
    unit: unitId.optional().describe('Where to open the reader.'),
    note: noteId.optional(),
    role: role.nullable(),
    time: time.nullable(),
    snippet,
    also: z
      .array(passage)
      .optional()
      .describe('With `perConversation`: the title if it matches, and passages with the words that `snippet` lacks.'),
    passages: count.optional().describe('With `perConversation`: how many messages and notes match.'),
    score: z.number(),
    nearest: z.literal(true).optional().describe('Present if the hit has only some of the words.'),
    meaning: z
      .literal(true)
      .optional()
      .describe('Present for a match by meaning. Without `nearest`, it was not found by its words.'),
    corrected: z
      .array(z.object({ typed: z.string(), found: z.string() }))
      .optional()
      .describe('The words that matched only as typos.'),
  })
  .meta({ id: 'SearchHit' })

const meaningStatus = z.object({
  state: z
    .enum(['absent', 'indexing', 'paused', 'ready', 'failed'])
    .describe('`absent`: the search model is not installed. `paused`: indexing waits, as on battery.'),
  done: count.optional(),
  total: count.optional().describe('With `done`: the progress of indexing, in conversations and posts.'),
  error: failure.optional(),
})
export type MeaningStatus = z.output<typeof meaningStatus>

/** At most this many nearest matches follow the exact hits. */
export const NEAREST_AFTER_EXACT = 10

/** Each word that was taken for a typo, with up to three of the spellings that it matched. */
export function correctionsIn(hits: readonly Pick<z.output<typeof hit>, 'corrected'>[]): { typed: string; found: string[] }[] {
  const byWord = Map.groupBy(
    hits.flatMap(({ corrected = [] }) => corrected),
    ({ typed }) => typed,
  )
  return [...byWord].map(([typed, all]) => ({ typed, found: [...new Set(all.map(({ found }) => found))].slice(0, 3) }))
}

/**
 * A search box sends this when it gets the focus, so that the node starts its search thread while the user types. Words of
 * many languages begin with these letters, so the code for a whole page of hits has run once.
 */
export const warmUpSearch = { q: 'in', limit: 20 } as const

export const search = defineMethods({
  'search.find': {
    http: 'GET /api/v1/search',
    summary: 'Searches messages, titles, tags and notes, or posts, chats and people, by relevance or date.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    shows: ['library', 'timeline', 'post', 'messages', 'person', 'circle'],
    input: z.strictObject({
      q: z
        .string()
        .trim()
        .min(1)
        .max(MAX_PASTED)
        .overwrite(shortenedQuery)
        .describe(
          'Words (all must match), "phrases", prefixes*, -exclusions, OR, in:title, tag:name, file:path and commit:hash. Of more than 1,000 characters, the first and last words are searched.',
        ),
      in: z
        .enum(searchScopes)
        .optional()
        .describe(
          'Defaults to `library`. `social` is posts, messages and people. Filters other than dates limit `all` to the library.',
        ),
      prefix: z.boolean().default(true).describe('Treat the last word as a prefix, for search as you type.'),
      nearest: z.boolean().optional().describe('After the hits that have all the words, return what has some of them.'),
      meaning: z
        .boolean()
        .optional()
        .describe(
          'Adds up to five conversations or posts with a close meaning to the first page. Hits with all the words keep their places.',
        ),
      perConversation: z
        .boolean()
        .optional()
        .describe('One hit for each conversation of the library. It has all the words if its messages and title do together.'),
      withoutSecrets: z
        .boolean()
        .optional()
        .describe(
          'Search as if credentials were not there. In the library and in posts, `total` then counts only as far as this page.',
        ),
      ...conversationFilters,
      kind: z.array(z.enum(kinds)).max(3).optional().describe('Result kinds. Defaults to all, or to messages if `role` is set.'),
      role: z.array(role).max(4).optional().describe('Message roles to match.'),
      ...libraryFilters,
      import: importId.optional().describe('Only in conversations that this import brought or changed.'),
      conversation: conversationId.optional(),
      chat: z.string().regex(entityPattern).optional().describe('Only the messages of this chat.'),
      circle: z.array(circleId).min(1).max(20).optional().describe('Only posts in these circles, and their replies.'),
      reusable: z.boolean().optional().describe('With `circle`: only your posts, and those that you may save.'),
      order: z.enum(['rank', 'newest']).default('rank'),
      cursor: cursor.optional(),
      limit: limitOf(20),
    }),
    output: pageOf(hit).extend({
      total: count.describe(
        'The number of matches; estimated when large. Nearest matches count only if nothing has all the words, and matches by meaning never.',
      ),
      indexing: z
        .literal(true)
        .optional()
        .describe('Present while older posts or messages, or with `meaning` conversations, are still being indexed.'),
      meaning: meaningStatus
        .optional()
        .describe('With `meaning`, on the first page, unless the search asks for exact words or places.'),
      nearest: z.literal(true).optional().describe('Present if the hits have only some of the words.'),
    }),
    errors: [],
  },
})
