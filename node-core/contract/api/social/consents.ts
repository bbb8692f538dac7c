/** Other people's shares that ask for the account's consent. */
import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { person } from '../../social/person.ts'
import { consentAnswer, consentRule } from '../../social/policy.ts'
import { highlight, postContent, postId } from '../../social/post.ts'
import { count, cursor, limitOf, pageOf, time } from '../fields.ts'
import { stakeholderReason } from './share-preview.ts'

export const consentRequest = z
  .object({
    id: postId,
    author: person,
    time,
    reason: stakeholderReason,
    rule: consentRule,
    terms: z.string().describe('Identifies the content and audience that the request is about.'),
    audience: z.object({ public: z.boolean(), link: z.boolean(), circles: count, people: count }),
    content: postContent,
    highlight: highlight.optional().describe('Present if the author chose one.'),
    truncated: z.boolean().describe('True if `content` is an excerpt. `posts.open` with `review` returns all of it.'),
    answer: consentAnswer.nullable(),
  })
  .meta({ id: 'ConsentRequest' })
export type ConsentRequest = z.output<typeof consentRequest>

export const consents = defineMethods({
  'consents.list': {
    http: 'GET /api/v1/consents',
    shows: ['requests', 'named person'],
    summary: 'Lists other people’s shares that ask for your consent.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({ cursor: cursor.optional(), limit: limitOf(50) }),
    output: pageOf(consentRequest),
    errors: [],
  },
  'consents.answer': {
    http: 'POST /api/v1/consents/{share}',
    protective: true,
    summary: 'Grants consent, objects, or withdraws consent.',
    kind: 'json',
    callers: 'session',
    capability: 'share',
    reads: 'library',
    input: z.strictObject({
      share: postId,
      answer: consentAnswer,
      terms: z.string().max(64).optional().describe('If given, a changed request is a `conflict`.'),
    }),
    output: consentRequest,
    errors: ['not-found', 'conflict'],
  },
})
