/** Reads the whole content and the files of a post. */
import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { postContent, postId } from '../../social/post.ts'
import { count } from '../fields.ts'

const review = z.boolean().optional().describe('Reads the version in a consent request.')

export const posts = defineMethods({
  'posts.open': {
    http: 'POST /api/v1/posts/{post}/open',
    summary: 'Returns a post’s whole content. Uses up one view of a post with a view limit.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    shows: ['named post'],
    input: z.strictObject({ post: postId, review }),
    output: postContent,
    errors: ['not-found', 'package-invalid'],
  },
  'posts.file': {
    http: 'GET /api/v1/posts/{post}/files/{index}',
    summary: 'Downloads an attachment of a post.',
    kind: 'download',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({ post: postId, index: count, review }),
    output: z.unknown(),
    errors: ['not-found', 'package-invalid', 'range-not-satisfiable'],
  },
})
