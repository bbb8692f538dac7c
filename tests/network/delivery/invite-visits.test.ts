/** Counts the visits that an invite takes, through Postfix and Dovecot. A visit is one start of VIVIM, and no two overlap. */
import { Readable } from 'node:stream'
import { expect, it } from 'vitest'
import { systemClock } from '../../../node-core/adapters/clock.ts'
import { readShortInvite, shortLink } from '../../../node-core/network/delivery/index.ts'
import { forTest } from '../../kit/cleanup.ts'
import { exchanged, mailNode, session, soon } from '../../kit/mail/nodes.ts'
import { mailRelay, type TestRelay } from '../../kit/mail/relay.ts'
import { setUpWith } from '../../kit/requires.ts'
import { type ChatNode, withChats } from '../../kit/social/chats.ts'
import { feedIds, replyTexts } from '../../kit/social/feed.ts'

const DAY = 86_400_000
let relays: [TestRelay]
setUpWith('mail', async (cleanup) => {
  relays = [cleanup.use(await mailRelay())]
})

/** A person's first visit installs VIVIM. `time.ahead` shifts the nodes' clock, but not the relay's. */
function visits() {
  const nodes = new Map<string, ChatNode>()
  const time = { ahead: 0 }
  const clock = { ...systemClock, now: () => Date.now() + time.ahead }
  let count = 0
  async function visit<T>(number: number, name: string, work: (node: ChatNode) => Promise<T>): Promise<T> {
    expect(++count).toBe(number)
    const known = nodes.get(name)
    const node = known ?? withChats(forTest(await mailNode(name, relays, { clock })))
    nodes.set(name, node)
    if (known) await node.start().then(() => exchanged(node, relays))
    const result = await work(node)
    await node.node.idle()
    await node.stop()
    expect(node.errors).toEqual([])
    return result
  }
  return { visit, time }
}

async function inviteToShare(node: ChatNode, comment: string, circle?: string) {
  const { id, invite } = await node.call('shares.invite', { comment, circle })
  const { html } = await node.call('shares.invite-file', { link: invite.link })
  return { id, link: invite.link, html, author: node.did }
}
const openFile = (node: ChatNode, html: string) =>
  node.client().upload('shares.accept-file', {}, Readable.from([Buffer.from(html)]))
const connection = async (node: ChatNode) => (await node.call('invites.connections', {})).items[0]
const write = async (node: ChatNode, who: string, text: string) => node.say((await node.call('chats.open', { who })).id, text)
const friends = { following: 'accepted', follower: 'accepted' }

it('by link: the inviter reads a first message on visit 3, even on day 8, and the friend has all posts on visit 4', async () => {
  const { visit, time } = visits()
  const { id, link, author, earlier } = await visit(1, 'ada', async (ada) => ({
    earlier: (await ada.call('shares.create', { comment: 'For everyone', policy: { public: true } })).id,
    ...(await inviteToShare(ada, 'Sourdough notes')),
  }))
  const { chat, friend } = await visit(2, 'bo', async (bo) => {
    await bo.call('invites.accept', { text: link })
    return { chat: (await write(bo, author, 'Hello Ada')).chat, friend: bo.did }
  })
  time.ahead = 8 * DAY
  await visit(3, 'ada', async (ada) => {
    expect(await ada.texts(chat)).toEqual(['Hello Ada'])
    expect(await ada.call('people.get', { person: friend })).toMatchObject(friends)
    expect((await ada.call('notifications.list', {})).items.map(({ kind }) => kind).sort()).toEqual(['follow', 'message'])
    await ada.say(chat, 'Hello Bo')
  })
  await visit(4, 'bo', async (bo) => {
    expect(await feedIds(bo)).toEqual([id, earlier])
    expect(await bo.call('feed.unread', {})).toMatchObject({ posts: 2 })
    await bo.call('feed.mark-seen', {})
    expect(await bo.call('feed.unread', {})).toMatchObject({ posts: 0 })
    expect(await bo.call('people.get', { person: author })).toMatchObject(friends)
    expect(await bo.texts(chat)).toEqual(['Hello Ada', 'Hello Bo'])
    expect(await connection(bo)).toMatchObject({ state: 'connected' })
  })
})

it('says that it is checking for messages until the mail that waited has been read', async () => {
  const { visit } = visits()
  const ada = await visit(1, 'ada', async (node) => ({ node, ...(await inviteToShare(node, 'Rye')) }))
  await visit(2, 'bo', (bo) => bo.call('invites.accept', { text: ada.link }))
  await ada.node.start()
  const isChecking = async () => (await ada.node.call('mail.status', {})).checking
  await expect.poll(isChecking, { interval: 1 }).toBe(true)
  await expect.poll(isChecking, { interval: 1 }).toBeUndefined()
  expect((await ada.node.call('invites.list', {})).items).toMatchObject([{ state: 'used' }])
})

it('by file: the friend reads on visit 2, the inviter has the reply on visit 3, and edits and revocation follow', async () => {
  const { visit } = visits()
  const { id, html } = await visit(1, 'ada', (ada) => inviteToShare(ada, 'Sourdough notes'))
  await visit(2, 'bo', async (bo) => {
    await openFile(bo, html)
    expect((await bo.call('feed.list', {})).items).toMatchObject([{ id, content: { comment: 'Sourdough notes' } }])
    await bo.call('feed.reply', { id, text: 'Thank you' })
  })
  const second = await visit(3, 'ada', async (ada) => {
    expect(await replyTexts(ada, id)).toEqual(['Thank you'])
    await ada.call('shares.edit', { share: id, comment: 'Rye notes' })
    return await inviteToShare(ada, 'Oven notes')
  })
  await visit(4, 'bo', async (bo) => {
    expect((await bo.call('feed.list', {})).items).toMatchObject([{ id, content: { comment: 'Rye notes' }, replies: 1 }])
    await openFile(bo, second.html)
    await bo.call('feed.reply', { id: second.id, text: 'Again' })
  })
  await visit(5, 'ada', async (ada) => {
    expect(await replyTexts(ada, second.id)).toEqual(['Again'])
    await ada.call('shares.revoke', { share: id })
  })
  await visit(6, 'bo', async (bo) => expect(await feedIds(bo)).toEqual([second.id]))
})

it('by file through a circle: the reply arrives on visit 3, and on visit 4 the post is the circle’s, without earlier ones', async () => {
  const { visit, time } = visits()
  const { id, html } = await visit(1, 'ada', async (ada) => {
    const { id: circle } = await ada.call('circles.create', { name: 'Bakers' })
    await ada.call('shares.create', { comment: 'Earlier', policy: { circles: [circle] } })
    return await inviteToShare(ada, 'Sourdough notes', circle)
  })
  await visit(2, 'bo', (bo) => openFile(bo, html).then(() => bo.call('feed.reply', { id, text: 'Thank you' })))
  time.ahead = 8 * DAY
  await visit(3, 'ada', async (ada) => expect(await replyTexts(ada, id)).toEqual(['Thank you']))
  await visit(4, 'bo', (bo) =>
    soon(async () => (await bo.call('feed.list', {})).items).toMatchObject([{ id, circle: { name: 'Bakers' }, replies: 1 }]),
  )
})

it('drops what comes with a used invite, and delivers its reply only once the author accepts the writer', async () => {
  const { visit } = visits()
  const { id, html, author } = await visit(1, 'ada', (ada) => inviteToShare(ada, 'Sourdough notes'))
  await visit(2, 'bo', (bo) => openFile(bo, html))
  const { chat } = await visit(3, 'cy', async (cy) => {
    await openFile(cy, html)
    await cy.call('feed.reply', { id, text: 'Me too' })
    return await write(cy, author, 'Hello')
  })
  await visit(4, 'ada', async (ada) => {
    expect((await ada.call('notifications.list', {})).items).toMatchObject([
      { kind: 'request', from: { name: 'cy' } },
      { kind: 'follow', from: { name: 'bo' } },
    ])
    expect((await ada.call('people.list', { relation: 'followers' })).items).toHaveLength(1)
    expect([await replyTexts(ada, id), await ada.texts(chat)]).toEqual([[], []])
  })
  await visit(5, 'cy', async (cy) => {
    expect(await connection(cy)).toMatchObject({ state: 'failed', error: 'invite-used' })
    expect([await replyTexts(cy, id), await cy.texts(chat)]).toEqual([['Me too'], ['Hello']])
    expect((await cy.call('people.list', { relation: 'following' })).items).toEqual([])
    const failed = (await cy.call('delivery.status', {})).items.filter(({ error }) => error === 'invite-used')
    expect(new Set(failed.map(({ type }) => type.split('.')[0]))).toEqual(new Set(['chats']))
  })
  await visit(6, 'ada', async (ada) =>
    ada.call('requests.accept', { id: (await ada.call('requests.list', {})).items[0]?.id ?? '' }),
  )
  await visit(7, 'cy', (cy) => soon(() => connection(cy)).toMatchObject({ state: 'connected' }))
  await visit(8, 'ada', (ada) => soon(() => replyTexts(ada, id)).toEqual(['Me too']))
})

it('refuses a request that reached the relay after the expiry, whatever date it claims', async () => {
  const { visit, time } = visits()
  time.ahead = -8 * DAY
  const { link } = await visit(1, 'ada', (ada) => ada.call('invites.create', {}))
  await visit(2, 'bo', (bo) => bo.call('invites.accept', { text: link }))
  time.ahead = 0
  await visit(3, 'ada', async (ada) => expect((await ada.call('invites.list', {})).items).toMatchObject([{ state: 'expired' }]))
  await visit(4, 'bo', async (bo) => expect(await connection(bo)).toMatchObject({ error: 'invite-expired' }))
})

it('keeps a first message until the answer if the link has no prekey', async () => {
  const { visit } = visits()
  const { link } = await visit(1, 'ada', (ada) => ada.call('invites.create', {}))
  const invite = readShortInvite({ payload: link.slice('vivim://invite/'.length), origin: undefined })
  const before = relays[0].submitted.length
  const { chat } = await visit(2, 'bo', async (bo) => {
    await bo.call('invites.accept', { text: invite ? shortLink({ ...invite, prekey: undefined }) : '' })
    return await write(bo, 'ada', 'Hello Ada')
  })
  expect(relays[0].submitted.length - before).toBe(1)
  await visit(3, 'ada', async (ada) => expect(await ada.texts(chat)).toEqual([]))
  await visit(4, 'bo', async (bo) => expect(await connection(bo)).toMatchObject({ state: 'connected' }))
  await visit(5, 'ada', async (ada) => expect(await ada.texts(chat)).toEqual(['Hello Ada']))
})

it('takes a friend’s posts while their second invite is unanswered', async () => {
  await using ada = await mailNode('ada', relays)
  await using bo = await mailNode('bo', relays)
  await bo.call('invites.accept', { text: (await ada.call('invites.create', {})).link })
  await soon(() => bo.call('people.get', { person: ada.did })).toMatchObject(friends)
  const { link } = await ada.call('invites.create', {})
  const invite = readShortInvite({ payload: link.slice('vivim://invite/'.length), origin: undefined })
  // With another mail key, Ada cannot read the request, so it stays unanswered.
  const mail = { addresses: invite?.mail?.addresses ?? [], key: (await bo.delivery.card(bo.did)).key }
  await bo.call('invites.accept', { text: invite ? shortLink({ ...invite, mail }) : '' })
  await soon(async () => (await bo.call('invites.connections', {})).items).toMatchObject([{ state: 'waiting', mailed: true }])
  const { id } = await ada.call('shares.create', { comment: 'Still here', policy: { friends: true } })
  await soon(() => feedIds(bo)).toEqual([id])
})

it('names the mailbox in an invite made during the sign-up, and answers the request on a visit that ends at once', async () => {
  await using ada = await mailNode('ada', relays, { settings: { mail: false }, mailboxes: 0 })
  await ada.call('mail.configure', { enabled: true })
  const { id, link } = await inviteToShare(withChats(ada), 'Sourdough notes')
  expect(readShortInvite({ payload: link.slice('vivim://invite/'.length), origin: undefined })?.prekey).toBeDefined()
  await ada.stop()
  await using bo = await mailNode('bo', relays)
  await bo.call('invites.accept', { text: link })
  await soon(() => connection(withChats(bo))).toMatchObject({ mailed: true })
  await bo.node.finishSending()
  await bo.stop()
  await relays[0].drained()
  await ada.start()
  await ada.call('mail.configure', { enabled: true })
  await ada.node.finishSending()
  await ada.stop()
  await bo.start()
  await soon(() => feedIds(bo)).toEqual([id])
})

it('delivers the replies to two files of one author that were opened before either request could be mailed', async () => {
  const { visit } = visits()
  const files = await visit(1, 'ada', async (ada) => [await inviteToShare(ada, 'Rye'), await inviteToShare(ada, 'Spelt')])
  await visit(2, 'bo', async (bo) => {
    await bo.call('mail.configure', { enabled: false })
    for (const { html } of files) await openFile(bo, html)
    await bo.call('mail.configure', { enabled: true })
    await soon(() => connection(bo)).toMatchObject({ mailed: true })
    for (const { id } of files) await bo.call('feed.reply', { id, text: 'Thank you' })
  })
  await visit(3, 'ada', async (ada) => {
    for (const { id } of files) expect(await replyTexts(ada, id)).toEqual(['Thank you'])
  })
})

it('needs no further visit when two people start their chat at the same time', async () => {
  const nodes = await Promise.all(['ada', 'bo'].map(async (name) => withChats(forTest(await mailNode(name, relays)))))
  // The lower DID owns a direct chat.
  const [owner, member] = nodes.sort((a, b) => (a.did < b.did ? -1 : 1)) as [ChatNode, ChatNode]
  const [relay] = relays
  const before = relay.submitted.length
  relay.rules.forward = () => []
  const { chat } = await write(member, await owner.invite(), 'One')
  await write(owner, await member.invite(), 'Two')
  for (const node of nodes) await exchanged(node, relays)
  await member.stop()
  relay.rules.forward = (mail) => [mail]
  for (const mail of relay.submitted.slice(before)) await relay.forward(mail)
  await exchanged(owner, relays)
  await owner.say(chat, 'Three')
  await exchanged(owner, relays)
  await owner.stop()
  await session(member, relays, async () => {
    expect(await member.texts(chat)).toEqual(['One', 'Two', 'Three'])
    await member.say(chat, 'Four')
  })
  await session(owner, relays, async () => expect(await owner.texts(chat)).toContain('Four'))
})
