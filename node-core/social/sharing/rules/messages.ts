/** The messages that carry posts between accounts. */
import { z } from 'zod'
import { blobId, count, did, time } from '../../../contract/api/fields.ts'
import { consentRequest } from '../../../contract/api/social/consents.ts'
import { circleId, consentAnswer, permissions } from '../../../contract/social/policy.ts'
import { type PackageRef, packageRef, postId, postKey, storedPost } from '../../../contract/social/post.ts'
import { postIdOf } from '../../../crypto/scoped-id.ts'
import { control, defineMessage, defineRequest, defineStatement } from '../../../network/delivery/index.ts'

export { postIdOf }

/** Everything about one post is a stream, named by the post's id. */
const byKey = ({ key }: { key: string }, author: string): string => postIdOf(author, key)

/** The receiver takes the author from the verified sender, and derives the id from the author and `key`. */
export const wirePost = storedPost.omit({ id: true, author: true, circle: true })

export const bytes = z.custom<Uint8Array>((value) => value instanceof Uint8Array)

/** An author's statement about one edition of a post within one scope. Signed, it lets others pass the post on or hand it back. */
const claim = z.object({
  key: postKey,
  /** A circle's id means that its members may pass the post on. */
  scope: z.union([z.enum(['public', 'direct']), circleId]),
  /** The revision at which the edition began. */
  version: count,
  /** For a circle, its epoch when the post was shared to it. For a public post, the day of publication. */
  epoch: count,
  /** `removed`: no longer for this scope. `revoked`: no longer for anyone. */
  state: z.enum(['live', 'removed', 'revoked']),
  live: z.object({ digest: postId, permissions }).optional(),
  /** The recipient of a live, direct claim. Nobody else can return it to the author. */
  to: did.optional(),
})
export type Claim = z.output<typeof claim>
/** An author's claim about one version of a post, with which others can pass the post on. @since 0.1.0 */
export const postStatement = defineStatement('post.statement', claim)
/** The claim is repeated in the clear, so that a message from its author needs no second signature check. */
export const postProof = z.object({ claim, signed: bytes.refine(({ length }) => length <= 40 * 1024) })
export type PostProof = z.output<typeof postProof>
export const MAX_PROOFS = 16
const proofs = z.array(postProof).max(MAX_PROOFS).optional()

export const MAX_ADDITION_BYTES = 128 * 1024
/** Rebuilds the post's package from the one that the recipient was sent before. Earlier releases ignore it. */
const addition = bytes.refine(({ length }) => length <= MAX_ADDITION_BYTES).optional()

/** A public post, or any post of a Fediverse account. @since 0.1.0 */
export const postPublish = defineMessage('post.publish', 'public', wirePost.extend({ proofs }), { stream: byKey, tracked: true })
/** A new revision of a public post, for someone who was sent it before. @since 0.1.0 */
export const postUpdate = defineMessage('post.update', 'public', wirePost.extend({ proofs, addition }), {
  stream: byKey,
  tracked: true,
})
/** Revokes a post. The recipient erases its copy. @since 0.1.0 */
export const postDelete = defineMessage('post.delete', control.removal, z.object({ key: postKey, revision: count, proofs }), {
  allowance: 'protective',
  stream: byKey,
  urgent: true,
  tracked: true,
})

/**
 * A post for named people. Delivery's HPKE protects it and its package key. A small package travels along as `inline`.
 * @since 0.1.0
 */
export const postDirect = defineMessage(
  'post.direct',
  'group',
  z.object({ post: wirePost, inline: bytes.optional(), addition, proofs }),
  {
    tracked: true,
  },
)
/** A post for a circle. `sealed` is the post and its package key, encrypted under the epoch key. @since 0.1.0 */
export const postGroup = defineMessage(
  'post.group',
  'group',
  z.object({ circle: circleId, epoch: circleId, epochNumber: count, sealed: bytes, inline: bytes.optional(), addition, proofs }),
  { tracked: true },
)
export const groupPurpose = (circle: string, author: string): string => `circle-post/${circle}/${author}`

/** Asks a post's author for the post. @since 0.1.0 */
export const postFetch = defineRequest('post.fetch', 'group', z.object({ id: postId }), wirePost, { storable: 'asked' })
/** Asks for 512 KiB of a post's package, from `offset`. @since 0.1.0 */
export const postPiece = defineRequest(
  'post.piece',
  control.ciphertext,
  z.object({ id: postId, blob: blobId, offset: count }),
  z.object({ bytes }),
  {
    storable: 'ahead',
  },
)
export const PIECE_BYTES = 512 * 1024
/** The requests for a whole package. */
export const piecesOf = (id: string, { blob, size }: PackageRef) =>
  Array.from({ length: Math.ceil(size / PIECE_BYTES) }, (_, piece) => ({
    kind: postPiece,
    body: { id, blob, offset: piece * PIECE_BYTES },
  }))
/** Uses up one view, in exchange for the package key. @since 0.1.0 */
export const postView = defineRequest('post.view', 'group', z.object({ id: postId }), packageRef, {
  storable: 'asked',
  leadsTo: ({ id }, ref) => piecesOf(id, ref),
})
/** Asks for a ticket to download the whole package over a libp2p stream. @since 0.1.0 */
export const postTicket = defineRequest(
  'post.ticket',
  control.ciphertext,
  z.object({ id: postId, blob: blobId }),
  z.string().max(64),
)

export const consentAskBody = consentRequest
  .pick({ reason: true, rule: true, audience: true, content: true, highlight: true, truncated: true })
  .extend({ key: postKey, terms: postId, revision: count, package: packageRef, expires: time.optional() })
  .extend(storedPost.pick({ quoteExpires: true }).shape)
/** Asks someone to consent to a share before it is sent. @since 0.1.0 */
export const consentAsk = defineMessage('consent.ask', 'person', consentAskBody, { stream: byKey })
/** Withdraws a `consent.ask`. @since 0.1.0 */
export const consentCancel = defineMessage('consent.cancel', 'person', z.object({ key: postKey, revision: count }), {
  allowance: 'protective',
  stream: byKey,
})
/** The answer to a `consent.ask`. Signed by the stakeholder, so that the author can show it to others. @since 0.1.0 */
export const consentStatement = defineStatement(
  'consent.statement',
  z.object({ share: postId, terms: postId, answer: consentAnswer }),
)
/** Returns a `consent.statement` to the share's author. @since 0.1.0 */
export const consentReply = defineMessage(
  'consent.reply',
  'person',
  z.object({ statement: bytes.refine(({ length }) => length <= 16_384) }),
  { urgent: true },
)
