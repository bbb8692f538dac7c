/** Each activity type in both directions, against a server that requires signed requests. */
import type { ServerResponse } from 'node:http'
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { feedOf, follow, itemWith, next, relation, textsOf } from '../../kit/social/federated.ts'
import {
  ACTIVITY_JSON,
  actorOf,
  type FediverseActor,
  getJson,
  type Json,
  PUBLIC,
  STREAMS,
  startFediverse,
} from '../../kit/social/fediverse.ts'

const server = await startFediverse()
const alice = await socialNode({ handle: 'alice' })
const me = actorOf(alice)
const bob = server.actor('bob')
async function send(actor: FediverseActor, type: string, object: Json, fields?: Json): Promise<Json> {
  const activity = actor.activity(type, object, fields)
  expect(await actor.send(alice, activity)).toBe(202)
  return activity
}
async function publish(comment: string) {
  const { id } = await alice.call('shares.create', { comment, policy: { public: true } })
  return { id, note: (await next(server, 'Create')).object, thread: () => alice.call('feed.thread', { id }) }
}

beforeAll(async () => {
  await follow(alice, server, bob)
  await send(bob, 'Follow', me)
})
beforeEach(async () => {
  await settled(alice)
  server.received.length = 0
})
afterAll(async () => {
  await alice.close()
  server.close()
})

describe('interoperability', () => {
  it('signs an outgoing GET request with a keyId that matches the public key in the account’s actor document', async () => {
    const { publicKey } = await getJson(me)
    expect(server.requests.findLast(({ url }) => url === bob.id)?.headers['signature']).toContain(`keyId="${publicKey.id}"`)
  })

  it('accepts a Follow that has no `to` field and whose RSA signature names its algorithm as “hs2019”', async () => {
    const actor = server.actor('labelled')
    const activity = actor.activity('Follow', me)
    expect(await actor.send(alice, activity, { algorithm: 'hs2019' })).toBe(202)
    expect((await next(server, 'Accept')).object).toEqual({ id: activity.id, type: 'Follow', actor: actor.id, object: me })
  })

  it.each([ACTIVITY_JSON, `application/ld+json; profile="${STREAMS}"`, 'application/json'])(
    'serves the account as a Person actor for the Accept header %s',
    async (accept) => {
      const response = await fetch(me, { headers: { accept } })
      expect(response.headers.get('content-type')).toContain(ACTIVITY_JSON)
      const actor: Json = await response.json()
      expect(actor).toMatchObject({ id: me, type: 'Person', preferredUsername: 'alice' })
      expect(actor.inbox + actor.endpoints.sharedInbox).not.toContain('%')
    },
  )
})

describe('outgoing activities', () => {
  it('refuses to follow a Fediverse account when the user’s node has no public URL', async () => {
    const actor = server.actor('unanswerable')
    await alice.call('people.lookup', { who: actor.address })
    using _ = vi.spyOn(alice.delivery, 'profileUrl').mockReturnValue(undefined)
    await expect(alice.call('people.follow', { who: actor.address })).rejects.toMatchObject({ code: 'conflict' })
  })

  it('sends one Create for followers who share an inbox, then an Update on editing and a Delete on revoking the post', async () => {
    await send(server.actor('second'), 'Follow', me)
    await settled(alice)
    const { id, note } = await publish(`Ask @${bob.address} about #Tides, not \`#code\``)
    await settled(alice)
    expect(server.received.filter(({ type }) => type === 'Create')).toEqual([])
    expect(note).toMatchObject({
      type: 'Note',
      to: [PUBLIC],
      cc: [`${me}/followers`, bob.id],
      aiChatUnit: { type: 'AIChatUnit' },
    })
    expect(note.tag).toEqual([
      { type: 'Mention', name: `@${bob.address}`, href: bob.id },
      { type: 'Hashtag', name: '#Tides', href: `${alice.url}/hashtag/tides` },
    ])
    expect(note.content).toContain(`<a href="${bob.id}" class="u-url mention">`)
    await alice.call('shares.edit', { share: id, comment: 'Edited', warning: 'Spoiler' })
    expect((await next(server, 'Update')).object).toMatchObject({
      id: note.id,
      updated: expect.any(String),
      summary: 'Spoiler',
      sensitive: true,
    })
    await alice.call('shares.revoke', { share: id })
    expect((await next(server, 'Delete')).object.id).toBe(note.id)
  })

  it('sends a Like, Announce or Create for a like, reshare or reply, and an Undo or Delete when the user retracts one', async () => {
    const { object: note } = await send(bob, 'Create', bob.note('React to me'))
    const { id } = await itemWith(alice, 'React to me')
    for (const [type, method] of [
      ['Like', 'like'],
      ['Announce', 'reshare'],
    ] as const) {
      await alice.call(`feed.${method}`, { id })
      const activity = await next(server, type)
      await alice.call(`feed.un${method}`, { id })
      expect((await next(server, 'Undo')).object).toEqual({ id: activity.id, type, actor: me, object: note.id })
    }
    const reply = await alice.call('feed.reply', { id, text: 'Gladly' })
    const { object } = await next(server, 'Create')
    expect(object).toMatchObject({ inReplyTo: note.id, tag: [{ type: 'Mention', href: bob.id }] })
    expect(await getJson(object.id)).toMatchObject(object)
    await alice.call('feed.delete-reply', { id: reply.id })
    expect((await next(server, 'Delete')).object.id).toBe(object.id)
    await alice.call('reports.create', { who: bob.id, posts: [id], comment: 'Spam', forward: true })
    expect(await next(server, 'Flag')).toMatchObject({ object: [bob.id, note.id], content: 'Spam' })
  })

  it.each([
    ['public', {}],
    ['followers-only', { to: [bob.document.followers] }],
  ])('sends an Update with the same audience for each edit of a reply to a %s post', async (name, audience) => {
    await send(bob, 'Create', bob.note(`To edit, ${name}`, audience))
    const { id } = await alice.call('feed.reply', { id: (await itemWith(alice, `To edit, ${name}`)).id, text: 'First' })
    const { object } = await next(server, 'Create')
    for (const text of ['Second', 'Third']) {
      await alice.call('feed.edit-reply', { id, text })
      expect(await next(server, 'Update')).toMatchObject({
        to: object.to,
        object: { id: object.id, to: object.to, content: expect.stringContaining(text), updated: expect.any(String) },
      })
    }
    await alice.call('feed.delete-reply', { id })
    expect((await next(server, 'Delete')).object.id).toBe(object.id)
  })

  it('addresses a reply to a followers-only post to that post’s author alone, and answers 404 at the reply’s URL', async () => {
    await send(bob, 'Create', bob.note('Followers only', { to: [bob.document.followers] }))
    const { id, permissions } = await itemWith(alice, 'Followers only')
    expect(permissions.reshare).toBe(false)
    await alice.call('feed.reply', { id, text: 'Between us' })
    const { object } = await next(server, 'Create')
    expect(object).toMatchObject({ to: [bob.id], cc: [] })
    expect((await fetch(object.id)).status).toBe(404)
  })

  it('sends an Update for a profile edit, an Undo for an unfollow, a Reject for a removed follower and a Block for a block', async () => {
    await alice.call('profile.set', { bio: '1 < 2' })
    expect((await next(server, 'Update')).object).toMatchObject({ id: me, summary: '<p>1 &lt; 2</p>' })
    const actor = server.actor('passing')
    const who = actor.id
    const ours = await follow(alice, server, actor)
    await alice.call('people.unfollow', { who })
    expect((await next(server, 'Undo')).object.id).toBe(ours.id)
    const theirs = await send(actor, 'Follow', me)
    await alice.call('people.remove-follower', { who })
    expect((await next(server, 'Reject')).object.id).toBe(theirs.id)
    await alice.call('people.block', { who })
    const block = await next(server, 'Block')
    await alice.call('people.unblock', { who })
    expect((await next(server, 'Undo')).object).toMatchObject({ id: block.id, object: who })
  })
})

describe('incoming activities', () => {
  it('stores a remote post with its content warning, hashtags and images, and applies its later Update and Delete', async () => {
    const attachment = [{ type: 'Document', mediaType: 'image/png', url: `${server.origin}/chart.png`, name: 'A chart' }]
    const note = bob.note(`<p>High <b>water</b> <a href="${server.origin}/tags/sea">#<span>Sea</span></a></p>`, {
      summary: 'Floods',
      attachment,
    })
    await send(bob, 'Create', note)
    const item = await itemWith(alice, 'High **water**')
    expect(item).toMatchObject({
      tags: ['sea'],
      content: { warning: 'Floods', attachments: [{ kind: 'image', alt: 'A chart' }] },
    })
    await send(bob, 'Update', { ...note, content: 'Low water' })
    expect((await itemWith(alice, 'Low water')).id).toBe(item.id)
    await send(bob, 'Delete', note.id)
    await send(bob, 'Create', note)
    expect((await feedOf(alice)).map(({ id }) => id)).not.toContain(item.id)
  })

  it('shows a stranger’s reply, like and boost on the user’s post until the stranger’s Undo or Delete arrives', async () => {
    const { note, thread } = await publish('Respond to me')
    const actor = server.actor('reader')
    const reply = actor.note('First', { inReplyTo: note.id })
    await send(actor, 'Create', reply)
    await send(actor, 'Update', { ...reply, content: 'Second' })
    const like = await send(actor, 'Like', note.id)
    const boost = await send(actor, 'Announce', note.id, { to: PUBLIC })
    expect(await thread()).toMatchObject({ post: { likes: 1, reshares: 1 }, replies: [{ text: 'Second' }] })
    await send(actor, 'Undo', like.id)
    await send(actor, 'Undo', boost)
    await send(actor, 'Delete', { id: reply.id, type: 'Tombstone' })
    expect(await thread()).toMatchObject({ post: { likes: 0, reshares: 0 }, replies: [] })
  })

  it('shows a boosted post’s text from its origin server when the boost embeds a forged copy', async () => {
    const author = server.actor('boosted')
    await send(bob, 'Announce', { ...author.note('The original'), content: 'A forgery' }, { to: PUBLIC })
    expect(await itemWith(alice, 'The original')).toMatchObject({ author: { id: author.id }, resharedBy: { id: bob.id } })
  })

  it('renames a contact on a profile Update, and keeps a Flag about the operator from them', async () => {
    await send(bob, 'Update', { ...bob.document, name: 'Renamed' })
    expect((await alice.call('people.list', {})).items).toContainEqual(expect.objectContaining({ id: bob.id, name: 'Renamed' }))
    await send(bob, 'Flag', [me], { content: 'Off topic' })
    expect((await alice.call('reports.list', {})).items.map(({ comment }) => comment)).not.toContain('Off topic')
  })

  it('lists a Flag about a hosted account for the operator', async () => {
    const { did } = await alice.call('accounts.create', {})
    await alice.client(did).call('profile.set', { handle: 'hosted' })
    await send(bob, 'Flag', [actorOf({ url: alice.url, did })], { content: 'Spam again' })
    expect((await alice.call('reports.list', {})).items[0]).toMatchObject({ from: { id: bob.id }, comment: 'Spam again' })
  })

  it.each(['Undo', 'Block', 'Delete'])(
    'ends the follows in both directions with a remote account that sends an activity of the type %s',
    async (type) => {
      const actor = server.actor(type.toLowerCase())
      const ours = await follow(alice, server, actor)
      const theirs = await send(actor, 'Follow', me)
      const ties = async () =>
        [...(await relation(alice, 'followers')), ...(await relation(alice, 'following'))].filter((id) => id === actor.id)
      expect(await ties()).toHaveLength(2)
      if (type === 'Undo') await send(actor, 'Reject', ours)
      await send(actor, type, { Undo: theirs.id, Block: me, Delete: actor.id }[type])
      expect(await ties()).toEqual([])
    },
  )

  it('removes a remote account’s posts on its Delete, even when the account’s public key can no longer be fetched', async () => {
    const actor = server.actor('gone')
    await follow(alice, server, actor)
    await send(actor, 'Create', actor.note('Last words'))
    await alice.stop()
    server.documents.set(actor.id, (response: ServerResponse) => response.writeHead(410).end())
    await alice.start()
    expect(await textsOf(alice)).toContain('Last words')
    await send(actor, 'Delete', actor.id)
    expect(await textsOf(alice)).not.toContain('Last words')
  })
})

describe('account migration', () => {
  it('follows a moved account only when the new account lists the old one as an alias', async () => {
    const [old, moved, unrelated] = [server.actor('old'), server.actor('moved'), server.actor('unrelated')]
    await follow(alice, server, old)
    expect(await old.send(alice, old.activity('Move', old.id, { target: unrelated.id }))).toBe(403)
    moved.document.alsoKnownAs = [old.id]
    expect(await old.send(alice, old.activity('Move', unrelated.id, { target: moved.id }))).toBe(403)
    await alice.call('people.mute', { who: old.id })
    await send(old, 'Move', old.id, { target: moved.id })
    expect((await next(server, 'Follow')).object).toBe(moved.id)
    expect((await alice.call('people.list', { relation: 'muted' })).items.map(({ id }) => id)).toContain(moved.id)
  })

  it('sends followers a Move to a new actor URL with the same DID when the node’s public URL changes', async () => {
    const url = alice.url.replace('127.0.0.1', 'localhost')
    const target = actorOf({ url, did: alice.did })
    alice.delivery.setPublicUrl(url)
    expect(await next(server, 'Move')).toMatchObject({ actor: me, object: me, target })
    expect(await next(server, 'Follow')).toMatchObject({ actor: target })
    expect(await getJson(target)).toMatchObject({ id: target, alsoKnownAs: [me] })
    expect(await getJson(me)).toMatchObject({ id: me, movedTo: target })
    // As Mastodon does: follow the new actor, then unfollow the old one.
    expect(await bob.send({ url }, bob.activity('Follow', target))).toBe(202)
    expect(await next(server, 'Accept')).toMatchObject({ actor: target })
    await send(bob, 'Undo', bob.activity('Follow', me))
    expect(await relation(alice, 'followers')).toContain(bob.id)
  })
})
