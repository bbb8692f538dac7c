/** The records and messages of anonymous posts. */
import { z } from 'zod'
import { defineCollection, highest, lastWriter, type RecordBatch } from '../../../base/records/index.ts'
import { count, time } from '../../../contract/api/fields.ts'
import { anonymousText } from '../../../contract/api/social/anonymous-posts.ts'
import type { Did } from '../../../contract/ids.ts'
import { circleId } from '../../../contract/social/policy.ts'
import { type Delivery, defineMessage } from '../../../network/delivery/index.ts'
import type { StoredCircle } from '../rules.ts'

export const bytesUpTo = (length: number): z.ZodType<Uint8Array> =>
  z.custom<Uint8Array>((value) => value instanceof Uint8Array && value.length <= length)

/** The owner's key for one epoch, by circle. `issued` counts the members who were sent their credential. */
export const issuers = defineCollection({
  name: 'circles.issuer',
  source: 'none',
  subject: { circle: 'key' },
  schema: z.object({ epoch: circleId, secretKey: bytesUpTo(32), publicKey: bytesUpTo(96), issued: count }),
  merge: lastWriter,
  repeated: 'key',
})

const credential = z.object({ epoch: circleId, number: count, publicKey: bytesUpTo(96), signature: bytesUpTo(80) })
/** The account's newest credential, by circle. */
export const credentials = defineCollection({
  name: 'circles.credential',
  source: 'none',
  subject: { circle: 'key' },
  schema: credential,
  merge: highest(({ number }) => number),
  repeated: 'key',
})

/** A deleted post keeps its record without the text, so that a replay cannot bring it back. */
const post = z.object({ id: circleId, time, text: anonymousText.nullable() })
export type Post = z.output<typeof post>
const deletedIn = (circle: string): string => `${circle}/deleted`
export const posts = defineCollection({
  name: 'circles.anonymous-post',
  source: 'none',
  subject: { circle: ({ circle }) => circle },
  schema: post.extend({
    circle: circleId,
    /** Only the owner notes the epoch's number. */
    epoch: count.optional(),
  }),
  group: ({ circle, text }) => (text === null ? deletedIn(circle) : circle),
  sort: ({ time }) => time,
  merge: (a, b) => (a.text === null ? a : b),
  repeated: 'combined',
})
export const postName = (circle: string, id: string): string => `${circle}/${id}`

/** From a circle's owner: the credential with which a member posts anonymously. @since 0.1.0 */
export const credentialMessage = defineMessage(
  'circle.credential',
  { control: 'It is valid only for the member list that it was issued under.' },
  credential.extend({ nonce: circleId }),
)
/** From the owner to the members: a post whose proof the owner has verified, or its deletion. @since 0.1.0 */
export const postMessage = defineMessage('circle.anonymous-post', 'group', post.extend({ nonce: circleId }), {
  stream: ({ nonce }) => nonce,
})

export function sendAnonymous(
  delivery: Pick<Delivery, 'send'>,
  batch: RecordBatch,
  { id, owner, nonce }: StoredCircle,
  post: Post,
  to: readonly Did[],
): void {
  if (to.length > 0) delivery.send(batch, owner, postMessage, { ...post, nonce }, to, { group: id, lasting: post.text === null })
}

/** How many of the posts that were made during their invitation a new member is sent. */
const MAX_SENT_ON_JOINING = 50

export async function anonymousPostsSince(batch: RecordBatch, circle: string, since: number): Promise<Post[]> {
  const { items } = await batch.list(posts, { group: circle, limit: MAX_SENT_ON_JOINING })
  return items.map(({ value }) => value).filter(({ epoch = 0 }) => epoch >= since)
}

export async function forgetAnonymous(batch: RecordBatch, circle: string): Promise<void> {
  batch.delete(issuers, circle)
  batch.delete(credentials, circle)
  for (const group of [circle, deletedIn(circle)]) for (const { key } of await batch.all(posts, group)) batch.delete(posts, key)
}
