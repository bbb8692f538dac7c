/** The feed keeps pages, counts and people in memory. None of that may outlive a change. */
import * as fc from 'fast-check'
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import type { InputOf } from '../../../node-core/bin/client/client.ts'
import type { Did } from '../../../node-core/contract/ids.ts'
import type { StoredPost } from '../../../node-core/contract/social/post.ts'
import {
  likeMessage,
  replyDeleteMessage,
  replyMessage,
  reshareMessage,
  threadMessage,
} from '../../../node-core/social/feed/messages.ts'
import { refOf } from '../../../node-core/social/feed/rules.ts'
import { blocked, following, muted } from '../../../node-core/social/people/collections.ts'
import { profileMessage } from '../../../node-core/social/people/index.ts'
import { postDelete, postPublish } from '../../../node-core/social/sharing/index.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { sized, testSeed } from '../../kit/soak.ts'
import { circleOf, feedIds, follow, publicPost, publish, receive, replyTexts, send } from '../../kit/social/feed.ts'

/** Time stands still, so nothing leaves a cache because of its age. */
let now = Date.now()
const clock = { now: () => now, monotonic: () => performance.now() }
/** Nothing is kept in memory for longer than this. */
const MAX_AGE_MS = 60_000

/** The statements on the feed's tables that `read` causes. */
async function queriesOf(node: SocialNode, read: () => Promise<unknown>): Promise<string[]> {
  await node.node.idle()
  using all = vi.spyOn(node.context.reader, 'all')
  using get = vi.spyOn(node.context.reader, 'get')
  await read()
  return [...all.mock.calls, ...get.mock.calls]
    .map(([sql]) => sql)
    .filter((sql) => /\b(record|cached|cached_group|conversation)\b/.test(sql))
}

describe('a cached feed page', async () => {
  const [ada, bo] = await Promise.all([socialNode({ handle: 'ada', clock }), socialNode({ handle: 'bo', clock })])
  beforeAll(() => follow(bo, ada))
  afterEach(() => void now++)
  afterAll(async () => {
    await Promise.all([ada.close(), bo.close()])
    expect([...ada.errors, ...bo.errors]).toEqual([])
  })

  const itemOf = async (node: SocialNode, id: string, query: InputOf<'feed.list'> = {}) =>
    (await node.call('feed.list', query)).items.find((item) => item.id === id)
  async function warm(node: SocialNode, id: string, query: InputOf<'feed.list'> = {}): Promise<void> {
    await settled(ada, bo)
    expect(await itemOf(node, id, query)).toBeDefined()
    expect(await queriesOf(node, () => itemOf(node, id, query))).toEqual([])
  }

  it('hides a person’s posts and replies right after that person is muted, except on that person’s profile', async () => {
    const id = await publish(ada, 'Hello')
    await ada.call('feed.reply', { id, text: 'And more' })
    await warm(bo, id)
    expect(await replyTexts(bo, id)).toEqual(['And more'])
    await bo.call('people.mute', { who: ada.did })
    expect(await itemOf(bo, id)).toBeUndefined()
    expect(await replyTexts(bo, id)).toEqual([])
    expect(await itemOf(bo, id, { person: ada.did })).toBeDefined()
    await bo.call('people.unmute', { who: ada.did })
    expect(await itemOf(bo, id)).toBeDefined()
  })

  it('hides a person’s posts right after that person is blocked, even on that person’s profile', async () => {
    const id = await publish(ada, 'Hello', { people: [bo.did] })
    for (const query of [{}, { person: ada.did }]) await warm(bo, id, query)
    await bo.call('people.block', { who: ada.did })
    expect([await feedIds(bo), await feedIds(bo, { person: ada.did })]).toEqual([[], []])
    await bo.call('people.unblock', { who: ada.did })
    await follow(bo, ada)
  })

  it('hides a post at the exact millisecond of the post’s expiry', async () => {
    const post = publicPost(ada.did, 'Brief', { published: now, expires: now + 1000 })
    await send(ada, bo, postPublish, post)
    await warm(bo, post.id)
    now += 999
    expect(await itemOf(bo, post.id)).toBeDefined()
    now += 1
    expect(await itemOf(bo, post.id)).toBeUndefined()
  })

  it.each(['public', 'private'])(
    'drops a post with the audience “%s” once the post is revoked, on both the author’s node and a reader’s',
    async (audience) => {
      const id = await publish(ada, 'Oops', audience === 'public' ? { public: true } : { people: [bo.did] })
      for (const node of [ada, bo]) await warm(node, id)
      await ada.call('shares.revoke', { share: id })
      expect(await itemOf(ada, id)).toBeUndefined()
      await settled(ada)
      expect(await itemOf(bo, id)).toBeUndefined()
    },
  )

  it('drops a post whose audience was narrowed to exclude the reader', async () => {
    const id = await publish(ada, 'Too wide')
    for (const node of [ada, bo]) await warm(node, id)
    await ada.call('shares.edit', { share: id, policy: { public: false, link: true } })
    expect((await itemOf(ada, id))?.audience).not.toBe('public')
    await settled(ada)
    expect(await itemOf(bo, id)).toBeUndefined()
  })

  it('drops a circle’s posts when the reader is removed from the circle', async () => {
    const circle = await circleOf(ada, 'Club', [bo])
    const id = await publish(ada, 'Members only', { circles: [circle] })
    for (const query of [{}, { circle }]) await warm(bo, id, query)
    await ada.call('circles.remove', { circle, who: bo.did })
    await settled(ada, bo)
    expect([await itemOf(bo, id), await itemOf(bo, id, { circle })]).toEqual([undefined, undefined])
  })

  it('shows a post’s new like and reshare counts, and its author’s new name, as soon as those changes arrive', async () => {
    const id = await publish(ada, 'Count me')
    await warm(bo, id)
    await send(ada, bo, threadMessage, { post: id, replies: [], deleted: [], likes: 7, reshares: 3 })
    expect(await itemOf(bo, id)).toMatchObject({ likes: 7, reshares: 3 })
    await ada.call('profile.set', { name: 'Ada L.' })
    await settled(ada)
    expect(await itemOf(bo, id)).toMatchObject({ author: { name: 'Ada L.' } })
  })

  it('hides a person’s post when a mute of that person is synced from another device', async () => {
    const id = await publish(ada, 'Hello')
    await warm(bo, id)
    const parts = [{ collection: muted.name, key: ada.did, value: true }]
    await bo.context.writer.append(bo.context.accountOf(bo.did).id, [{ type: 'social.recorded', parts }])
    expect(await itemOf(bo, id)).toBeUndefined()
    await bo.call('people.unmute', { who: ada.did })
  })

  it('is not served to another account on the same node', async () => {
    const { did } = await bo.context.host.create()
    const other = bo.client(did as Did)
    await warm(bo, await publish(bo, 'Mine'))
    expect((await other.call('feed.list', {})).items).toEqual([])
    await bo.context.host.close(did)
    await expect(other.call('feed.list', {})).rejects.toMatchObject({ code: 'unavailable' })
  })
})

describe('a node that follows Fediverse accounts', async () => {
  const node = await socialNode({ handle: 'reader', clock })
  const actor = (n: number): string => `${node.url}/users/${n}`
  const { records } = node.context
  const accepted = { state: 'accepted', follow: '' } as const
  const rename = (who: string, name: string) =>
    receive(node, who, profileMessage, { handle: 'someone', name, bio: '', updated: ++now })
  async function befriend(who: string): Promise<void> {
    await rename(who, 'Someone')
    await records(node.did).update((batch) => batch.put(following, who, accepted))
  }
  const posts: Pick<StoredPost, 'id' | 'author' | 'key'>[] = []
  async function post(author: string, fields: Partial<StoredPost> = {}, quoted?: { id: string; author: string }): Promise<void> {
    const made = publicPost(author, `Post ${posts.length} #tea`, { published: ++now, ...fields })
    if (quoted) made.content.quote = { id: quoted.id, author: quoted.author, text: 'A claim' }
    await receive(node, author, postPublish, made)
    posts.unshift(made)
  }
  async function postOwn(): Promise<void> {
    const { id } = await node.call('shares.create', { comment: `Own ${++now} #tea`, policy: { public: true } })
    posts.unshift({ id, author: node.did, key: '' })
  }
  afterAll(() => node.close())

  it('uses the same number of database queries for a feed page of 2 posts as for one of 24', async () => {
    for (let n = 0; n < 12; n++) {
      await befriend(actor(n))
      await post(actor(n), {}, posts[0])
      await node.call('feed.save', { id: posts[0]?.id ?? '' })
      await postOwn()
    }
    // The first page also finds out which collections are empty.
    await feedIds(node)
    for (const filter of [{}, { tag: 'tea' }]) {
      const counts: number[] = []
      for (const limit of [2, 24]) {
        now += MAX_AGE_MS
        counts.push((await queriesOf(node, () => node.call('feed.list', { limit, ...filter }))).length)
      }
      expect(counts[1]).toBe(counts[0])
      expect(counts[0]).toBeLessThanOrEqual(17)
    }
  })

  it('reads a feed page and a profile’s counts without a query that scans all of the account’s rows', async () => {
    now += MAX_AGE_MS
    const read = () => Promise.all([feedIds(node), feedIds(node, { tag: 'tea' }), node.call('profile.get', {})])
    for (const sql of await queriesOf(node, read)) {
      const parameters = sql.match(/\?/g)?.map(() => 1)
      const plan = await node.context.reader.all<{ detail: string }>(`EXPLAIN QUERY PLAN ${sql}`, parameters)
      expect(
        plan.filter(({ detail }) => /^SEARCH .*\(account=\?\)$|^SCAN [ckorg]\b/.test(detail)),
        sql,
      ).toEqual([])
    }
  })

  it('recounts only the liked post after a like, not the other posts on the feed page', async () => {
    await feedIds(node)
    await receive(node, actor(0), likeMessage, { post: refOf(posts[0] as StoredPost), active: true })
    const counting = (await queriesOf(node, () => feedIds(node))).filter((sql) => sql.includes('grouped = v.name'))
    // A post has three counts, padded to four, in the one tier that has any response.
    expect(counting.map((sql) => sql.match(/\(\d+, \?\)/g)?.length)).toEqual([4])
  })

  it('returns the same feed pages from its cache as from the database, after any sequence of changes', {
    timeout: sized(2, 20) * 60_000,
  }, async () => {
    type Target = (typeof posts)[number]
    const toggle = (collection: typeof muted, who: string, on: boolean) =>
      records(node.did).update((batch) => (on ? batch.put(collection, who, true) : batch.delete(collection, who)))
    const replyKey = (who: string, { id }: Target): string => `${who}/replies/${id}`
    const changes: Record<string, (who: string, target: Target, on: boolean) => Promise<unknown>> = {
      'own post': postOwn,
      'post': (who, target, on) => post(who, {}, on ? target : undefined),
      'expiring post': (who) => post(who, { expires: now + 3 * MAX_AGE_MS }),
      'edit': (_, { id, author, key }) =>
        receive(node, author, postPublish, publicPost(author, 'Edited', { id, key, revision: ++now })),
      'delete': (_, { id, author, key }) =>
        author === node.did
          ? node.call('shares.revoke', { share: id })
          : receive(node, author, postDelete, { key, revision: ++now }),
      'like': (who, target, active) => receive(node, who, likeMessage, { post: refOf(target), active }),
      'reshare': (who, target, active) => receive(node, who, reshareMessage, { post: refOf(target), active }),
      'reply': (who, target) =>
        receive(node, who, replyMessage, {
          key: replyKey(who, target),
          post: refOf(target),
          text: 'Hi',
          published: now,
          public: true,
        }),
      'delete reply': (who, target) =>
        receive(node, who, replyDeleteMessage, { post: refOf(target), key: replyKey(who, target) }),
      'own like': (_, { id }, on) => node.call(on ? 'feed.like' : 'feed.unlike', { id }),
      'own reshare': (_, { id }, on) => node.call(on ? 'feed.reshare' : 'feed.unreshare', { id }),
      'own reply': (_, { id }) => node.call('feed.reply', { id, text: 'Hello' }),
      'save': (_, { id }) => node.call('feed.save', { id }),
      'delete copy': async (_, { id }) =>
        node.call('conversations.delete', { conversation: (await node.call('feed.save', { id })).id }),
      'mute': (who, _, on) => toggle(muted, who, on),
      'block': (who, _, on) => toggle(blocked, who, on),
      'follow': (who, _, on) => (on ? befriend(who) : records(node.did).update((batch) => batch.delete(following, who))),
      'rename': (who) => rename(who, `Name ${now}`),
      'own rename': () => node.call('profile.set', { name: `Reader ${now}` }),
      'evict': (_, __, on) => node.call('retention.set', { posts: on ? 10 : 1000 }),
    }
    const queries: InputOf<'feed.list'>[] = [{ limit: 3 }, { limit: 12 }, { tag: 'tea', limit: 5 }, { person: actor(0) }]
    const read = () => Promise.all(queries.map((query) => node.call('feed.list', query)))
    const step = fc.tuple(fc.nat(2), fc.nat(3), fc.boolean())
    const names = Object.keys(changes)
    const rounds = fc.shuffledSubarray(names, { minLength: names.length })
    const order = (await fc.sample(rounds, { seed: testSeed, numRuns: sized(6, 200) })).flat()
    const steps = await fc.sample(fc.noBias(step), { seed: testSeed, numRuns: order.length })
    const effective = new Set<string>()
    let before = await read()
    for (const [n, [who, target, on]] of steps.entries()) {
      const name = order[n] ?? ''
      now++
      // Many are refused, such as a like of a deleted post.
      const changing = changes[name]?.(actor(who), posts[target] as Target, on).catch(() => {})
      // A read that overlaps the change must not be kept.
      await Promise.all([read(), changing])
      const cached = await read()
      if (JSON.stringify(cached) !== JSON.stringify(before)) effective.add(name)
      now += MAX_AGE_MS
      before = await read()
      const expired = cached.some(({ items }) => items.some(({ expires = Infinity }) => expires <= now))
      if (!expired) expect(cached, `after ${name}`).toEqual(before)
    }
    expect(effective.size).toBeGreaterThan(names.length / 2)
  })
})
