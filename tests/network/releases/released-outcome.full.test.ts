/** Edits and pins of replies, with a node on the release as the author, a replier and a reader. */
import { expect, it, vi } from 'vitest'
import { userOn } from '../../kit/nodes/process-node.ts'
import { releasedMachine } from '../../kit/nodes/released-node.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'
import { requires } from '../../kit/requires.ts'
import { circleOf } from '../../kit/social/feed.ts'

vi.setConfig({ testTimeout: 240_000 })

const repliesAt = (node, id) => expect.poll(async () => (await node.call('feed.thread', { id, stored: true })).replies)

it('loses nothing of a thread with an edit and a pin when one node runs the previous release', async (context) => {
  await requires(context, 'release')
  await using old = await userOn(await releasedMachine(), 'old')
  await using ada = await socialNode({ handle: 'ada' })
  await using bo = await socialNode({ handle: 'bo' })
  const circle = await circleOf(ada, 'Study', [bo])
  await ada.call('circles.invite', { circle, who: `old@${old.host}` })
  await expect.poll(async () => (await old.call('circles.list', {})).items[0]?.state).toBe('invited')
  await old.call('circles.accept', { circle })
  await expect.poll(async () => (await old.call('circles.list', {})).items[0]?.state).toBe('active')

  const { id } = await ada.call('shares.create', { comment: 'Which day?', policy: { circles: [circle] } })
  await repliesAt(old, id).toEqual([])
  const olds = await old.call('feed.reply', { id, text: 'Monday' })
  await repliesAt(ada, id).toHaveLength(1)
  await ada.call('feed.pin-reply', { id: olds.id })
  await repliesAt(bo, id).toMatchObject([{ text: 'Monday', outcome: true }])
  const adas = await ada.call('feed.reply', { id, text: 'Agreed' })
  await ada.call('feed.edit-reply', { id: adas.id, text: 'Agreed, at ten' })
  await repliesAt(old, id).toMatchObject([{ text: 'Monday' }, { text: 'Agreed, at ten' }])
  await old.call('feed.delete-reply', { id: olds.id })
  await expect.poll(async () => (await bo.call('feed.list', {})).items[0]).not.toHaveProperty('outcome')

  // Under a post for named people, only the author passes a reply on.
  for (const friend of [ada, bo]) await friend.call('people.follow', { who: `old@${old.host}` })
  const { id: theirs } = await old.call('shares.create', { comment: 'Where?', policy: { people: [ada.did, bo.did] } })
  await repliesAt(bo, theirs).toEqual([])
  const bos = await bo.call('feed.reply', { id: theirs, text: 'Here' })
  await repliesAt(ada, theirs).toMatchObject([{ text: 'Here' }])
  const { edited } = await bo.call('feed.edit-reply', { id: bos.id, text: 'There' })
  await repliesAt(old, theirs).toMatchObject([{ text: 'There' }])
  await repliesAt(ada, theirs).toMatchObject([{ text: 'There', edited }])
  expect([...ada.errors, ...bo.errors]).toEqual([])
})
