/** `vivim feed`, `reply`, `like`, `reshare`, `save` and `notifications`. */

import type { FeedItem, Reply } from '../../../contract/api/social/feed.ts'
import type { Notification } from '../../../contract/api/social/notifications.ts'
import { didPattern } from '../../../contract/ids.ts'
import { textOf } from '../../../contract/social/post.ts'
import { command } from '../../cli/arguments.ts'
import { bytes, formatDateTime, number, oneLine, pluralize, truncate } from '../../cli/format.ts'
import { findCircle, indented, nameOf, pageLines, pageOptions, printResult, readPages } from '../../cli/social.ts'
import { textUpTo, validators } from '../../cli/values/validators.ts'

const counts = ({ replies, likes, reshares }: FeedItem): string =>
  [pluralize(replies, 'reply', 'replies'), pluralize(likes, 'like'), pluralize(reshares, 'reshare')].join(', ')

function postLines(item: FeedItem, text: string): string[] {
  const { id, author, circle, audience, published, resharedBy, quoteAuthor, content } = item
  return [
    `${id}  ${nameOf(author)}  ${circle ? `circle ${oneLine(circle.name)}` : item.followersOnly ? 'followers' : audience}  ${formatDateTime(published)}`,
    ...(item.unread ? [item.unread.messages ? pluralize(item.unread.messages, 'new message') : 'new messages'] : []),
    ...(item.pinned ? ['Pinned'] : []),
    ...(resharedBy ? [`Reshared by ${nameOf(resharedBy)}`] : []),
    ...(content.warning ? [`Content warning: ${oneLine(content.warning)}`] : []),
    ...indented(text),
    ...(quoteAuthor
      ? [`Quoting ${nameOf(quoteAuthor)}${item.quoteVerified ? '' : ' (unverified)'}: ${oneLine(content.quote?.text ?? '')}`]
      : []),
    ...(item.outcome ? [`Outcome, by ${nameOf(item.outcome.author)}: ${oneLine(item.outcome.text)}`] : []),
    counts(item),
    '',
  ]
}

function excerptOf({ id, limited, content, text }: FeedItem): string {
  if (limited) return `“vivim feed show ${id}” uses one of this post’s limited views.`
  return content.warning ? `“vivim feed show ${id}” shows it.` : truncate(text, 600)
}

/** `amongPublic`: the post is public, so a reply that is not needs a label. */
function replyLines(
  { id, author, parent, published, text, passage, verified, public: isPublic, likes, approval, edited, outcome }: Reply,
  amongPublic = false,
): string[] {
  const facts = [
    outcome && '(outcome)',
    edited && '(edited)',
    parent && `answers ${parent}`,
    likes && pluralize(likes, 'like'),
    amongPublic && !isPublic && '(private)',
    approval === 'pending' && '(awaiting approval)',
    approval === 'rejected' && '(rejected by the author)',
    !verified && '(unverified)',
  ]
  const quoted =
    passage === undefined ? [] : indented((passage?.text ?? '[The quoted passage was changed or removed.]').replace(/^/gm, '> '))
  return [[id, nameOf(author), formatDateTime(published), ...facts].filter(Boolean).join('  '), ...quoted, ...indented(text)]
}

const list = command({
  name: 'feed',
  summary: 'lists your posts, posts shared with you and posts of people you follow',
  options: {
    person: { type: 'string', value: 'WHO', takes: textUpTo(8192), summary: 'only this person’s posts' },
    circle: { type: 'string', value: 'CIRCLE', takes: validators.name, summary: 'only posts in this circle' },
    tag: { type: 'string', value: 'TAG', takes: validators.tag, summary: 'only posts with this hashtag' },
    ...pageOptions,
  },
  examples: [
    ['feed', 'the newest 20'],
    ['feed --tag python', 'by hashtag'],
  ],
  run: ({ values, context }) =>
    printResult(
      context,
      async (node, signal) => {
        const who = values.person
        const person = who && !didPattern.test(who) ? (await node.call('people.lookup', { who }, signal)).id : who
        const circle = values.circle && (await findCircle(node, values.circle, signal))
        return await readPages(values, (page) => node.call('feed.list', { person, circle, tag: values.tag, ...page }, signal))
      },
      pageLines('No posts. “vivim follow WHO” follows someone.', (item: FeedItem) => postLines(item, excerptOf(item))),
    ),
})

const byId = (name: string, summary: string) =>
  ({
    name,
    summary,
    words: 'ID',
    least: 1,
    examples: [[`${name} ID`, 'by an id from “vivim feed” or “vivim feed show”']],
  }) as const

const show = command({
  ...byId('feed show', 'shows a whole post and its replies'),
  run: ({ words: [id = ''], context }) =>
    printResult(
      context,
      async (node, signal) => {
        const { post, replies } = await node.call('feed.thread', { id }, signal)
        const content = post.truncated || post.limited ? await node.call('posts.open', { post: post.id }, signal) : post.content
        if (post.unread) await node.call('feed.mark-read', { id: post.id, extent: post.extent }, signal)
        return { post: { ...post, content, text: textOf(content), truncated: false }, replies }
      },
      ({ post, replies }) => [
        ...postLines({ ...post, outcome: undefined }, post.text),
        ...replies
          .toSorted((a, b) => Number(b.outcome ?? false) - Number(a.outcome ?? false))
          .flatMap((one) => replyLines(one, post.audience === 'public')),
      ],
    ),
})

const amount = (summary: string) => ({ type: 'string', value: 'N', takes: validators.amount, summary }) as const
const retention = command({
  name: 'feed retention',
  summary: 'shows or sets the limits on other people’s public posts',
  options: { days: amount('maximum age'), posts: amount('maximum number'), megabytes: amount('maximum size') },
  examples: [['feed retention --days 30', 'deletes older ones, now and from now on']],
  run({ values, context }) {
    const given = Object.entries(values).flatMap(([name, value]) => (value ? [[name, value] as const] : []))
    return printResult(
      context,
      (node, signal) =>
        given.length > 0 ? node.call('retention.set', Object.fromEntries(given), signal) : node.call('retention.get', {}, signal),
      ({ stored, posts, days, megabytes }) =>
        `${number(stored)} of at most ${pluralize(posts, 'post')} stored, for up to ${pluralize(days, 'day')} and ${number(megabytes)} MB.`,
    )
  },
})

const storage = command({
  name: 'feed storage',
  summary: 'shows the space that other people’s private posts take, by circle',
  options: {},
  examples: [['feed storage', 'the largest first']],
  run: ({ context }) =>
    printResult(
      context,
      (node, signal) => node.call('feed.storage', {}, signal),
      ({ items }) =>
        items.length === 0
          ? 'You hold no private posts of other people.'
          : items.map(
              (one) => `${oneLine(one.circle?.name ?? 'Shared directly')}: ${pluralize(one.posts, 'post')}, ${bytes(one.bytes)}`,
            ),
    ),
})

const remove = command({
  name: 'feed remove',
  summary: 'removes your copy of someone else’s private post; this cannot be undone',
  words: 'ID',
  least: 1,
  options: {},
  examples: [['feed remove ID', 'by an id from “vivim feed”']],
  run: ({ words: [id = ''], context }) =>
    printResult(
      context,
      (node, signal) => node.call('feed.remove-copy', { id }, signal),
      () => 'Your copy is removed.',
    ),
})

const reply = command({
  name: 'reply',
  summary: 'replies to a post or a reply; the post’s audience sees it',
  words: 'ID TEXT',
  least: 2,
  options: { quote: { type: 'string', value: 'PASSAGE', takes: textUpTo(5000), summary: 'replies to this passage of the post' } },
  examples: [
    ['reply ID "That fixed it, thanks"', 'by an id from “vivim feed”'],
    ['reply ID "Why 3?" --quote "retries = 3"', 'to a line of code'],
  ],
  run: ({ words: [id = '', text = ''], values: { quote }, context }) =>
    printResult(
      context,
      (node, signal) => node.call('feed.reply', { id, text, quote }, signal),
      (sent) => replyLines(sent),
    ),
})

const editReply = command({
  name: 'reply edit',
  summary: 'replaces the text of your reply',
  words: 'ID TEXT',
  least: 2,
  options: {},
  examples: [['reply edit ID "Three retries, not five"', 'by an id from “vivim feed show”']],
  run: ({ words: [id = '', text = ''], context }) =>
    printResult(
      context,
      (node, signal) => node.call('feed.edit-reply', { id, text }, signal),
      (edited) => replyLines(edited),
    ),
})

const pinReply = command({
  ...byId('reply pin', 'pins a reply as the outcome of your post'),
  options: { undo: { type: 'boolean', summary: 'unpins it' } },
  run: ({ values, words: [id = ''], context }) =>
    printResult(
      context,
      (node, signal) => node.call(values.undo ? 'feed.unpin-reply' : 'feed.pin-reply', { id }, signal),
      (changed) => (changed.outcome ? replyLines(changed) : 'This reply is not the outcome now.'),
    ),
})

const deleteReply = command({
  ...byId('reply delete', 'deletes your reply, or a reply to your post'),
  run: ({ words: [id = ''], context }) =>
    printResult(
      context,
      (node, signal) => node.call('feed.delete-reply', { id }, signal),
      () => 'Deleted.',
    ),
})

const reaction = (name: 'like' | 'reshare', summary: string) =>
  command({
    ...byId(name, summary),
    options: { undo: { type: 'boolean', summary: 'takes it back' } },
    run: ({ values, words: [id = ''], context }) =>
      printResult(
        context,
        (node, signal) => node.call(values.undo ? (`feed.un${name}` as const) : (`feed.${name}` as const), { id }, signal),
        (item) => (item.id === id ? counts(item) : values.undo ? 'Took back your like.' : 'Liked the reply.'),
      ),
  })

const save = command({
  ...byId('save', 'copies a post to your library, with its author’s name'),
  run: ({ words: [id = ''], context }) =>
    printResult(
      context,
      (node, signal) => node.call('feed.save', { id }, signal),
      (saved) => `Saved. “vivim show ${saved.id}” shows it.`,
    ),
})

const notificationLine = ({ read, time, kind, from, subject, text, circle, posts }: Notification): string =>
  [
    read ? ' ' : '*',
    formatDateTime(time),
    kind,
    kind === 'guest-reply' ? `“${oneLine(from.name)}”` : nameOf(from),
    oneLine(subject ?? ''),
    oneLine(text),
    circle && `(${posts ? `${posts} posts ` : ''}in ${oneLine(circle.name)})`,
  ]
    .filter(Boolean)
    .join('  ')

const notifications = command({
  name: 'notifications',
  summary: 'lists notifications; unread ones have a star',
  options: { read: { type: 'boolean', summary: 'also marks them as read' }, ...pageOptions },
  examples: [['notifications --read', 'shows them and clears the unread count']],
  run: ({ values, context }) =>
    printResult(
      context,
      async (node, signal) => {
        const found = await readPages(values, (page) => node.call('notifications.list', page, signal))
        const { unread } = values.read
          ? await node.call('notifications.read', { until: found.items[0]?.time ?? 0 }, signal)
          : await node.call('notifications.list', { limit: 1 }, signal)
        return { ...found, unread }
      },
      pageLines('No notifications.', notificationLine),
    ),
})

export const feedCommands = [
  list,
  show,
  retention,
  storage,
  remove,
  reply,
  editReply,
  pinReply,
  deleteReply,
  reaction('like', 'likes a post or a reply'),
  reaction('reshare', 'shows a post to your followers'),
  save,
  notifications,
]
