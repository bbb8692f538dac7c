/** Posts with their threads as Markdown files. `export.get` writes the same files for a whole account. */
import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { postId } from '../../social/ids.ts'
import { circleId } from '../../social/policy.ts'
import { count } from '../fields.ts'

const leftOut = z.object({
  forbidden: count.describe('Their authors forbid saving.'),
  limited: count.describe('They have a view limit.'),
  expired: count,
  blocked: count.describe('You have blocked their authors.'),
})
/** How many posts an export leaves out, by the reason. */
export type LeftOut = z.output<typeof leftOut>
export const exclusions = leftOut.keyof().options

const reasons: Record<keyof LeftOut, string> = {
  forbidden: 'whose author forbids saving',
  limited: 'with a view limit',
  expired: 'that expired',
  blocked: 'whose author you have blocked',
}
/** Such as “2 posts with a view limit”, for each reason that applies. */
export const describeLeftOut = (counts: LeftOut): string[] =>
  exclusions.flatMap((one) => (counts[one] > 0 ? `${counts[one]} ${counts[one] === 1 ? 'post' : 'posts'} ${reasons[one]}` : []))

const read = { callers: 'session', capability: 'read', reads: 'library', errors: ['not-found'] } as const
const ofCircle = z.strictObject({ circle: circleId })

export const postExports = defineMethods({
  'export.post': {
    ...read,
    kind: 'download',
    http: 'GET /api/v1/feed/{post}/markdown',
    summary: 'Exports a post with its replies as one Markdown file. Refused if its author forbids saving or limits views.',
    input: z.strictObject({ post: postId }),
    output: z.unknown(),
  },
  'export.circle': {
    ...read,
    kind: 'download',
    http: 'GET /api/v1/feed/circles/{circle}/export',
    summary: 'Exports a circle’s posts with their replies and files, as a ZIP of Markdown files.',
    input: ofCircle,
    output: z.unknown(),
  },
  'export.count-circle': {
    ...read,
    kind: 'json',
    http: 'GET /api/v1/feed/circles/{circle}/export-counts',
    shows: ['timeline', 'post'],
    summary: 'Counts the posts that `export.circle` includes, and those that it leaves out.',
    input: ofCircle,
    output: z.object({ posts: count, leftOut }),
  },
})
