/** The messages that carry posts between accounts. */
import { z } from 'zod'
import { blobId, count } from '../../contract/api/fields.ts'
import { consentRequest } from '../../contract/api/shares.ts'
import { circleId, consentAnswer } from '../../contract/policy.ts'
import { packageRef, postId, postKey, storedPost } from '../../contract/post.ts'
import { scopedId } from '../../crypto/scoped-id.ts'
import { defineMessage, defineRequest } from '../../network/delivery/index.ts'

export const postIdOf = (author: string, key: string): string => scopedId('post', author, key)

/** Everything about one post is a stream, named by the post's id. */
const byKey = ({ key }: { key: string }, author: string): string => postIdOf(author, key)

/** The receiver takes the author from the verified sender, and derives the id from the author and `key`. */
export const wirePost = storedPost.omit({ id: true, author: true, circle: true })

/** A public post, or any post of a Fediverse account. */
export const postPublish = defineMessage('post.publish', wirePost, { stream: byKey, tracked: true })
/** A new revision for someone who was sent the post before. */
export const postUpdate = defineMessage('post.update', wirePost, { stream: byKey, tracked: true })
export const postDelete = defineMessage('post.delete', z.object({ key: postKey, revision: count }), {
  stream: byKey,
  urgent: true,
})

export const bytes = z.custom<Uint8Array>((value) => value instanceof Uint8Array)
/** A post for named people. Delivery's HPKE protects it and its package key. A small package travels along as `inline`. */
export const postDirect = defineMessage('post.direct', z.object({ post: wirePost, inline: bytes.optional() }), { tracked: true })
/** A post for a circle. `sealed` is the post and its package key, encrypted under the epoch key. */
export const postGroup = defineMessage(
  'post.group',
  z.object({ circle: circleId, epoch: circleId, epochNumber: count, sealed: bytes, inline: bytes.optional() }),
  { tracked: true },
)
export const groupPurpose = (circle: string, author: string): string => `circle-post/${circle}/${author}`

export const postFetch = defineRequest('post.fetch', z.object({ id: postId }), wirePost)
/** Uses up one view, in exchange for the package key. */
export const postView = defineRequest('post.view', z.object({ id: postId }), packageRef)
export const postPiece = defineRequest('post.piece', z.object({ id: postId, blob: blobId, offset: count }), z.object({ bytes }), {
  storable: true,
})
/** Asks for a ticket to download the whole package over a libp2p stream. */
export const postTicket = defineRequest('post.ticket', z.object({ id: postId, blob: blobId }), z.string().max(64))

export const consentAskBody = consentRequest
  .pick({ reason: true, rule: true, audience: true, content: true, truncated: true })
  .extend({ key: postKey, terms: postId, revision: count, package: packageRef })
export const consentAsk = defineMessage('consent.ask', consentAskBody, { stream: byKey })
export const consentCancel = defineMessage('consent.cancel', z.object({ key: postKey, revision: count }), { stream: byKey })
/** Signed by the stakeholder, so that the author can show it to others. */
export const consentStatement = defineMessage(
  'consent.statement',
  z.object({ share: postId, terms: postId, answer: consentAnswer }),
)
export const consentReply = defineMessage(
  'consent.reply',
  z.object({ statement: bytes.refine(({ length }) => length <= 16_384) }),
  { urgent: true },
)
