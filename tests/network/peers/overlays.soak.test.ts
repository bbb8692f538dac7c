/** The built product on private Tor and I2P networks. */
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { beforeEach, expect, it, vi } from 'vitest'
import { type Host, newInternet } from '../../kit/network/internet.ts'
import { i2pNetwork, torNetwork } from '../../kit/network/overlays.ts'
import { run } from '../../kit/network/public-web.ts'
import { newMachine } from '../../kit/nodes/machine.ts'
import { type ProcessNode, userOn } from '../../kit/nodes/process-node.ts'
import { requires, requiresPrograms } from '../../kit/requires.ts'
import { soak } from '../../kit/soak.ts'

vi.setConfig({ testTimeout: 480_000 })
beforeEach(async (test) => {
  await requires(test, 'network')
  await requires(test, 'nat')
})

const eventually = <T>(read: () => T) => expect.poll(read, { timeout: 180_000, interval: 1000 })
const feedText = async (node: ProcessNode): Promise<string> => JSON.stringify(await node.call('feed.list', {}))

async function addressOf(node: ProcessNode): Promise<string> {
  // The node's own checks are soon a minute apart.
  await eventually(() => node.call('tunnel.check', {})).toMatchObject({ state: 'up', reachability: 'reachable' })
  return (await node.call('tunnel.status', {})).url ?? ''
}
async function expectSharing(author: ProcessNode, reader: ProcessNode, who: string): Promise<string> {
  await eventually(() => author.call('people.follow', { who })).toMatchObject({ id: reader.did })
  await reader.call('people.follow', { who: await author.invite() })
  const { id } = await author.call('library.capture', { text: 'Meet at the library' })
  await author.call('shares.create', { items: [id], policy: { people: [reader.did] } })
  await eventually(() => feedText(reader)).toContain('Meet at the library')
  return id
}

/** Counts the IP packets that leave a host's processes, loopback DNS included, except those to Tor relays. */
async function watchForLeaks(host: Host, relays: string): Promise<() => Promise<string | undefined>> {
  const rules = `table inet leaks { chain outgoing { type filter hook output priority 0
    ip daddr ${relays} tcp dport { 5000-5003, 7000-7003 } accept
    oifname "lo" tcp dport != 53 accept
    meta l4proto { tcp, udp } counter
  }; }`
  await run(host.place(['nft', rules]))
  return async () => /counter packets (\d+)/.exec(await run(host.place(['nft', 'list', 'table', 'inet', 'leaks'])))?.[1]
}

it('delivers a share between onion services, and in Tor-only mode sends no packet outside Tor, even when Tor dies', async (test) => {
  requiresPrograms(test, 'tor', 'tor-gencert')
  await using internet = newInternet()
  const [relays, outsider] = [internet.publicHost(), internet.publicHost()]
  await using tor = await torNetwork(relays)
  const laptop = internet.home().host()
  const leaked = await watchForLeaks(laptop, relays.address)
  // Without Tor-only mode, these settings would start mDNS, UPnP, WebRTC and a connection to a relay.
  const relay = `/ip4/${outsider.address}/tcp/4748/p2p/12D3KooW${'A'.repeat(44)}`
  await using alice = await userOn(await newMachine(laptop), 'alice', ['--tor-only', '--network', 'internet', '--relay', relay])
  await using bob = await userOn(await newMachine(internet.home().host()), 'bob', [])
  for (const node of [alice, bob]) {
    await mkdir(join(node.machine.data, 'tunnel/tor'), { recursive: true, mode: 0o700 })
    await writeFile(join(node.machine.data, 'tunnel/tor/torrc'), `${tor.torrc}PidFile ${node.machine.folder}/tor.pid\n`)
    await node.call('tunnel.up', { provider: 'tor' })
  }
  const [url] = await Promise.all([addressOf(bob), addressOf(alice)])
  expect(url).toMatch(/^http:\/\/[a-z2-7]{56}\.onion$/)
  const item = await expectSharing(alice, bob, `bob@${new URL(url).host}`)
  expect(await alice.call('network.status', {})).toMatchObject({ mode: 'off', torOnly: true, addresses: [] })
  await expect(alice.call('tunnel.up', { provider: 'relay' })).rejects.toThrow(/Tor-only/)

  // Tor dies, and its configuration keeps it from starting again.
  const torrc = join(alice.machine.data, 'tunnel/tor/torrc')
  await writeFile(torrc, 'NoSuchOption 1\n')
  process.kill(Number(await readFile(join(alice.machine.folder, 'tor.pid'), 'utf8')))
  await eventually(async () => (await alice.call('tunnel.status', {})).problem?.text).toContain('NoSuchOption')
  for (const who of ['carol@social.test', `carol@${outsider.address}`])
    await expect(alice.call('people.follow', { who })).rejects.toThrow(/Tor is not running/)
  await expect(alice.call('people.follow', { who: 'social.test' })).rejects.toThrow(/names no account/)
  await alice.call('shares.create', { items: [item], comment: 'Sent later', policy: { people: [bob.did] } })
  await eventually(async () => (await alice.call('delivery.status', {})).items[0]?.error).toBe('peer-unreachable')
  await alice.machine.vivim(['doctor'])
  expect(await leaked()).toBe('0')

  await writeFile(torrc, tor.torrc)
  await eventually(() => feedText(bob)).toContain('Sent later')
  expect(await leaked()).toBe('0')
  // The counter does see a direct connection.
  await run(laptop.place(['curl', '--noproxy', '*', '--max-time', '5', outsider.address])).catch(() => {})
  expect(await leaked()).not.toBe('0')
})

it('a node has the same I2P address after its I2P tunnel restarts, and routes requests for .i2p hosts through I2P', async (test) => {
  requiresPrograms(test, 'i2pd')
  await using internet = newInternet()
  await using node = await userOn(await newMachine(internet.publicHost()), 'alice', [])
  const directory = join(node.machine.data, 'tunnel/i2p')
  await mkdir(directory, { recursive: true })
  await writeFile(join(directory, 'i2pd.conf'), 'netid = 77\n[reseed]\nthreshold = 0\nurls =\n')
  const follow = () => node.call('people.follow', { who: `bob@${'a'.repeat(52)}.b32.i2p` })
  async function start(): Promise<unknown> {
    await node.call('tunnel.up', { provider: 'i2p' })
    await eventually(() => node.call('tunnel.status', {})).toMatchObject({ state: 'up' })
    return (await node.call('tunnel.status', {})).url
  }
  const url = await start()
  expect(url).toMatch(/^http:\/\/[a-z2-7]{52}\.b32\.i2p$/)
  await expect(follow()).rejects.toThrow(/cannot be reached through I2P/)
  await node.call('tunnel.down', {})
  expect(await start()).toBe(url)
})

if (soak)
  it('delivers a share between two nodes that use I2P addresses', async (test) => {
    requiresPrograms(test, 'i2pd')
    await using internet = newInternet()
    await using i2p = await i2pNetwork(internet)
    async function start(handle: string): Promise<ProcessNode> {
      const host = internet.publicHost()
      const node = await userOn(await newMachine(host), handle, [])
      await i2p.join(host, join(node.machine.data, 'tunnel/i2p'))
      await node.call('tunnel.up', { provider: 'i2p' })
      return node
    }
    await using alice = await start('alice')
    await using bob = await start('bob')
    const url = await addressOf(bob)
    expect(url).toMatch(/^http:\/\/[a-z2-7]{52}\.b32\.i2p$/)
    await addressOf(alice)
    await expectSharing(alice, bob, `bob@${new URL(url).host}`)
  })
