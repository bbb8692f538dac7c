/** A circle does not read what a post's author can no longer see. */
import { expect, it } from 'vitest'
import { prepareVisits } from '../../kit/social/visiting-friends.ts'

const { circle, startOnline } = await prepareVisits()

async function startReplied() {
  const world = await startOnline(3)
  const [ada, bo, cy] = world.machines
  const id = await world.publish(ada, 'Which day?', { circles: [circle] })
  const { id: reply } = await bo.call('feed.reply', { id, text: 'Monday' })
  await world.settle()
  return { ...world, ada, bo, cy, reply, thread: () => cy.call('feed.thread', { id }) }
}

it('deletes a reply that a blocked member edits', async () => {
  await using world = await startReplied()
  const { ada, bo, reply, thread } = world
  // Ada blocks Bo before his edit reaches her.
  await ada.stop()
  await bo.call('feed.edit-reply', { id: reply, text: 'An insult' })
  await world.settle()
  expect((await thread()).replies).toMatchObject([{ text: 'An insult' }])
  const mail = ada.mailbox.splice(0)
  await ada.start()
  await ada.call('people.block', { who: bo.did })
  await ada.stop()
  ada.mailbox.push(...mail)
  await ada.start()
  for (const pause of [1000, 60_000, 60_000]) await world.wait(pause)
  expect((await thread()).replies).toEqual([])
})

it('ends the pin of a reply when its writer is blocked', async () => {
  await using world = await startReplied()
  const { ada, bo, reply, thread } = world
  await ada.call('feed.pin-reply', { id: reply })
  await world.settle()
  expect((await thread()).post.outcome).toBeDefined()
  await ada.call('people.block', { who: bo.did })
  for (const pause of [1000, 1000]) await world.wait(pause)
  expect((await thread()).post.outcome).toBeUndefined()
})
