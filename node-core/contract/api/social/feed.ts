/** The feed, and what a reader can do with a post. To quote a post, create a share. */
import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { actorId, person } from '../../social/person.ts'
import { circleId } from '../../social/policy.ts'
import { highlight, post, postExtent, postId } from '../../social/post.ts'
import { conversationId, count, cursor, knownVersions, limitOf, nothing, pageOf, retryKey, time } from '../fields.ts'
import { madeKind } from '../library/conversations.ts'
import { deliveryState } from './delivery.ts'

export const MAX_REPLY_LENGTH = 5000

export const MAX_PINS = 10
/** `feed.count-posts` must check each post's readers, so it stops here. */
export const MAX_COUNTED_POSTS = 200
export const MAX_THREAD_PAGE = 200

const ownRemoval = z
  .object({ circle: circleId, by: person, reason: z.string() })
  .describe('For what you wrote yourself: it was removed from this circle.')

export const feedItem = post
  .omit({ key: true })
  .extend({
    author: person,
    own: z.boolean(),
    text: z.string().describe('The title, comment and units as one text.'),
    highlight: highlight.optional().describe('Absent under a content warning or a view limit.'),
    tags: z.array(z.string()).describe('Hashtags in lower case, without the #.'),
    resharedBy: person.nullable(),
    quoteAuthor: person.nullable(),
    quoteVerified: z.boolean().optional().describe('False if only the quoting post vouches for the quote.'),
    unread: z
      .object({ turns: count, messages: count.optional(), unit: count })
      .optional()
      .describe('The turns and messages added since you last read, and their first unit.'),
    replies: count,
    lastReply: z
      .object({ id: postId, author: person, text: z.string(), warning: z.string().optional(), published: time })
      .optional()
      .describe('The latest reply, cut to 300 characters.'),
    outcome: z
      .object({ id: postId, author: person, text: z.string() })
      .optional()
      .describe('The reply that the author has pinned, cut to 300 characters. Absent under a content warning or a view limit.'),
    likes: count,
    reshares: count,
    liked: z.boolean(),
    reshared: z.boolean(),
    pinned: z.boolean().optional().describe('Whether its circle’s owner has pinned it.'),
    removal: ownRemoval.optional(),
    version: z.string().optional().describe('With `cards`: changes whenever this item does.'),
    saved: conversationId.nullable().describe('The copy in your library.'),
  })
  .meta({ id: 'FeedItem' })
export type FeedItem = z.output<typeof feedItem>

export const replyApproval = z.enum(['pending', 'approved', 'rejected'])

const reply = z
  .object({
    id: postId,
    post: postId,
    parent: postId.nullable().describe('The reply that this one answers. It may have been deleted.'),
    author: person,
    own: z.boolean(),
    text: z.string(),
    warning: z.string().optional(),
    passage: z
      .object({ unit: count, text: z.string() })
      .nullish()
      .describe('The quoted passage and its unit. Null once that unit was changed or removed.'),
    published: time,
    edited: time.optional().describe('When its writer last changed the text.'),
    outcome: z.boolean().optional().describe('True if the post’s author has pinned it as the outcome.'),
    editable: z.boolean().optional().describe('True if you can edit it.'),
    pinnable: z.boolean().optional().describe('True if you can pin it as the outcome.'),
    removal: ownRemoval.optional(),
    public: z.boolean(),
    likes: count.optional().describe('Complete only for your own replies.'),
    liked: z.boolean().optional(),
    delivery: deliveryState.nullable().describe('For your own replies.'),
    approval: replyApproval.optional().describe('For your own reply to a Fediverse account that reviews replies.'),
    permissions: z
      .object({ comment: z.boolean(), react: z.boolean() })
      .optional()
      .describe('For a Fediverse reply: whether its writer lets you answer and like it.'),
    verified: z.boolean().describe('False for a Fediverse reply that only the post’s author vouches for.'),
  })
  .meta({ id: 'Reply' })
export type Reply = z.output<typeof reply>

export const retention = z.object({
  days: z.int().min(1).max(36_500),
  posts: z.int().min(10).max(10_000_000),
  megabytes: z.int().min(1).max(100_000),
})
export const defaultRetention = { days: 90, posts: 50_000, megabytes: 500 }
export type Retention = z.output<typeof retention>

const receivedPosts = z.object({
  circle: post.shape.circle.unwrap().nullable().describe('Null for the posts that were shared with you directly.'),
  posts: count,
  bytes: count.describe('Their text and files, without replies and the search index.'),
})
export type ReceivedPosts = z.output<typeof receivedPosts>

/** What the cards in a result show. */
export const inCards = ['named post', 'named person', 'named circle'] as const
const read = { kind: 'json', callers: 'session', capability: 'read' } as const
const write = { ...read, capability: 'share', errors: ['not-found', 'profile-needed'] } as const
const above = z.int().describe('How many pixels above the window the unit starts.')
const one = z.strictObject({ id: postId })
const replyText = z.string().trim().min(1).max(MAX_REPLY_LENGTH)
const toggle = { ...write, input: one, output: feedItem } as const
const reaction = {
  ...toggle,
  input: one.extend({ cards: z.boolean().optional().describe('True returns the post as `feed.list` does with `cards`.') }),
} as const
const pin = {
  ...toggle,
  reads: 'library',
  input: one.extend({ circle: circleId.optional().describe('Defaults to the post’s.') }),
} as const
const ofCircle = { ...read, reads: 'library', input: z.strictObject({ circle: circleId }), errors: ['not-found'] } as const
const counted = z.array(z.object({ name: z.string(), count }))

export const feed = defineMethods({
  'feed.list': {
    ...read,
    http: 'GET /api/v1/feed',
    shows: ['timeline', ...inCards],
    summary: 'Lists your posts, posts shared with you and posts of people you follow, newest first.',
    reads: 'library',
    input: z.strictObject({
      person: actorId.optional(),
      circle: circleId.optional(),
      tag: z.string().min(1).max(100).optional(),
      since: time.optional().describe('Lists up to `limit` posts that got a reply or arrived after this time, replies first.'),
      count: z.boolean().optional().describe('With `person`: adds `total`.'),
      cards: z
        .boolean()
        .optional()
        .describe('True leaves out what a card does not show: `text`, the units and the end of a long comment.'),
      known: knownVersions
        .optional()
        .describe('With `cards`: the `version` of each item that you have, joined by dots. They are left out of `items`.'),
      with: actorId.optional().describe('Lists up to `limit` posts that you and this person shared directly with each other.'),
      cursor: cursor.optional(),
      limit: limitOf(20),
    }),
    output: pageOf(feedItem).extend({
      ids: z.array(postId).optional().describe('With `known`: all of the page’s posts, in order.'),
      total: count.optional().describe('All of the person’s posts that are stored here, whatever the other filters.'),
    }),
    errors: [],
  },
  'feed.circle': {
    ...ofCircle,
    http: 'GET /api/v1/feed/circles/{circle}',
    shows: ['timeline', ...inCards],
    summary: 'Returns the cards of a circle’s pinned posts, and a new member’s progress.',
    output: z.object({
      pinned: z.array(feedItem),
      arriving: z
        .object({ held: count, total: count })
        .nullable()
        .describe('While earlier posts arrive. `total` is the owner’s count.'),
    }),
  },
  'feed.library': {
    ...ofCircle,
    http: 'GET /api/v1/feed/circles/{circle}/library',
    shows: ['timeline', 'post', 'circle', 'named person'],
    summary: 'Lists the cards of a circle’s conversations, and of its other posts that have a hashtag.',
    input: ofCircle.input.extend({
      tag: z.string().min(1).max(100).optional(),
      person: actorId.optional(),
      assistant: z.string().min(1).max(2000).optional().describe('A name from `feed.topics`.'),
      made: madeKind.optional().describe('Only posts that made this.'),
      posts: z.array(postId).min(1).max(200).optional().describe('Lists these posts of the circle instead, such as search hits.'),
      order: z.enum(['newest', 'likes']).optional().describe('Defaults to the order of `posts`, or else `newest`.'),
      cursor: cursor.optional(),
      limit: limitOf(30),
    }),
    output: pageOf(feedItem),
  },
  'feed.topics': {
    ...ofCircle,
    http: 'GET /api/v1/feed/circles/{circle}/topics',
    shows: ['timeline', 'named person'],
    summary: 'Counts a circle’s library by hashtag, person, assistant and what was made: the 200 most frequent of each.',
    output: z.object({
      total: count,
      topics: counted,
      people: z.array(z.object({ person, count })),
      assistants: counted,
      made: z.array(z.object({ name: madeKind, count })),
    }),
  },
  'feed.pin': {
    ...pin,
    http: 'POST /api/v1/feed/{id}/pin',
    summary: 'Pins a post in a circle that you own.',
    errors: [...write.errors, 'too-large'],
  },
  'feed.unpin': { ...pin, http: 'DELETE /api/v1/feed/{id}/pin', summary: 'Unpins a post in a circle that you own.' },
  'feed.thread': {
    ...read,
    http: 'GET /api/v1/feed/{id}',
    shows: ['delivery', ...inCards],
    summary: 'Returns a post and its replies, oldest first. Takes the id of the post or of one of its replies.',
    reads: 'library',
    input: one.extend({
      stored: z.boolean().optional().describe('True does not ask the author’s node for missing replies.'),
      limit: z
        .int()
        .min(1)
        .max(MAX_THREAD_PAGE)
        .optional()
        .describe('Replies per page. Without `limit` and `cursor`, all replies are returned.'),
      cursor: cursor.optional().describe('From `next`. The default page has 50 replies, and the author’s node is not asked.'),
      newest: z.boolean().optional().describe('With `limit` or `cursor`: true lists the replies newest first.'),
    }),
    output: z.object({
      post: feedItem,
      replies: z.array(reply),
      next: cursor.nullish().describe('With `limit` or `cursor`: null on the last page.'),
      hasNotableLater: z
        .boolean()
        .optional()
        .describe(
          'Without `newest`: whether a later page has the outcome, a reply that quotes a passage, or an answer to such a reply.',
        ),
      muted: z.boolean().optional(),
      position: z.object({ index: count, above }).optional().describe('From `feed.set-position`, moved along with later edits.'),
    }),
    errors: ['not-found'],
  },
  'feed.reply': {
    ...write,
    http: 'POST /api/v1/feed/{id}/replies',
    summary: 'Replies to a post or to a reply. The reply has the same audience as the post.',
    reads: 'library',
    input: one.extend({
      text: replyText,
      quote: z
        .string()
        .trim()
        .min(1)
        .max(MAX_REPLY_LENGTH)
        .optional()
        .describe(
          'A passage of one of the post’s units to reply to. A passage of a Fediverse post or reply is put before `text`.',
        ),
      unit: count.optional().describe('The index of the unit to look in first.'),
      written: time.optional().describe('When the reply was written, if it had to wait. A future time counts as now.'),
      key: retryKey,
    }),
    output: reply,
    errors: [...write.errors, 'already-there'],
  },
  'feed.edit-reply': {
    ...write,
    http: 'PATCH /api/v1/replies/{id}',
    summary: 'Replaces the text of your reply. If the reply was pinned as the outcome, that ends the pin.',
    reads: 'library',
    input: one.extend({ text: replyText }),
    output: reply,
  },
  'feed.pin-reply': {
    ...write,
    http: 'POST /api/v1/replies/{id}/pin',
    summary: 'Pins a reply as the outcome of your post, in place of any other. Editing or deleting the reply ends the pin.',
    reads: 'library',
    input: one.extend({
      text: z.string().max(20_000).optional().describe('The text that you read. If the reply has another, nothing is pinned.'),
    }),
    output: reply,
    errors: [...write.errors, 'conflict'],
  },
  'feed.unpin-reply': {
    ...write,
    http: 'DELETE /api/v1/replies/{id}/pin',
    summary: 'Unpins a reply, if it is the outcome of your post.',
    reads: 'library',
    input: one,
    output: reply,
  },
  'feed.readers': {
    ...read,
    http: 'GET /api/v1/feed/{id}/readers',
    shows: ['named post', 'circle', 'named person'],
    summary: 'Lists the people known to be able to read a post’s thread. For a public post, those who take part in it.',
    reads: 'library',
    input: one,
    output: pageOf(person),
    errors: ['not-found'],
  },
  'feed.count-posts': {
    ...read,
    http: 'GET /api/v1/feed/post-counts',
    shows: ['timeline', 'post', 'shares', 'circle'],
    summary: 'Counts the private posts that a block, a removal or leaving would take away, among those that this node holds.',
    reads: 'library',
    input: z.strictObject({
      person: actorId.optional().describe('Defaults to you.'),
      circle: circleId.optional().describe('Counts this circle’s posts. Without it, counts your own private posts.'),
    }),
    output: z.object({
      readable: count.describe('Other people’s posts that the person can read.'),
      written: count.describe('The person’s own posts.'),
      replies: count.describe('The replies under those.'),
      hasOlder: z.boolean().describe(`Only the newest ${MAX_COUNTED_POSTS} posts were counted, and there are more.`),
    }),
    errors: ['not-found'],
  },
  'feed.fetch-recent': {
    ...write,
    http: 'POST /api/v1/feed/fetch-recent',
    summary: 'Fetches a person’s latest public posts from their server, so that `feed.list` with `person` has them.',
    reads: 'nothing',
    input: z.strictObject({ person: actorId }),
    output: z.object({
      answered: z.boolean().describe('False if their server was not asked, is offline or refused.'),
      skipped: count.optional().describe('How many of the posts that it listed could not be read.'),
    }),
    errors: ['profile-needed'],
  },
  'feed.delete-reply': {
    ...write,
    http: 'DELETE /api/v1/replies/{id}',
    protective: true,
    summary: 'Deletes your reply, also one that a circle has removed, or any reply to your post.',
    reads: 'library',
    input: one,
    output: nothing,
  },
  'feed.unread': {
    ...read,
    http: 'GET /api/v1/feed/unread',
    shows: ['timeline', 'seen', 'notifications'],
    summary: 'Counts the unread posts, among the newest 100, and the unread replies that arrived after `feed.mark-seen`.',
    reads: 'library',
    input: z.strictObject({}),
    output: z.object({
      posts: count,
      replies: count.optional(),
      since: time.optional().describe('For `feed.list`.'),
      circles: z
        .record(z.string(), count)
        .optional()
        .describe('Unread posts by circle, among the newest 100 private or own posts.'),
      oldest: z
        .record(z.string(), postId)
        .optional()
        .describe('By circle: its oldest unread post, unless older ones were not counted.'),
    }),
    errors: [],
  },
  'feed.mark-seen': {
    ...read,
    capability: 'write',
    http: 'POST /api/v1/feed/seen',
    summary: 'Notes on this node that you have looked at the feed, or on all your devices that you have looked at a circle.',
    reads: 'nothing',
    input: z.strictObject({
      circle: circleId.optional(),
      posts: z
        .array(postId)
        .min(1)
        .max(100)
        .optional()
        .describe('Only these posts were seen, and not the whole feed. Their notifications count as read.'),
      replies: z.boolean().optional().describe('The replies to `posts` were seen too.'),
    }),
    output: nothing,
    errors: ['not-found'],
  },
  'feed.mark-read': {
    ...read,
    capability: 'write',
    http: 'POST /api/v1/feed/{id}/read',
    summary: 'Notes that you have read a post’s new turns. Its author is not told.',
    reads: 'library',
    input: one.extend({ extent: postExtent.optional().describe('How far you have read. Default: to the end.') }),
    output: nothing,
    errors: ['not-found'],
  },
  'feed.set-position': {
    ...read,
    capability: 'write',
    http: 'POST /api/v1/feed/{id}/position',
    summary: 'Keeps your reading position in a post on this node, until the post is gone. Its author is not told.',
    reads: 'library',
    input: one.extend({
      index: count.nullable().describe('The index of a unit. Null forgets the position.'),
      above: above.default(0),
    }),
    output: nothing,
    errors: ['not-found'],
  },
  'feed.mute': {
    ...write,
    http: 'POST /api/v1/feed/{id}/mute',
    summary: 'Stops notifications about the replies to a post. Nobody is told.',
    reads: 'library',
    input: one,
    output: nothing,
  },
  'feed.unmute': {
    ...write,
    http: 'DELETE /api/v1/feed/{id}/mute',
    summary: 'Resumes notifications about the replies to a post.',
    reads: 'library',
    input: one,
    output: nothing,
  },
  'feed.like': {
    ...reaction,
    reads: 'library',
    http: 'POST /api/v1/feed/{id}/like',
    summary: 'Likes a post or a reply, and returns the post.',
  },
  'feed.unlike': {
    ...reaction,
    reads: 'library',
    http: 'DELETE /api/v1/feed/{id}/like',
    protective: true,
    summary: 'Takes back a like.',
  },
  'feed.reshare': {
    ...reaction,
    reads: 'library',
    http: 'POST /api/v1/feed/{id}/reshare',
    summary: 'Shows a post to your followers.',
  },
  'feed.unreshare': {
    ...reaction,
    reads: 'library',
    http: 'DELETE /api/v1/feed/{id}/reshare',
    protective: true,
    summary: 'Takes back a reshare.',
  },
  'feed.save': {
    ...read,
    capability: 'write',
    http: 'POST /api/v1/feed/{id}/save',
    summary: 'Copies a post and its files to the library with the author’s name, and returns the conversation’s id.',
    reads: 'library',
    input: one,
    output: z.object({ id: conversationId }),
    errors: ['not-found', 'storage-full', 'peer-unreachable', 'network-off'],
  },
  'feed.remove-copy': {
    ...write,
    http: 'DELETE /api/v1/feed/{id}/copy',
    protective: true,
    summary:
      'Removes your copy of someone else’s private post, with its replies. Neither an edit nor catching up brings it back.',
    reads: 'library',
    input: one,
    output: nothing,
  },
  'feed.storage': {
    ...read,
    capability: 'admin',
    http: 'GET /api/v1/received-posts',
    summary: 'Lists the space that other people’s private posts take, by circle, the largest first.',
    shows: ['timeline', 'post', 'circle'],
    input: z.strictObject({}),
    output: pageOf(receivedPosts),
    errors: [],
  },
  'feed.remove-copies': {
    ...write,
    capability: 'admin',
    http: 'POST /api/v1/received-posts/remove',
    protective: true,
    summary: 'Removes your copies of other people’s posts in a circle.',
    input: z.strictObject({
      circle: circleId.nullable().describe('Null for the posts that were shared with you directly.'),
      before: time.optional().describe('Only those that were last changed before this time.'),
    }),
    output: z.object({ removed: count }),
  },
  'retention.get': {
    ...read,
    http: 'GET /api/v1/retention',
    summary: 'Returns the limits on other people’s public posts, and how many are stored.',
    reads: 'nothing',
    shows: ['account'],
    input: z.strictObject({}),
    output: retention.extend({ stored: count }),
    errors: [],
  },
  'retention.set': {
    ...read,
    capability: 'admin',
    http: 'POST /api/v1/retention',
    summary: 'Changes the limits on other people’s public posts, and applies them at once.',
    input: z.strictObject(retention.partial().shape),
    output: retention.extend({ stored: count }),
    errors: ['profile-needed'],
  },
})
