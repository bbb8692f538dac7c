/** A relay's mailboxes, access list, directory and DHT, on loopback. */
import { generateKeyPairSync, randomBytes } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it, vi } from 'vitest'
import { systemClock } from '../../../node-core/adapters/clock.ts'
import { readSettings } from '../../../node-core/config/config.ts'
import { VivimError } from '../../../node-core/contract/errors.ts'
import { didOf } from '../../../node-core/crypto/ed25519.ts'
import { peerIdOf } from '../../../node-core/crypto/peer-id.ts'
import { callRpc } from '../../../node-core/network/p2p/index.ts'
import { sealMail } from '../../../node-core/network/relay/mail-cipher.ts'
import { collect, deposit, lookUp, MAX_MESSAGE_BYTES, register } from '../../../node-core/network/relay/protocol.ts'
import { type BarePeer, barePeer } from '../../kit/network/bare-peer.ts'
import { eventually } from '../../kit/network/peers.ts'
import { loopbackRelay, peerSettings } from '../../kit/nodes/peer-nodes.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'

const fromStart = { after: 0, done: [] }
const relayOf = async (node: SocialNode) => (await node.call('network.status', {})).relays[0]

it('limits the bytes that a relay stores per sender, per mailbox and in total, and frees collected or expired messages', async () => {
  await using relay = await loopbackRelay({ mailboxBytes: 16_384, mailboxTotalBytes: 20_480 })
  await using peers = new AsyncDisposableStack()
  const newPeer = async (): Promise<BarePeer> => peers.use(await barePeer())
  const [owner, other] = [await newPeer(), await newPeer()]
  const send = (from: BarePeer, to: BarePeer): Promise<string> =>
    callRpc(from, relay.target, deposit, { to: to.id, message: randomBytes(100) }).then(
      () => 'stored',
      ({ code }) => code,
    )
  expect(await send(other, owner)).toBe('not-found')
  for (const peer of [owner, other]) await callRpc(peer, relay.target, register, { cards: [] })

  expect([await send(other, owner), await send(other, owner)]).toEqual(['stored', 'mailbox-full'])
  for (const outcome of ['stored', 'stored', 'stored', 'mailbox-full']) expect(await send(await newPeer(), owner)).toBe(outcome)
  expect(await callRpc(other, relay.target, collect, { after: 0, done: [1, 2] })).toEqual([])
  expect([await send(owner, other), await send(other, other)]).toEqual(['stored', 'mailbox-full'])

  expect(await callRpc(owner, relay.target, collect, { after: 0, done: [1] })).toHaveLength(3)
  expect(await send(other, owner)).toBe('stored')

  using _later = vi.spyOn(systemClock, 'now').mockReturnValue(Date.now() + 31 * 86_400_000)
  expect(await callRpc(owner, relay.target, collect, fromStart)).toEqual([])
  await relay.restart()
  await eventually(() => callRpc(owner, relay.target, register, { cards: [] })).toBeNull()
  await eventually(() => send(other, owner)).toBe('stored')
})

it('stores a share for an offline node, which gets it after the author has stopped', async () => {
  await using relay = await loopbackRelay()
  await using alice = await socialNode({ handle: 'alice', settings: peerSettings })
  await using bob = await socialNode({ handle: 'bob', settings: { ...peerSettings, relays: [relay.address] } })
  await eventually(() => relayOf(bob)).toMatchObject({ mailbox: true })
  const { id: circle } = await alice.call('circles.create', { name: 'Friends' })
  await alice.call('circles.invite', { circle, who: await bob.invite() })
  await eventually(() => bob.call('circles.get', { circle })).toMatchObject({ state: 'invited' })
  await bob.call('circles.accept', { circle })
  await eventually(() => bob.call('circles.get', { circle })).toMatchObject({ confirmed: true })
  await bob.stop()

  const { id } = await alice.call('library.capture', { text: 'While you were away' })
  await alice.call('shares.create', { items: [id], policy: { circles: [circle] } })
  await settled(alice)
  await alice.stop()
  await bob.start()
  await eventually(async () => JSON.stringify(await bob.call('feed.list', {}))).toContain('While you were away')
})

it('delivers every circle invitation once an offline node returns, even if its relay mailbox was full in between', async () => {
  await using relay = await loopbackRelay({ mailboxBytes: 65_536 })
  await using alice = await socialNode({ handle: 'alice', settings: peerSettings })
  await using bob = await socialNode({ handle: 'bob', settings: { ...peerSettings, relays: [relay.address] } })
  await using stranger = await barePeer()
  await eventually(() => relayOf(bob)).toMatchObject({ mailbox: true })
  const who = await bob.invite()
  await bob.stop()
  await callRpc(stranger, relay.target, deposit, { to: peerIdOf(bob.context.instance.did), message: randomBytes(99) })
  for (let index = 0; index < 5; index++) {
    const { id: circle } = await alice.call('circles.create', { name: `Circle ${index}` })
    await alice.call('circles.invite', { circle, who })
  }
  await eventually(async () => (await alice.call('delivery.status', {})).items.map(({ error }) => error)).toContain(
    'mailbox-full',
  )
  await alice.stop()
  await relay.restart()
  const stored = await readFile(join(relay.data, 'relay/store.db'), 'latin1')
  expect([peerIdOf(alice.context.instance.did), alice.did, bob.did].map((id) => stored.includes(id))).toEqual([
    true,
    false,
    false,
  ])

  const invitations = async (): Promise<number> => (await bob.call('circles.list', {})).items.length
  await bob.start()
  await eventually(invitations).toBeGreaterThan(0)
  await alice.start()
  await settled(alice)
  await eventually(invitations).toBe(5)
})

it('a node does not download a rejected message from its relay mailbox again each time a new message arrives', async () => {
  await using relay = await loopbackRelay()
  await using bob = await socialNode({ handle: 'bob', settings: { ...peerSettings, relays: [relay.address] } })
  await using stranger = await barePeer()
  await eventually(() => relayOf(bob)).toMatchObject({ mailbox: true })
  const received: string[] = []
  using _inbox = vi.spyOn(bob.delivery, 'receive').mockImplementation(async (envelope) => {
    received.push(Buffer.from(envelope).toString())
    if (received.at(-1) === 'from the future') throw new VivimError('envelope-expired')
    return undefined
  })
  const { did } = bob.context.instance
  async function send(text: string): Promise<void> {
    await callRpc(stranger, relay.target, deposit, { to: peerIdOf(did), message: await sealMail(Buffer.from(text), did) })
    await eventually(() => received).toContain(text)
  }
  for (const text of ['from the future', 'one', 'two']) await send(text)
  expect(received).toEqual(['from the future', 'one', 'two'])

  using _later = vi.spyOn(systemClock, 'monotonic').mockReturnValue(systemClock.monotonic() + 3_600_000)
  await send('three')
  expect(received.slice(3)).toContain('from the future')
})

it('a node leaves a message in its relay mailbox until it has stored it', async () => {
  await using relay = await loopbackRelay()
  await using bob = await socialNode({ handle: 'bob', settings: { ...peerSettings, relays: [relay.address] } })
  await using stranger = await barePeer()
  await eventually(() => relayOf(bob)).toMatchObject({ mailbox: true })
  using inbox = vi
    .spyOn(bob.delivery, 'receive')
    .mockRejectedValueOnce(new VivimError('storage-full'))
    .mockResolvedValue(undefined)
  const { did } = bob.context.instance
  const send = (message: Uint8Array) => callRpc(stranger, relay.target, deposit, { to: peerIdOf(did), message })
  // No answer of the relay could hold this one, so it would block the mailbox.
  await expect(send(randomBytes(MAX_MESSAGE_BYTES + 1))).rejects.toMatchObject({ code: 'too-large' })
  await send(await sealMail(Buffer.from('one'), did))
  await eventually(() => inbox.mock.calls.map(([envelope]) => Buffer.from(envelope).toString())).toEqual(['one', 'one'])
})

it('a relay with an access list gives relay slots and mailboxes only to listed peers, but accepts mail from anyone', async () => {
  const { privateKey: key } = generateKeyPairSync('ed25519')
  await using relay = await loopbackRelay({ relayAllow: [peerIdOf(didOf(key))] })
  await using member = await barePeer({ key })
  await using stranger = await barePeer()
  await member.reserve(relay.address)
  await expect(stranger.reserve(relay.address)).rejects.toMatchObject({ code: 'forbidden' })
  await expect(callRpc(stranger, relay.target, register, { cards: [] })).rejects.toMatchObject({ code: 'forbidden' })
  await callRpc(member, relay.target, register, { cards: [] })
  await callRpc(stranger, relay.target, deposit, { to: member.id, message: randomBytes(1) })
  expect(await callRpc(member, relay.target, collect, fromStart)).toHaveLength(1)
  expect((await fetch(`${relay.url}/readyz`)).status).toBe(200)
})

it('lists an account in a relay’s directory only when the account’s own node asks to be listed', async () => {
  await using relay = await loopbackRelay({ relayDirectory: true })
  await using alice = await socialNode({ handle: 'alice', settings: peerSettings })
  await using stranger = await barePeer()
  const listing = () => callRpc(stranger, relay.target, lookUp, alice.did)
  await expect(alice.call('network.configure', { relays: ['relay.example.org'] })).rejects.toMatchObject({ code: 'bad-request' })
  await alice.call('network.configure', { relays: [relay.address] })
  await eventually(() => relayOf(alice)).toMatchObject({ mailbox: true })
  const cards = [(await alice.delivery.card(alice.did)).bytes]
  await expect(callRpc(stranger, relay.target, register, { cards })).rejects.toMatchObject({ code: 'forbidden' })
  expect(await listing()).toBeNull()

  await alice.call('network.configure', { listed: true })
  await eventually(listing).toBeInstanceOf(Uint8Array)
  expect(readSettings(alice.data)).toEqual({ relays: [relay.address], listed: true })
  await alice.call('network.configure', { listed: false })
  await eventually(listing).toBeNull()

  await relay.restart()
  await eventually(() => alice.call('network.status', {})).toMatchObject({ reachability: 'relay' })
})

it('the DHT still returns an account’s current record after a peer writes an older, altered or other account’s record', async () => {
  await using relay = await loopbackRelay()
  await using alice = await socialNode({ handle: 'alice', settings: peerSettings })
  await using mallory = await socialNode({ handle: 'mallory', settings: peerSettings })
  const cardOf = async (node: SocialNode): Promise<Buffer> => Buffer.from((await node.delivery.card(node.did)).bytes)
  const stale = await cardOf(alice)
  await alice.call('network.configure', { listed: true })
  const current = await cardOf(alice)
  await mallory.call('network.configure', { listed: true })
  expect(current).not.toEqual(stale)
  const altered = current.map((byte, index) => (index === current.length - 1 ? byte ^ 1 : byte))

  /** Separate short-lived peers write and read, so only the relay can have the answer. */
  async function storedAfter(value: Uint8Array): Promise<Buffer> {
    await using writer = await barePeer()
    await writer.connect(relay.target)
    await writer.dht.put(alice.did, value, writer.stopped)
    await writer.stop()
    await using reader = await barePeer()
    await reader.connect(relay.target)
    return Buffer.from((await reader.dht.get(alice.did, reader.stopped)) ?? [])
  }
  expect(await storedAfter(stale)).toEqual(stale)
  for (const value of [current, stale, altered, await cardOf(mallory)]) expect(await storedAfter(value)).toEqual(current)
})

it('a node opens no connection when networking is off, and has the status “failed” when its listen address is in use', async () => {
  await using relay = await loopbackRelay()
  await using off = await socialNode({
    handle: 'alice',
    settings: { ...peerSettings, network: 'off', relays: [relay.address], bootstrap: [relay.address] },
  })
  expect(await off.call('network.status', {})).toMatchObject({ state: 'off', chosen: true, peers: 0, addresses: [] })
  await using blocked = await socialNode({
    handle: 'bob',
    settings: { ...peerSettings, p2pListen: [relay.address.replace(/\/p2p\/.*/, '')] },
  })
  expect(await blocked.call('network.status', {})).toMatchObject({ state: 'failed', diagnosis: [{ code: 'start-failed' }] })
})
