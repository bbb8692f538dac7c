/** Slow variants of `home-to-home.test.ts`, through the API. They run in the soak suite. */
import { randomBytes } from 'node:crypto'
import { beforeEach, expect, it, vi } from 'vitest'
import { socketClient } from '../../../node-core/bin/client/socket.ts'
import { newPhrase } from '../../../node-core/crypto/phrase.ts'
import { newInternet } from '../../kit/network/internet.ts'
import { eventually } from '../../kit/network/peers.ts'
import { publicNetwork } from '../../kit/network/public-network.ts'
import { newMachine } from '../../kit/nodes/machine.ts'
import { type ProcessNode, userOn } from '../../kit/nodes/process-node.ts'
import { socketOf } from '../../kit/nodes/socket-path.ts'
import { leaveOut, requires } from '../../kit/requires.ts'
import { soak } from '../../kit/soak.ts'

vi.setConfig({ testTimeout: 400_000 })
beforeEach(async (test) => {
  if (!soak) leaveOut(test, 'runs in the soak suite')
  for (const requirement of ['network', 'nat', 'kubo'] as const) await requires(test, requirement)
})
const patiently = <T>(read: () => T) => expect.poll(read, { timeout: 150_000, interval: 300 })

async function befriend(inviter: ProcessNode, friend: ProcessNode): Promise<string> {
  const { id: circle } = await inviter.call('circles.create', { name: `With ${friend.did.slice(-6)}` })
  const { link } = await inviter.call('invites.create', { circle })
  expect(link.length).toBeLessThanOrEqual(250)
  await friend.machine.done(['follow', `Join me: ${link}`])
  await eventually(() => friend.call('circles.get', { circle })).toMatchObject({ state: 'active' })
  return circle
}
/** Shares `count` items of 50 KB. */
async function expectShare(author: ProcessNode, reader: ProcessNode, circle: string, count: number): Promise<void> {
  const words = () =>
    randomBytes(40_000)
      .toString('base64')
      .replaceAll(/[\d+/]/g, ' ')
  const items = await Promise.all(
    Array.from({ length: count }, async () => (await author.call('library.capture', { text: words() })).id),
  )
  const { id: post } = await author.call('shares.create', { items, policy: { circles: [circle] } })
  await patiently(async () => JSON.stringify(await reader.call('posts.open', { post })).length).toBeGreaterThan(count * 45_000)
}

it.for(['cone', 'symmetric'] as const)(
  'delivers shares between two nodes behind NATs of type %s, also after both public addresses change',
  async (nat) => {
    await using internet = newInternet()
    await using network = await publicNetwork(internet)
    const homes = [internet.home(nat), internet.home(nat)] as const
    await using ada = await network.connected(homes[0].host(), 'ada')
    await using bo = await network.connected(homes[1].host(), 'bo')
    const circle = await befriend(ada, bo)
    for (const count of [2, 24]) {
      await expectShare(ada, bo, circle, count)
    }
    expect(await ada.peer(bo.peerId)).toMatchObject({ path: nat === 'cone' ? 'direct' : 'relay' })

    for (const home of homes) home.renumber()
    await expectShare(ada, bo, circle, 24)
    await expectShare(bo, ada, circle, 2)
  },
)

it('still delivers a share when the relay in use, one of three, stops responding', async () => {
  await using internet = newInternet()
  await using network = await publicNetwork(internet, 3)
  await using ada = await network.connected(internet.home('symmetric').host(), 'ada')
  await using bo = await network.connected(internet.home('symmetric').host(), 'bo')
  for (const node of [ada, bo])
    for (const { address } of network.kubos)
      await eventually(async () => (await node.call('network.status', {})).addresses.join()).toContain(`${address}/p2p-circuit`)
  const circle = await befriend(ada, bo)
  const path = (await bo.peer(ada.peerId))?.address ?? ''
  const inUse = network.kubos.filter(({ address }) => path.startsWith(address))
  expect(inUse).toHaveLength(1)
  inUse[0]?.freeze()
  await expectShare(ada, bo, circle, 24)
})

it('a publicly reachable node relays and stores messages for its user’s friends, but refuses a mere follower', async () => {
  await using internet = newInternet()
  const flags = ['--network', 'internet']
  const host = internet.publicHost()
  await using hal = await userOn(await newMachine(host), 'hal', flags)
  await using ada = await userOn(await newMachine(internet.home('symmetric').host()), 'ada', flags)
  await using bo = await userOn(await newMachine(internet.home('symmetric').host()), 'bo', flags)
  for (const node of [ada, bo]) await befriend(hal, node)
  expect((await ada.call('help-offers.list', {})).items).toEqual([])
  await hal.machine.done(['connect', 'help', '--friends', 'on'])
  for (const node of [ada, bo])
    await patiently(() => node.call('help-offers.list', {})).toMatchObject({ items: [{ id: hal.did }] })
  expect(await ada.call('network.status', {})).toMatchObject({ reach: 'lan', relays: [] })
  await ada.call('help-offers.answer', { id: hal.did, accept: true })
  await bo.call('help-offers.answer', { id: hal.did, accept: false })
  for (const node of [ada, bo]) expect((await node.call('help-offers.list', {})).items).toEqual([])
  await eventually(() => ada.call('network.status', {})).toMatchObject({ reach: 'internet', relays: [{ mailbox: true }] })

  const circle = await befriend(ada, bo)
  await expectShare(ada, bo, circle, 24)
  await ada.stop()
  const { id } = await bo.call('library.capture', { text: 'While you were away' })
  await bo.call('shares.create', { items: [id], policy: { circles: [circle] } })
  await eventually(() => bo.call('delivery.status', {})).toMatchObject({ pending: 0, failed: 0 })
  await bo.stop()
  await ada.start()
  await eventually(async () => JSON.stringify(await ada.call('feed.list', {}))).toContain('While you were away')

  // Following the helper is not enough: the helper must have chosen the person.
  const relays = (await ada.call('network.status', {})).relays.map(({ address }) => address)
  await using eve = await userOn(await newMachine(internet.home().host()), 'eve', flags)
  await eve.call('people.follow', { who: await hal.invite() })
  await eventually(() => eve.call('people.get', { person: hal.did })).toMatchObject({ following: 'accepted' })
  await eve.call('network.configure', { relays })
  await eventually(() => eve.call('network.status', {})).toMatchObject({ relays: [{ state: 'refused', mailbox: false }] })
})

it('marks a node with a public IPv6 address as reachable only after another node has connected to that address', async () => {
  await using internet = newInternet()
  const host = internet.publicHost()
  await using ada = await userOn(await newMachine(host), 'ada', [
    '--network',
    'internet',
    '--p2p-listen',
    `/ip6/${host.address6}/tcp/4001`,
  ])
  expect(await ada.call('delivery.invite', {})).toMatchObject({ reachable: false })
  await using bo = await userOn(await newMachine(internet.publicHost()), 'bo', ['--network', 'internet'])
  await befriend(ada, bo)
  expect(await ada.call('delivery.invite', {})).toMatchObject({ reachable: true })
})

it('stops dialing LAN addresses from invites once the node hosts other users’ accounts', async () => {
  await using internet = newInternet()
  const home = internet.home()
  // Without a mode there is no mDNS, so only the invite names the address.
  const flags = ['--p2p-listen', '/ip4/0.0.0.0/tcp/4001']
  await using neighbour = await userOn(await newMachine(home.host()), 'neighbour', flags)
  await using personal = await userOn(await newMachine(home.host()), 'personal', flags)
  await using hosting = await userOn(await newMachine(home.host()), 'hosting', flags)
  const { code } = await hosting.call('hosting.create-invite', {})
  const { did } = await hosting.call('hosting.sign-up', { code, phrase: newPhrase(randomBytes) })
  const user = socketClient(socketOf(hosting.machine), did)
  await user.call('profile.set', { handle: 'user' })
  const { shortLink: who } = await neighbour.call('delivery.invite', {})
  await expect(user.call('people.lookup', { who })).rejects.toMatchObject({ code: 'peer-unreachable' })
  expect(await neighbour.peer(hosting.peerId)).toBeUndefined()
  expect(await personal.call('people.lookup', { who })).toMatchObject({ id: neighbour.did })
})
