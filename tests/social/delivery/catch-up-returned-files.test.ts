import { expect, it } from 'vitest'
import { internalApi } from '../../../node-core/app/internal-api.ts'
import { nodeOf } from '../../kit/nodes/prepared-world.ts'
import { hasPicture, prepareVisits } from '../../kit/social/visiting-friends.ts'
import { widen } from '../../kit/social/widened.ts'
import { DAY } from '../../network/simulator/chance.ts'

const { circle, postPicture, start } = await prepareVisits()

/** Ada has lost a post, and has it back from Bo, whose relay had deleted its picture. Cy has the picture. */
async function returnedWithoutPicture() {
  const world = await start()
  const { ada, bo, cy, visit, visits } = world
  const restore = await world.backUp(ada)
  const id = await visit(ada, () => postPicture(ada))
  await visit(cy)
  await world.wait(10 * DAY)
  await restore()
  await visits(ada, bo)
  const attachments = () =>
    visit(ada, async () => (await ada.call('feed.list', {})).items.find((post) => post.id === id)?.content.attachments)
  expect(await attachments()).toEqual([])
  return { ...world, id, attachments }
}

it.each([0, 2, 25])('takes a returned post’s picture from a second member who answers after %i days', async (days) => {
  await using world = await returnedWithoutPicture()
  const { ada, cy, visit, visits, id } = world
  await world.wait(days * DAY)
  await visits(ada, cy)
  expect(await world.attachments()).toHaveLength(1)
  expect(await visit(ada, () => hasPicture(ada, id))).toBe(true)
})

it('adds no picture to a returned post whose audience the author has changed since', async () => {
  await using world = await returnedWithoutPicture()
  const { ada, cy, di, visit, id } = world
  await visit(ada, () => widen(ada, id, { people: [di.did] }))
  await visit(cy)
  expect(await world.attachments()).toEqual([])
  const { items } = await visit(di, () => di.call('feed.list', {}))
  expect(items.find((post) => post.id === id)?.content.attachments).toEqual([])
})

it('gives the picture to a member who got the returned post while its author lacked the picture', async () => {
  await using world = await returnedWithoutPicture()
  const { ada, cy, di, visit, visits, id } = world
  di.mailbox.length = 0
  await visit(di, () => di.call('reconcile.run', {}))
  for (const round of [
    [ada, di, ada, di],
    [cy, ada, di],
    [cy, ada, di],
    [ada, di],
  ])
    await world.wait(2 * DAY).then(() => visits(...round))
  expect(await world.attachments()).toHaveLength(1)
  const { items } = await visit(di, () => di.call('feed.list', {}))
  expect(items.find((post) => post.id === id)?.content.attachments).toHaveLength(1)
  expect(await visit(di, () => hasPicture(di, id))).toBe(true)
})

it('leaves the picture with a member whose role changes while the author lacks the picture', async () => {
  await using world = await returnedWithoutPicture()
  const { ada, cy, di, visit, visits, id } = world
  // Di's answer ends Ada's hold. Di lacks the picture too.
  await visits(di, ada)
  await world.wait(3 * DAY)
  expect(await world.attachments()).toEqual([])
  await visit(ada, () => ada.call('circles.set-role', { circle, who: cy.did, role: 'viewer' }))
  await visits(cy, ada, cy)
  const { items } = await visit(cy, () => cy.call('feed.list', {}))
  expect(items.find((post) => post.id === id)?.permissions.comment).toBe(false)
  expect(await visit(cy, () => hasPicture(cy, id))).toBe(true)
})

it('keeps the comment and the content warning when a word of a returned post is hidden', async () => {
  await using world = await start()
  const { ada, bo, visit, visits } = world
  const restore = await world.backUp(ada)
  const input = { comment: 'A heron and a stork', warning: 'Birds', policy: { circles: [circle] } }
  const { id } = await visit(ada, () => ada.call('shares.create', input))
  await visit(bo)
  await restore()
  await visits(ada, bo)
  const { content } = await visit(ada, async () => {
    await ada.call('shares.edit', { share: id, redact: ['stork'] })
    return await ada.call('shares.get', { share: id })
  })
  expect(content).toMatchObject({ comment: 'A heron and a [redacted]', warning: 'Birds' })
})

it('closes a returned post of a private conversation to tokens', async () => {
  await using world = await start()
  const { ada, bo, visit, visits } = world
  const id = await visit(ada, async () => {
    const { id: conversation } = await ada.call('library.capture', { text: 'A heron and a stork' })
    const share = await ada.call('shares.create', { items: [conversation], policy: { circles: [circle] } })
    await ada.call('projects.set-private', { conversations: [conversation], private: true })
    return share.id
  })
  const restore = await world.backUp(ada)
  await visit(ada, () => ada.call('shares.edit', { share: id, redact: ['stork'] }))
  await visit(bo)
  await restore()
  await visits(ada, bo)
  await visit(ada, async () => {
    const asToken = internalApi(nodeOf(ada).dispatch, ada.did, {})
    expect(JSON.stringify(await ada.call('feed.list', {}))).toContain('A heron and a [redacted]')
    expect(JSON.stringify([await asToken('feed.list', {}), await asToken('shares.list', {})])).not.toContain('heron')
  })
})
