/** Searches that the owner keeps under a name. */
import { z } from 'zod'
import { parseQuery } from '../../../text/search/query.ts'
import { splitWorkQuery } from '../../../text/tools/work.ts'
import { entityPattern } from '../../ids.ts'
import { defineMethods } from '../../method.ts'
import { importId, label, nothing, pageOf, role, source } from '../fields.ts'
import { madeKind } from './conversations.ts'

export const MAX_SAVED_SEARCHES = 100

/** The app's filters. A period such as `week` ends on the day of the search, so the search stays current. */
const filters = z
  .object({
    source: z.array(source).max(20),
    model: z.array(label).max(20),
    project: z.array(label).max(20),
    tag: z.array(label).max(20),
    made: z.array(madeKind).max(20),
    role: z.array(role).max(4),
    period: z.enum(['any', 'week', 'month', 'year', 'custom']),
    first: z.string().max(12),
    last: z.string().max(12),
    month: z.string().max(12),
    questions: z.enum(['any', 'one', 'few', 'many']),
    starred: z.boolean(),
    archived: z.enum(['hidden', 'only', 'both']),
    inferred: z.boolean(),
    import: importId,
  })
  .partial()

export const savedFields = z.object({
  name: label,
  q: z.string().trim().min(1).max(1000).describe('As for `search.find`.'),
  filters: filters.optional(),
  keepsPrivate: z
    .boolean()
    .default(false)
    .describe('Makes private what has the words, now or later. It takes words, phrases and OR, without filters.'),
})
const savedId = z.string().regex(entityPattern)
const savedSearch = savedFields.extend({ id: savedId }).meta({ id: 'SavedSearch' })
export type SavedSearch = z.output<typeof savedSearch>

/** Whether a search can keep chats private. A token can change tags and projects, and could then find out what the search is. */
export function isPlainSearch({ q, filters = {} }: Pick<SavedSearch, 'q' | 'filters'>): boolean {
  const { required, excluded, tags = [] } = parseQuery(q)
  const others = excluded.length + tags.length + splitWorkQuery(q).conditions.length + Object.keys(filters).length
  return required.length > 0 && others === 0
}

const ofOwner = { kind: 'json', callers: 'session', reads: 'everything' } as const

export const savedSearches = defineMethods({
  'saved-searches.list': {
    ...ofOwner,
    http: 'GET /api/v1/saved-searches',
    shows: ['library'],
    summary: 'Lists the saved searches by name.',
    capability: 'read',
    input: z.strictObject({}),
    output: pageOf(savedSearch),
    errors: [],
  },
  'saved-searches.save': {
    ...ofOwner,
    http: 'POST /api/v1/saved-searches',
    summary:
      'Saves a search. One with the same words and filters gets the new name, and goes on keeping chats private if it did.',
    capability: 'write',
    protective: true,
    input: z.strictObject(savedFields.shape),
    output: savedSearch,
    errors: ['too-large', 'storage-full'],
  },
  'saved-searches.update': {
    ...ofOwner,
    http: 'PATCH /api/v1/saved-searches/{search}',
    summary: 'Renames a saved search, or starts or ends its keeping of chats private. Ending it reopens nothing.',
    capability: 'write',
    protective: true,
    input: z.strictObject({ search: savedId, name: label.optional(), keepsPrivate: z.boolean().optional() }),
    output: savedSearch,
    errors: ['not-found', 'storage-full'],
  },
  'saved-searches.delete': {
    ...ofOwner,
    http: 'DELETE /api/v1/saved-searches/{search}',
    summary: 'Deletes a saved search. What it made private stays private.',
    capability: 'write',
    input: z.strictObject({ search: savedId }),
    output: nothing,
    errors: ['not-found', 'storage-full'],
  },
})
