/** The commands that take posts away say what they did. */
import { expect, it } from 'vitest'
import { newMachine } from '../kit/nodes/machine.ts'
import { userOn } from '../kit/nodes/process-node.ts'

it('prints the effects of a new role, a block, a removal and a circle’s deletion', async () => {
  await using ada = await userOn(await newMachine(), 'ada')
  await using bo = await userOn(await newMachine(), 'bo')
  const soon = { timeout: 30_000 }
  const { id: circle } = await ada.call('circles.create', { name: 'Kitchen' })
  await ada.call('circles.invite', { circle, who: await bo.invite() })
  await expect.poll(async () => (await bo.call('circles.list', {})).items, soon).toHaveLength(1)
  await bo.call('circles.accept', { circle })
  await expect.poll(async () => (await bo.call('circles.get', { circle })).confirmed, soon).toBe(true)
  for (const { call } of [ada, ada, bo]) await call('shares.create', { comment: 'Hello', policy: { circles: [circle] } })
  await expect.poll(async () => (await ada.call('feed.list', { circle })).items, soon).toHaveLength(3)

  const output = async (...words: string[]) => JSON.stringify(await ada.machine.done(words))
  expect(await output('circle', 'set-role', 'Kitchen', bo.did, '--role', 'viewer')).toContain(
    'The circle loses 1 post of theirs, with 0 replies.',
  )
  await expect.poll(async () => (await ada.call('feed.list', { circle })).items, soon).toHaveLength(2)
  expect(await output('block', bo.did)).toContain('You are both still in the circle Kitchen.')
  await output('unblock', bo.did)
  expect(await output('circle', 'remove', 'Kitchen', bo.did)).toContain('They lose 2 posts.')
  expect(await output('circle', 'delete', 'Kitchen')).toContain('The circle had 2 posts.')
})
