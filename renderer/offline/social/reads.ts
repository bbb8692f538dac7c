/** Answers social reads from the copies. Most are a copy as it is, and the rest are worked out from a list. */
import type { z } from 'zod'
import { anonymousPosts } from '../../../node-core/contract/api/social/anonymous-posts.ts'
import { type Chat, chats } from '../../../node-core/contract/api/social/chats.ts'
import { circles } from '../../../node-core/contract/api/social/circles.ts'
import { consents } from '../../../node-core/contract/api/social/consents.ts'
import { type FeedItem, feed } from '../../../node-core/contract/api/social/feed.ts'
import { notifications } from '../../../node-core/contract/api/social/notifications.ts'
import { people } from '../../../node-core/contract/api/social/people.ts'
import { posts } from '../../../node-core/contract/api/social/posts.ts'
import { shares } from '../../../node-core/contract/api/social/shares.ts'
import type { Method, Output } from '../../../node-core/contract/method.ts'
import type { Copies } from './copies.ts'
import { relations } from './prefetch.ts'

/** Resolves to undefined if the answer is not kept. */
type Read = (input: object) => Promise<unknown>

/** `pageBefore` returns the posts of the page with which the node gave out a cursor of the feed. */
export function createSocialReads(
  get: Copies['get'],
  pageBefore: (cursor: string) => readonly string[] | undefined,
): ReadonlyMap<Method, Read> {
  const reads = new Map<Method, Read>()
  const add = <M extends Method>(method: M, read: (input: z.input<M['input']>) => Promise<Output<M> | undefined>) =>
    reads.set(method, read as Read)
  const verbatim: readonly Method[] = [
    posts['posts.open'],
    shares['shares.list'],
    chats['chats.messages'],
    circles['circles.list'],
    circles['circles.get'],
    anonymousPosts['anonymous-posts.list'],
    people['people.list'],
    people['requests.list'],
    notifications['notifications.list'],
  ]
  for (const method of verbatim) reads.set(method, (input) => get(method, input))
  // The copy is the whole thread, so it answers a request for any page.
  add(feed['feed.thread'], ({ id }) => get(feed['feed.thread'], { id }))

  /** The copy is one long page, and an open feed continues from the middle of it. */
  async function feedFrom(cursor: string | undefined): Promise<Output<(typeof feed)['feed.list']> | undefined> {
    const whole = await get(feed['feed.list'], {})
    if (!whole || cursor === undefined) return whole
    const start = whole.items.findLastIndex(({ id }) => pageBefore(cursor)?.includes(id)) + 1
    const items = whole.items.slice(start)
    return start === 0 || (items.length === 0 && whole.next) ? undefined : { ...whole, items }
  }
  add(feed['feed.list'], async ({ person, circle, tag, cursor, since, with: partner }) => {
    if (since !== undefined) return undefined
    const page = await feedFrom(cursor)
    if (page && partner) {
      const sent = (await get(shares['shares.list'], {}))?.items.filter(({ policy }) =>
        policy.people.some((one) => one === partner),
      )
      const isBetween = ({ id, author, audience }: FeedItem) =>
        audience === 'direct' && (author.id === partner || sent?.some((one) => one.id === id))
      return { items: page.items.filter(isBetween), next: null }
    }
    if (!page || !(person ?? circle ?? tag)) return page
    const matches = (post: FeedItem): boolean =>
      (!person || post.author.id === person) && (!circle || post.circle?.id === circle) && (!tag || post.tags.includes(tag))
    const items = page.items.filter(matches)
    // An empty list would claim that there are no older posts either.
    return items.length === 0 && page.next ? undefined : { items, next: null }
  })

  const chatsOf = async (requests?: true): Promise<Chat[]> => (await get(chats['chats.list'], { requests }))?.items ?? []
  const findChat = async (matches: (chat: Chat) => boolean): Promise<Chat | undefined> => {
    const found = (await chatsOf()).find(matches) ?? (await chatsOf(true)).find(matches)
    return found && { ...found, typing: [] }
  }
  add(chats['chats.list'], async (input) => {
    const page = await get(chats['chats.list'], input)
    return page && { ...page, items: page.items.map((chat) => ({ ...chat, typing: [] })) }
  })
  add(chats['chats.get'], ({ chat }) => findChat(({ id }) => id === chat))
  add(chats['chats.open'], ({ who }) => findChat(({ kind, members }) => kind === 'direct' && members[0]?.id === who))
  add(chats['chats.unread'], async () => ({
    messages: (await chatsOf()).reduce((sum, { unread, muted }) => sum + (muted ? 0 : unread), 0),
    requests: (await chatsOf(true)).length,
  }))

  add(people['people.get'], async ({ person }) => {
    const lists = await Promise.all(relations.map((relation) => get(people['people.list'], { relation })))
    return lists.flatMap((page) => page?.items ?? []).find(({ id }) => id === person) ?? get(people['people.get'], { person })
  })
  // A consent request holds an unpublished post, so only its notification is kept.
  add(consents['consents.list'], async () => ({ items: [], next: null }))
  add(shares['shares.preview'], async () => undefined)
  return reads
}
