import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { systemClock } from '../../../node-core/adapters/clock.ts'
import {
  likeMessage,
  replyDeleteMessage,
  replyMessage,
  replyStatement,
  threadMessage,
  threadRequest,
} from '../../../node-core/social/feed/messages.ts'
import { postDelete, postIdOf, postPublish } from '../../../node-core/social/sharing/index.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import {
  circleOf,
  feedIds,
  follow,
  joinCircle,
  logLength,
  noticesAbout,
  publicPost,
  publish,
  receive,
  replyTexts,
  send,
} from '../../kit/social/feed.ts'

// Carol follows Bob, and Bob follows Alice. All three are in Alice's circle.
const nodes = await Promise.all([socialNode({ handle: 'alice' }), socialNode({ handle: 'bob' }), socialNode({ handle: 'carol' })])
const [alice, bob, carol] = nodes
let circle: string
beforeAll(async () => {
  await follow(bob, alice)
  await follow(carol, bob)
  circle = await circleOf(alice, 'Friends', [bob, carol])
})
afterAll(async () => {
  await Promise.all(nodes.map((node) => node.close()))
  expect(nodes.flatMap(({ errors }) => errors)).toEqual([])
})

const itemAt = async (node: SocialNode, id: string) => (await node.call('feed.list', {})).items.find((item) => item.id === id)
const rowsOf = (node: SocialNode) => node.context.reader.get("SELECT count(*) FROM record WHERE collection LIKE 'feed.%'")
async function reply(node: SocialNode, id: string, text: string): Promise<string> {
  const written = await node.call('feed.reply', { id, text })
  await settled(...nodes)
  return written.id
}
async function signedReply(node: SocialNode, id: string, text: string) {
  const body = { key: text, post: { id, author: alice.did }, text, published: Date.now(), public: false }
  return { ...body, proof: await node.delivery.sign(node.did, replyStatement, body) }
}

describe('the feed', () => {
  it('lists own, public, circle and direct posts newest first, and filters them by author, circle or hashtag', async () => {
    const open = await publish(alice, 'Public #Tea')
    const group = await publish(alice, 'Circle #tea', { circles: [circle] })
    const own = await publish(bob, 'Own #tea')
    const direct = await publish(alice, 'Direct', { people: [bob.did] })
    const first = await bob.call('feed.list', { limit: 3 })
    expect(first.items).toMatchObject([
      { text: 'Direct', audience: 'direct' },
      { id: own, own: true },
      { circle: { name: 'Friends' } },
    ])
    expect(await feedIds(bob, { cursor: first.next ?? undefined })).toEqual([open])
    expect(await feedIds(bob, { person: alice.did })).toEqual([direct, group, open])
    expect(await feedIds(bob, { circle })).toEqual([group])
    expect(await feedIds(bob, { tag: '#TEA', person: alice.did })).toEqual([group, open])
    expect(await feedIds(carol)).toEqual([own, group])
  })

  it('ignores a post’s older revision when it arrives after the post’s deletion or after a newer edit', async () => {
    const post = publicPost(alice.did, 'old')
    await send(alice, bob, postDelete, { key: post.key, revision: 2 })
    await send(alice, bob, postPublish, post)
    expect(await itemAt(bob, post.id)).toBeUndefined()
    await send(alice, bob, postPublish, { ...post, revision: 4, content: { ...post.content, comment: 'new' } })
    await send(alice, bob, postPublish, { ...post, revision: 3 })
    await send(carol, bob, postDelete, { key: post.key, revision: 9 })
    expect((await itemAt(bob, post.id))?.text).toBe('new')
  })

  it('erases a post, its replies and its notifications on every node when the author revokes the post', async () => {
    const before = await Promise.all(nodes.map(rowsOf))
    const id = await publish(alice, 'Oops #secret', { circles: [circle] })
    await reply(bob, id, 'Seen')
    expect(await noticesAbout(carol, id)).toEqual(['share'])
    await alice.call('shares.revoke', { share: id })
    await settled(...nodes)
    expect(await Promise.all(nodes.map(rowsOf))).toEqual(before)
    for (const node of nodes) expect(await noticesAbout(node, id)).toEqual([])
  })
})

describe('threads', () => {
  it('shows a circle post’s replies and likes to all members, and removes those that are deleted or undone', async () => {
    const id = await publish(alice, 'Thoughts?', { circles: [circle] })
    await bob.call('feed.like', { id })
    await bob.call('feed.like', { id })
    const first = await reply(bob, id, 'Ask @carol')
    const second = await reply(carol, first, 'Yes')
    for (const node of nodes) expect(await itemAt(node, id)).toMatchObject({ replies: 2, likes: 1, liked: node === bob })
    expect((await bob.call('feed.thread', { id: first })).replies[1]).toMatchObject({
      parent: first,
      author: { id: carol.did },
      public: false,
    })
    expect(await Promise.all(nodes.map((node) => noticesAbout(node, id)))).toEqual([
      ['reply', 'reply', 'like'],
      ['reply', 'share'],
      ['mention', 'share'],
    ])

    await expect(carol.call('feed.delete-reply', { id: first })).rejects.toMatchObject({ code: 'forbidden' })
    await bob.call('feed.delete-reply', { id: first })
    await bob.call('feed.unlike', { id })
    await alice.call('feed.delete-reply', { id: second })
    await settled(...nodes)
    for (const node of nodes) expect(await itemAt(node, id)).toMatchObject({ replies: 0, likes: 0 })
    expect(await noticesAbout(alice, id)).toEqual([])
  })

  it('hides a circle’s thread from a non-member whom a reply mentions, until that person joins the circle', async () => {
    const small = await circleOf(alice, 'Small', [bob], true)
    const id = await publish(alice, 'Surprise party', { circles: [small] })
    await reply(bob, id, `For @${carol.address}`)
    expect(await noticesAbout(carol, id)).toEqual([])
    expect(await carol.delivery.request(carol.did, alice.did, threadRequest, { post: id, have: [] })).toBeNull()
    const intrusion = await signedReply(carol, id, 'Let me in')
    await send(carol, alice, replyMessage, intrusion)
    await joinCircle(alice, small, carol)
    await expect.poll(() => replyTexts(carol, id), { timeout: 20_000 }).toEqual([`For @${carol.address}`])
  })

  it('accepts a forwarded reply only if the post’s author forwarded it and the reply’s writer signed it for that post', async () => {
    const id = await publish(alice, 'One', { circles: [circle] })
    const { proof, ...body } = await signedReply(bob, id, 'I agree')
    const altered = Buffer.from(Buffer.from(proof).toString('latin1').replaceAll('I agree', 'I scoff'), 'latin1')
    const elsewhere = await signedReply(bob, 'a'.repeat(26), 'Elsewhere')
    const update = { post: id, deleted: [], likes: 0, reshares: 0 }
    const forgeries = [{ proof: altered }, { proof: elsewhere.proof }, { from: bob.did, time: 1, body }]
    await send(alice, carol, threadMessage, { ...update, replies: forgeries })
    await send(bob, carol, threadMessage, { ...update, replies: [{ proof }] })
    await send(bob, carol, replyMessage, { ...body, proof })
    await send(carol, alice, replyMessage, { ...body, proof })
    expect([await replyTexts(carol, id), await replyTexts(alice, id)]).toEqual([[], []])
    await send(alice, carol, threadMessage, { ...update, replies: [{ proof }] })
    expect(await replyTexts(carol, id)).toEqual(['I agree'])

    await send(bob, alice, replyDeleteMessage, body)
    await send(bob, alice, replyMessage, { ...body, proof })
    expect(await replyTexts(alice, id)).toEqual([])
  })

  it('forwards a public Fediverse reply to followers with an “unverified” mark, and does not forward a private reply', async () => {
    const id = await publish(alice, 'Hello, Fediverse')
    const actor = `${carol.url}/users/dan`
    for (const text of ['aloud', 'whispered'])
      await receive(alice, actor, replyMessage, {
        key: `${actor}/${text}`,
        post: { id, author: alice.did },
        text,
        published: Date.now(),
        public: text === 'aloud',
      })
    await settled(alice)
    expect(await replyTexts(alice, id)).toEqual(['aloud', 'whispered'])
    expect((await bob.call('feed.thread', { id })).replies).toMatchObject([{ text: 'aloud', verified: false }])
  })

  it('withholds a post’s private Fediverse replies from a circle that becomes the post’s audience later', async () => {
    const id = await publish(alice, 'Public at first')
    const actor = `${carol.url}/users/dan`
    const whisper = { key: `${actor}/secret`, post: { id, author: alice.did }, text: 'whispered', published: 1, public: false }
    await receive(alice, actor, replyMessage, whisper)
    const [received] = (await alice.call('feed.thread', { id })).replies
    await alice.call('feed.reply', { id: received?.id ?? '', text: 'whispered back' })
    await alice.call('shares.edit', { share: id, policy: { public: false, circles: [circle] } })
    await settled(alice)
    expect(await bob.delivery.request(bob.did, alice.did, threadRequest, { post: id, have: [] })).toMatchObject({ replies: [] })
  })

  it('notifies a person who is mentioned in a reply to a public post, and lets that person read the thread', async () => {
    const id = await publish(alice, 'Who knows Rust?')
    await reply(bob, id, `@${carol.address} does`)
    expect([await noticesAbout(carol, id), await replyTexts(carol, id)]).toEqual([['mention'], [`@${carol.address} does`]])
  })
})

describe('actions on a post', () => {
  it('shows a reshared post to the resharer’s followers until the reshare is undone or the post is revoked', async () => {
    const id = await publish(alice, 'Pass it on')
    for (const end of [() => bob.call('feed.unreshare', { id }), () => alice.call('shares.revoke', { share: id })]) {
      await bob.call('feed.reshare', { id })
      await settled(...nodes)
      expect(await itemAt(carol, id)).toMatchObject({ author: { id: alice.did }, resharedBy: { id: bob.did } })
      expect([(await itemAt(alice, id))?.reshares, await noticesAbout(alice, id)]).toEqual([1, ['reshare']])
      await end()
      await settled(...nodes)
      expect(await feedIds(carol, { person: alice.did })).not.toContain(id)
    }
  })

  it('shows the quoted text and its author in a quote post, and notifies the quoted author', async () => {
    const id = await publish(bob, 'So true', { public: true }, { quote: await publish(alice, 'Quotable'), rule: 'author' })
    expect(await itemAt(carol, id)).toMatchObject({ quoteAuthor: { id: alice.did }, content: { quote: { text: 'Quotable' } } })
    expect(await noticesAbout(alice, id)).toContain('quote')
  })

  it('never shows forged quote text as verified or under another person’s name', async () => {
    const original = await publish(bob, 'What Bob said')
    async function shown(id: string, author: string) {
      const post = publicPost(bob.did, 'Look')
      await send(alice, bob, postPublish, { ...post, content: { ...post.content, quote: { id, author, text: 'Invented' } } })
      const item = await itemAt(bob, postIdOf(alice.did, post.key))
      return [item?.content.quote?.text, item?.quoteVerified]
    }
    expect(await shown(original, bob.did)).toEqual(['What Bob said', true])
    expect(await shown(original, carol.did)).toEqual([undefined, undefined])
    expect(await shown('a'.repeat(26), carol.did)).toEqual(['Invented', false])
  })

  it('creates one library copy, with the full text and the author’s name, when a long post is saved twice concurrently', async () => {
    const source = await alice.call('library.capture', {
      title: 'Kettles',
      text: `${'Boil the water. '.repeat(3000)}\n\nsamovar`,
    })
    const id = await publish(alice, 'Notes', { circles: [circle] }, { items: [source.id] })
    const [saved, again] = await Promise.all([bob.call('feed.save', { id }), bob.call('feed.save', { id })])
    expect([again.id, (await itemAt(bob, id))?.saved]).toEqual([saved.id, saved.id])
    expect(JSON.stringify((await bob.call('shares.preview', { items: [saved.id] })).content)).toContain(
      'Shared by alice (@alice)',
    )
    expect((await bob.call('search.find', { q: 'samovar' })).items).toHaveLength(1)
    await bob.call('conversations.delete', { conversation: saved.id })
    expect((await itemAt(bob, id))?.saved).toBeNull()
  })

  it('refuses likes, replies, reshares and saves with “forbidden” when the post’s permissions disallow those actions', async () => {
    const permissions = { react: false, comment: false, reshare: false, save: false }
    const id = await publish(alice, 'Read only', { public: true, permissions })
    for (const method of ['feed.like', 'feed.reshare', 'feed.save'] as const)
      await expect(bob.call(method, { id })).rejects.toMatchObject({ code: 'forbidden' })
    await expect(bob.call('feed.reply', { id, text: 'No' })).rejects.toMatchObject({ code: 'forbidden' })
    await send(bob, alice, replyMessage, await signedReply(bob, id, 'No'))
    await send(bob, alice, likeMessage, { post: { id, author: alice.did }, active: true })
    expect(await itemAt(alice, id)).toMatchObject({ likes: 0, replies: 0 })
  })

  it('removes other people’s public posts, but not circle posts, once the retention limit on post count or age is exceeded', async () => {
    const kept = await feedIds(bob, { circle })
    await bob.call('retention.set', { posts: 10 })
    const before = await logLength(bob)
    const posts = Array.from({ length: 15 }, (_, n) => publicPost(alice.did, `Number ${n}`))
    for (const post of posts) await send(alice, bob, postPublish, { ...post, published: Date.now() })
    expect([(await bob.call('retention.get', {})).stored, await logLength(bob)]).toEqual([10, before])
    expect(await feedIds(bob)).toEqual(expect.arrayContaining([posts[14]?.id, ...kept]))
    await bob.call('retention.set', { posts: 1000 })
    await send(alice, bob, postPublish, publicPost(alice.did, 'Last week', { published: Date.now() - 7 * 86_400_000 }))
    expect((await bob.call('retention.set', { days: 8 })).stored).toBe(11)
    expect((await bob.call('retention.set', { days: 6 })).stored).toBe(10)
  })
})

// Last, because it moves the clock.
it('hides a received post once it expires, and erases the post after a restart, even if the author sends no deletion', async () => {
  const before = await rowsOf(bob)
  const post = publicPost(alice.did, 'Brief', { audience: 'direct', expires: Date.now() + 60_000 })
  await send(alice, bob, postPublish, post)
  expect(await feedIds(bob)).toContain(post.id)
  using _later = vi.spyOn(systemClock, 'now').mockImplementation(() => Date.now() + 61_000)
  expect(await feedIds(bob)).not.toContain(post.id)
  await expect(bob.call('feed.save', { id: post.id })).rejects.toMatchObject({ code: 'not-found' })
  await bob.stop()
  await bob.start()
  await expect.poll(() => rowsOf(bob)).toEqual(before)
})
