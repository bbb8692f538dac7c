/** An author's signed description of one public path. The edge serves nothing else. Pure. */

import { z } from 'zod'
import { count } from '../../../contract/api/fields.ts'
import { HOUR } from '../../../contract/durations.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { highlight, postExtent, postLimits, postUnit } from '../../../contract/social/post.ts'
import { verifyDocument } from '../../../network/delivery/index.ts'

export const STATEMENT_PREFIX = '/edge'
/** Allows for clock skew, and bounds the replay of a statement about a revoked post. */
const MAX_STATEMENT_AGE_MS = HOUR

const text = z.string()
const time = z.int().min(0).max(8.64e15)
const url = z.url({ protocol: /^https?$/ })
const author = z.object({ name: text, address: text, url: url.optional(), avatar: url.optional() })
const profile = author.extend({ url, actor: url, atom: url, bio: text })
const post = z.object({
  id: url,
  url,
  title: text,
  comment: text,
  warning: text,
  /** An origin of the first release sends only `turns`. */
  units: z.array(postUnit).max(postLimits.units).readonly().optional(),
  unitsTruncated: z.boolean().optional(),
  highlight: highlight.optional(),
  extent: postExtent.optional(),
  stepsNotShared: count.optional(),
  model: text.optional(),
  turns: z.array(z.object({ prompt: z.boolean(), label: text, markdown: text })).readonly(),
  truncated: z.boolean().optional(),
  files: z.array(z.object({ url, name: text, mediaType: text, alt: text })).readonly(),
  published: time,
  updated: time.optional(),
  inReplyTo: url.optional(),
  quote: url.optional(),
})
const thread = z.object({
  likes: count,
  reshares: count,
  replies: z.array(z.object({ author, text, published: time })).readonly(),
})

const resource = z.discriminatedUnion('kind', [
  /** Its `versions` list everything of the account that may stay cached. */
  z.object({ kind: z.literal('index') }),
  z.object({ kind: z.literal('note'), json: text }),
  z.object({ kind: z.literal('file'), mediaType: text, sha256: text }),
  z.object({ kind: z.literal('post'), author: profile, post, thread }),
  z.object({
    kind: z.literal('profile'),
    author: profile,
    counts: z.object({ posts: count, followers: count, following: count }),
    posts: z.array(post).max(100),
    older: url.optional(),
  }),
])
export type Resource = z.output<typeof resource>

const statementSchema = z.object({
  path: text,
  /** By the author's clock. */
  issued: time,
  expires: time.optional(),
  /** The posts and the avatar that the resource shows, each with its version. */
  versions: z.record(text, text),
  resource,
})
export type Statement = z.output<typeof statementSchema>
export type VerifiedStatement = Statement & { readonly account: Did }

/** Checks the proof, and that the statement is recent and is about `path`. Error: `proof-invalid`. */
export function verifyStatement(bytes: Uint8Array, path: string, now: number): VerifiedStatement {
  try {
    const document = z.looseObject({ edgeStatement: text }).parse(JSON.parse(new TextDecoder().decode(bytes)))
    const { account } = verifyDocument(document, now)
    const statement = statementSchema.parse(JSON.parse(document.edgeStatement))
    const owner = /^\/actor\/([^/]+)/.exec(path)?.[1] ?? account
    if (statement.path !== path || owner !== account) throw new VivimError('other-account')
    if (Math.abs(now - statement.issued) > MAX_STATEMENT_AGE_MS) throw new VivimError('record-expired')
    return { ...statement, account }
  } catch (cause) {
    throw new VivimError('proof-invalid', undefined, { cause })
  }
}
