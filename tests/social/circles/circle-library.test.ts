/** Ada owns a circle without history. Bo was there from the start, and Cy joined after its first post. */
import { Readable } from 'node:stream'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { InputOf } from '../../../node-core/bin/client/client.ts'
import { MAX_PINS } from '../../../node-core/contract/api/social/feed.ts'
import { circlePins, pinsStatement } from '../../../node-core/social/circles/messages.ts'
import { balconyExport } from '../../../resources/demo/balcony.ts'
import { importJson } from '../../../resources/demo/import-session.ts'
import { exportOf } from '../../kit/exports/share-samples.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { circleOf, joinCircle, publish, send } from '../../kit/social/feed.ts'

let ada: SocialNode
let bo: SocialNode
let cy: SocialNode
let circle: string
let early: string
let bread: string
let soup: string
const post = (author: SocialNode, text: string, more = {}) => publish(author, text, { circles: [circle] }, more)
const listed = async (node: SocialNode, query: Partial<InputOf<'feed.library'>> = {}) =>
  (await node.call('feed.library', { ...query, circle })).items.map(({ id }) => id)
const topicsAt = async (node: SocialNode) =>
  (await node.call('feed.topics', { circle })).topics.map(({ name, count }) => `${name} ${count}`)
const pinsAt = async (node: SocialNode) => (await node.call('feed.circle', { circle })).pinned.map(({ id }) => id)
const delivered = (action: Promise<unknown>) => action.then(() => settled(ada, bo, cy))

beforeAll(async () => {
  ;[ada, bo, cy] = await Promise.all(['ada', 'bo', 'cy'].map((handle) => socialNode({ handle })))
  circle = await circleOf(ada, 'Kitchen', [bo])
  early = await post(ada, 'For Cy’s #birthday')
  await ada.call('feed.pin', { id: early })
  await joinCircle(ada, circle, cy)
  await ada
    .client()
    .upload('imports.upload', { name: 'chat.zip' }, Readable.from([await exportOf('Bread', ['How long?', 'An hour.'])]))
  await ada.node.idle()
  bread = await post(ada, '#Recipes', { items: (await ada.call('conversations.list', {})).items.map(({ id }) => id) })
  soup = await post(bo, 'Soup #recipes')
  await post(bo, 'Lunch?')
})
afterAll(() => Promise.all([ada, bo, cy].map((node) => node.close())))

describe('the library', () => {
  it('lists conversations and posts with a topic, but no other posts', async () => {
    expect(await listed(bo)).toEqual([soup, bread, early])
  })

  it('filters by topic, person and assistant', async () => {
    expect(await listed(bo, { tag: '#RECIPES' })).toEqual([soup, bread])
    expect(await listed(bo, { tag: 'recipes', person: ada.did })).toEqual([bread])
    const [{ name }] = (await bo.call('feed.topics', { circle })).assistants
    expect(await listed(bo, { assistant: name })).toEqual([bread])
  })

  it('filters by what was made', async () => {
    const items = await importJson(ada.client(), 'conversations.json', balconyExport(1000))
    const id = await post(ada, 'Tomatoes', { items })
    const { made } = await bo.call('feed.topics', { circle })
    expect(made).toEqual(['document', 'diagram', 'page'].map((name) => ({ name, count: 1 })))
    expect([await listed(bo, { made: 'page' }), await listed(bo, { made: 'picture' })]).toEqual([[id], []])
    await delivered(ada.call('shares.revoke', { share: id }))
  })

  it('reorders its pages when another member likes a post', async () => {
    for (const node of [ada, bo]) expect(await listed(node, { order: 'likes' })).toEqual([soup, bread, early])
    await delivered(cy.call('feed.like', { id: bread }))
    for (const node of [ada, bo]) {
      const { next } = await node.call('feed.library', { circle, order: 'likes', limit: 1 })
      expect(await listed(node, { order: 'likes', cursor: next ?? undefined })).toEqual([soup, early])
    }
  })

  it('keeps the order of search hits unless another is asked for', async () => {
    expect(await listed(bo, { posts: [early, bread] })).toEqual([early, bread])
    expect(await listed(bo, { posts: [early, bread], order: 'likes' })).toEqual([bread, early])
  })

  it('counts no post that is revoked, muted or from before the reader joined', async () => {
    const id = await post(ada, '#oops')
    expect(await topicsAt(cy)).toEqual(['recipes 2', 'oops 1'])
    await delivered(ada.call('shares.revoke', { share: id }))
    await cy.call('people.mute', { who: bo.did })
    expect(await topicsAt(cy)).toEqual(['recipes 1'])
    await cy.call('people.unmute', { who: bo.did })
  })
})

describe('pins', () => {
  const signed = (by: SocialNode, version: number) => by.delivery.sign(by.did, pinsStatement, { circle, version, posts: [soup] })

  it('give a late member no access', async () => {
    expect((await bo.call('feed.thread', { id: early })).post.pinned).toBe(true)
    expect(await cy.call('feed.circle', { circle })).toEqual({ pinned: [], arriving: null })
    await expect(cy.call('posts.open', { post: early })).rejects.toMatchObject({ code: 'not-found' })
  })

  it('do not change for anyone but the owner', async () => {
    await expect(cy.call('feed.pin', { id: soup })).rejects.toMatchObject({ code: 'forbidden' })
    for (const node of [ada, bo]) {
      await send(cy, node, circlePins, { circle, signed: await signed(cy, Date.now() + 1000) })
      expect(await pinsAt(node)).toEqual([early])
    }
  })

  it('ignore an earlier list that a member sends again', async () => {
    await send(cy, bo, circlePins, { circle, signed: await signed(ada, 1) })
    expect(await pinsAt(bo)).toEqual([early])
  })

  it('refuse a post from outside the circle', async () => {
    const id = await publish(ada, 'Public')
    await expect(ada.call('feed.pin', { id, circle })).rejects.toMatchObject({ code: 'not-found' })
  })

  it('have room again when a pinned post is revoked', async () => {
    for (let n = 1; n < MAX_PINS; n++) await ada.call('feed.pin', { id: await post(ada, `Rule ${n}`) })
    await expect(ada.call('feed.pin', { id: soup })).rejects.toMatchObject({ code: 'too-large' })
    await delivered(ada.call('shares.revoke', { share: early }))
    expect(await pinsAt(bo)).not.toContain(early)
    await delivered(ada.call('feed.pin', { id: soup }))
    expect((await pinsAt(cy))[0]).toBe(soup)
    await delivered(ada.call('feed.unpin', { id: soup }))
    expect(await pinsAt(cy)).toHaveLength(MAX_PINS - 1)
  })
})

describe('notifications', () => {
  const unread = async () => (await bo.call('notifications.list', {})).items.filter(({ read }) => !read)

  it('count a circle’s unread posts in one, without those that are revoked', async () => {
    await bo.call('feed.mark-seen', { circle })
    await bo.call('notifications.read', {})
    const ids = [await post(ada, 'One'), await post(cy, 'Two'), await post(ada, 'Three')]
    expect(await unread()).toMatchObject([{ kind: 'share', circle: { name: 'Kitchen' }, posts: 3, text: 'Three' }])
    expect((await bo.call('feed.unread', {})).oldest).toEqual({ [circle]: ids[0] })
    await delivered(ada.call('shares.revoke', { share: ids[0] }))
    expect(await unread()).toMatchObject([{ posts: 2, text: 'Three' }])
    await delivered(ada.call('shares.revoke', { share: ids[2] }))
    expect(await unread()).toMatchObject([{ subject: ids[1], from: { id: cy.did }, text: '' }])
    await bo.call('feed.mark-seen', { circle })
    expect(await unread()).toEqual([])
  })

  it.each([
    ['none', []],
    ['replies', ['mention', 'reply']],
    ['all', ['like', 'mention', 'reply', 'share']],
  ] as const)('obey the level “%s”', async (level, kinds) => {
    await bo.call('circles.set-notifications', { circle, level })
    await bo.call('notifications.read', {})
    const id = await post(bo, 'Mine')
    await ada.call('feed.like', { id })
    await ada.call('feed.reply', { id, text: 'Good' })
    for (const text of ['News', 'Look, @bo']) await post(ada, text)
    expect((await unread()).map(({ kind }) => kind).sort()).toEqual(kinds)
  })
})
