/** Messages that only an owner, a sender or a stakeholder may send, when they come from someone else. */

import { Readable } from 'node:stream'
import { describe, expect, it } from 'vitest'
import { circleCommand } from '../../../node-core/social/circles/messages.ts'
import { chatRecords } from '../../../node-core/social/messages/collections.ts'
import { deleteMessage, leaveMessage, typingRequest, updateMessage } from '../../../node-core/social/messages/wire.ts'
import { consentReply, consentStatement, postPiece } from '../../../node-core/social/sharing/rules/messages.ts'
import { shares } from '../../../node-core/social/sharing/store/collections.ts'
import { codeOf } from '../../kit/error-code.ts'
import { nodeOf } from '../../kit/nodes/prepared-world.ts'
import { recordsOf, sendDirectly } from '../../kit/social/crafted.ts'
import { feedIds } from '../../kit/social/feed.ts'
import { textsAt } from '../../kit/social/simulated-chats.ts'
import { clientOf, prepareVisits } from '../../kit/social/visiting-friends.ts'
import type { Machine } from '../../network/simulator/machine.ts'

const { circle, group: chat, post, startOnline } = await prepareVisits()

async function start() {
  const world = await startOnline(4)
  const [ada, bo, cy, di] = world.machines
  await world.settle()
  return { ...world, ada, bo, cy, di }
}

describe('a chat', () => {
  const membersAt = async ({ call }: Machine) => (await call('chats.get', { chat })).members.map(({ id }) => id).sort()

  it('deletes a message on its sender’s word, but not on the owner’s', async () => {
    await using world = await start()
    const { ada, bo, cy } = world
    const { id: message } = await bo.call('chats.send', { chat, text: 'Mine' })
    await world.settle()
    const textsAfter = (from: Machine) => sendDirectly(from, cy, deleteMessage, { chat, message }).then(() => textsAt(cy, chat))
    expect([await textsAfter(ada), await textsAfter(bo)]).toEqual([['Mine'], ['']])
  })

  it('takes no member list from a member who claims to be the owner', async () => {
    await using world = await start()
    const { bo, cy, di } = world
    const before = await membersAt(cy)
    const stored = (await recordsOf(bo).get(chatRecords, chat)) ?? expect.unreachable()
    const members = [...stored.members, { id: di.did, added: stored.revision }]
    const roster = { ...stored, owner: bo.did, revision: stored.revision + 1, members }
    await sendDirectly(bo, cy, updateMessage, { chat, at: { era: 0, epoch: 0 }, roster })
    await world.settle()
    expect(await membersAt(cy)).toEqual(before)
  })

  it('changes a member’s list for a departure only on the owner’s word', async () => {
    await using world = await start()
    const { bo, cy } = world
    const before = await membersAt(cy)
    expect(await sendDirectly(bo, cy, leaveMessage, { chat })).toBe('none')
    expect(await membersAt(cy)).toEqual(before)
  })

  it('announces typing by a member, but not by someone else', async () => {
    await using world = await start()
    const { ada, bo, di } = world
    const stop = new AbortController()
    const events: unknown[] = []
    await nodeOf(ada).context.pubsub.subscribe(`messages/${ada.did}`, (event) => void events.push(event), stop.signal)
    for (const one of [di, bo]) await nodeOf(one).delivery.request(one.did, ada.did, typingRequest, { chat })
    await world.settle()
    stop.abort()
    expect(events).toEqual([{ event: 'typing', data: { chat, from: bo.did } }])
  })

  it('opens a stranger’s file only once the request is accepted', async () => {
    await using world = await start()
    const { bo, di } = world
    const { id: direct } = await di.call('chats.open', { who: bo.did })
    await bo.call('circles.leave', { circle })
    await world.settle()
    const { blob } = await clientOf(di).upload('chats.upload', {}, Readable.from([Buffer.from('Offer')]))
    const { id: message } = await di.call('chats.send', { chat: direct, files: [{ blob, name: 'offer.txt' }] })
    await world.settle()
    const open = () => codeOf(clientOf(bo).download('chats.file', { chat: direct, message, index: 0 }))
    expect(await open()).toBe('forbidden')
    await bo.call('chats.accept', { chat: direct })
    expect(await open()).toBe('none')
  })
})

describe('a circle', () => {
  it('refuses a plain member’s command to remove someone or to become an admin', async () => {
    await using world = await start()
    const { ada, bo, cy } = world
    const before = await ada.call('circles.get', { circle })
    for (const command of [
      { action: 'remove', who: cy.did },
      { action: 'assign', who: bo.did, role: 'admin' },
    ] as const)
      expect(await sendDirectly(bo, ada, circleCommand, { circle, command })).toBe('forbidden')
    expect(await ada.call('circles.get', { circle })).toEqual(before)
  })

  it('refuses an admin’s command at a member who is not the owner', async () => {
    await using world = await start()
    const { ada, bo, cy, di } = world
    await ada.call('circles.set-role', { circle, who: bo.did, role: 'admin' })
    await world.settle()
    expect(await sendDirectly(bo, cy, circleCommand, { circle, command: { action: 'remove', who: di.did } })).toBe('not-found')
  })

  it('shows no invitation from a blocked person', async () => {
    await using world = await start()
    const { bo, cy } = world
    await bo.call('people.block', { who: cy.did })
    const { id } = await cy.call('circles.create', { name: 'Unwanted' })
    await cy.call('circles.invite', { circle: id, who: bo.did })
    await world.settle()
    expect((await bo.call('circles.list', {})).items.map(({ name }) => name)).toEqual(['Friends'])
  })
})

describe('a share that needs Bo’s consent', () => {
  async function startAsking() {
    const world = await start()
    const { ada, bo, cy } = world
    const share = await post(ada, { policy: { people: [cy.did] }, stakeholders: [bo.did], rule: 'unanimous' })
    await world.settle()
    const { terms } = (await bo.call('consents.list', {})).items[0] ?? expect.unreachable()
    return { ...world, share, terms }
  }

  it('takes a signed answer only from the stakeholder who signed it', async () => {
    await using world = await startAsking()
    const { ada, bo, cy, share, terms } = world
    async function answer(signer: Machine, sender: Machine) {
      const statement = await nodeOf(signer).delivery.sign(signer.did, consentStatement, { share, terms, answer: 'granted' })
      const code = await sendDirectly(sender, ada, consentReply, { statement })
      await world.settle()
      return [code, await feedIds(cy)]
    }
    expect(await answer(cy, cy)).toEqual(['not-found', []])
    expect(await answer(bo, cy)).toEqual(['proof-invalid', []])
    expect(await answer(bo, bo)).toEqual(['none', [share]])
  })

  it('refuses consent to terms that have changed since Bo read them', async () => {
    await using world = await startAsking()
    const { ada, bo, share, terms } = world
    await ada.call('shares.edit', { share, policy: { link: true } })
    await world.settle()
    expect(await codeOf(bo.call('consents.answer', { share, terms, answer: 'granted' }))).toBe('conflict')
  })

  it('serves its package to Bo, but not to its audience, or to Bo once he is excluded', async () => {
    await using world = await startAsking()
    const { ada, bo, cy, share: id } = world
    const { blob } = (await recordsOf(ada).get(shares, id))?.snapshot?.package ?? expect.unreachable()
    const askFor = (asker: Machine) =>
      codeOf(nodeOf(asker).delivery.request(asker.did, ada.did, postPiece, { id, blob, offset: 0 }))
    expect([await askFor(bo), await askFor(cy)]).toEqual(['none', 'not-found'])
    await ada.call('shares.edit', { share: id, policy: { except: [bo.did] } })
    expect(await askFor(bo)).toBe('not-found')
  })
})
