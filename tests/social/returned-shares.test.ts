/** Who is in the audience of a share that comes back after its author's restore. */
import { expect, it } from 'vitest'
import { z } from 'zod'
import { pairScope } from '../../node-core/features/reconcile/index.ts'
import { compareRequest, fetchRequest, summaryRequest } from '../../node-core/features/reconcile/messages.ts'
import { defineRequest } from '../../node-core/network/delivery/index.ts'
import type { Machine } from '../network/simulator/machine.ts'
import { startWorld } from '../network/simulator/world.ts'

async function start() {
  const world = await startWorld([], 3)
  const [ada, bo, cy] = world.machines as [Machine, Machine, Machine]
  for (const { name, call } of [ada, bo, cy]) await call('profile.set', { handle: name })
  for (const { call } of [bo, cy]) await call('people.follow', { who: ada.did })
  await world.wait(1000)
  const { phrase } = await ada.call('account.phrase', {})
  return { ...world, ada, bo, cy, phrase }
}

it('grants no access after a restore to someone who returns a signed share that was addressed to another person', async () => {
  await using world = await start()
  const { ada, bo, cy, wait, phrase } = world
  const backup = ada.image()
  await wait(1000)
  const { id: share } = await ada.call('shares.create', { comment: 'For Bo', policy: { people: [bo.did] } })
  await wait(1000)
  const everything = { scope: pairScope('direct', ada.did, bo.did), prefixes: [''], have: new Uint8Array(), after: '' }
  const copy = await bo.node?.delivery.request(bo.did, ada.did, fetchRequest, everything)
  expect(copy?.items).toHaveLength(1)
  const answer = ({ type }: { type: string }, reply: unknown) =>
    cy.node?.delivery.answer(defineRequest(type, z.unknown(), z.unknown()), () => reply)
  answer(summaryRequest, [['items', pairScope('direct', ada.did, cy.did), 'different']])
  answer(compareRequest, [1])
  answer(fetchRequest, copy)

  await ada.restore(backup, phrase)
  await wait(1000)
  await ada.call('reconcile.run', {})
  expect((await ada.call('shares.get', { share })).policy.people).toEqual([bo.did])
  expect((await ada.call('reconcile.status', {})).problems).toMatchObject([{ error: 'proof-invalid', person: { id: cy.did } }])
})

it('makes a restored public share private again when a member returns its later, private version', async () => {
  await using world = await start()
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
