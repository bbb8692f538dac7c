/**
 * Delivery between friends who are rarely online together. A node sends nothing new to a group while its member list may be out
 * of date. A requested file is uploaded again after it expires. A withdrawn offer is not shown, whichever message arrives first.
 */

import { expect, it } from 'vitest'
import { postMessage } from '../../../node-core/social/circles/anonymous/store.ts'
import { threadRequest } from '../../../node-core/social/feed/messages.ts'
import { typingRequest } from '../../../node-core/social/messages/wire.ts'
import { announce } from '../../../node-core/social/presence/messages.ts'
import { postFetch } from '../../../node-core/social/sharing/rules/messages.ts'
import { nodeOf } from '../../kit/nodes/prepared-world.ts'
import { feedIds, replyTexts } from '../../kit/social/feed.ts'
import { sdpWith } from '../../kit/social/realtime.ts'
import { noItemsIn, suppliedFor } from '../../kit/social/summaries.ts'
import { hasPicture, prepareVisits } from '../../kit/social/visiting-friends.ts'
import { DAY } from '../../network/simulator/chance.ts'
import type { Machine } from '../../network/simulator/machine.ts'

const { circle, group: chat, post, postPicture, start } = await prepareVisits()

it('gives a removed member neither a reply nor an edit when they ask an author who missed the removal', async () => {
  await using world = await start()
  const { ada, bo, cy, di, visit, visits } = world
  const id = await visit(bo, () => post(bo))
  await visits(cy, di, bo)
  await visit(ada, () => ada.call('circles.remove', { circle, who: di.did }))
  await world.wait(25 * DAY)
  await di.start()
  await visit(bo, async () => {
    await bo.call('feed.reply', { id, text: 'Secret' })
    await bo.call('shares.edit', { share: id, comment: 'Secret' })
    await world.wait(1000)
    const { delivery } = nodeOf(di)
    expect(await delivery.request(di.did, bo.did, threadRequest, { post: id, have: [] })).toBeNull()
    await expect(delivery.request(di.did, bo.did, postFetch, { id })).rejects.toMatchObject({ code: 'not-found' })
  })
  expect(await visit(di, () => replyTexts(di, id))).toEqual([])
  await visits(ada, bo)
  expect(await visit(cy, () => replyTexts(cy, id))).toEqual(['Secret'])
})

it('holds an anonymous post, but not its deletion, while a restored owner’s list names a removed member', async () => {
  await using world = await start()
  const { ada, bo, cy, di, visit, visits } = world
  const write = (text: string) => ada.call('anonymous-posts.create', { circle, text })
  const textsAt = (one: typeof ada) =>
    visit(one, async () => (await one.call('anonymous-posts.list', { circle })).items.map(({ text }) => text))
  await visit(ada, () => ada.call('circles.edit', { circle, anonymous: true }))
  const earlier = await visit(ada, () => write('Earlier'))
  expect(await textsAt(di)).toEqual(['Earlier'])
  const restore = await world.backUp(ada)
  await visit(ada, () => ada.call('circles.remove', { circle, who: di.did }))
  di.mailbox.length = 0
  await visits(bo, cy)

  await restore()
  await visit(ada, async () => {
    await write('Secret')
    await ada.call('anonymous-posts.delete', { circle, post: earlier.id })
  })
  expect(await textsAt(di)).toEqual([])
  await visits(bo, cy, ada)
  expect(await textsAt(bo)).toEqual(['Secret'])
  const late: unknown[] = []
  await di.start()
  nodeOf(di).delivery.on(postMessage, ({ body }) => void late.push(body))
  await visit(di)
  expect(late).toEqual([])
})

it('shows no typing, presence or new post to a member during a hold', async () => {
  await using world = await start()
  const { bo, cy, visit } = world
  const seen: string[] = []
  async function meet(): Promise<void> {
    await cy.start()
    const { delivery } = nodeOf(cy)
    delivery.answer(typingRequest, () => {
      seen.push('typing')
      return {}
    })
    delivery.answer(announce, ({ body }) => {
      if (body.status !== 'offline') seen.push('presence')
      return null
    })
    await bo.call('presence.set', { online: true, circles: [circle] })
    await bo.call('chats.typing', { chat })
    const id = await post(bo)
    await world.settle()
    if (JSON.stringify(await suppliedFor(cy, bo, noItemsIn(`circle ${circle}`))).includes(id)) seen.push('post')
  }
  await visit(bo, async () => {
    await meet()
    await expect.poll(() => seen.toSorted()).toEqual(['post', 'presence', 'typing'])
  })
  await cy.stop()
  seen.length = 0
  await world.wait(25 * DAY)
  await visit(bo, meet)
  expect(seen).toEqual([])
})

it('uploads a file again for 90 days for someone who asked, and never for someone who did not', async () => {
  await using world = await start()
  const { ada, bo, cy, visit } = world
  const id = await visit(ada, () => postPicture(ada))
  await world.wait(10 * DAY)
  await visit(bo)
  const hasFile = ({ mailbox }: typeof bo): boolean => mailbox.some(({ length }) => length > 200_000)
  const uploads: boolean[][] = []
  for (const days of [0, 3, 40, 40, 20]) {
    for (const { mailbox } of [bo, cy]) mailbox.length = 0
    await world.wait(days * DAY)
    await visit(ada)
    uploads.push([bo, cy].map(hasFile))
  }
  expect(uploads).toEqual([true, false, true, true, false].map((forBo) => [forBo, false]))
  // After that, asking again takes one round trip.
  await world.visits(bo, ada)
  expect(await visit(bo, () => hasPicture(bo, id))).toBe(true)
})

it('mails a post before its picture', async () => {
  await using world = await start()
  const { ada, bo, visit } = world
  await visit(ada, () => postPicture(ada))
  expect(bo.mailbox.slice(0, 2).map(({ length }) => length > 200_000)).toEqual([false, true])
})

it('leaves a missed call for someone who is off', async () => {
  await using world = await start()
  const { ada, bo, visit } = world
  await visit(ada, () =>
    expect(ada.call('calls.offer', { peer: bo.did, sdp: sdpWith('AA') })).rejects.toMatchObject({ code: 'peer-unreachable' }),
  )
  const { items } = await visit(bo, () => bo.call('notifications.list', {}))
  expect(items.filter(({ kind }) => kind === 'call')).toMatchObject([{ from: { id: ada.did } }])
})

it('sends a removal that a domain rule had refused once the rule is gone', async () => {
  await using world = await start()
  const { ada, bo, visit } = world
  await visit(ada, async () => {
    // With an allow rule, accounts without a host are refused.
    await ada.call('domains.set', { domain: 'good.example', rule: 'allow' })
    await ada.call('circles.remove', { circle, who: bo.did })
    await world.wait(1000)
    expect(bo.mailbox).toEqual([])
    await ada.call('domains.remove', { domain: 'good.example' })
    await ada.call('delivery.retry', {})
  })
  expect((await visit(bo, () => bo.call('circles.list', {}))).items).toEqual([])
})

/** Each function sends Bo something from Ada that says “Regretted”, and returns the function that takes it back. */
const withdrawable: Record<string, (ada: Machine, bo: Machine, cy: Machine) => Promise<() => Promise<unknown>>> = {
  async 'request for consent'(ada, bo, cy) {
    const share = await post(ada, { comment: 'Regretted', policy: { people: [cy.did] }, stakeholders: [bo.did] })
    return () => ada.call('shares.revoke', { share })
  },
  async 'invitation to a circle'(ada, bo) {
    const { id } = await ada.call('circles.create', { name: 'Regretted' })
    await ada.call('circles.invite', { circle: id, who: bo.did })
    return () => ada.call('circles.remove', { circle: id, who: bo.did })
  },
  async reshare(ada, _, cy) {
    await cy.start()
    const id = await post(cy, { comment: 'Regretted', policy: { public: true } })
    await expect.poll(() => feedIds(ada)).toContain(id)
    await ada.call('feed.reshare', { id })
    return () => ada.call('feed.unreshare', { id })
  },
}

it.each(Object.entries(withdrawable).flatMap(([name, send]) => ['after', 'before'].map((order) => ({ name, order, send }))))(
  'shows no $name when its withdrawal arrives $order it',
  async ({ order, send }) => {
    await using world = await start()
    const { ada, bo, cy, visit } = world
    const lists = ['consents.list', 'circles.list', 'feed.list', 'notifications.list'] as const
    const shown = async () => JSON.stringify(await Promise.all(lists.map((list) => bo.call(list, {}))))
    await ada.start()
    const withdraw = await send(ada, bo, cy)
    await world.wait(1000)
    await bo.start()
    if (order === 'after') {
      await world.collect(bo)
      expect(await shown()).toContain('Regretted')
    }
    await withdraw()
    await world.wait(1000)
    expect(await visit(bo, shown)).not.toContain('Regretted')
  },
)

it('shows no request for consent from a blocked person', async () => {
  await using world = await start()
  const { ada, bo, cy, visit } = world
  await visit(bo, () => bo.call('people.block', { who: ada.did }))
  await visit(ada, () => post(ada, { policy: { people: [cy.did] }, stakeholders: [bo.did] }))
  expect((await visit(bo, () => bo.call('consents.list', {}))).items).toEqual([])
})
