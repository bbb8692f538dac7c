/** Activities as other servers really send them: forwarded, out of order, and with reused ids. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { feedOf, follow, itemWith, next, relation } from '../../kit/social/federated.ts'
import { actorOf, getJson, type Json, PUBLIC, startFediverse } from '../../kit/social/fediverse.ts'

const [node, home, away] = await Promise.all([socialNode({ handle: 'reader' }), startFediverse(), startFediverse()])
const me = actorOf(node)
const [author, group, stranger] = [home.actor('author'), home.actor('group'), away.actor('stranger')]
group.document.type = 'Group'

const publish = (note: Json) => author.send(node, author.activity('Create', note))
const repliesTo = async (text: string) =>
  (await node.call('feed.thread', { id: (await itemWith(node, text)).id })).replies.map((reply) => reply.text)
const feedText = async () => JSON.stringify(await feedOf(node))
const secondsAgo = (seconds: number) => ({ date: new Date(Date.now() - seconds * 1000) })

beforeAll(async () => {
  await follow(node, home, author)
  await follow(node, home, group)
})
afterAll(async () => {
  await node.close()
  home.close()
  away.close()
  expect(node.errors).toEqual([])
})

describe('an ActivityPub activity forwarded by a third party', () => {
  it('is verified with its origin server, so that altered reply text and a forged Delete are ignored', async () => {
    const root = author.note('Forwarding root')
    await publish(root)
    const reply = stranger.note('True words', { inReplyTo: root.id })
    const invented = { ...reply, id: `${reply.id}-invented` }
    for (const copy of [{ ...reply, content: 'Altered' }, invented])
      expect(await author.send(node, stranger.activity('Create', copy))).toBe(202)
    expect(await repliesTo('Forwarding root')).toEqual(['True words'])

    expect(await author.send(node, stranger.activity('Delete', reply.id))).toBe(202)
    expect(await repliesTo('Forwarding root')).toEqual(['True words'])
    away.documents.delete(reply.id)
    expect(await author.send(node, stranger.activity('Delete', reply.id))).toBe(202)
    expect(await repliesTo('Forwarding root')).toEqual([])
  })

  it('gets 401, and causes no fetch from its origin server, when no local user follows the forwarder', async () => {
    const reply = stranger.note('Unasked', { inReplyTo: `${author.id}/notes/1` })
    expect(await home.actor('passer-by').send(node, stranger.activity('Create', reply))).toBe(401)
    expect(await author.send(node, stranger.activity('Create', reply), { key: stranger.signing.key })).toBe(401)
    expect(away.requests.map(({ url }) => url)).not.toContain(reply.id)
  })

  it('does not delete a followers-only post when the only evidence for the Delete is a 404 from the post’s server', async () => {
    const note = author.note('Followers only', { to: author.document.followers })
    await publish(note)
    home.documents.delete(note.id)
    expect(await group.send(node, author.activity('Delete', note.id))).toBe(202)
    expect(await feedText()).toContain('Followers only')
  })

  it('gets 429 once a flood of forwarded activities has caused 300 fetches from their origin server', async () => {
    const flooder = home.actor('flooder')
    await follow(node, home, flooder)
    const forward = (n: number) =>
      flooder.send(node, stranger.activity('Create', { id: `${away.origin}/flood/${n}`, inReplyTo: author.id }))
    const statuses: number[] = []
    for (let n = 0; n < 310; n += 10) statuses.push(...(await Promise.all(Array.from({ length: 10 }, (_, k) => forward(n + k)))))
    expect(statuses.filter((status) => status === 429)).toHaveLength(10)
    expect(away.requests.filter(({ url }) => url.includes('/flood/'))).toHaveLength(300)
  })
})

it('uses the origin server’s version of a post, edit or deletion that a Fediverse group announces', async () => {
  const page = stranger.note('Group post', { type: 'Page' })
  const announce = (type: string, object: Json) =>
    group.send(node, group.activity('Announce', stranger.activity(type, object), { to: PUBLIC }))
  await announce('Create', { ...page, content: 'Altered' })
  expect((await itemWith(node, 'Group post')).author.id).toBe(stranger.id)
  await announce('Create', stranger.note('Group comment', { inReplyTo: page.id }))
  expect(await repliesTo('Group post')).toEqual(['Group comment'])

  away.documents.set(page.id, { ...page, content: 'Group edit', updated: new Date().toISOString() })
  await announce('Update', { ...page, content: 'Altered' })
  expect(await feedText()).toContain('Group edit')
  away.documents.delete(page.id)
  await announce('Delete', page.id)
  expect(await feedText()).not.toMatch(/Group edit|Altered/)
})

describe('a Fediverse reply to a post that the node has not received', () => {
  it('appears in the thread once the missing post arrives', async () => {
    const to = author.document.followers
    const root = author.note('Late root', { to })
    const first = author.note('First', { to, inReplyTo: root.id })
    await publish(author.note('Second', { to, inReplyTo: first.id, published: new Date(Date.now() + 1000).toISOString() }))
    await publish(first)
    await publish(root)
    expect((await repliesTo('Late root')).sort()).toEqual(['First', 'Second'])
  })

  it('makes the node fetch at most eight earlier posts of the thread', async () => {
    const chain = [author.note('Part 0')]
    for (let n = 1; n <= 10; n++) chain.push(author.note(`Part ${n}`, { inReplyTo: chain.at(-1).id }))
    await publish(chain[10])
    expect(await repliesTo('Part 2')).toHaveLength(8)
    expect(home.requests.map(({ url }) => url)).not.toContain(chain[1].id)
  })

  it('is counted as not shown, with the reason “unknown-thread”, in the sending host’s delivery diagnostics', async () => {
    const counts = async () =>
      Object.fromEntries(
        (await node.call('delivery.diagnose', { host: home.host })).notShown?.map((one) => [one.reason, one.count]) ?? [],
      )
    const before = await counts()
    await publish(author.note('Elsewhere', { inReplyTo: stranger.note('Unfollowed').id }))
    await author.send(node, author.activity('Listen', author.id))
    expect(await counts()).toMatchObject({ 'unknown-thread': (before['unknown-thread'] ?? 0) + 1, 'unknown-type': 1 })
    expect(await node.context.metrics.metrics()).toContain('vivim_federation_not_shown_total{reason="unknown-type"} 1')
  })
})

describe('an ActivityPub activity that reuses an earlier activity’s id', () => {
  it('adds the follower again if it is a Follow that was signed after the first Follow was undone', async () => {
    const fan = away.actor('fan')
    const activity = fan.activity('Follow', me, { id: `${away.origin}/follows/fan/reader` })
    const undo = fan.activity('Undo', activity, { id: `${activity.id}/undo` })
    const [first, second] = [secondsAgo(60), secondsAgo(60)]
    await fan.send(node, activity, first)
    await fan.send(node, undo, second)
    expect(await fan.send(node, activity, first)).toBe(202)
    expect(await relation(node, 'followers')).not.toContain(fan.id)

    expect(await fan.send(node, activity, secondsAgo(30))).toBe(202)
    expect(await fan.send(node, undo, second)).toBe(202)
    expect(await relation(node, 'followers')).toContain(fan.id)
    expect(await fan.send(node, undo)).toBe(202)
    expect(await relation(node, 'followers')).not.toContain(fan.id)
  })

  it('makes the user follow a remote account again if it is the Accept of the user’s second Follow', async () => {
    const idol = away.actor('idol')
    for (const undone of [(accept: Json) => accept, (accept: Json) => accept.id]) {
      await node.call('people.follow', { who: idol.id })
      const accept = idol.activity('Accept', await next(away, 'Follow'), { id: `${idol.id}#accepts/follows/` })
      await idol.send(node, accept)
      expect(await relation(node, 'following')).toContain(idol.id)
      await idol.send(node, idol.activity('Undo', undone(accept)))
      expect(await relation(node, 'following')).not.toContain(idol.id)
    }
  })
})

it('sends an ActivityPub Follow to the redirect’s target when the user follows a profile link that redirects', async () => {
  const actor = away.actor('linked')
  away.documents.set(`${away.origin}/profile/linked`, (response: Json) => response.writeHead(302, { location: actor.id }).end())
  await node.call('people.follow', { who: `${away.origin}/profile/linked` })
  expect((await next(away, 'Follow')).object).toBe(actor.id)
})

it('sends a reply to an unlisted Fediverse post as unlisted too, with the same content warning', async () => {
  await publish(author.note('Quiet post', { to: author.document.followers, cc: PUBLIC, summary: 'ages <12' }))
  await node.call('feed.reply', { id: (await itemWith(node, 'Quiet post')).id, text: 'Agreed' })
  expect((await next(home, 'Create')).object).toMatchObject({
    to: [`${me}/followers`],
    cc: [PUBLIC, author.id],
    summary: 'ages <12',
  })
})

it('marks an account’s ActivityPub actor as discoverable only after the user opts in', async () => {
  expect(await getJson(me)).toMatchObject({ discoverable: false, indexable: false })
  await node.call('profile.set', { discoverable: true })
  expect(await getJson(me)).toMatchObject({ discoverable: true, indexable: false })
})

it('accepts an ActivityPub QuoteRequest for a post only if the post’s permissions allow quoting', async () => {
  const quoter = away.actor('quoter')
  const ask = async (quote: boolean) => {
    const { id } = await node.call('shares.create', { comment: 'Quotable?', policy: { public: true, permissions: { quote } } })
    await settled(node)
    away.received.length = 0
    const [object, instrument] = [`${me}/posts/${id}`, quoter.note('Look').id]
    expect((await getJson(object)).interactionPolicy.canQuote.automaticApproval).toEqual([quote ? PUBLIC : me])
    expect(await quoter.send(node, quoter.activity('QuoteRequest', object, { instrument }))).toBe(202)
    return { id, object, instrument, answer: await next(away, quote ? 'Accept' : 'Reject') }
  }
  expect((await ask(false)).answer.result).toBeUndefined()

  const { id, object, instrument, answer } = await ask(true)
  const authorization = { type: 'QuoteAuthorization', attributedTo: me, interactingObject: instrument, interactionTarget: object }
  expect(await getJson(answer.result)).toMatchObject({ id: answer.result, ...authorization })
  const other = Buffer.from(JSON.stringify([quoter.id, `${instrument}-other`])).toString('base64url')
  expect((await fetch(answer.result.replace(/[\w-]+$/, other))).status).toBe(404)
  await node.call('shares.revoke', { share: id })
  expect((await fetch(answer.result)).status).toBe(404)
})

it('answers 403 to a QuoteRequest from a blocked person', async () => {
  const quoter = away.actor('blocked-quoter')
  const { id } = await node.call('shares.create', { comment: 'Quotable', policy: { public: true, permissions: { quote: true } } })
  await node.call('people.block', { who: quoter.address })
  const request = quoter.activity('QuoteRequest', `${me}/posts/${id}`, { instrument: quoter.note('Look').id })
  expect(await quoter.send(node, request)).toBe(403)
})
