/** Who hears of a reply, and what the feed says is new. */
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { circleOf, feedIds, noticesAbout, publish } from '../../kit/social/feed.ts'

const nodes = await Promise.all([socialNode({ handle: 'ada' }), socialNode({ handle: 'bo' }), socialNode({ handle: 'cy' })])
const [ada, bo, cy] = nodes
let circles: string[]
beforeAll(async () => {
  await bo.call('invites.accept', { text: (await ada.call('invites.create', {})).link })
  await settled(ada, bo)
  circles = [await circleOf(ada, 'Friends', [bo, cy])]
})
afterAll(() => Promise.all(nodes.map((node) => node.close())))

async function reply(node: SocialNode, id: string, text: string, written?: number): Promise<void> {
  await node.call('feed.reply', { id, text, written })
  await settled(...nodes)
}

it('gives each side one notification about following when an invite is used', async () => {
  for (const node of [ada, bo]) {
    const kinds = (await node.call('notifications.list', {})).items.map(({ kind }) => kind)
    expect(kinds.filter((kind) => kind.startsWith('follow'))).toEqual(['follow'])
  }
})

it('notifies the members who have replied of the author’s answer, and no others', async () => {
  const id = await publish(ada, 'Where to?', { circles })
  await reply(bo, id, 'Porto')
  await reply(ada, id, 'Why not')
  expect(await noticesAbout(bo, id)).toEqual(['reply', 'share'])
  expect(await noticesAbout(cy, id)).toEqual(['share'])
})

it('notifies the reader of a private post of its author’s addition', async () => {
  const id = await publish(ada, 'For you', { people: [bo.did] })
  await reply(ada, id, 'One more thing')
  expect(await noticesAbout(bo, id)).toEqual(['reply', 'share'])
})

it('brings no notification while a thread is muted', async () => {
  const id = await publish(ada, 'Busy', { circles })
  await ada.call('feed.mute', { id })
  await reply(bo, id, 'First')
  expect([await noticesAbout(ada, id), (await ada.call('feed.thread', { id })).muted]).toEqual([[], true])
  await ada.call('feed.unmute', { id })
  await reply(bo, id, 'Second')
  expect(await noticesAbout(ada, id)).toEqual(['reply'])
})

it('lists an old post with a new reply before a new post, also after the feed was marked as seen', async () => {
  const old = await publish(ada, 'Old', { circles })
  await ada.call('feed.mark-seen', {})
  await reply(bo, old, 'Late answer')
  const fresh = await publish(cy, 'Fresh', { circles })
  const { since, ...counts } = await ada.call('feed.unread', {})
  expect(counts).toMatchObject({ posts: 1, replies: 1 })
  await ada.call('feed.mark-seen', {})
  expect(await feedIds(ada, { since })).toEqual([old, fresh])
})

describe('a post that was shared with one friend', () => {
  async function counts() {
    const { unread, elsewhere = 0 } = await ada.call('notifications.list', {})
    const { posts, replies = 0 } = await ada.call('feed.unread', {})
    return { feed: posts, replies, bell: unread - elsewhere, total: unread }
  }
  const nothing = { feed: 0, replies: 0, bell: 0, total: 0 }
  beforeEach(() => Promise.all([ada.call('feed.mark-seen', {}), ada.call('notifications.read', {})]))

  it.each([
    ['by itself', (id: string) => ({ posts: [id] })],
    ['in the feed', () => ({})],
  ])('counts as unread only in the feed, until it is seen %s', async (_, seen) => {
    const id = await publish(bo, 'For you', { people: [ada.did] })
    expect(await counts()).toEqual({ ...nothing, feed: 1, total: 1 })
    await ada.call('feed.mark-seen', seen(id))
    expect(await counts()).toEqual(nothing)
    expect((await ada.call('notifications.list', {})).items[0]).toMatchObject({ subject: id, read: true })
  })

  it('is seen in the feed, also if release 0.10.0 stored its notification', async () => {
    await publish(bo, 'Before the upgrade', { people: [ada.did] })
    const { id } = ada.context.accountOf(ada.did)
    const group = new Uint8Array(ada.context.keysOf(id).keyed('cached-group', 'notifications.item\0unseen share'))
    const sql = 'DELETE FROM cached_group WHERE account = ? AND grouped = ?'
    expect(await ada.context.writer.execute([{ sql, parameters: [id, group] }])).toMatchObject([{ count: 1 }])
    await ada.stop()
    await ada.start()
    await ada.call('feed.mark-seen', {})
    expect(await counts()).toEqual(nothing)
  })

  it('has a reply that stays unread on the bell until the post is opened', async () => {
    const [opened, other] = [await publish(ada, 'One', { people: [bo.did] }), await publish(ada, 'Two', { people: [bo.did] })]
    for (const id of [opened, other]) await reply(bo, id, 'Thanks')
    await ada.call('feed.mark-seen', { posts: [opened] })
    expect(await counts()).toMatchObject({ bell: 2, replies: 2 })
    await ada.call('feed.mark-seen', { posts: [opened], replies: true })
    expect(await counts()).toMatchObject({ bell: 1, replies: 1 })
    await ada.call('notifications.read', {})
    expect(await counts()).toEqual(nothing)
  })
})

it('counts a circle’s posts until that circle is marked as seen', async () => {
  const [choir, chess] = [await circleOf(ada, 'Choir', [bo]), await circleOf(ada, 'Chess', [bo])]
  const counts = async (node = ada) => {
    const { posts, circles: unread = {} } = await node.call('feed.unread', {})
    return { posts, choir: unread[choir], chess: unread[chess] }
  }
  await ada.call('feed.mark-seen', {})
  for (const circle of [choir, choir, chess]) await publish(bo, 'News', { circles: [circle] })
  expect(await counts()).toEqual({ posts: 3, choir: 2, chess: 1 })
  expect((await counts(bo)).choir).toBeUndefined()
  await ada.call('feed.mark-seen', { circle: choir })
  expect(await counts()).toEqual({ posts: 1, chess: 1 })
  await ada.call('feed.mark-seen', {})
  await publish(bo, 'More news', { circles: [choir] })
  expect(await counts()).toEqual({ posts: 1, choir: 1, chess: 1 })
  await ada.call('people.mute', { who: bo.did })
  expect(await counts()).toEqual({ posts: 0 })
  await ada.call('people.unmute', { who: bo.did })
})

it('shows on a card the latest reply whose writer is not muted', async () => {
  const id = await publish(ada, 'Card', { circles })
  await reply(bo, id, 'From Bo')
  await reply(cy, id, 'From Cy')
  const last = async () => (await ada.call('feed.list', {})).items.find((item) => item.id === id)?.lastReply?.text
  expect(await last()).toBe('From Cy')
  await ada.call('people.mute', { who: cy.did })
  expect(await last()).toBe('From Bo')
})

it('dates a reply that waited by its writing, but never in the future', async () => {
  const id = await publish(ada, 'Times', { circles })
  const written = Date.now()
  await reply(bo, id, 'From the future', written + 86_400_000)
  await reply(bo, id, 'Waited', written)
  const [waited, future] = (await ada.call('notifications.list', {})).items
  expect(waited).toMatchObject({ text: 'Waited', written })
  expect(future?.written).toBeLessThanOrEqual(Date.now())
})

it('dates a chat message that waited by its writing', async () => {
  const { id: chat } = await bo.call('chats.open', { who: ada.did })
  const written = Date.now() - 3_600_000
  await bo.call('chats.send', { chat, text: 'On the train', written })
  await expect
    .poll(async () => (await ada.call('notifications.list', {})).items[0])
    .toMatchObject({ text: 'On the train', written })
  expect((await ada.call('chats.messages', { chat })).items[0]).toMatchObject({ written })
})

it('names the circle of an invite whose inviter is offline', async () => {
  const dee = await socialNode({ handle: 'dee' })
  const { id: circle } = await dee.call('circles.create', { name: 'Café' })
  const { link } = await dee.call('invites.create', { circle })
  await dee.close()
  expect(await cy.call('invites.accept', { text: link })).toMatchObject({ state: 'waiting', circleName: 'Café' })
})
