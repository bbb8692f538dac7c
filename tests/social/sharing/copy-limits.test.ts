/** A saved copy never has more readers or permissions than its original, and ends with it. */
import { Readable } from 'node:stream'
import { expect, it } from 'vitest'
import { DAY } from '../../../node-core/contract/durations.ts'
import { nodeOf } from '../../kit/nodes/prepared-world.ts'
import { clientOf, prepareVisits } from '../../kit/social/visiting-friends.ts'

const { circle, startOnline } = await prepareVisits()
const inCircle = { circles: [circle] }
const SECRET = 'I am leaving my job'

async function imported(world, machine, turns) {
  const chat_messages = turns.map((text, n) => ({ uuid: `m${n}`, sender: n % 2 ? 'assistant' : 'human', text }))
  const file = Buffer.from(JSON.stringify([{ uuid: turns[0], name: turns[0], chat_messages }]))
  const { id } = await clientOf(machine).upload('imports.upload', { name: 'conversations.json' }, Readable.from([file]))
  await world.settle()
  return (await machine.call('conversations.list', { import: id })).items[0].id
}

/** Bo has saved a conversation that Ada shared with the circle. `before` runs first. */
async function startSaved(policy = {}, before = async (_world) => {}) {
  const world = await startOnline(4)
  const [ada, bo, cy, di] = world.machines
  await before(world)
  const chat = await imported(world, ada, [SECRET, 'Good luck'])
  const post = await world.publish(ada, 'Advice', { ...inCircle, ...policy }, { items: [chat] })
  const { id: copy } = await bo.call('feed.save', { id: post })
  const share = (more = {}) =>
    world.publish(bo, 'Look', { ...inCircle, permissions: { quote: true, reshare: true } }, { items: [copy], ...more })
  const done = (action) => action.then(() => world.wait(1000)).then(() => world.wait(1000))
  return { ...world, ada, bo, cy, di, chat, post, copy, share, done }
}
const feedOf = async ({ call }) => JSON.stringify((await call('feed.list', {})).items)

const endings = {
  'hides the post from a member': ({ ada, cy, post }) => ada.call('shares.edit', { share: post, policy: { except: [cy.did] } }),
  'revokes the post': ({ ada, post }) => ada.call('shares.revoke', { share: post }),
  'hides a word': ({ ada, post }) => ada.call('shares.edit', { share: post, redact: ['leaving'] }),
  'forbids saving': ({ ada, post }) => ada.call('shares.edit', { share: post, policy: { permissions: { save: false } } }),
  'blocks a member': ({ ada, cy }) => ada.call('people.block', { who: cy.did }),
  'is blocked by the copy’s owner': ({ ada, bo }) => bo.call('people.block', { who: ada.did }),
  'blocks the copy’s owner': ({ ada, bo }) => ada.call('people.block', { who: bo.did }),
}

it('lets nobody save, quote or reshare a post that is hidden from a member', async () => {
  await using world = await startOnline(3)
  const [ada, bo, cy] = world.machines
  const id = await world.publish(ada, SECRET, { ...inCircle, except: [cy.did], permissions: { quote: true, reshare: true } })
  expect((await bo.call('feed.thread', { id })).post.permissions).toMatchObject({
    comment: true,
    save: false,
    quote: false,
    reshare: false,
  })
  await expect(bo.call('feed.save', { id })).rejects.toMatchObject({ code: 'forbidden' })
})

it('keeps a post that was made during a block from the blocked member', async () => {
  await using world = await startSaved({}, ({ machines: [ada, , cy] }) => ada.call('people.block', { who: cy.did }))
  await expect(world.share()).rejects.toMatchObject({ code: 'saved-copy' })
  // The preview must not tell Bo that someone is left out.
  expect((await world.bo.call('shares.preview', { items: [world.copy] })).saved).toEqual([
    { conversation: world.copy, author: expect.anything() },
  ])
})

it.each(Object.entries(endings))('refuses to share a copy with the circle after the author %s', async (_, end) => {
  await using world = await startSaved()
  await world.done(end(world))
  await expect(world.share()).rejects.toMatchObject({ code: 'saved-copy' })
})

it.each(Object.entries(endings))('takes a copy’s text out of a post when the author %s', async (_, end) => {
  await using world = await startSaved()
  const { bo, cy } = world
  const id = await world.share()
  expect(JSON.stringify(await cy.call('posts.open', { post: id }))).toContain(SECRET)
  await world.done(end(world))
  expect(await cy.call('posts.open', { post: id })).toEqual({ comment: 'Look', units: [], attachments: [] })
  expect((await bo.call('problems.list', {})).items).toContainEqual(expect.objectContaining({ kind: 'share-copy-ended' }))
})

it('keeps the other parts and the replies when a copy’s part ends', async () => {
  await using world = await startSaved()
  const { bo, cy, copy } = world
  const items = [copy, await imported(world, bo, ['When do plums ripen?', 'In August.'])]
  const id = await world.share({ items, headings: items.map((item, at) => ({ items: [item], text: ['Work', 'Plums'][at] })) })
  await cy.call('feed.reply', { id, text: 'Thanks' })
  await world.done(endings['revokes the post'](world))
  const { units } = await cy.call('posts.open', { post: id })
  expect(units.map(({ text }) => text.trim())).toEqual(['## 1. Plums', 'When do plums ripen?', 'In August.'])
  expect((await cy.call('feed.thread', { id })).replies).toMatchObject([{ text: 'Thanks' }])
  expect(await feedOf(cy)).not.toContain('leaving')
})

it('withdraws a post that held only the copy', async () => {
  await using world = await startSaved()
  const id = await world.share({ comment: '' })
  await world.done(endings['revokes the post'](world))
  expect(await world.bo.call('shares.get', { share: id })).toMatchObject({ state: 'revoked', title: null })
  expect(await feedOf(world.cy)).toBe('[]')
})

it('does not send a scheduled copy whose original has ended', async () => {
  await using world = await startSaved()
  const starts = nodeOf(world.bo).context.clock.now() + DAY
  await world.publish(world.bo, 'Look', { ...inCircle, starts }, { items: [world.copy] })
  await world.done(endings['revokes the post'](world))
  for (const pause of [DAY, 60_000, 60_000]) await world.wait(pause)
  expect(await feedOf(world.cy)).toContain('Look')
  expect(await feedOf(world.cy)).not.toContain('leaving')
})

it('keeps a copy while its original only grows', async () => {
  await using world = await startSaved()
  const id = await world.share()
  await imported(world, world.ada, [SECRET, 'Good luck', 'Thanks', 'You are welcome'])
  await world.done(world.ada.call('shares.update', { share: world.post }))
  expect((await world.bo.call('posts.open', { post: world.post })).units).toHaveLength(4)
  expect(JSON.stringify(await world.cy.call('posts.open', { post: id }))).toContain(SECRET)
})

it('lets nobody save, quote or reshare a post that holds a copy', async () => {
  await using world = await startSaved({ permissions: { comment: false } })
  const id = await world.share()
  const { permissions } = (await world.cy.call('feed.thread', { id })).post
  expect(permissions).toEqual({ view: true, react: true, comment: false, save: false, quote: false, reshare: false })
  await expect(world.cy.call('shares.create', { comment: 'See', quote: id, policy: { public: true } })).rejects.toMatchObject({
    code: 'forbidden',
  })
})

it('ends a post that holds a copy when the original expires', async () => {
  await using world = await startSaved()
  const id = await world.share()
  const expires = nodeOf(world.ada).context.clock.now() + DAY
  await world.done(world.ada.call('shares.edit', { share: world.post, policy: { expires } }))
  expect((await world.bo.call('shares.get', { share: id })).policy.expires).toBe(expires)
})

it('keeps a copy from a member who joined after the original', async () => {
  await using world = await startSaved({}, async ({ machines: [ada, , , di], settle }) => {
    await ada.call('circles.remove', { circle, who: di.did })
    await settle()
  })
  await world.join(world.ada, circle, world.di)
  await world.share()
  await world.wait(60_000)
  expect(await feedOf(world.cy)).toContain('Look')
  expect(await feedOf(world.di)).toBe('[]')
})
