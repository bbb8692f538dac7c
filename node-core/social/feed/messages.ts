/** The messages that carry replies, likes and reshares. They go to the post's author, who applies the policy. */

import { z } from 'zod'
import { count, time } from '../../contract/api/fields.ts'
import { actorId } from '../../contract/social/person.ts'
import { postId, postKey } from '../../contract/social/post.ts'
import { control, defineMessage, defineRequest, defineStatement } from '../../network/delivery/index.ts'
import { MAX_PASSAGE_LENGTH } from '../../text/passages.ts'

export const MAX_THREAD_REPLIES = 1000

export const signedBytes = z.custom<Uint8Array>((value) => value instanceof Uint8Array && value.length <= 64 * 1024)
/** A post or a reply. `url` is the object id of one that a Fediverse account wrote. */
export const postRef = z.object({ id: postId, author: actorId, url: postKey.optional() })
export type PostRef = z.output<typeof postRef>

/** A passage's place in a unit's quotable text, in the post as it was at the time `edited`. Nothing in it derives from the words. */
const anchor = z.object({ edited: time, unit: count, start: count, length: count.max(MAX_PASSAGE_LENGTH) })
export type Anchor = z.output<typeof anchor>

/** A reply's id is `postIdOf(sender, key)`. Sending the same key again edits it. */
export const replyBody = z.object({
  key: postKey,
  post: postRef,
  parent: postRef.optional(),
  text: z.string().max(20_000),
  warning: z.string().max(2000).optional(),
  mentions: z.array(actorId).max(50).optional(),
  published: time,
  /** False under a private post, and for a Fediverse reply with a narrower audience than its post. */
  public: z.boolean(),
  /** Public, but kept off public timelines. */
  unlisted: z.boolean().optional(),
  passage: anchor.optional(),
  /** When its writer last changed the text. */
  edited: time.optional(),
})
export type ReplyBody = z.output<typeof replyBody>

const underPost = { stream: ({ post }: { post: PostRef }) => post.id }

/** A reply, signed by its writer so that the post's author cannot alter it while relaying it. @since 0.1.0 */
export const replyStatement = defineStatement('feed.reply-statement', replyBody)
/** `card` is the contact card of the post's author, for a recipient who has to fetch the post. */
const card = signedBytes.optional()
/** Set by the bridge for a reply that it fetched: the followed account that led to it. */
const via = actorId.optional()
/** Set by the bridge: the date of a Fediverse reply's last edit or 0, and how its writer lets the account respond. */
export const remoteFacts = z.object({
  edited: time,
  permissions: z.object({ comment: z.boolean(), react: z.boolean() }),
  approvesReplies: z.boolean(),
})
const remote = remoteFacts.optional()
/**
 * Replies to a post, or edits the reply with this `key`. Between nodes, `proof` must be a `feed.reply-statement`.
 * @since 0.1.0
 */
export const replyMessage = defineMessage(
  'feed.reply',
  'group',
  replyBody.extend({ proof: signedBytes.optional(), card, via, remote }),
  {
    ...underPost,
    tracked: true,
  },
)
/**
 * From a reply's writer to the other members of the post's circle, who would otherwise wait for the post's author.
 * @since 0.2.0
 */
export const memberReplyMessage = defineMessage('feed.member-reply', 'group', z.object({ post: postRef, proof: signedBytes }), {
  ...underPost,
  optional: true,
})
/** From a reply's writer to the other members of the post's circle: deletes the reply. @since 0.2.0 */
export const memberDeleteMessage = defineMessage(
  'feed.member-reply-delete',
  control.removal,
  z.object({ post: postRef, key: postKey }),
  {
    ...underPost,
    optional: true,
    allowance: 'protective',
  },
)
/** Only for Fediverse servers, whose copy of a reply holds the passage that it quotes: that passage is gone. @since 0.3.0 */
export const replyUpdateMessage = defineMessage('feed.reply-update', 'person', replyBody, underPost)
/** Deletes the sender's reply. @since 0.1.0 */
export const replyDeleteMessage = defineMessage('feed.reply-delete', control.removal, z.object({ post: postRef, key: postKey }), {
  ...underPost,
  allowance: 'protective',
})
/** Set by the bridge if the resharer is a group. */
const byGroup = z.boolean().optional()
/** Likes a post. `active: false` undoes it. @since 0.1.0 */
export const likeMessage = defineMessage('feed.like', 'group', z.object({ post: postRef, active: z.boolean() }), underPost)
/** Reshares a post. `active: false` undoes it. @since 0.1.0 */
export const reshareMessage = defineMessage(
  'feed.reshare',
  'group',
  z.object({ post: postRef, active: z.boolean(), card, byGroup }),
  underPost,
)

/** A reply's id, and the SHA-256 of its text in hex. */
export const pinnedReply = z.object({ id: postId, hash: z.string().length(64) })
/** The reply that the post's author has pinned as its outcome, or null once the pin has ended. The latest `time` wins. */
const outcome = z.object({ time, reply: pinnedReply.nullable() })
export type Outcome = z.output<typeof outcome>

const relayedReply = z.union([z.object({ proof: signedBytes }), z.object({ from: actorId, time, body: replyBody })])
const threadUpdate = z.object({
  post: postId,
  replies: z.array(relayedReply).max(100),
  deleted: z.array(postId).max(MAX_THREAD_REPLIES),
  likes: count,
  reshares: count,
  outcome: outcome.optional(),
})
export type ThreadUpdate = z.output<typeof threadUpdate>
/** From a post's author to the VIVIM accounts in its audience: new and deleted replies, the outcome and the counts. @since 0.1.0 */
export const threadMessage = defineMessage('feed.thread', 'group', threadUpdate, { stream: ({ post }) => post })
/**
 * Asks the author for missing replies. `have` holds ids and revisions. The answer is null if the asker may not view the post.
 * @since 0.1.0
 */
export const threadRequest = defineRequest(
  'feed.get-thread',
  'group',
  z.object({ post: postId, have: z.array(z.tuple([postId, time])).max(2 * MAX_THREAD_REPLIES) }),
  threadUpdate.extend({ more: z.boolean() }).nullable(),
)

export const MAX_RECENT_POSTS = 20
/** Asks for the ids of the recipient's latest public posts. @since 0.7.0 */
export const recentRequest = defineRequest('feed.recent', 'public', z.object({}), z.array(postId).max(MAX_RECENT_POSTS))
