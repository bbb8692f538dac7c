/** The built product on LANs and behind NAT routers, with coturn and kubo. */
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, expect, it, vi } from 'vitest'
import { newInternet } from '../../kit/network/internet.ts'
import { eventually, kuboOn, relayOn, stunOn } from '../../kit/network/peers.ts'
import { newMachine } from '../../kit/nodes/machine.ts'
import { type ProcessNode, userOn } from '../../kit/nodes/process-node.ts'
import { leaveOut, requires } from '../../kit/requires.ts'
import { soak } from '../../kit/soak.ts'

vi.setConfig({ testTimeout: 240_000 })
beforeEach(async (test) => {
  await requires(test, 'network')
  await requires(test, 'nat')
})

const status = (node: ProcessNode) => node.call('network.status', {})
const feedText = async (node: ProcessNode): Promise<string> => JSON.stringify(await node.call('feed.list', {}))

async function formCircle(owner: ProcessNode, member: ProcessNode, who: string): Promise<string> {
  const { id: circle } = await owner.call('circles.create', { name: 'Friends' })
  await owner.call('circles.invite', { circle, who })
  await eventually(() => member.call('circles.get', { circle })).toMatchObject({ state: 'invited' })
  await member.call('circles.accept', { circle })
  await eventually(() => member.call('circles.get', { circle })).toMatchObject({ confirmed: true })
  return circle
}
async function share(author: ProcessNode, circle: string, text: string): Promise<void> {
  const { id } = await author.call('library.capture', { text })
  await author.call('shares.create', { items: [id], policy: { circles: [circle] } })
}
/** Large enough to need a blob stream and to fill the transport's window. */
async function expectLargeShare(author: ProcessNode, reader: ProcessNode, circle: string): Promise<void> {
  const words = (): string =>
    randomBytes(40_000)
      .toString('base64')
      .replaceAll(/[\d+/]/g, ' ')
  const capture = async () => (await author.call('library.capture', { text: words() })).id
  const items = await Promise.all(Array.from({ length: 24 }, capture))
  const { id: post } = await author.call('shares.create', { items, policy: { circles: [circle] } })
  await eventually(async () => JSON.stringify(await reader.call('posts.open', { post })).length).toBeGreaterThan(1 << 20)
}
async function expectSharing(author: ProcessNode, reader: ProcessNode, who: string): Promise<void> {
  const circle = await formCircle(author, reader, who)
  await share(author, circle, 'Sourdough needs patience')
  await eventually(() => feedText(reader)).toContain('Sourdough needs patience')
}

it('two nodes behind NATs connect through a relay and then directly', async () => {
  await using internet = newInternet()
  const server = internet.publicHost()
  stunOn(server)
  await using relay = await relayOn(server, ['--stun-port', '3478'])
  expect(existsSync(join(relay.machine.data, 'store.db'))).toBe(false)
  // Alice has no relay. She learns Bob's from his invite link.
  await using alice = await userOn(await newMachine(internet.home().host()), 'alice', ['--network', 'internet'])
  await using bob = await userOn(await newMachine(internet.home().host()), 'bob', [
    '--network',
    'internet',
    '--relay',
    relay.address,
  ])
  await eventually(() => status(bob)).toMatchObject({ reachability: 'relay', relays: [{ mailbox: true }], diagnosis: [] })
  expect((await status(alice)).diagnosis[0]).toMatchObject({ code: 'not-reachable' })

  const circle = await formCircle(alice, bob, await bob.invite())
  await eventually(() => alice.peer(bob.peerId)).toMatchObject({ path: 'direct', contacts: [bob.did] })
  await expectLargeShare(alice, bob, circle)
  expect(await Promise.all([alice.stop(), bob.stop()])).toEqual([0, 0])
})

it('transfers a large share through a relay, not directly, when both nodes are behind symmetric NATs', async (test) => {
  if (!soak) leaveOut(test, 'runs in the soak suite')
  await using internet = newInternet()
  const server = internet.publicHost()
  stunOn(server)
  await using relay = await relayOn(server, ['--stun-port', '3478'])
  const args = ['--network', 'internet', '--relay', relay.address]
  await using alice = await userOn(await newMachine(internet.home('symmetric').host()), 'alice', args)
  await using bob = await userOn(await newMachine(internet.home('symmetric').host()), 'bob', args)
  await expectLargeShare(alice, bob, await formCircle(alice, bob, await bob.invite()))
  expect(await alice.peer(bob.peerId)).toMatchObject({ path: 'relay' })
  expect(await alice.stop()).toBe(0)
})

it('discovers another node on the LAN, but only after networking is turned on', async () => {
  await using internet = newInternet()
  const home = internet.home()
  const laptop = home.host()
  await using alice = await userOn(await newMachine(home.host()), 'alice', ['--network', 'lan'])
  await using bob = await userOn(await newMachine(laptop), 'bob', [])
  expect(await status(bob)).toMatchObject({ mode: 'off', chosen: false })
  expect(laptop.sockets()).toEqual([])

  await bob.call('network.configure', { mode: 'lan' })
  await eventually(() => alice.peer(bob.peerId)).toMatchObject({ path: 'lan' })
  expect((await alice.machine.done(['peers'])).stdout).toContain(`${bob.peerId} (lan, `)
  await eventually(() => alice.call('people.follow', { who: bob.did })).toBeDefined()
  await expectSharing(alice, bob, bob.did)

  const webRtcPort = /udp\/(\d+)\/webrtc-direct/.exec(JSON.stringify(await status(bob)))?.[1]
  await bob.call('network.configure', { mode: 'off' })
  await eventually(() => alice.peer(bob.peerId)).toBeUndefined()
  // QUIC's closed client sockets, on ephemeral ports, are released only by garbage collection. The native WebRTC module
  // keeps its stopped listener's port until the process ends.
  const lingering = new RegExp(`^udp.*:([3-6]\\d{4}|${webRtcPort}) `)
  await eventually(() => laptop.sockets().filter((line) => !lingering.test(line))).toEqual([])
})

it('connects a node to a relay through each of the relay’s seven IPv4 and IPv6 listen addresses', async () => {
  await using internet = newInternet()
  await using relay = await relayOn(internet.publicHost())
  const host = internet.publicHost()
  // The relay would otherwise dial back with a transport of its own choice.
  host.blockIncoming()
  await using node = await userOn(await newMachine(host), 'alice', [])
  expect(relay.addresses).toHaveLength(7)
  for (const address of relay.addresses) {
    await node.call('network.configure', { mode: 'internet', relays: [address] })
    await eventually(() => status(node)).toMatchObject({ relays: [{ address, state: 'connected', mailbox: true }] })
    expect((await node.call('network.peers', {})).items).toMatchObject([{ address }])
    expect((await status(node)).addresses.filter((one) => !one.includes('/p2p-circuit'))).toHaveLength(7)
  }
})

it('follows and shares with an account known only by its DID, by looking the DID up in a DHT of 20 nodes', async (test) => {
  if (!soak) leaveOut(test, 'runs in the soak suite')
  await using internet = newInternet()
  await using others = new AsyncDisposableStack()
  const host = internet.publicHost()
  const listen = ['--p2p-listen', '/ip4/127.0.0.1/tcp/0']
  const via = (address: string): string[] => [...listen, '--bootstrap', address]
  // 18 nodes have no account. Alice and Bob each know a different one of them.
  const root = others.use(await relayOn(host, listen))
  const start = async (): Promise<string> => others.use(await relayOn(host, via(root.address))).address
  const [left, right] = await Promise.all([start(), start(), ...Array.from({ length: 15 }, start)])
  await using alice = await userOn(await newMachine(host), 'alice', via(left))
  await using bob = await userOn(await newMachine(host), 'bob', via(right))
  // The look-up fails until Alice's record has been published.
  await eventually(() => bob.call('people.follow', { who: alice.did })).toBeDefined()
  await expectSharing(bob, alice, alice.did)
})

it('reaches a contact whose invite has only a private address, using an IPFS node (kubo) for DHT lookup and as relay', async (test) => {
  await requires(test, 'kubo')
  await using internet = newInternet()
  await using kubo = await kuboOn(internet.publicHost())
  const ipfsBootstrap = [kubo.address]
  await using alice = await userOn(await newMachine(internet.home().host()), 'alice', ['--network', 'internet'], {
    ipfsBootstrap,
    ipfs: true,
  })
  await using bob = await userOn(await newMachine(internet.home().host()), 'bob', ['--network', 'internet'], { ipfsBootstrap })
  // The link holds only Bob's private address.
  const link = await bob.invite()
  expect(await status(bob)).toMatchObject({ peers: 0, reachability: 'lan' })
  await bob.call('network.configure', { ipfs: true })
  await eventually(() => status(bob)).toMatchObject({ reachability: 'relay' })
  await eventually(async () => (await kubo.knownAddresses()).match(/p2p-circuit/g)).toHaveLength(2)
  await expectSharing(alice, bob, link)
  expect((await alice.peer(bob.peerId))?.address).toContain(`${kubo.address}/p2p-circuit`)

  await bob.call('network.configure', { ipfs: false, relays: [kubo.address] })
  await eventually(() => status(bob)).toMatchObject({ reachability: 'relay', relays: [{ state: 'connected', mailbox: false }] })
})
