/** What the author is shown about posts, revocations and replies that took an unusual route. */
import { expect, it } from 'vitest'
import { postDelete, postGroup } from '../../../node-core/social/sharing/rules/messages.ts'
import { setUpFriends } from '../../kit/social/simulated-chats.ts'
import { HOUR } from '../../network/simulator/chance.ts'
import type { Machine } from '../../network/simulator/machine.ts'

const startFriends = setUpFriends()
const feedOf = async ({ call }: Machine) => (await call('feed.list', {})).items.map(({ id }) => id)

/** Ada owns a circle with Bo and Cy. */
async function start() {
  const world = await startFriends()
  const { ada, bo, cy, wait } = world
  const { id: circle } = await ada.call('circles.create', { name: 'Friends' })
  for (const member of [bo, cy]) {
    await ada.call('circles.invite', { circle, who: member.did })
    await wait(1000)
    await member.call('circles.accept', { circle })
  }
  await wait(1000)
  async function post({ call }: Machine) {
    const { id } = await call('shares.create', { comment: 'Hello', policy: { circles: [circle] } })
    await wait(1000)
    return id
  }
  return { ...world, circle, post }
}

it('shows a refused post as delivered, and its revocation as told, once they have arrived by reconciliation', async () => {
  await using world = await start()
  const { ada, bo, wait } = world
  bo.node?.delivery.extend({ filter: ({ type }) => type !== postGroup.type && type !== postDelete.type })
  const share = await world.post(ada)
  async function reconcile() {
    for (const one of [bo, ada]) await one.call('reconcile.run', {})
    await wait(1000)
  }
  expect((await ada.call('shares.get', { share })).delivery).toMatchObject({ state: 'failed', delivered: 1 })
  await reconcile()
  expect(await feedOf(bo)).toEqual([share])
  expect((await ada.call('shares.get', { share })).delivery).toMatchObject({ state: 'delivered', total: 2 })

  await ada.call('shares.revoke', { share })
  await wait(1000)
  expect((await ada.call('shares.get', { share })).notTold).toMatchObject({ total: 1 })
  await reconcile()
  expect(await feedOf(bo)).toEqual([])
  expect((await ada.call('shares.get', { share })).notTold).toBeUndefined()
  expect(await ada.call('delivery.status', {})).toMatchObject({ failed: 0 })
})

it('shows a reply as undelivered until the post’s absent author has it', async () => {
  await using world = await start()
  const { ada, bo, visit } = world
  const id = await world.post(ada)
  await ada.stop()
  await bo.call('feed.reply', { id, text: 'Nice' })
  await world.wait(1000)
  const delivery = async () => (await bo.call('feed.thread', { id })).replies[0]?.delivery
  expect(await delivery()).toMatchObject({ state: 'on-its-way', outstanding: [{ person: { id: ada.did } }] })
  await visit(ada)
  expect(await delivery()).toMatchObject({ state: 'delivered', total: 1 })
})

it('shows the author’s reply to their own post as undelivered until the whole audience has it', async () => {
  await using world = await start()
  const { ada, bo, visit } = world
  const id = await world.post(ada)
  await bo.stop()
  await ada.call('feed.reply', { id, text: 'One more thing' })
  await world.wait(1000)
  const delivery = async () => (await ada.call('feed.thread', { id })).replies[0]?.delivery
  expect(await delivery()).toMatchObject({ state: 'on-its-way', delivered: 1, outstanding: [{ person: { id: bo.did } }] })
  await visit(bo)
  expect(await delivery()).toMatchObject({ state: 'delivered', total: 2 })
})

it('counts every follower for the author’s reply under their public post, not only the person who is answered', async () => {
  await using world = await startFriends()
  const { ada, bo, cy, wait, visit } = world
  const { id } = await ada.call('shares.create', { comment: 'Hello', policy: { public: true } })
  await wait(1000)
  const question = await cy.call('feed.reply', { id, text: 'Why?' })
  await wait(1000)
  await bo.stop()
  for (const target of [id, question.id]) await ada.call('feed.reply', { id: target, text: 'Because' })
  await wait(1000)
  const states = async () => (await ada.call('feed.thread', { id })).replies.flatMap(({ delivery }) => delivery ?? [])
  const waiting = { state: 'on-its-way', total: 3, outstanding: [{ person: { id: bo.did } }] }
  expect(await states()).toMatchObject([waiting, waiting])
  await visit(bo)
  expect(await states()).toMatchObject([{ delivered: 3 }, { delivered: 3 }])
})

it('does not count a member who left while the circle’s owner was away as a recipient', async () => {
  await using world = await start()
  const { ada, bo, cy, circle } = world
  await ada.stop()
  await cy.call('circles.leave', { circle })
  const share = await world.post(bo)
  expect((await bo.call('shares.get', { share })).delivery).toMatchObject({
    total: 1,
    outstanding: [{ person: { id: ada.did } }],
  })
})

it('returns follows and chats within the hour to an account that is recovered from its phrase, although nobody writes to it', async () => {
  await using world = await startFriends()
  const { ada, bo, direct, say, wait } = world
  await say(ada, direct, 'Remember me?')
  await bo.recover(world.phraseOf(bo))
  for (const pause of [HOUR, 60_000, 60_000]) await wait(pause)
  expect((await bo.call('profile.get', {})).profile).toMatchObject({ username: 'bo', following: 3 })
  expect((await bo.call('chats.messages', { chat: direct })).items).toMatchObject([{ text: 'Remember me?' }])
})
