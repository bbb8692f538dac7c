/** Groups, servers that send an activity more than once, and approvals of quotes that are taken back. */
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { follow, itemWith, next, textsOf } from '../../kit/social/federated.ts'
import { actorOf, getJson, type Json, newKeys, PUBLIC, startFediverse } from '../../kit/social/fediverse.ts'

const [node, home, away] = await Promise.all([socialNode({ handle: 'reader' }), startFediverse(), startFediverse()])
const me = actorOf(node)
const [author, booster, group, stranger] = [
  home.actor('author'),
  away.actor('booster'),
  away.actor('group'),
  home.actor('stranger'),
]
group.document.type = 'Group'
const mentionsMe = { cc: [me], tag: [{ type: 'Mention', href: me }] }

async function share(comment: string, fields = {}) {
  const { id } = await node.call('shares.create', { comment, policy: { public: true, permissions: { quote: true } }, ...fields })
  await settled(node)
  return { id, url: `${me}/posts/${id}` }
}

beforeAll(async () => {
  await follow(node, home, author)
  for (const actor of [group, booster]) await follow(node, away, actor)
})
beforeEach(async () => {
  await settled(node)
  for (const { received } of [home, away]) received.length = 0
})
afterAll(async () => {
  await node.close()
  home.close()
  away.close()
  expect(node.errors).toEqual([])
})

describe('a thread in a group', () => {
  const announce = (by: typeof group, note: Json) => by.send(node, by.activity('Announce', note.id, { to: PUBLIC }))
  const arrivals = {
    'announced by the group': (text: string) => announce(group, stranger.note(text)),
    'from its author, with the group as its audience': (text: string) =>
      author.send(node, author.activity('Create', author.note(text, { audience: group.id }))),
    'reshared by someone else': (text: string) => announce(booster, stranger.note(text, { audience: group.id })),
    async 'edited after the group announced it'(text: string) {
      const note = stranger.note('Before the edit', { published: new Date(Date.now() - 60_000).toISOString() })
      await announce(group, note)
      await stranger.send(node, stranger.activity('Update', { ...note, content: text, updated: new Date().toISOString() }))
    },
  }

  it.each(Object.entries(arrivals))(
    'gets the user’s reply and like at both the group and the author: %s',
    async (text, arrive) => {
      await arrive(text)
      const { id } = await itemWith(node, text)
      const reply = await node.call('feed.reply', { id, text: 'A whip graft took' })
      await node.call('feed.like', { id })
      const addressed = { audience: group.id, cc: expect.arrayContaining([group.id]) }
      for (const server of [home, away]) {
        expect(await next(server, 'Create')).toMatchObject({ ...addressed, object: addressed })
        expect(await next(server, 'Like')).toMatchObject(addressed)
      }
      await node.call('feed.unlike', { id })
      await node.call('feed.delete-reply', { id: reply.id })
      for (const type of ['Undo', 'Delete']) expect(await next(away, type)).toMatchObject(addressed)
    },
  )

  it('shows a reply as delivered only once the group has it', async () => {
    await announce(group, stranger.note('Refusing group'))
    const { id } = await itemWith(node, 'Refusing group')
    away.refusals.set('Create', 403)
    await node.call('feed.reply', { id, text: 'Not for this group' })
    await expect
      .poll(async () => (await node.call('feed.thread', { id })).replies[0]?.delivery)
      .toMatchObject({ state: 'failed', total: 2, delivered: 1 })
    away.refusals.clear()
  })

  it('keeps the answer to a private reply from the group', async () => {
    const root = stranger.note('With a private reply')
    await announce(group, root)
    await author.send(node, author.activity('Create', author.note('Psst', { inReplyTo: root.id, to: [me] })))
    const [{ id = '' } = {}] = (await node.call('feed.thread', { id: (await itemWith(node, 'With a private')).id })).replies
    await node.call('feed.reply', { id, text: 'Between us' })
    await node.call('feed.like', { id })
    await settled(node)
    expect(home.received.map(({ type }) => type).sort()).toEqual(['Create', 'Like'])
    expect(JSON.stringify([home.received, away.received])).not.toContain(group.id)
    expect(away.received).toEqual([])
  })

  it('takes neither a person who reshares nor an audience that is no group for a group', async () => {
    await announce(booster, stranger.note('No group here', { audience: booster.id }))
    await node.call('feed.reply', { id: (await itemWith(node, 'No group here')).id, text: 'Only for you' })
    await settled(node)
    expect([home.received.length, away.received]).toEqual([1, []])
  })
})

describe('an activity that changes nothing', () => {
  const forged = { key: newKeys().privateKey }

  it('gets 202 if it is a repeat, unless its signature is bad', async () => {
    const create = author.activity('Create', author.note('Tarragon', mentionsMe))
    expect([await author.send(node, create), await author.send(node, create)]).toEqual([202, 202])
    expect(await author.send(node, create, forged)).toBe(401)
    expect((await textsOf(node)).filter((text) => text.includes('Tarragon'))).toHaveLength(1)
  })

  it.each([
    ['the user’s own', me],
    ['someone else’s', stranger.id],
  ])('gets 202 if it is %s like that a followed account passes on, unless its signature is bad', async (text, actor) => {
    const { url } = await share(text)
    const like = { id: `${actor}/activities/1`, type: 'Like', actor, object: url }
    expect(await author.send(node, like)).toBe(202)
    expect(await author.send(node, like, forged)).toBe(401)
    expect((await itemWith(node, text)).likes).toBe(0)
  })

  it('does not bring back a reply as a post after its share is revoked', async () => {
    const { id, url } = await share('Soon revoked')
    const reply = author.note('Retried reply', { inReplyTo: url, ...mentionsMe })
    const nested = author.note('Retried answer', { inReplyTo: reply.id, ...mentionsMe })
    const activities = [reply, nested].map((note) => author.activity('Create', note))
    for (const activity of activities) await author.send(node, activity)
    expect((await node.call('feed.thread', { id })).replies).toHaveLength(2)
    await node.call('shares.revoke', { share: id })
    await settled(node)
    activities.push(author.activity('Create', author.note('Retried until now', { inReplyTo: url, ...mentionsMe })))
    for (const activity of activities) expect(await author.send(node, activity)).toBe(202)
    expect((await textsOf(node)).join()).not.toContain('Retried')
  })
})

describe('the approval of a quote', () => {
  async function approvedQuote(text: string) {
    const note = author.note(text, { interactionPolicy: { canQuote: { automaticApproval: PUBLIC } } })
    await author.send(node, author.activity('Create', note))
    const { url } = await share('Well said', { quote: (await itemWith(node, text)).id })
    const request = await next(home, 'QuoteRequest')
    const accept = author.activity('Accept', request.id, { result: `${note.id}/approval` })
    await author.send(node, accept)
    expect((await next(away, 'Update')).object).toMatchObject({ quote: note.id, quoteAuthorization: accept.result })
    return { note, url, request, accept }
  }
  type Approved = Awaited<ReturnType<typeof approvedQuote>>
  beforeAll(async () => void (await booster.send(node, booster.activity('Follow', me))))

  it.each([
    ['a Delete of its id', ({ accept }: Approved) => ['Delete', accept.result]],
    ['a Delete that names the share', ({ url }: Approved) => ['Delete', { id: `${author.id}/earlier`, interactingObject: url }]],
    ['a Reject', ({ request }: Approved) => ['Reject', request.id]],
  ])('ends for good with %s from the quoted author', async (text, revocation) => {
    const approved = await approvedQuote(text)
    const [type, object] = revocation(approved)
    expect(await stranger.send(node, stranger.activity(type, object))).toBe(403)
    expect((await getJson(approved.url)).quote).toBe(approved.note.id)

    expect(await author.send(node, author.activity(type, object))).toBe(202)
    await author.send(node, approved.accept)
    for (const note of [(await next(away, 'Update')).object, await getJson(approved.url)]) {
      expect(note).toMatchObject({ id: approved.url, updated: expect.any(String) })
      expect(JSON.stringify(note)).not.toContain(approved.note.id)
    }
  })

  it.each([
    ['the share is revoked', (id: string) => node.call('shares.revoke', { share: id })],
    [
      'quoting is turned off',
      (id: string) => node.call('shares.edit', { share: id, policy: { public: true, permissions: { quote: false } } }),
    ],
    ['the quoting account is blocked', (_: string, who: string) => node.call('people.block', { who })],
  ])('is withdrawn with a Delete when %s', async (text, withdraw) => {
    const quoter = home.actor(`quoter${text.length}`)
    const { id, url } = await share(text)
    const instrument = quoter.note('Look').id
    await quoter.send(node, quoter.activity('QuoteRequest', url, { instrument }))
    const { result } = await next(home, 'Accept')
    const deletions = () => home.received.filter(({ type, object }) => type === 'Delete' && object.id === result)
    await node.call('shares.edit', { share: id, comment: 'An edit changes nothing' })
    await settled(node)
    expect(deletions()).toEqual([])

    await withdraw(id, quoter.id)
    await expect
      .poll(deletions)
      .toMatchObject([{ to: [quoter.id], object: { interactingObject: instrument, interactionTarget: url } }])
  })
})
