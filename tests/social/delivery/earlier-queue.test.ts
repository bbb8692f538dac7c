/** Messages that an earlier release left in the outbox. */
import { expect, it } from 'vitest'
import { postMessage } from '../../../node-core/social/circles/anonymous/store.ts'
import { circles } from '../../../node-core/social/circles/store.ts'
import { dataMessage, firstMessage } from '../../../node-core/social/messages/wire.ts'
import { postGroup } from '../../../node-core/social/sharing/rules/messages.ts'
import { nodeOf } from '../../kit/nodes/prepared-world.ts'
import { recordsOf } from '../../kit/social/crafted.ts'
import { prepareVisits } from '../../kit/social/visiting-friends.ts'

const { circle, group: chat, start } = await prepareVisits()

it('sends a group’s messages that an earlier release queued without naming the group to members only', async () => {
  await using world = await start()
  const { ada, bo, cy } = world
  for (const machine of [ada, bo, cy]) await machine.start()
  await world.settle()
  const { nonce = '' } = (await recordsOf(ada).get(circles, circle)) ?? {}
  await ada.call('circles.remove', { circle, who: cy.did })
  await ada.call('chats.remove', { chat, who: cy.did })
  await world.settle()
  const received = new Map([bo, cy].map((member) => [member, new Set<string>()]))
  for (const [member, types] of received)
    nodeOf(member).delivery.extend({
      filter({ type }) {
        types.add(type)
        return false
      },
    })
  const { delivery } = nodeOf(ada)
  const bytes = new Uint8Array(100)
  const header = { chat, id: chat, at: { era: 1, epoch: 1 }, time: 1 }
  const [to, options] = [[bo.did, cy.did], { group: null }]
  await recordsOf(ada).update((batch) => {
    delivery.send(batch, ada.did, postGroup, { circle, epoch: circle, epochNumber: 1, sealed: bytes }, to, options)
    delivery.send(batch, ada.did, dataMessage, { ...header, mls: bytes }, to, options)
    delivery.send(batch, ada.did, firstMessage, { ...header, sealed: bytes }, to, options)
    delivery.send(batch, ada.did, postMessage, { nonce, id: circle, time: 1, text: 'Secret' }, to, options)
  })
  await world.settle()
  const types = [postGroup, dataMessage, firstMessage, postMessage].map(({ type }) => type)
  expect([...received.values()].map((seen) => types.filter((type) => seen.has(type)))).toEqual([types, []])
})
