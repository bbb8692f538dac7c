/** Friends on Delta Chat who are away or move, and relays and devices that go. Each phone is Delta Chat's real core. */
import { expect, it } from 'vitest'
import { pendingItems, unconfirmed } from '../../../node-core/social/delta-chat/records.ts'
import { forTest } from '../../kit/cleanup.ts'
import type { Phone } from '../../kit/mail/delta-chat.ts'
import { connectedToMail, soon } from '../../kit/mail/nodes.ts'
import { withPhoneFriends } from '../../kit/mail/phone-friends.ts'
import { mailRelay } from '../../kit/mail/relay.ts'
import { pairedWith } from '../../kit/nodes/restores.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'
import { publish, replyTexts } from '../../kit/social/feed.ts'

const world = withPhoneFriends(300)
const { relays, status, newFriend, quiet, mailsTo } = world

const shareOf = (share: string) => world.ada.call('shares.get', { share })
const stateOf = async (share: string) => (await shareOf(share)).delivery?.state
const firstLines = async (phone: Phone) => (await phone.texts()).map((text) => text.split('\n')[0]).sort()
const read = async (phone: Phone, text: string) => phone.call('markseen_msgs', [(await phone.gets(text)).id])
const chatTexts = async () => (await world.ada.call('chats.messages', {})).items.map(({ text }) => text)
async function chatWith(who: string) {
  const { id: chat } = await world.ada.call('chats.open', { who })
  return { chat, say: async (text: string) => (await world.ada.call('chats.send', { chat, text })).id }
}
async function stayAway(days: number): Promise<void> {
  await quiet()
  await world.expireMail()
  world.passDays(days)
}

it('sends the current state of what expired again when the friend returns', async () => {
  const { ada } = world
  const { phone, friend } = await newFriend('Bea')
  const { chat, say } = await chatWith(friend)
  const people = [friend]
  const [revoked, updated] = [await publish(ada, 'Revoked', { people }), await publish(ada, 'Old wording', { people })]
  await say('Had it unread')
  for (const text of ['Revoked', 'Old wording', 'Had it unread']) await phone.gets(text)
  await phone.stop()

  await ada.call('shares.revoke', { share: revoked })
  await ada.call('shares.edit', { share: updated, comment: 'New wording' })
  const [missed, gone] = [await publish(ada, 'Missed draft', { people }), await publish(ada, 'Never seen', { people })]
  const [edited, deleted] = [await say('Typo'), await say('Regretted')]
  await quiet()
  await ada.call('feed.reply', { id: missed, text: 'Missed reply' })
  await ada.call('shares.edit', { share: missed, comment: 'Missed share' })
  await ada.call('shares.revoke', { share: gone })
  await ada.call('chats.edit', { chat, message: edited, text: 'Corrected' })
  await ada.call('chats.delete-message', { chat, message: deleted, everyone: true })
  await stayAway(25)

  await say('Are you back?')
  await phone.start()
  await read(phone, 'Are you back?')
  await soon(() => firstLines(phone)).toEqual([
    'Are you back?',
    'Corrected',
    'Had it unread',
    'Missed reply',
    'Missed share',
    'New wording',
  ])
  await quiet()
  expect([await stateOf(missed), (await shareOf(revoked)).notTold?.total]).toEqual(['on-its-way', 1])

  const sent = mailsTo(phone).length
  await say('Good')
  await read(phone, 'Good')
  await soon(async () => [await stateOf(missed), await stateOf(updated), (await shareOf(revoked)).notTold]).toEqual([
    'delivered',
    'delivered',
    undefined,
  ])
  await quiet()
  expect(mailsTo(phone)).toHaveLength(sent + 1)
})

it('sends a removed friend’s expired deletion again when they write, and ends the warning once they have been online', async () => {
  const { ada } = world
  const { phone, friend, chat } = await newFriend('Removed')
  const share = await publish(ada, 'For a former friend', { people: [friend] })
  await phone.gets('For a former friend')
  await phone.stop()
  await ada.call('shares.revoke', { share })
  await ada.call('delta-chat.remove', { id: friend })
  await stayAway(22)

  await phone.start()
  await phone.send(chat, { text: 'Anyone there?' })
  await phone.loses('For a former friend')
  await quiet()
  expect((await shareOf(share)).notTold?.total).toBe(1)
  world.passDays(1)
  await phone.send(chat, { text: 'Hello?' })
  await soon(async () => (await shareOf(share)).notTold).toBeUndefined()
  expect(await chatTexts()).not.toContain('Anyone there?')
})

it('also repeats what release 0.4.0 left unconfirmed', async () => {
  const { ada } = world
  const { phone, friend } = await newFriend('Al')
  const revoked = await publish(ada, 'Revoked', { people: [friend] })
  await read(phone, 'Revoked')
  await soon(() => stateOf(revoked)).toBe('delivered')
  await phone.stop()
  await ada.call('shares.revoke', { share: revoked })
  await quiet()
  await publish(ada, 'Missed', { people: [friend] })
  await stayAway(25)
  // That release noted only the time of each.
  await ada.context.records(ada.did).update(async (batch) => {
    for (const { key } of await batch.all(pendingItems, friend)) batch.delete(pendingItems, key)
    for (const { key, value } of await batch.all(unconfirmed, friend))
      batch.put(unconfirmed, key, { peer: friend, time: value.time - 50 })
  })
  await (await chatWith(friend)).say('Hello')
  await phone.start()
  await read(phone, 'Hello')
  await soon(() => firstLines(phone)).toEqual(['Hello', 'Missed'])
})

it('sends the whole share with an update when the first copy has expired', async () => {
  const { phone, friend } = await newFriend('Cy')
  await phone.stop()
  const id = await publish(world.ada, 'First', { people: [friend] })
  await stayAway(21)
  await world.ada.call('shares.edit', { share: id, comment: 'Second' })
  await phone.start()
  await soon(() => firstLines(phone)).toEqual(['Second'])
})

it('sends nothing again to a friend without read receipts who was not away', async () => {
  const { phone, friend, chat } = await newFriend('Di')
  const id = await publish(world.ada, 'Read quietly', { people: [friend] })
  await phone.gets('Read quietly')
  const sent = mailsTo(phone).length
  for (const text of ['After two weeks', 'After four']) {
    world.passDays(14)
    await phone.send(chat, { text })
    await soon(chatTexts).toContain(text)
  }
  await quiet()
  expect([mailsTo(phone).length, await stateOf(id)]).toEqual([sent, 'on-its-way'])
})

it('sends an edit again that overtook its share', async () => {
  const { phone, friend } = await newFriend('Ed')
  await quiet()
  const late: (() => Promise<void>)[] = []
  for (const relay of relays)
    relay.rules.forward = (mail) => (late.length === 0 && late.push(() => relay.forward(mail)) ? [] : [mail])
  const id = await publish(world.ada, 'Slow', { people: [friend] })
  await quiet()
  await world.ada.call('shares.edit', { share: id, comment: 'Fast' })
  await (await chatWith(friend)).say('After the edit')
  await quiet()
  await phone.gets('After the edit')
  await late[0]?.()
  await read(phone, 'Slow')
  await soon(() => firstLines(phone)).toEqual(['After the edit', 'Fast'])
})

it('sends what is unconfirmed again on Retry, within the friend’s access and the day’s limit', async () => {
  const { ada } = world
  const { phone, friend } = await newFriend('Flo')
  await phone.stop()
  await publish(ada, 'Lost by the relay', { people: [friend] })
  await publish(ada, 'Expired since', { people: [friend], expires: world.clock.now() + 3_600_000 })
  await stayAway(1)
  await ada.call('delivery.retry', {})
  await phone.start()
  await quiet()
  await soon(() => firstLines(phone)).toEqual(['Lost by the relay'])

  const records = ada.context.records(ada.did)
  const ids = Array.from({ length: 120 }, (_, n) => `gone ${n}`)
  await records.update((batch) => {
    for (const id of ids)
      batch.put(pendingItems, `${friend} ${id}`, { peer: friend, kind: 'chat', id, last: '', time: 1, expires: 1, shown: [] })
  })
  await ada.call('delivery.retry', {})
  await quiet()
  await ada.call('delivery.retry', {})
  await quiet()
  expect((await records.all(pendingItems, friend)).filter(({ value }) => ids.includes(value.id)).length).toBeGreaterThanOrEqual(
    20,
  )
})

it('follows a friend to another relay, and repeats what went to the old address', async () => {
  const { ada } = world
  const started = world.clock.now()
  const { phone, friend } = await newFriend('Gil')
  const id = await publish(ada, 'Before the move', { people: [friend] })
  await phone.gets('Before the move')
  const old = [...phone.addresses]
  // The node must not hear of the move before it has written to the old addresses.
  for (const { rules } of relays)
    rules.recipient = (_, { from }) => (phone.addresses.includes(from) ? '451 4.3.0 Try later' : undefined)
  await phone.call('stop_io')
  await ada.call('shares.revoke', { share: id })
  await quiet()
  // Adding a relay connects the phone for a moment, in which it could still read the old mailboxes.
  await world.expireMail()
  const address = await phone.addRelay(relays[0] ?? expect.unreachable())
  await phone.call('stop_io')
  for (const one of old) await phone.call('delete_transport', one)
  for (const { rules } of relays) rules.recipient = () => undefined
  await phone.call('start_io')
  await phone.loses('Before the move')
  await publish(ada, 'After the move', { people: [friend] })
  await phone.gets('After the move')
  expect(mailsTo(phone).filter(({ to }) => to.join() === address).length).toBeGreaterThanOrEqual(2)
  // The node also lists the refusals of this file's earlier tests.
  expect((await status()).refused.filter(({ last }) => last >= started)).toEqual([])
})

it('keeps the chats when a device that was not lost is revoked, but not when a later one was lost', async () => {
  const { ada } = world
  const { phone, friend } = await newFriend('Hal')
  async function pairDevice(name: string) {
    await using other = await socialNode({ prepare: pairedWith(ada, { name, kind: 'desktop' }), clock: world.clock })
    return other.context.accountOf(ada.did).device
  }
  const needsInvite = async () => (await status()).friends.find(({ person }) => person.id === friend)?.needsInvite
  const keyOf = async () => Buffer.from((await ada.delivery.card(ada.did)).key).toString('hex')
  const [before, [old, stolen]] = [await keyOf(), [await pairDevice('old'), await pairDevice('stolen')]]
  await ada.call('delta-chat.revoke-device', { device: old })
  await soon(keyOf).not.toBe(before)
  const id = await publish(ada, 'Same chat', { people: [friend] })
  await phone.reply(await phone.gets('Same chat'), 'Still here')
  await soon(() => replyTexts(ada, id)).toEqual(['Still here'])
  expect(await needsInvite()).toBe(false)

  await ada.call('devices.revoke', { device: stolen })
  await ada.call('delta-chat.revoke-device', { device: stolen })
  await soon(needsInvite).toBe(true)
})

it('continues on the other relay when one closes, and then replaces its address', async () => {
  const { ada } = world
  const third = forTest(await mailRelay())
  const [closing = third, staying = third] = relays
  await connectedToMail(ada, 2)
  const phone = await world.newPhone('Ivy', [staying, staying])
  const { invite, id } = await ada.call('shares.invite', { comment: 'Before it closes', phone: true })
  await phone.open(invite.phoneLink ?? '')
  const share = await phone.gets('Before it closes')
  await read(phone, 'Before it closes')
  await soon(() => stateOf(id)).toBe('delivered')

  await closing.stop()
  await phone.reply(share, 'Through the other')
  await soon(() => replyTexts(ada, id)).toEqual(['Through the other'])
  await ada.call('feed.reply', { id, text: 'And back' })
  await phone.gets('And back')
  await soon(async () => (await status()).addresses.map(({ problem }) => problem)).toEqual([null, 'unreachable'])
  expect((await ada.call('network.check', {})).checks).toContainEqual(
    expect.objectContaining({ target: closing.name, status: 'failed', text: expect.stringContaining('Delta Chat') }),
  )

  await ada.call('mail.configure', { relays: [staying.name, third.name] })
  await soon(async () => (await status()).addresses).toEqual(
    [staying, third].map(({ ip }) => ({ address: expect.stringContaining(ip), problem: null })),
  )
  expect((await ada.call('invites.create', { phone: true })).phoneLink).not.toContain(closing.ip)
  // The phone is told without a message that it would show.
  const contact = () => phone.call<string>('get_contact_encryption_info', share.fromId)
  await soon(contact).toContain(third.ip)
  await phone.reply(share, 'To the new address')
  await soon(() => replyTexts(ada, id)).toContain('To the new address')
  expect(staying.submitted.findLast(({ from }) => phone.addresses.includes(from))?.to.join()).toContain(third.ip)
  expect(await phone.texts()).toHaveLength(4)
})
