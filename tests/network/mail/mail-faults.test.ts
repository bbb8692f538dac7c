/** What relays, networks and strangers can do to the mail route. Nothing is lost, and each fault has a name. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { pipeline } from 'node:stream'
import { expect, it } from 'vitest'
import { systemClock } from '../../../node-core/adapters/clock.ts'
import { type Dialer, directDialer } from '../../../node-core/adapters/web/connections.ts'
import { overInternet } from '../../../node-core/contract/api/network.ts'
import { composeMail, withSender } from '../../../node-core/network/mail/format.ts'
import { forTest } from '../../kit/cleanup.ts'
import type { Mail } from '../../kit/mail/filter.ts'
import { connectedToMail, exchanged, mailNode, relaysOnly, session, soon } from '../../kit/mail/nodes.ts'
import { mailRelay, type RelayOptions, type TestRelay } from '../../kit/mail/relay.ts'
import { socksProxy } from '../../kit/network/socks.ts'
import { backUp, pairedWith } from '../../kit/nodes/restores.ts'
import { type SocialNode, type SocialOptions, socialNode } from '../../kit/nodes/social-node.ts'
import { leaveOut, setUpWith } from '../../kit/requires.ts'
import { sized, soak } from '../../kit/soak.ts'
import { feedIds } from '../../kit/social/feed.ts'
import { withMessaging } from '../../kit/social/messaging.ts'

const HOUR = 3_600_000
setUpWith('mail', async () => {})

const newRelay = async (options?: RelayOptions) => forTest(await mailRelay(options))
const mailOf = (node: SocialNode) => node.call('mail.status', {})
const problems = async (node: SocialNode) => (await mailOf(node)).relays.map(({ problem }) => problem)
const addressesOf = async (node: SocialNode) => (await node.delivery.card(node.did)).mail?.addresses ?? []
/** Ends the back-off for every relay. */
const retry = (node: SocialNode) => node.call('mail.configure', {}).then(() => node.node.idle())
const mailChecks = async (node: SocialNode) =>
  (await node.call('network.check', {})).checks.filter(({ route }) => route === 'mail')

/** Ada knows Bo's card. They share a clock that the test can set ahead. */
async function pair(adas: TestRelay[], bos: TestRelay[], options: SocialOptions = {}) {
  let ahead = 0
  const clock = { ...systemClock, now: () => Date.now() + ahead }
  const ada = withMessaging(forTest(await mailNode('ada', adas, { clock, ...options })))
  const bo = withMessaging(forTest(await mailNode('bo', bos, { clock })))
  await ada.resolve(await bo.invite())
  function advance(milliseconds: number): void {
    ahead += milliseconds
  }
  return { ada, bo, advance }
}

it('draws two relays from the list only once the user turns mail on, and passes over one that refuses sign-ups', async () => {
  const relays = [await newRelay(), await newRelay(), await newRelay()] as const
  const settings = { mail: undefined, defaultMailRelays: relays.map(({ name }) => name) }
  await using ada = await mailNode('ada', [], { settings })
  const { mode: _, ...parts } = overInternet
  await ada.call('network.configure', parts)
  await ada.node.idle()
  expect(await mailOf(ada)).toMatchObject({ state: 'off', chosen: false })
  expect(relays.map(({ accounts }) => accounts.size)).toEqual([0, 0, 0])

  for (const relay of relays.slice(1)) relay.rules.automaticSignUps = false
  await ada.call('mail.configure', { enabled: true })
  await soon(async () => (await problems(ada)).toSorted()).toEqual([null, 'sign-up-refused', 'sign-up-refused'])
  await ada.call('mail.configure', { relays: [relays[0].name, relays[2].name] })
  expect(await mailChecks(ada)).toMatchObject([{ status: 'ok' }, { status: 'ok' }])
  expect(relays.map(({ accounts }) => [...accounts.values()].map(({ length }) => length))).toEqual([[23], [], [22]])

  await ada.call('network.configure', { mode: 'off' })
  expect(await mailOf(ada)).toMatchObject({ state: 'paused', relays: [] })
  await ada.call('mail.configure', { enabled: false })
  expect(await addressesOf(ada)).toEqual([])
})

it('names a 450 and a 523, keeps the messages, and sends them when the relay takes mail again', async () => {
  const relay = await newRelay()
  const { ada, bo } = await pair([relay], [relay])
  relay.rules.refusal = '523 Encryption Needed'
  await ada.send('one', bo.did)
  await soon(() => problems(ada)).toEqual(['rejected'])
  expect(await ada.status()).toMatchObject({ pending: 1, onItsWay: 0, failed: 0 })
  expect(await mailChecks(ada)).toMatchObject([{ status: 'failed', problem: 'rejected' }])

  relay.rules.refusal = undefined
  relay.rules.rate = { perMinute: 60, burst: 0 }
  await ada.call('mail.configure', {})
  await ada.call('delivery.retry', {})
  await soon(() => problems(ada)).toEqual(['rate-limited'])
  await ada.send('two', bo.did)
  relay.rules.rate = { perMinute: 60, burst: 10 }
  await soon(() => bo.received).toEqual(['one', 'two'])
  expect(await problems(ada)).toEqual([null])
})

it('sends small mail through a relay with a low size limit, and keeps large mail until another relay is named', async (test) => {
  if (!soak) leaveOut(test, 'runs in the soak suite')
  const [small, usual] = [await newRelay({ maxMailBytes: 50_000 }), await newRelay()]
  const { ada, bo } = await pair([small], [usual])
  const large = randomBytes(100_000).toString('base64')
  await ada.send('small', bo.did)
  await ada.send(large, bo.did)
  await soon(() => problems(ada)).toEqual(['size-limit'])
  await soon(() => bo.received).toEqual(['small'])
  expect(await ada.status()).toMatchObject({ pending: 1, failed: 0 })
  await ada.call('mail.configure', { relays: [small.name, usual.name] })
  await soon(() => bo.received).toEqual(['small', large])
})

it('stops at the day’s limit, says so, and sends the rest the next day', async (test) => {
  if (!soak) leaveOut(test, 'runs in the soak suite')
  const relay = await newRelay()
  const { ada, bo, advance } = await pair([relay], [relay], { settings: { mailDailyBytes: 250_000 } })
  const texts = [1, 2].map(() => randomBytes(80_000).toString('base64'))
  for (const text of texts) await ada.send(text, bo.did)
  await soon(async () => (await mailOf(ada)).today).toMatchObject({ mails: 1, limitReached: true })
  await soon(ada.status).toMatchObject({ pending: 1, onItsWay: 0 })
  await soon(() => relay.stored()).toBe(0)
  await ada.stop()
  await ada.start()
  expect((await mailOf(ada)).today).toMatchObject({ mails: 1 })
  advance(24 * HOUR)
  await ada.call('delivery.retry', {})
  await soon(() => bo.received).toEqual(texts)
})

it('records a bounce, and delivers when the address exists again', async (test) => {
  if (!soak) leaveOut(test, 'runs in the soak suite')
  const [first, second] = [await newRelay(), await newRelay()]
  const { ada, bo, advance } = await pair([first], [second])
  const [address] = await addressesOf(bo)
  await bo.stop()
  second.accounts.clear()
  await ada.send('hello', bo.did)
  await soon(async () => (await mailOf(ada)).bounces).toMatchObject([{ person: bo.did, address, status: '5.1.1' }])
  await soon(() => first.stored()).toBe(0)
  await bo.start()
  await connectedToMail(bo, 1)
  advance(25 * HOUR)
  await ada.call('delivery.retry', {})
  await soon(() => bo.received).toEqual(['hello'])
})

it('handles doubled and reordered mail once and in order, and sends lost mail again', async () => {
  const relay = await newRelay()
  const { ada, bo, advance } = await pair([relay], [relay])
  await bo.stop()
  const held: Mail[] = []
  relay.rules.forward = (mail) => {
    held.push(mail)
    return []
  }
  for (const text of ['one', 'two', 'lost']) await ada.send(text, bo.did).then(() => exchanged(ada, [relay]))
  relay.rules.forward = (mail) => [mail]
  for (const index of [1, 0, 1]) await relay.forward(held[index] as Mail)
  await relay.drained()
  await session(bo, [relay])
  expect(bo.received).toEqual(['one', 'two'])
  await soon(ada.status).toMatchObject({ onItsWay: 1 })
  advance(25 * HOUR)
  await ada.call('delivery.retry', {})
  await exchanged(ada, [relay])
  await session(bo, [relay])
  expect(bo.received).toEqual(['one', 'two', 'lost'])
})

it('keeps mail on the relay until it is stored, and spooled messages across a restart', async () => {
  const relay = await newRelay()
  const { ada, bo } = await pair([relay], [relay])
  bo.failures.set('one', new Error('The disk is busy.'))
  relay.rules.forward = (mail) => {
    relay.rules.refusal = '523 Encryption Needed'
    return [mail]
  }
  await Promise.all(['one', 'two'].map((text) => ada.send(text, bo.did)))
  await soon(() => bo.received).toEqual(['one'])
  expect(await mailOf(ada)).toMatchObject({ waiting: 1 })
  await ada.stop()
  Object.assign(relay.rules, { refusal: undefined, forward: (mail: Mail) => [mail] })
  await ada.start()
  await soon(() => bo.received).toEqual(['one', 'two'])
})

it('holds an inviter’s post while the reply to the invite is lost, and asks again', async (test) => {
  if (!soak) leaveOut(test, 'runs in the soak suite')
  const relay = await newRelay()
  const { ada, bo, advance } = await pair([relay], [relay])
  const { link } = await ada.call('invites.create', {})
  await ada.stop()
  await bo.call('invites.accept', { text: link })
  await soon(() => relay.submitted).toHaveLength(1)
  await bo.stop()
  relay.rules.forward = () => []
  await session(ada, [relay])
  relay.rules.forward = (mail) => [mail]
  advance(HOUR)
  await ada.start()
  const { id } = await ada.call('shares.create', { comment: 'Hello', policy: { public: true } })
  await exchanged(ada, [relay])
  await bo.start()
  await soon(() => feedIds(bo)).toEqual([id])
})

it('deletes junk, oversized and undecryptable mail, and takes a contact’s mail before a stranger’s flood', async () => {
  const relay = await newRelay()
  const { ada, bo } = await pair([relay], [relay])
  await ada.send('first', bo.did)
  await soon(() => bo.received).toEqual(['first'])
  await bo.send('reply', ada.did)
  await exchanged(bo, [relay])
  const [address = ''] = await addressesOf(bo)
  await bo.stop()

  const armour = (bytes: number): string =>
    `-----BEGIN PGP MESSAGE-----\r\n\r\n${randomBytes(bytes).toString('base64')}\r\n-----END PGP MESSAGE-----`
  const forged = (bytes: number): string => withSender('stranger1@example.org', composeMail(armour(bytes), 1)).toString()
  const flood = Array.from({ length: sized(600, 5000) }, () => forged(300))
  await relay.plant(address, [
    'Subject: Hello\r\n\r\nBuy this\r\n',
    `From: ${'x'.repeat(3_000_000)}\r\n\r\n`,
    forged(8_000_000),
    ...flood,
  ])
  await ada.send('second', bo.did)
  await exchanged(ada, [relay])
  let leftAtArrival: Promise<number> | undefined
  bo.onStart(({ delivery }) =>
    delivery.onContact(() => {
      leftAtArrival ??= relay.stored(address)
    }),
  )
  await bo.start()
  await soon(() => relay.stored(address)).toBe(0)
  expect(bo.received).toEqual(['first', 'second'])
  expect((await bo.call('mail.status', {})).skipped?.count).toBe(3 + flood.length)
  expect(await leftAtArrival).toBeGreaterThanOrEqual(600)
  expect(bo.errors).toEqual([])
})

it('replaces a relay that stays down for a day, and an address that is lost, and tells contacts', async () => {
  const [dying, steady, spare] = [await newRelay(), await newRelay(), await newRelay()]
  const { ada, bo, advance } = await pair([dying, steady, spare], [steady])
  await ada.send('before', bo.did)
  await soon(() => bo.received).toEqual(['before'])
  const knownToBo = async () => (await bo.delivery.contact(bo.did, ada.did))?.mail?.addresses.map((one) => one.slice(11, -1))
  await dying.stop()
  await soon(() => problems(ada)).toEqual(['unreachable', null])
  await bo.send('while it is down', ada.did)
  await soon(() => ada.received).toEqual(['while it is down'])
  expect(spare.accounts.size).toBe(0)
  advance(25 * HOUR)
  await soon(() => retry(ada).then(knownToBo)).toEqual([steady.ip, spare.ip])

  const [, taken = ''] = await addressesOf(ada)
  spare.accounts.set(taken, 'somebody-else')
  await ada.stop()
  await ada.start()
  await soon(() => problems(ada)).toContain('login-refused')
  await soon(() => retry(ada).then(() => addressesOf(ada))).not.toContain(taken)
  await soon(async () => (await bo.delivery.contact(bo.did, ada.did))?.mail?.addresses).not.toContain(taken)
  expect(await knownToBo()).toEqual([steady.ip, spare.ip])
})

it('keeps its mailboxes and shows no problem after this computer was offline for a day', async (test) => {
  if (!soak) leaveOut(test, 'runs in the soak suite')
  const [first, second, spare] = [await newRelay(), await newRelay(), await newRelay()]
  let isOnline = true
  const dial: Dialer = (target, signal) => (isOnline ? relaysOnly(target, signal) : Promise.reject(new Error('offline')))
  const { ada, bo, advance } = await pair([first, second, spare], [first], { outbound: { dial } })
  await ada.stop()
  isOnline = false
  await ada.start()
  await ada.send('from the train', bo.did)
  await soon(() => problems(ada)).toEqual(['unreachable', 'unreachable'])
  advance(25 * HOUR)
  // The third is the sign-up on the spare relay.
  await soon(() => retry(ada).then(() => problems(ada))).toEqual(['unreachable', 'unreachable', 'unreachable'])
  isOnline = true
  await retry(ada)
  await soon(() => bo.received).toEqual(['from the train'])
  await soon(() => problems(ada)).toEqual([null, null])
  expect(spare.accounts.size).toBe(0)
})

it('reads the same mailbox after a restore on a new machine, where friends find the account again', async (test) => {
  if (!soak) leaveOut(test, 'runs in the soak suite')
  const relay = await newRelay()
  const { ada, bo } = await pair([relay], [relay])
  await ada.send('before', bo.did)
  await soon(() => bo.received).toEqual(['before'])
  await exchanged(ada, [relay])
  await using backup = await backUp(ada)
  const { instance } = await ada.delivery.card(ada.did)
  await ada.stop()
  await bo.send('while the laptop was gone', ada.did)
  await exchanged(bo, [relay])

  await backup.restore()
  await soon(() => ada.received).toEqual(['while the laptop was gone'])
  await soon(async () => (await bo.delivery.contact(bo.did, ada.did))?.instance).not.toBe(instance)
  await bo.send('after', ada.did)
  await soon(() => ada.received.at(-1)).toBe('after')
})

it('replaces a relay’s address and the mail key when a device is revoked, and still reads the old mailbox', async () => {
  const relay = await newRelay()
  const { ada, bo } = await pair([relay], [relay])
  await ada.send('before', bo.did)
  await soon(() => bo.received).toEqual(['before'])
  const before = (await ada.delivery.card(ada.did)).mail
  await using server = await socialNode({ prepare: pairedWith(ada, { name: 'server', kind: 'server' }) })
  const { device } = server.context.accountOf(server.did)
  await server.stop()
  await ada.call('devices.revoke', { device })

  const knownToBo = async () => (await bo.delivery.contact(bo.did, ada.did))?.mail
  await soon(async () => (await knownToBo())?.addresses).not.toEqual(before?.addresses)
  expect((await knownToBo())?.key).not.toEqual(before?.key)
  await soon(async () => (await mailOf(ada)).relays).toMatchObject([
    { address: before?.addresses[0], retired: true, state: 'connected' },
    { retired: false, state: 'connected' },
  ])
  await bo.send('after', ada.did)
  await soon(() => ada.received).toEqual(['after'])
})

/** What a relay does on port 443: it passes the connection on by the protocol that the TLS greeting names. */
async function sharedPort(relay: TestRelay): Promise<number> {
  const server = createServer((client) =>
    client.once('data', (hello: Buffer) => {
      const port = hello.includes('\x04imap') ? 993 : hello.includes('\x04smtp') ? 465 : undefined
      client.pause().unshift(hello)
      if (port) pipeline(client, connect(port, relay.ip), client, () => {})
      else client.destroy()
    }),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  forTest({ [Symbol.asyncDispose]: async () => void server.close() })
  return (server.address() as AddressInfo).port
}

it('reaches a relay by name on port 443 when the mail ports are blocked, and refuses wrong certificates and private addresses', async () => {
  const relay = await newRelay({ domain: 'relay.test' })
  const port = await sharedPort(relay)
  const dialled: string[] = []
  const dial: Dialer = (target, signal) => {
    dialled.push(target.host)
    if (target.port !== 443) return Promise.reject(new Error('blocked'))
    return directDialer({ host: '127.0.0.1', port, addresses: ['127.0.0.1'] }, signal)
  }
  const names = { addressesOf: async (host: string) => [host === 'private.test' ? '10.0.0.1' : '11.0.0.1'] }
  const settings = { mailRelays: ['private.test', 'impostor.test', 'relay.test'] }
  await using ada = await mailNode('ada', [relay], { settings, outbound: { dial, names } })
  expect(await mailChecks(ada)).toMatchObject([
    { target: 'relay.test', status: 'ok' },
    { target: 'private.test', problem: 'forbidden' },
    { target: 'impostor.test', problem: 'certificate' },
  ])
  expect(dialled).not.toContain('private.test')
})

it('reaches a relay only through Tor in Tor-only mode', async () => {
  const relay = await newRelay({ domain: 'relay.test' })
  const ports = createServer((client) => pipeline(client, connect(993, relay.ip), client, () => {}))
  await once(ports.listen(0, '127.0.0.1'), 'listening')
  forTest({ [Symbol.asyncDispose]: async () => void ports.close() })
  using tor = await socksProxy((ports.address() as AddressInfo).port)
  const leaks: string[] = []
  const leak = async (what: string): Promise<never> => Promise.reject(new Error(String(leaks.push(what))))
  const outbound = { dial: () => leak('a connection'), names: { addressesOf: leak } }
  await using _ada = await mailNode('ada', [relay], { settings: { torOnly: true, torSocks: tor.address }, outbound })
  expect([new Set(tor.connections.map(({ host }) => host)), leaks]).toEqual([new Set(['relay.test']), []])
})

it('shares without waiting for a dial that hangs, uploads the share before a stop, and counts what cannot leave', async () => {
  const relay = await newRelay()
  let hangs = false
  const dial: Dialer = async (target, signal) => {
    if (hangs && target.addresses.includes('127.0.0.1')) await once(signal, 'abort')
    return relaysOnly(target, signal)
  }
  const ada = forTest(await mailNode('ada', [relay], { outbound: { dial } }))
  const bo = forTest(await mailNode('bo', [relay]))
  await bo.call('invites.accept', { text: (await ada.call('invites.create', {})).link })
  await soon(() => bo.call('people.get', { person: ada.did })).toMatchObject({ following: 'accepted' })
  for (const node of [ada, bo]) await node.stop()
  const share = () => ada.call('shares.create', { comment: 'Just before quitting', policy: { people: [bo.did] } })

  hangs = true
  await ada.start()
  const { id } = await share()
  expect(await ada.node.finishSending()).toBe(0)
  await ada.stop()
  await session(bo, [relay], async () => expect(await feedIds(bo)).toEqual([id]))

  hangs = false
  await relay.stop()
  await ada.start()
  await share()
  expect(await ada.node.finishSending()).toBeGreaterThan(0)
})
