/** Editing a reply, and pinning a reply as the outcome of a post. */

import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import {
  memberReplyMessage,
  replyMessage,
  replyStatement,
  threadMessage,
  threadRequest,
} from '../../../node-core/social/feed/messages.ts'
import { hashOf } from '../../../node-core/social/feed/outcome.ts'
import { loggedResponses, outcomeId } from '../../../node-core/social/feed/responses.ts'
import { postIdOf } from '../../../node-core/social/sharing/index.ts'
import { importTurns, said } from '../../kit/exports/made-chats.ts'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { circleOf, follow, logLength, publish, receive, send } from '../../kit/social/feed.ts'
import { linkHost } from '../../kit/social/link-host.ts'
import { widen } from '../../kit/social/widened.ts'

const nodes = await Promise.all([socialNode({ handle: 'ada' }), socialNode({ handle: 'bo' }), socialNode({ handle: 'cy' })])
const [ada, bo, cy] = nodes
let circle: string
beforeAll(async () => {
  for (const friend of [bo, cy]) await follow(friend, ada)
  circle = await circleOf(ada, 'Study', [bo, cy])
})
afterAll(async () => {
  await Promise.all(nodes.map((node) => node.close()))
  expect(nodes.flatMap(({ errors }) => errors)).toEqual([])
})

async function delivered<T>(action: Promise<T>): Promise<T> {
  const result = await action
  await settled(...nodes)
  return result
}
const stored = (node, id) => node.call('feed.thread', { id, stored: true })
const texts = async (node, id) => (await stored(node, id)).replies.map(({ text }) => text)
const reply = async (node, id, text) => (await delivered<{ id: string }>(node.call('feed.reply', { id, text }))).id
const edit = (node, id, text) => delivered(node.call('feed.edit-reply', { id, text }))
const pin = (id) => delivered(ada.call('feed.pin-reply', { id }))
const notices = async (node, id) =>
  (await node.call('notifications.list', { limit: 200 })).items.filter((one) => one.subject === id)
const card = async (node, id) => (await node.call('feed.list', { cards: true })).items.find((item) => item.id === id)
/** The outcome's text in the thread and on the card. */
const outcomeAt = async (node, id) => [
  (await stored(node, id)).replies.find(({ outcome }) => outcome)?.text,
  (await card(node, id)).outcome?.text,
]
async function expectOutcome(id, text) {
  for (const node of nodes) expect(await outcomeAt(node, id)).toEqual([text, text])
}
const refusal = (action) => action.then(() => 'accepted').catch(({ code }) => code)
async function thread(policy: object = { circles: [circle] }, more = {}) {
  const id = await publish(ada, 'Which day? #plan', policy, more)
  return { id, bos: await reply(bo, id, 'Monday') }
}
const storedAt = (node, id) => node.context.records(node.did).get(loggedResponses, id)
const update = (post, more) => ({ post, replies: [], deleted: [], likes: 0, reshares: 0, ...more })
async function fediverseReply(id, text, isPublic = true) {
  const actor = `${cy.url}/users/dan`
  const key = `${actor}/${id}`
  await delivered(receive(ada, actor, replyMessage, { key, post: { id, author: ada.did }, text, published: 1, public: isPublic }))
  return postIdOf(actor, key)
}
const audiences = [
  ['a circle', () => ({ circles: [circle] })],
  ['named people', () => ({ people: [bo.did, cy.did] })],
  ['everyone', () => ({ public: true })],
] as const

describe('editing a reply', () => {
  it.each(audiences)('replaces the text for each reader of a post for %s', async (_, policy) => {
    const { id, bos } = await thread(policy())
    await reply(cy, bos, 'Why?')
    const [before] = (await stored(cy, id)).replies
    expect(before.edited).toBeUndefined()
    const { edited } = await edit(bo, bos, 'Tuesday')
    expect(edited).toBeGreaterThan(before.published)
    for (const node of nodes)
      expect((await stored(node, id)).replies).toMatchObject([
        { id: bos, text: 'Tuesday', published: before.published, edited },
        { parent: bos },
      ])
  })

  it('keeps the quoted passage', async () => {
    const items = [await importTurns(ada, 'Leeks', ['When?', [said('Sow in April.')]], 'claude')]
    const id = await publish(ada, '', { circles: [circle] }, { items })
    const bos = await delivered(bo.call('feed.reply', { id, text: 'Late', quote: 'in April' }))
    await edit(bo, bos.id, 'Early')
    expect((await stored(cy, id)).replies).toMatchObject([{ text: 'Early', passage: { text: 'in April' } }])
  })

  it('takes the time of the edit only from the signed statement', async () => {
    const { id, bos } = await thread()
    const { body } = await storedAt(bo, bos)
    const proof = await bo.delivery.sign(bo.did, replyStatement, { ...body, text: 'Friday', edited: 7 })
    await send(bo, ada, replyMessage, { ...body, edited: 9, proof })
    expect((await stored(ada, id)).replies).toMatchObject([{ text: 'Friday', edited: 7 }])
  })

  it('replaces the text of notifications without making them unread', async () => {
    const { id, bos } = await thread({ people: [bo.did, cy.did] })
    await delivered(cy.call('feed.like', { id: bos }))
    await ada.call('notifications.read', {})
    const before = await Promise.all(nodes.map((node) => notices(node, id)))
    expect(before.map((some) => some.filter(({ text }) => text === 'Monday').length)).toEqual([1, 1, 1])
    await edit(bo, bos, 'Tuesday, @cy')
    expect(await Promise.all(nodes.map((node) => notices(node, id)))).toEqual(
      before.map((some) => some.map((one) => (one.text === 'Monday' ? { ...one, text: 'Tuesday, @cy' } : one))),
    )
  })

  it('replaces the text on the card and in search', async () => {
    const { id, bos } = await thread()
    const found = async (q) => (await cy.call('search.find', { q, in: 'posts' })).items.map(({ social }) => social?.id)
    await edit(bo, bos, 'Walrus')
    await expect.poll(() => found('walrus')).toEqual([bos])
    await edit(bo, bos, 'Heron')
    await expect.poll(() => found('heron')).toEqual([bos])
    expect([await found('walrus'), (await card(cy, id)).lastReply.text]).toEqual([[], 'Heron'])
  })

  it('is refused to everyone but the writer', async () => {
    const { id, bos } = await thread()
    for (const node of [ada, cy]) expect(await refusal(edit(node, bos, 'Never'))).toBe('forbidden')
    const offered = nodes.map(async (node) => (await stored(node, id)).replies[0].editable)
    expect(await Promise.all(offered)).toEqual([undefined, true, undefined])
  })

  it('refuses an empty text, a post’s id and a deleted reply', async () => {
    const { id, bos } = await thread()
    expect([await refusal(edit(bo, bos, ' ')), await refusal(edit(ada, id, 'No'))]).toEqual(['bad-request', 'not-found'])
    await delivered(ada.call('feed.delete-reply', { id: bos }))
    expect(await refusal(edit(bo, bos, 'Back'))).toBe('not-found')
  })

  it('is not undone by a late copy of the earlier text', async () => {
    const { id, bos } = await thread()
    const { proof, post } = await storedAt(bo, bos)
    await edit(bo, bos, 'Tuesday')
    await send(bo, cy, memberReplyMessage, { post, proof })
    expect(await texts(cy, id)).toEqual(['Tuesday'])
  })

  it.each([
    ['private', { public: true }, (share) => ada.call('shares.edit', { share, policy: { public: false, circles: [circle] } })],
    ['public', { people: [bo.did] }, (share) => widen(ada, share, { public: true })],
  ])('is refused once the post has become %s', async (_, first, later) => {
    const { id } = await thread(first)
    const own = await reply(ada, id, 'Mine')
    await delivered(later(id))
    expect(await refusal(edit(ada, own, 'Changed'))).toBe('forbidden')
    expect((await stored(ada, id)).replies.filter(({ editable }) => editable)).toEqual([])
  })
})

describe('pinning a reply as the outcome', () => {
  it.each(audiences)('shows it in the thread and on the card of a post for %s', async (_, policy) => {
    const { id, bos } = await thread(policy())
    await reply(cy, id, 'Fine')
    await expectOutcome(id, undefined)
    expect(await pin(bos)).toMatchObject({ id: bos, outcome: true })
    await expectOutcome(id, 'Monday')
  })

  it('shows it in the circle’s library', async () => {
    const { id, bos } = await thread()
    await pin(bos)
    for (const filter of [{}, { tag: 'plan' }])
      expect((await cy.call('feed.library', { circle, ...filter })).items[0]).toMatchObject({
        id,
        outcome: { id: bos, author: { id: bo.did }, text: 'Monday' },
      })
  })

  it('does not change the post or notify its readers', async () => {
    const { id, bos } = await thread()
    const state = async () => [
      (await ada.call('shares.get', { share: id })).updated,
      { ...(await stored(cy, id)).post, outcome: undefined },
      await notices(cy, id),
    ]
    const before = await state()
    await pin(bos)
    expect(await state()).toEqual(before)
  })

  it('keeps one outcome, until that reply is unpinned', async () => {
    const { id, bos } = await thread()
    const cys = await reply(cy, id, 'Friday')
    await pin(bos)
    await pin(cys)
    await delivered(ada.call('feed.unpin-reply', { id: bos }))
    await expectOutcome(id, 'Friday')
    await delivered(ada.call('feed.unpin-reply', { id: cys }))
    await expectOutcome(id, undefined)
  })

  it('writes nothing for a repeated pin, or for an edit to the same text', async () => {
    const { id, bos } = await thread()
    await pin(bos)
    const before = [await logLength(ada), await logLength(bo)]
    await pin(bos)
    await edit(bo, bos, 'Monday')
    expect([await logLength(ada), await logLength(bo)]).toEqual(before)
    await expectOutcome(id, 'Monday')
  })

  it('ends when the reply is edited, even if a later edit restores the text', async () => {
    const { id, bos } = await thread()
    await pin(bos)
    for (const text of ['Never', 'Monday']) {
      await edit(bo, bos, text)
      await expectOutcome(id, undefined)
    }
  })

  it.each([
    ['text', { text: 'Never' }],
    ['passage', { passage: { edited: 1, unit: 0, start: 0, length: 1 } }],
  ])('ends for a reader who gets a changed %s that the author never got', async (_, change) => {
    const { id, bos } = await thread()
    await pin(bos)
    const { body, post } = await storedAt(bo, bos)
    const proof = await bo.delivery.sign(bo.did, replyStatement, { ...body, ...change })
    await send(bo, cy, memberReplyMessage, { post, proof })
    expect(await outcomeAt(cy, id)).toEqual([undefined, undefined])
    expect(await outcomeAt(ada, id)).toEqual(['Monday', 'Monday'])
  })

  it.each([
    ['writer', bo],
    ['author', ada],
  ])('removes the pin and its hash when the %s deletes the reply', async (_, node) => {
    const { id, bos } = await thread()
    await pin(bos)
    await delivered(node.call('feed.delete-reply', { id: bos }))
    await expectOutcome(id, undefined)
    for (const one of nodes) expect(await storedAt(one, outcomeId(id))).not.toHaveProperty('pinned')
  })

  it('survives an edit or a deletion of another reply', async () => {
    const { id, bos } = await thread()
    const cys = await reply(cy, id, 'Fine')
    await pin(bos)
    await edit(cy, cys, 'Good')
    await delivered(cy.call('feed.delete-reply', { id: cys }))
    await expectOutcome(id, 'Monday')
  })

  it('is refused if the reply was edited after the author read it', async () => {
    const { id, bos } = await thread()
    await edit(bo, bos, 'Never')
    expect(await refusal(ada.call('feed.pin-reply', { id: bos, text: 'Monday' }))).toBe('conflict')
    await expectOutcome(id, undefined)
  })

  it('is refused to everyone but the post’s author', async () => {
    const { id, bos } = await thread()
    for (const method of ['feed.pin-reply', 'feed.unpin-reply'] as const)
      expect(await refusal(bo.call(method, { id: bos }))).toBe('forbidden')
    const outcome = { time: Date.now(), reply: { id: bos, hash: hashOf((await storedAt(bo, bos)).body) } }
    await send(bo, cy, threadMessage, update(id, { outcome }))
    await expectOutcome(id, undefined)
  })

  it('is not revived by a late copy of the pin', async () => {
    const { id, bos } = await thread()
    await pin(bos)
    const { revision, pinned } = await storedAt(ada, outcomeId(id))
    await delivered(ada.call('feed.unpin-reply', { id: bos }))
    await send(ada, cy, threadMessage, update(id, { outcome: { time: revision, reply: pinned } }))
    await expectOutcome(id, undefined)
  })

  it('reaches someone who is given the post later', async () => {
    const { id, bos } = await thread({ circles: [circle], except: [cy.did] })
    await pin(bos)
    await delivered(ada.call('shares.edit', { share: id, policy: { except: [] } }))
    await expectOutcome(id, 'Monday')
  })

  it('is sent to a reader who opens the thread', async () => {
    const { id, bos } = await thread({ public: true })
    await pin(bos)
    const answer = await cy.delivery.request(cy.did, ada.did, threadRequest, { post: id, have: [] })
    expect(answer.outcome.reply).toEqual({ id: bos, hash: hashOf((await storedAt(bo, bos)).body) })
  })

  it('refuses an unsigned reply, which readers do not show as the outcome either', async () => {
    const id = await publish(ada, 'Hello, Fediverse')
    const dans = await fediverseReply(id, 'Aloud')
    expect(await refusal(pin(dans))).toBe('forbidden')
    expect((await stored(ada, id)).replies[0].pinnable).toBeUndefined()
    const hash = hashOf({ key: '', post: { id, author: ada.did }, text: 'Aloud', published: 1, public: true })
    await send(ada, cy, threadMessage, update(id, { outcome: { time: Date.now(), reply: { id: dans, hash } } }))
    expect(await texts(cy, id)).toEqual(['Aloud'])
    await expectOutcome(id, undefined)
  })

  it('refuses a signed answer in a private Fediverse exchange', async () => {
    const id = await publish(ada, 'Hello, Fediverse')
    const answer = await ada.call('feed.reply', { id: await fediverseReply(id, 'Whispered', false), text: 'Whispered back' })
    expect(await refusal(ada.call('feed.pin-reply', { id: answer.id }))).toBe('forbidden')
  })

  it('withholds a private outcome and its hash once the post is public', async () => {
    const { id, bos } = await thread({ people: [bo.did] })
    await pin(bos)
    await delivered(widen(ada, id, { public: true }))
    await expectOutcome(id, undefined)
    expect(await cy.delivery.request(cy.did, ada.did, threadRequest, { post: id, have: [] })).not.toHaveProperty('outcome')
    expect(await refusal(pin(bos))).toBe('forbidden')
  })

  it.each([
    ['content warning', {}, { warning: 'Spoilers' }],
    ['view limit', { maxViews: 3 }, {}],
  ])('keeps it off the card under a %s', async (_, limit, more) => {
    const { id, bos } = await thread({ circles: [circle], ...limit }, more)
    await pin(bos)
    expect(await outcomeAt(cy, id)).toEqual(['Monday', undefined])
    expect((await cy.call('feed.library', { circle })).items.find((item) => item.id === id)).not.toHaveProperty('outcome')
  })

  it('hides it from someone who has muted its writer', async () => {
    const { id, bos } = await thread()
    await pin(bos)
    await cy.call('people.mute', { who: bo.did })
    expect(await outcomeAt(cy, id)).toEqual([undefined, undefined])
    await cy.call('people.unmute', { who: bo.did })
  })

  it('erases it with its post', async () => {
    const { id, bos } = await thread()
    await pin(bos)
    await delivered(ada.call('shares.revoke', { share: id }))
    for (const node of nodes) expect(await storedAt(node, outcomeId(id))).toBeUndefined()
  })
})

it('offers neither an edit nor a pin in a thread with guests', async () => {
  await using host = await linkHost()
  const share = await publish(ada, 'For guests', { link: true })
  await ada.call('web-links.upload', { share, host: host.url })
  await ada.call('web-links.answer', { share, text: 'Welcome' })
  const [{ id }] = (await ada.call('web-links.replies', { share })).items
  expect(await texts(ada, share)).toEqual([])
  for (const action of [() => pin(id), () => edit(ada, id, 'Changed')])
    expect(await refusal(action())).toMatch(/^(not-found|bad-request)$/)
})

it('notifies only the writer of a pinned reply, until it is unpinned', async () => {
  const id = await publish(ada, 'Which day?', { circles: [circle] })
  const pins = async (node) => (await notices(node, id)).filter(({ kind }) => kind === 'outcome')
  const answer = await reply(bo, id, 'Friday')
  await pin(answer)
  expect([await pins(bo), await pins(cy)]).toMatchObject([[{ from: { id: ada.did } }], []])
  await delivered(ada.call('feed.unpin-reply', { id: answer }))
  expect(await pins(bo)).toEqual([])
})
