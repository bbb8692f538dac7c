/** The audience of shares and circles after their author's restore. */

import { expect, it } from 'vitest'
import { pairScope } from '../../../node-core/social/reconcile/index.ts'
import { pack, pageRequest } from '../../../node-core/social/reconcile/messages.ts'
import { feedIds } from '../../kit/social/feed.ts'
import { noItemsIn, suppliedFor } from '../../kit/social/summaries.ts'
import { startTrio, type Trio } from '../../network/simulator/world.ts'

it('does not add a non-recipient to a share’s audience when they return a copy to an author restored from a backup', async () => {
  await using world = await startTrio()
  const { ada, bo, cy, wait, phrase } = world
  const backup = ada.image()
  await wait(1000)
  const { id: share } = await ada.call('shares.create', { comment: 'For Bo', policy: { people: [bo.did] } })
  await wait(1000)
  const copies = await suppliedFor(bo, ada, noItemsIn(pairScope('direct', ada.did, bo.did)))
  expect(copies).toHaveLength(1)
  const item = { ...(copies[0] as object), scope: pairScope('direct', ada.did, cy.did) }
  cy.node?.delivery.answer(pageRequest, () => pack({ id: '', number: 0, parts: [['items', item]], isLast: true }))

  await ada.restore(backup, phrase)
  await wait(1000)
  await ada.call('reconcile.run', {})
  expect((await ada.call('shares.get', { share })).policy.people).toEqual([bo.did])
  expect((await ada.call('reconcile.status', {})).problems).toMatchObject([{ error: 'proof-invalid', person: { id: cy.did } }])
})

it.each(['a person', 'the public'])('keeps a share from %s whom the author removed after the backup', async (removed) => {
  await using world = await startTrio()
  const { ada, bo, cy, wait, phrase } = world
  const policy = removed === 'a person' ? { people: [bo.did, cy.did] } : { public: true }
  const { id: share } = await ada.call('shares.create', { comment: 'Hello', policy })
  await wait(1000)
  const backup = ada.image()
  await wait(1000)
  await ada.call('shares.edit', { share, policy: { public: false, people: [bo.did] } })
  await wait(1000)
  // Only the removed reader can tell the author now.
  await bo.stop()
  await ada.restore(backup, phrase)
  await wait(1000)
  await ada.call('reconcile.run', {})
  await wait(1000)
  expect((await ada.call('shares.view-as', { share, who: cy.did })).decisions.view.allowed).toBe(false)
  expect(await feedIds(cy)).toEqual([])
})

it('does not bring back a share that the restored author has revoked when a reader returns a later edition', async () => {
  await using world = await startTrio()
  const { ada, bo, cy, wait, phrase } = world
  const { id: share } = await ada.call('shares.create', {
    comment: 'Hello',
    policy: { people: [bo.did, cy.did], except: [cy.did] },
  })
  await wait(1000)
  const backup = ada.image()
  await wait(1000)
  await ada.call('shares.edit', { share, comment: 'Hello, both', policy: { except: [] } })
  await wait(1000)
  expect(await feedIds(cy)).toEqual([share])
  for (const reader of [bo, cy]) await reader.stop()
  await ada.restore(backup, phrase)
  await ada.call('shares.revoke', { share })
  await cy.start()
  await ada.call('reconcile.run', {})
  await wait(1000)
  expect([await feedIds(ada), await feedIds(cy)]).toEqual([[], []])
})

it('makes a post that is public in a restored backup private again when a circle member returns the later version', async () => {
  await using world = await startTrio()
  const { ada, bo, cy, wait, phrase } = world
  await cy.stop()
  await bo.call('people.unfollow', { who: ada.did })
  const { id: circle } = await ada.call('circles.create', { name: 'Friends' })
  await ada.call('circles.invite', { circle, who: bo.did })
  await wait(1000)
  await bo.call('circles.accept', { circle })
  const { id: share } = await ada.call('shares.create', { comment: 'For all', policy: { public: true } })
  await wait(1000)
  const backup = ada.image()
  await wait(1000)
  await ada.call('shares.edit', { share, policy: { public: false, circles: [circle] } })
  await wait(1000)

  await ada.restore(backup, phrase)
  await wait(1000)
  expect((await ada.call('shares.get', { share })).policy).toMatchObject({ public: false, circles: [circle] })
})

async function circleOfThree({ ada, bo, cy, wait }: Trio): Promise<string> {
  const { id: circle } = await ada.call('circles.create', { name: 'Friends' })
  for (const member of [bo, cy]) {
    await ada.call('circles.invite', { circle, who: member.did })
    await wait(1000)
    await member.call('circles.accept', { circle })
  }
  await wait(1000)
  return circle
}
const activeIn = async ({ call }: Trio['ada'], circle: string) =>
  (await call('circles.get', { circle })).members.flatMap(({ person, state }) => (state === 'active' ? person.id : [])).sort()

it('holds back a member’s removal after the circle’s owner restores a backup, until the owner has synced with a member', async () => {
  await using world = await startTrio()
  const { ada, bo, cy, wait, phrase } = world
  const circle = await circleOfThree(world)
  const backup = ada.image()
  await Promise.all([bo.stop(), cy.stop()])
  await ada.restore(backup, phrase)
  await ada.call('circles.remove', { circle, who: cy.did })
  await wait(1000)
  await bo.start()
  bo.side = 1
  await world.collect(bo)
  expect(await activeIn(bo, circle)).toContain(cy.did)
  bo.side = 0
  await ada.call('reconcile.run', {})
  await ada.call('delivery.retry', {})
  await wait(1000)
  expect(await activeIn(bo, circle)).toEqual([ada.did, bo.did].sort())
})

it('drops a former member from a circle when the owner restores a backup that was made before the member left', async () => {
  await using world = await startTrio()
  const { ada, bo, cy, wait, phrase } = world
  const circle = await circleOfThree(world)
  const backup = ada.image()
  await bo.stop()
  await cy.call('circles.leave', { circle })
  await wait(1000)
  await ada.restore(backup, phrase)
  await ada.call('reconcile.resume', {})
  await cy.call('reconcile.run', {})
  await wait(1000)
  expect(await activeIn(ada, circle)).toEqual([ada.did, bo.did].sort())
})

it('does not send a new circle post to a removed member after the owner restores a backup from before the removal', async () => {
  await using world = await startTrio()
  const { ada, bo, cy, wait, phrase } = world
  const circle = await circleOfThree(world)
  const backup = ada.image()
  await bo.stop()
  await ada.call('circles.remove', { circle, who: cy.did })
  await wait(1000)
  bo.mailbox.length = 0
  await ada.restore(backup, phrase)
  const { id } = await ada.call('shares.create', { comment: 'After the restore', policy: { circles: [circle] } })
  await ada.call('reconcile.run', {})
  await wait(10_000)
  expect(await activeIn(ada, circle)).toEqual([ada.did, bo.did].sort())
  expect((await ada.call('reconcile.status', {})).held).toMatchObject([{ silent: [{ id: bo.did }] }])
  await bo.start()
  await ada.call('reconcile.run', {})
  await wait(10_000)
  expect(await activeIn(bo, circle)).toEqual([ada.did, bo.did].sort())
  expect((await ada.call('shares.get', { share: id })).delivery).toMatchObject({ total: 1, delivered: 1 })
})

it('resends a revocation to a recipient restored from a backup, even if the author crashed right after revoking', async () => {
  await using world = await startTrio()
  const { ada, bo, wait } = world
  const { id: share } = await ada.call('shares.create', { comment: 'For Bo', policy: { people: [bo.did] } })
  await wait(1000)
  const [backup, { phrase }] = [bo.image(), await bo.call('account.phrase', {})]
  await ada.call('shares.revoke', { share })
  // The first commit that follows is the crash.
  ada.crashIn = 1
  await wait(1000)
  await ada.start()
  await wait(1000)
  await bo.restore(backup, phrase)
  await wait(1000)
  expect((await bo.call('feed.list', {})).items).toEqual([])
})

it('recovers a circle within 3 hours of a member’s restore from backup, even if the owner’s clock was 2 hours fast', async () => {
  await using world = await startTrio()
  const { ada, bo, wait } = world
  const [backup, { phrase }] = [bo.image(), await bo.call('account.phrase', {})]
  await wait(1000)
  const circle = await circleOfThree(world)
  await bo.stop()
  ada.skew = 2 * 3_600_000
  await ada.call('circles.rotate', { circle })
  await wait(1000)
  ada.skew = 0
  await bo.restore(backup, phrase)
  await wait(1000)
  for (let hour = 0; hour < 3; hour++) await wait(3_600_000)
  expect((await bo.call('circles.list', {})).items).toMatchObject([{ id: circle }])
})
