import { expect, it } from 'vitest'
import { z } from 'zod'
import { MINUTE } from '../../../node-core/contract/durations.ts'
import { defineMessage, Parked } from '../../../node-core/network/delivery/index.ts'
import { parkingLimits } from '../../../node-core/network/delivery/parking.ts'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { circleOf, follow, joinCircle, publish, send } from '../../kit/social/feed.ts'

it('gives a late member the posts and replies that their node had no room for before they accepted', async () => {
  const count = parkingLimits.perSender / 2
  await using ann = await socialNode({ handle: 'ann' })
  await using cat = await socialNode({ handle: 'cat' })
  const circle = await circleOf(ann, 'Library', [], true)
  for (let at = 0; at < count; at++)
    await ann.call('feed.reply', { id: await publish(ann, `Post ${at}`, { circles: [circle] }), text: 'One more thing' })
  await ann.call('circles.invite', { circle, who: cat.address })
  await settled(ann)
  // Ann offers her unconfirmed messages again on this contact, and then not for a minute.
  await follow(cat, ann)
  await cat.call('circles.accept', { circle })
  await settled(ann, cat)
  expect((await cat.call('feed.list', { limit: count })).items.map(({ replies }) => replies)).toEqual(Array(count).fill(1))
})

it('gives a late member the likes of a post without replies', async () => {
  await using ann = await socialNode({ handle: 'ann' })
  await using cat = await socialNode({ handle: 'cat' })
  const circle = await circleOf(ann, 'Library', [], true)
  await ann.call('feed.like', { id: await publish(ann, 'Worth keeping', { circles: [circle] }) })
  await joinCircle(ann, circle, cat)
  expect((await cat.call('feed.list', {})).items).toMatchObject([{ likes: 1 }])
})

it.each([true, false])(
  'tells a late member how many earlier posts are to come only if they may read them (history: %s)',
  async (history) => {
    await using ann = await socialNode({ handle: 'ann' })
    await using cat = await socialNode({ handle: 'cat' })
    const circle = await circleOf(ann, 'Library', [], history)
    const id = await publish(ann, 'Start here', { circles: [circle] })
    await ann.call('feed.pin', { id })
    let isCutOff = true
    cat.delivery.extend({ filter: ({ type }) => !isCutOff || !/^(post|catch-up)\./.test(type) })
    await joinCircle(ann, circle, cat)
    expect((await cat.call('feed.circle', { circle })).arriving).toEqual(history ? { held: 0, total: 1 } : null)
    isCutOff = false
    await cat.call('reconcile.run', {})
    await settled(ann, cat)
    expect(await cat.call('feed.circle', { circle })).toMatchObject({ arriving: null, pinned: history ? [{ id }] : [] })
  },
)

it('postpones a reminder when its recipient makes contact twice within a minute', async () => {
  const withinMinute = new Set<() => void>()
  await using ann = await socialNode({
    handle: 'ann',
    after(ms, run) {
      const timer = setTimeout(run, ms)
      if (ms > MINUTE / 2 && ms <= MINUTE) withinMinute.add(run)
      return () => {
        clearTimeout(timer)
        withinMinute.delete(run)
      }
    },
  })
  await using cat = await socialNode({ handle: 'cat' })
  const note = defineMessage('test.note', 'person', z.null(), { tracked: true })
  let offers = 0
  cat.delivery.on(note, () => {
    offers++
    throw new Parked('no room', false)
  })
  await ann.delivery.resolve(ann.did, cat.address)
  await send(ann, cat, note, null)
  for (let contact = 0; contact < 2; contact++) {
    await ann.delivery.connected(ann.did, cat.did)
    await settled(ann)
  }
  expect(offers).toBe(2)
  for (const run of [...withinMinute]) run()
  await expect.poll(() => offers).toBe(3)
})
