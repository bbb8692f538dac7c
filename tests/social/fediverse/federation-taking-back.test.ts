/** Edits, revocations and deletions between a node and the Fediverse, when they are not the author's plain Delete. */
import { randomBytes } from 'node:crypto'
import type { ServerResponse } from 'node:http'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { newPhrase } from '../../../node-core/crypto/phrase.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { eventually, feedOf, follow, itemWith, next, relation, textsOf } from '../../kit/social/federated.ts'
import { ACTIVITY_JSON, actorOf, getJson, type Json, PUBLIC, signedHeaders, startFediverse } from '../../kit/social/fediverse.ts'

const [node, home, away] = await Promise.all([socialNode({ handle: 'reader' }), startFediverse(), startFediverse()])
const [author, colleague, group, stranger] = [
  home.actor('author'),
  home.actor('colleague'),
  home.actor('group'),
  away.actor('stranger'),
]
group.document.type = 'Group'
const gone = (response: ServerResponse) => response.writeHead(410).end()
const later = (minutes: number) => new Date(Date.now() - (60 - minutes) * 60_000).toISOString()
const announce = (activity: Json) => group.send(node, group.activity('Announce', activity, { to: PUBLIC }))
const repliesTo = async (text: string) => (await node.call('feed.thread', { id: (await itemWith(node, text)).id })).replies

async function share(from: Pick<SocialNode, 'call' | 'url' | 'did'>, comment: string, fields = {}) {
  const { id } = await from.call('shares.create', { comment, policy: { public: true }, ...fields })
  return { id, url: `${actorOf(from)}/posts/${id}` }
}

beforeAll(async () => {
  for (const actor of [author, colleague, group]) await follow(node, home, actor)
})
afterAll(async () => {
  await node.close()
  home.close()
  away.close()
  expect(node.errors).toEqual([])
})

describe('a removal by someone other than the author', () => {
  it('counts from the post’s own server only once that server no longer has the post', async () => {
    const note = author.note('Against the rules')
    await author.send(node, author.activity('Create', note))
    const admin = home.actor('admin')
    expect(await admin.send(node, admin.activity('Delete', note.id))).toBe(403)
    home.documents.set(note.id, gone)
    expect(await stranger.send(node, stranger.activity('Delete', note.id))).toBe(403)
    expect(await textsOf(node)).toContain('Against the rules')
    expect(await admin.send(node, admin.activity('Delete', note.id))).toBe(202)
    expect(await textsOf(node)).not.toContain('Against the rules')
  })

  it('counts from a group’s moderator for what the group brought, and can be undone', async () => {
    const removal = (note: Json) => home.actor('moderator').activity('Delete', note.id)
    const [page, own] = [stranger.note('Cheap pills'), author.note('Followed directly')]
    const comment = stranger.note('More pills', { inReplyTo: page.id })
    await author.send(node, author.activity('Create', own))
    for (const note of [page, comment]) await announce(stranger.activity('Create', note))
    expect(await repliesTo('Cheap pills')).toHaveLength(1)
    await announce(removal(comment))
    expect(await repliesTo('Cheap pills')).toEqual([])
    for (const note of [page, own]) await announce(removal(note))
    expect(await textsOf(node)).toEqual(['Followed directly'])
    await announce(home.actor('moderator').activity('Undo', removal(page)))
    const edited = { ...comment, updated: later(60) }
    away.documents.set(comment.id, edited)
    await announce(stranger.activity('Create', edited))
    expect(await repliesTo('Cheap pills')).toEqual([])
    await announce(home.actor('moderator').activity('Undo', removal(comment)))
    expect(await repliesTo('Cheap pills')).toMatchObject([{ text: 'More pills' }])
    expect(await textsOf(node)).not.toContain('More pills')
  })

  it.each(['Delete', 'Remove'])('counts as the group’s own %s, unless that only unpins the post', async (type) => {
    const page = stranger.note('Off topic')
    await announce(stranger.activity('Create', page))
    await group.send(node, group.activity(type, page.id, { target: `${group.id}/featured` }))
    await author.send(node, author.activity(type, page.id))
    expect(await textsOf(node)).toContain('Off topic')
    await group.send(node, group.activity(type, page.id))
    expect(await textsOf(node)).not.toContain('Off topic')
  })

  it('counts for a whole account only once its server answers 410', async () => {
    const banned = home.actor('banned')
    await follow(node, home, banned)
    await banned.send(node, banned.activity('Create', banned.note('Before the ban')))
    expect(await colleague.send(node, colleague.activity('Delete', banned.id))).toBe(403)
    expect(await textsOf(node)).toContain('Before the ban')
    home.documents.set(banned.id, gone)
    await colleague.send(node, colleague.activity('Delete', banned.id))
    expect(await textsOf(node)).not.toContain('Before the ban')
  })

  it('is accepted for a stored post when an account that nobody follows forwards it', async () => {
    const note = stranger.note('Boosted twice')
    await author.send(node, author.activity('Announce', note.id, { to: PUBLIC }))
    const booster = home.actor('booster')
    expect(await booster.send(node, stranger.activity('Delete', `${note.id}-unknown`))).toBe(401)
    expect(await booster.send(node, stranger.activity('Delete', note.id))).toBe(202)
    expect(await textsOf(node)).toContain('Boosted twice')
    away.documents.set(note.id, gone)
    expect(await booster.send(node, stranger.activity('Delete', note.id))).toBe(202)
    expect(await textsOf(node)).not.toContain('Boosted twice')
  })
})

it('keeps one post when its author changes, and only if its origin names the new author', async () => {
  const first = author.note('Bees, draft', { published: later(0) })
  await author.send(node, author.activity('Create', first))
  const second = { ...first, attributedTo: colleague.id, content: 'Bees, final', updated: later(1) }
  const bees = async () => (await textsOf(node)).filter((text) => text.startsWith('Bees'))
  expect(await colleague.send(node, colleague.activity('Create', second))).toBe(403)
  expect(await bees()).toEqual(['Bees, draft'])
  home.documents.set(first.id, second)
  await colleague.send(node, colleague.activity('Create', second))
  expect(await bees()).toEqual(['Bees, final'])
})

it('shows a deleted post again only if its origin serves a later version, and removes it again under the same activity ids', async () => {
  const note = author.note('Jelly 1', { published: later(0) })
  const [create, remove] = [author.activity('Create', note), author.activity('Delete', note.id)]
  const jellies = async () => (await textsOf(node)).filter((text) => text.startsWith('Jelly'))
  await author.send(node, create)
  home.documents.set(note.id, gone)
  await author.send(node, remove)
  const again = { ...note, content: 'Jelly 2', updated: later(1) }
  await author.send(node, author.activity('Update', again))
  expect(await jellies()).toEqual([])
  home.documents.set(note.id, again)
  await author.send(node, { ...create, object: again })
  await author.send(node, remove)
  expect(await jellies()).toEqual(['Jelly 2'])
  home.documents.set(note.id, gone)
  await author.send(node, remove)
  expect(await jellies()).toEqual([])
})

it.each(['Undo', 'Delete'])('removes a post when only its author sends %s of its Create, and refuses a replay', async (type) => {
  const text = `Taken back by ${type}`
  const create = author.activity('Create', author.note(text))
  await author.send(node, create)
  for (const other of [stranger, colleague])
    expect(await other.send(node, other.activity(type, other.activity('Create', create.object)))).toBe(403)
  expect(await textsOf(node)).toContain(text)
  expect(await author.send(node, author.activity(type, create))).toBe(202)
  expect(await author.send(node, create)).toBe(202)
  expect(await textsOf(node)).not.toContain(text)
})

it('takes an edit by someone else on the post’s server from the origin, and an edit to a Tombstone as a deletion', async () => {
  const note = author.note('With a typo', { published: later(0) })
  await author.send(node, author.activity('Create', note))
  const edit = { ...note, content: 'Altered', updated: later(1) }
  expect(await colleague.send(node, colleague.activity('Update', edit))).toBe(403)
  home.documents.set(note.id, { ...edit, content: 'Proofread' })
  expect(await stranger.send(node, stranger.activity('Update', edit))).toBe(403)
  await colleague.send(node, colleague.activity('Update', edit))
  expect((await itemWith(node, 'Proofread')).author.id).toBe(author.id)
  await author.send(node, author.activity('Update', { id: note.id, type: 'Tombstone' }))
  expect(await textsOf(node)).not.toContain('Proofread')
})

it('keeps one copy of a group’s post and of its comment when they pass to an author whom nobody follows', async () => {
  const heir = away.actor('heir')
  const page = stranger.note('Handed over', { published: later(0) })
  for (const note of [page, stranger.note('Also handed over', { published: later(0), inReplyTo: page.id })]) {
    await announce(stranger.activity('Create', note))
    away.documents.set(note.id, { ...note, attributedTo: heir.id, updated: later(1) })
    await announce(heir.activity('Update', note.id))
  }
  expect((await feedOf(node)).filter(({ text }) => text === 'Handed over')).toMatchObject([{ author: { id: heir.id } }])
  expect(await repliesTo('Handed over')).toMatchObject([{ author: { id: heir.id } }])
})

it.each([
  ['directly', home, author, (activity: Json) => author.send(node, activity)],
  ['through a group', away, stranger, announce],
])(
  'restores a post each time that its author undoes the deletion %s, if the origin serves it',
  async (how, server, writer, send) => {
    const note = writer.note(`Restored ${how}`)
    await send(writer.activity('Create', note))
    for (let round = 0; round < 2; round++) {
      const deletion = writer.activity('Delete', note.id)
      server.documents.set(note.id, gone)
      await send(deletion)
      await send(writer.activity('Undo', deletion))
      expect(await textsOf(node)).not.toContain(note.content)
      server.documents.set(note.id, note)
      await send(writer.activity('Undo', deletion))
      expect(await textsOf(node)).toContain(note.content)
    }
  },
)

it('shows a reply again that its writer deleted and republished, but not one that the user removed', async () => {
  const reply = stranger.note('Second thoughts', { published: later(0), inReplyTo: (await share(node, 'Think twice')).url })
  async function republish(minutes: number) {
    await stranger.send(node, stranger.activity('Delete', reply.id))
    away.documents.set(reply.id, { ...reply, updated: later(minutes) })
    await stranger.send(node, stranger.activity('Create', away.documents.get(reply.id)))
    return await repliesTo('Think twice')
  }
  await stranger.send(node, stranger.activity('Create', reply))
  const replies = await republish(1)
  expect(replies).toHaveLength(1)
  await node.call('feed.delete-reply', { id: replies[0]?.id ?? '' })
  await republish(60)
  await stranger.send(node, stranger.activity('Undo', stranger.activity('Delete', reply.id)))
  expect(await repliesTo('Think twice')).toEqual([])
})

describe('a revocation', () => {
  it.each(['reply', 'like', 'fetch'])('reaches a server that does not follow, after its %s', async (how) => {
    const { id, url } = await share(node, `Read by ${how}`)
    if (how === 'fetch')
      await fetch(url, { headers: { accept: ACTIVITY_JSON, ...signedHeaders(url, undefined, stranger.signing) } })
    else if (how === 'like') await stranger.send(node, stranger.activity('Like', url))
    else await stranger.send(node, stranger.activity('Create', stranger.note('Seen', { inReplyTo: url })))
    await settled(node)
    await node.call('shares.revoke', { share: id })
    expect((await next(away, 'Delete')).object.id).toBe(url)
  })

  it('is not sent to an account that a forged fetch named', async () => {
    const { id, url } = await share(node, 'Read by nobody')
    const forged = signedHeaders(url, undefined, { ...stranger.signing, key: author.signing.key })
    expect((await fetch(url, { headers: { accept: ACTIVITY_JSON, ...forged } })).status).toBe(200)
    await settled(node)
    await node.call('shares.revoke', { share: id })
    await settled(node)
    expect(away.received).toEqual([])
  })
})

it('after an address change, names earlier posts and likes by the ids that were sent, and keeps a removed follower out', async () => {
  await using mover = await socialNode({ handle: 'mover' })
  const before = actorOf(mover)
  const [loyal, removed] = [away.actor('loyal'), away.actor('removed')]
  for (const actor of [loyal, removed]) await actor.send(mover, actor.activity('Follow', before))
  await mover.call('people.remove-follower', { who: removed.id })
  const { id, url } = await share(mover, 'Before the move')
  const note = loyal.note('Liked early', { cc: before })
  await loyal.send(mover, loyal.activity('Create', note))
  const liked = (await itemWith(mover, 'Liked early')).id
  await mover.call('feed.like', { id: liked })
  await settled(mover)
  away.received.length = 0

  const moved = { url: mover.url.replace('127.0.0.1', 'localhost'), did: mover.did }
  mover.delivery.setPublicUrl(moved.url)
  await next(away, 'Move')
  for (const actor of [loyal, removed]) await actor.send(moved, actor.activity('Follow', actorOf(moved)))
  expect(await relation(mover, 'followers')).toEqual([loyal.id])
  expect((await getJson(url)).id).toBe(url)

  await mover.call('feed.reply', { id, text: 'An addition' })
  expect(await next(away, 'Create')).toMatchObject({ actor: actorOf(moved), object: { inReplyTo: url } })
  await mover.call('shares.edit', { share: id, comment: 'After the move' })
  expect(await next(away, 'Update')).toMatchObject({ actor: before, object: { id: url, attributedTo: before } })
  await mover.call('feed.unlike', { id: liked })
  expect(await next(away, 'Undo')).toMatchObject({ actor: before, object: { actor: before } })

  away.documents.set(`${away.origin}/inbox`, (response: ServerResponse) => response.writeHead(401).end())
  await mover.call('shares.revoke', { share: id })
  await eventually(async () =>
    expect((await mover.call('delivery.status', {})).items).toMatchObject(
      ['feed.reply-delete', 'post.delete'].map((type) => ({ type, error: 'peer-failed' })),
    ),
  )
  expect((await mover.call('shares.get', { share: id })).notTold).toMatchObject({ people: [{ id: loyal.id }] })
  away.documents.delete(`${away.origin}/inbox`)
  const deletions = [await next(away, 'Delete'), await next(away, 'Delete')]
  expect(deletions.find(({ object }) => object.id === url)).toMatchObject({ actor: before })
  await settled(mover)
  expect(away.received.splice(0).map(({ type }) => type)).toEqual(expect.not.arrayContaining(['Update', 'Delete']))
})

it('tells Fediverse followers and VIVIM contacts before a hosted account is deleted, and then answers 410', async () => {
  await using host = await socialNode({ handle: 'operator' })
  const { code } = await host.call('hosting.create-invite', {})
  const { did } = await host.call('hosting.sign-up', { code, phrase: newPhrase(randomBytes) })
  const user = { call: host.client(did).call, url: host.url, did }
  await user.call('profile.set', { handle: 'leaver' })
  await stranger.send(host, stranger.activity('Follow', actorOf(user)))
  await node.call('people.follow', { who: `leaver@${host.host}` })
  const { url } = await share(user, 'Soon gone')
  await itemWith(node, 'Soon gone')
  await user.call('people.follow', { who: `reader@${node.host}` })
  await settled(host, node)
  const answered = await share(node, 'Answered by a leaver')
  await settled(host, node)
  await user.call('feed.reply', { id: answered.id, text: 'Goodbye' })
  await settled(host, node)
  expect(await repliesTo('Answered by a leaver')).toHaveLength(1)

  expect(await host.call('hosting.delete', { did })).toEqual({ deleted: true })
  const deleted = away.received.splice(0).flatMap(({ type, object }) => (type === 'Delete' ? [object.id ?? object] : []))
  expect(deleted.sort()).toEqual([actorOf(user), url])
  expect((await feedOf(node)).map(({ author }) => author.id)).not.toContain(did)
  expect(await relation(node, 'following')).not.toContain(did)
  expect(await repliesTo('Answered by a leaver')).toEqual([])
  for (const address of [actorOf(user), url]) expect((await fetch(address)).status).toBe(410)
  expect(host.errors).toEqual([])
})

it('withdraws a deleted account’s private post from a friend who comes back six weeks later', async () => {
  let ahead = 0
  const clock = { now: () => Date.now() + ahead, monotonic: () => performance.now() + ahead }
  await using host = await socialNode({ handle: 'operator', clock })
  await using friend = await socialNode({ handle: 'friend', clock })
  const { code } = await host.call('hosting.create-invite', {})
  const { did } = await host.call('hosting.sign-up', { code, phrase: newPhrase(randomBytes) })
  const { call } = host.client(did)
  await call('profile.set', { handle: 'leaver' })
  await friend.call('people.follow', { who: `leaver@${host.host}` })
  await settled(host, friend)
  await call('shares.create', { comment: 'For you only', policy: { people: [friend.did] } })
  await itemWith(friend, 'For you only')
  await friend.stop()
  expect(await host.call('hosting.delete', { did })).toEqual({ deleted: true })
  await host.stop()

  ahead = 42 * 86_400_000
  await friend.start()
  expect(await feedOf(friend)).toHaveLength(1)
  await host.start()
  await eventually(async () => expect(await feedOf(friend)).toEqual([]))
  await eventually(async () => expect(await host.context.reader.all('SELECT name FROM farewell')).toEqual([]))
  expect(host.errors).toEqual([])
}, 60_000)

it('answers 503 while a sender’s actor is unavailable, and accepts the retry', async () => {
  const actor = away.actor('flaky')
  const activity = actor.activity('Like', (await share(node, 'Liked in an outage')).url)
  away.documents.set(actor.id, (response: ServerResponse) => response.writeHead(503).end())
  expect(await actor.send(node, activity)).toBe(503)
  away.documents.set(actor.id, actor.document)
  expect(await actor.send(node, activity)).toBe(202)
})

describe('threads on other servers', () => {
  it('get a share’s public replies from its collection and by forwarding, and never a private one', async () => {
    await author.send(node, author.activity('Follow', actorOf(node)))
    const { url } = await share(node, 'A whole thread')
    const [open, secret] = [
      stranger.note('Open', { inReplyTo: url }),
      stranger.note('Secret', { inReplyTo: url, to: actorOf(node) }),
    ]
    const activities = [open, secret].map((note) => stranger.activity('Create', note))
    for (const activity of activities) await stranger.send(node, activity)
    const { replies } = await getJson(url)
    expect((await getJson(replies.first.next)).items).toEqual([open.id])
    expect((await repliesTo('A whole thread')).map((reply) => reply.public).sort()).toEqual([false, true])
    const removal = stranger.activity('Delete', open.id)
    await stranger.send(node, removal)
    await settled(node)
    const forwarded = home.requests
      .flatMap(({ body }) => (body ? JSON.parse(body) : []))
      .filter(({ actor }) => actor === stranger.id)
    expect(forwarded).toHaveLength(2)
    expect(forwarded).toEqual(expect.arrayContaining([activities[0], removal]))
    home.received.length = 0
  })

  it('get no forwarded reply that names hidden recipients', async () => {
    const { url } = await share(node, 'Blind copies')
    const hidden = `${away.origin}/users/hidden`
    const reply = (fields = {}) => stranger.note('Public', { inReplyTo: url, ...fields })
    await stranger.send(node, stranger.activity('Create', reply({ bcc: hidden })))
    await stranger.send(node, stranger.activity('Create', reply(), { bto: hidden }))
    await settled(node)
    expect(await repliesTo('Blind copies')).toHaveLength(2)
    expect(home.requests.filter(({ body }) => body.includes(hidden))).toEqual([])
    home.received.length = 0
  })

  it('get a quote’s approval once its author, and nobody else, has answered the QuoteRequest', async () => {
    const note = colleague.note('Quotable', {
      url: `${home.origin}/@colleague/1`,
      interactionPolicy: { canQuote: { automaticApproval: PUBLIC } },
    })
    await colleague.send(node, colleague.activity('Create', note))
    const { url } = await share(node, 'Well said', { quote: (await itemWith(node, 'Quotable')).id })
    const request = await next(home, 'QuoteRequest')
    expect(request).toMatchObject({ object: note.id, instrument: { id: url, quote: note.id } })
    const result = `${colleague.id}/approvals/1`
    expect(await author.send(node, author.activity('Accept', request, { result }))).toBe(403)
    expect(await colleague.send(node, colleague.activity('Accept', request, { result: `${away.origin}/approvals/1` }))).toBe(403)
    expect(await colleague.send(node, colleague.activity('Accept', request.id, { result }))).toBe(202)
    expect((await next(home, 'Update')).object).toMatchObject({ id: url, quoteAuthorization: result })
    expect((await getJson(url)).quoteAuthorization).toBe(result)
  })
})

describe('reading', () => {
  it('tells a followers-only post from a direct one', async () => {
    for (const note of [
      author.note('To followers', { to: author.document.followers }),
      author.note('To you', { to: actorOf(node) }),
    ])
      await author.send(node, author.activity('Create', note))
    expect(await itemWith(node, 'To followers')).toMatchObject({ audience: 'direct', followersOnly: true })
    expect((await itemWith(node, 'To you')).followersOnly).toBeUndefined()
  })

  it('shows an address on another domain only if both domains confirm it', async () => {
    for (const [name, confirmed] of [
      ['split', true],
      ['claimer', false],
    ] as const) {
      const actor = home.actor(name)
      const answer = { ...home.documents.get(`acct:${actor.address}`), subject: `acct:${name}@${away.host}` }
      home.documents.set(`acct:${actor.address}`, answer)
      if (confirmed) away.documents.set(answer.subject, answer)
      expect((await node.call('people.lookup', { who: actor.id })).handle).toBe(`${name}@${confirmed ? away.host : home.host}`)
    }
  })

  it('likes a reply, and counts the likes of an own reply', async () => {
    const root = author.note('Root with replies')
    const reply = colleague.note('Likeable', { inReplyTo: root.id })
    await author.send(node, author.activity('Create', root))
    await colleague.send(node, colleague.activity('Create', reply))
    const id = (await repliesTo('Root with replies'))[0]?.id ?? ''
    expect(await node.call('feed.like', { id })).toMatchObject({ text: 'Root with replies', liked: false })
    expect((await next(home, 'Like')).object).toBe(reply.id)
    const own = await node.call('feed.reply', { id, text: 'Mine' })
    await colleague.send(node, colleague.activity('Like', `${actorOf(node)}/replies/${own.id}`))
    expect(await repliesTo('Root with replies')).toMatchObject([{ liked: true }, { likes: 1, liked: false }])
    await node.call('feed.unlike', { id })
    expect((await next(home, 'Undo')).object.object).toBe(reply.id)
  })

  it('sends a warning such as Vec<T> in a form that is no HTML tag', async () => {
    const { url } = await share(node, 'Generics', { warning: 'Vec<T> for ages <12' })
    expect((await getJson(url)).summary).toBe('Vec<\u2060T> for ages <12')
  })
})
