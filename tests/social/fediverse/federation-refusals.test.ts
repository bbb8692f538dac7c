/** What a Fediverse server's refusal or answer may change: only the thing that it is about. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { eventually, follow, itemWith, next, relation } from '../../kit/social/federated.ts'
import { actorOf, getJson, type Json, PUBLIC, startFediverse } from '../../kit/social/fediverse.ts'
import { claudeSession } from '../../kit/social/sessions.ts'

const home = mkdtempSync(join(tmpdir(), 'vivim-home-'))
const [node, server] = await Promise.all([socialNode({ handle: 'reader', home }), startFediverse()])
const author = server.actor('author')
const quotable = { interactionPolicy: { canQuote: { automaticApproval: PUBLIC } } }
const reviewed = { interactionPolicy: { canReply: { manualApproval: PUBLIC } } }
let count = 0

const answer = async (type: string, object: Json, fields = {}, from = author) =>
  expect(await from.send(node, from.activity(type, object, fields))).toBe(202)
const repliesTo = async (id: string) => (await node.call('feed.thread', { id })).replies
const share = (fields = {}) => node.call('shares.create', { comment: 'A share', policy: { public: true }, ...fields })
async function theirPost(fields = {}, html = '') {
  const note = author.note(`<p>Post ${++count} here</p>${html}`, fields)
  await answer('Create', note)
  return { note, id: (await itemWith(node, `Post ${count} here`)).id }
}
async function recover(): Promise<void> {
  server.refusals.clear()
  await eventually(async () => {
    await node.call('delivery.retry', {})
    expect((await node.call('delivery.status', {})).pending).toBe(0)
  })
}

const like = async () => node.call('feed.like', { id: (await theirPost()).id })
/** For each type of activity, an action that makes the node send one. */
const causes: Record<string, () => Promise<unknown>> = {
  Create: share,
  Update: () => node.call('profile.set', { bio: `Version ${++count}` }),
  Delete: async () =>
    node.call('feed.delete-reply', { id: (await node.call('feed.reply', { id: (await theirPost()).id, text: 'No' })).id }),
  Like: like,
  Undo: async () => node.call('feed.unlike', { id: (await like()).id }),
  Announce: async () => node.call('feed.reshare', { id: (await theirPost()).id }),
  Accept: () => answer('Follow', actorOf(node)),
  QuoteRequest: async () => share({ quote: (await theirPost(quotable)).id }),
  Reject: () => answer('QuoteRequest', `${actorOf(node)}/posts/none`, { instrument: `${author.id}/notes/1` }),
  Follow: async () => {
    await node.call('people.unfollow', { who: author.id })
    await node.call('people.follow', { who: author.id })
  },
}

beforeAll(async () => {
  await follow(node, server, author)
  await answer('Follow', actorOf(node))
  await next(server, 'Accept')
})
afterEach(async () => {
  await recover()
  server.received.length = 0
  server.refused.length = 0
})
afterAll(async () => {
  await node.close()
  server.close()
  rmSync(home, { recursive: true })
  expect(node.errors).toEqual([])
})

describe('a server that refuses one type of activity', () => {
  it.each([...Object.keys(causes).map((type) => [type, 500] as const), ['Like', 503] as const])(
    'still gets the other activities while it answers a %s with %i',
    async (type, status) => {
      const { id } = await share()
      await next(server, 'Create')
      server.refusals.set(type, status)
      await causes[type]?.()
      await eventually(() => expect(server.refused).not.toEqual([]))
      const other = type === 'Announce' ? 'Like' : 'Announce'
      await causes[other]?.()
      await next(server, other)
      await node.call('shares.revoke', { share: id })
      if (type !== 'Delete') expect((await next(server, 'Delete')).object.id).toContain(id)
      await recover()
      const late = await next(server, type)
      if (type === 'Follow') await answer('Accept', late.id)
    },
  )

  it('is never sent a like, a reply or a quote request after that was taken back', async () => {
    const { id } = await theirPost(quotable)
    server.refusals.set('QuoteRequest', 500)
    const quote = await share({ quote: id })
    await next(server, 'Create')
    server.refusals.set('Like', 500).set('Create', 500)
    await node.call('feed.like', { id })
    const reply = await node.call('feed.reply', { id, text: 'Too hasty' })
    await eventually(() => expect(new Set(server.refused.map(({ type }) => type)).size).toBe(3))
    await node.call('feed.unlike', { id })
    await node.call('feed.delete-reply', { id: reply.id })
    await node.call('shares.revoke', { share: quote.id })
    for (const type of ['Undo', 'Delete', 'Delete']) await next(server, type)
    await recover()
    expect(server.received).toEqual([])
  })

  it('never gets the text that an edit removed from a share while it was refused', async () => {
    server.refusals.set('Create', 500)
    const { id } = await share({ comment: 'First secret' })
    await eventually(() => expect(server.refused).not.toEqual([]))
    for (const comment of ['Second secret', 'Harmless']) await node.call('shares.edit', { share: id, comment })
    await recover()
    expect(server.received[0].type).toBe('Create')
    expect(new Set(server.received.map(({ object }) => object.content))).toEqual(new Set(['<p>Harmless</p>']))
  })

  it('does not show a permanently refused reply as awaiting approval', async () => {
    const { id } = await theirPost(reviewed)
    server.refusals.set('Create', 403)
    await node.call('feed.reply', { id, text: 'May I?' })
    await eventually(async () => expect(await repliesTo(id)).toMatchObject([{ delivery: { state: 'failed' } }]))
    expect((await repliesTo(id))[0]?.approval).toBeUndefined()
  })

  it('is not asked about a quote if the post publishes no rule for quotes', async () => {
    await share({ quote: (await theirPost(reviewed)).id })
    await next(server, 'Create')
    await settled(node)
    expect(server.received).toEqual([])
  })
})

describe('an Accept or a Reject', () => {
  it('decides a reply only if it comes from the person answered, and leaves the follow alone', async () => {
    const { id } = await theirPost(reviewed)
    expect(await node.call('feed.reply', { id, text: 'May I?' })).toMatchObject({ approval: 'pending' })
    const create = await next(server, 'Create')
    await answer('Reject', create.object.id, {}, server.actor('bystander'))
    expect(await repliesTo(id)).toMatchObject([{ approval: 'pending' }])
    const result = `${author.id}/approvals/1`
    await answer('Accept', create, { result })
    expect(await repliesTo(id)).toMatchObject([{ approval: 'approved' }])
    expect((await getJson(create.object.id)).approvedBy).toBe(result)
    await answer('Reject', create.object.id)
    expect(await repliesTo(id)).toMatchObject([{ approval: 'rejected' }])
    expect((await fetch(create.object.id, { headers: { accept: 'application/activity+json' } })).status).toBe(404)
    expect(await relation(node, 'following')).toEqual([author.id])
    expect((await node.call('feed.reply', { id: (await theirPost()).id, text: 'Open' })).approval).toBeUndefined()
  })

  it('takes back only the like that it rejects', async () => {
    const { id } = await theirPost()
    await node.call('feed.like', { id })
    await node.call('feed.reshare', { id })
    await answer('Reject', (await next(server, 'Announce')).id, {}, server.actor('bystander'))
    await answer('Reject', (await next(server, 'Like')).id)
    expect((await node.call('feed.thread', { id })).post).toMatchObject({ liked: false, reshared: true })
    expect(await relation(node, 'following')).toEqual([author.id])
  })

  it('changes a follow only if it names the Follow that stands', async () => {
    const other = server.actor('other')
    const earlier = await follow(node, server, other)
    await node.call('people.unfollow', { who: other.id })
    await node.call('people.follow', { who: other.id })
    const current = await next(server, 'Follow')
    for (const path of ['activities', 'posts', 'replies']) await answer('Accept', `${actorOf(node)}/${path}/unknown`, {}, other)
    expect(await relation(node, 'following')).not.toContain(other.id)
    await answer('Accept', current.id, {}, other)
    await answer('Reject', earlier, {}, other)
    expect(await relation(node, 'following')).toContain(other.id)
    await answer('Reject', current.id, {}, other)
    expect(await relation(node, 'following')).not.toContain(other.id)
  })
})

describe('a Fediverse reply', () => {
  it('keeps its latest edit when earlier versions arrive late', async () => {
    const { id, note } = await theirPost()
    const ago = (minutes: number) => new Date(Date.now() - minutes * 60_000).toISOString()
    const reply = author.note('First', { inReplyTo: note.id, published: ago(9) })
    await answer('Update', { ...reply, content: 'Third', updated: ago(3) })
    await answer('Update', { ...reply, content: 'Second', updated: ago(6) })
    await answer('Create', reply)
    expect(await repliesTo(id)).toMatchObject([{ text: 'Third' }])
    await answer('Update', { ...reply, content: 'Fourth', updated: ago(1) })
    expect(await repliesTo(id)).toMatchObject([{ text: 'Fourth' }])
  })

  it('cannot be answered or liked against its own policy', async () => {
    const { id, note } = await theirPost()
    const [closed, followers] = [{ always: author.id }, { always: author.document.followers }]
    for (const rule of [closed, followers])
      await answer('Create', author.note('A reply', { inReplyTo: note.id, interactionPolicy: { canReply: rule, canLike: rule } }))
    const [first = '', second = ''] = (await repliesTo(id)).map((reply) => reply.id)
    await expect(node.call('feed.reply', { id: first, text: 'But' })).rejects.toMatchObject({ code: 'forbidden' })
    await expect(node.call('feed.like', { id: first })).rejects.toMatchObject({ code: 'forbidden' })
    expect(await node.call('feed.reply', { id: second, text: 'Yes' })).toMatchObject({ parent: second })
  })
})

describe('an own reply', () => {
  it('quotes a passage of a Fediverse post', async () => {
    const { id } = await theirPost({}, '<p>Use <b>two</b> eggs &amp; Vec&lt;T&gt; today</p>')
    await node.call('feed.reply', { id, text: 'Why?', quote: 'two eggs & Vec<T>' })
    expect((await next(server, 'Create')).object.content).toMatch(/<blockquote>\s*<p>two eggs &amp; Vec&lt;T&gt;<.*Why\?/s)
    await expect(node.call('feed.reply', { id, text: 'Why?', quote: 'three eggs' })).rejects.toMatchObject({
      code: 'bad-request',
    })
  })

  it('arrives with the passage of the share that it quotes and its warning, and loses that passage when it is redacted', async () => {
    const session = claudeSession(home)
    session.turn('Why are there tides?', 'The moon pulls the water.')
    const { id } = await share({ items: [await session.importInto(node)], warning: 'Spoilers' })
    await next(server, 'Create')
    await node.call('feed.reply', { id, text: 'The sun too', quote: 'moon pulls' })
    const { object } = await next(server, 'Create')
    expect(object.content).toMatch(/<blockquote>\s*<p>moon pulls<.*The sun too/s)
    expect(object.summary).toBe('Spoilers')
    await node.call('shares.edit', { share: id, redact: ['moon'] })
    const updates = [await next(server, 'Update'), await next(server, 'Update')]
    expect(updates.find((one) => one.object.id === object.id).object.content).toBe('<p>The sun too</p>')
  })

  it('is deleted from other servers with its share, also for a former follower', async () => {
    const { id } = await share()
    await next(server, 'Create')
    await node.call('feed.reply', { id, text: 'One more thing' })
    const { object } = await next(server, 'Create')
    await node.call('people.remove-follower', { who: author.id })
    await node.call('shares.revoke', { share: id })
    await eventually(() => expect(server.received.map((one) => `${one.type} ${one.object.id}`)).toContain(`Delete ${object.id}`))
  })
})
