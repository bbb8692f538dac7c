/** UPnP against Debian's miniupnpd. */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { beforeEach, expect, it, vi } from 'vitest'
import { newInternet } from '../../kit/network/internet.ts'
import { eventually, upnpOn } from '../../kit/network/peers.ts'
import { newMachine } from '../../kit/nodes/machine.ts'
import { userOn } from '../../kit/nodes/process-node.ts'
import { leaveOut, requires, requiresPrograms } from '../../kit/requires.ts'
import { sized, soak } from '../../kit/soak.ts'

vi.setConfig({ testTimeout: 300_000 })
beforeEach(async (test) => {
  for (const requirement of ['network', 'nat'] as const) await requires(test, requirement)
  requiresPrograms(test, 'miniupnpd')
})

it.for([1, 2] as const)(
  'a node keeps its ports mapped on a UPnP IGDv%i router using 66 requests an hour (address checks and renewals)',
  async (version) => {
    await using internet = newInternet()
    const home = internet.home()
    const host = home.host()
    await using router = await upnpOn(home, version)
    const hours = sized(3, 48)
    const child = host.start([process.execPath, join(import.meta.dirname, 'port-mapper.child.ts'), `${hours}`])
    const { requests, changes } = JSON.parse(child.stdout ? await text(child.stdout) : '')
    const mapped = { externalHost: home.router.address, externalPort: 19_000 }
    expect(changes).toMatchObject([
      [
        { ...mapped, protocol: 'tcp' },
        { ...mapped, protocol: 'udp' },
      ],
    ])
    // One address check a minute, and three renewals of two ports.
    expect(requests.slice(1)).toEqual(Array(hours - 1).fill(66))
    expect(router.output()).toContain(`WANIPConnection:${version}#AddPortMapping`)
    expect(router.rules()).not.toContain('19000')
  },
)

it('a node finds a UPnP router that gets no multicast', async () => {
  await using internet = newInternet()
  const home = internet.home()
  const host = home.host()
  await using _router = await upnpOn(home, 2)
  const drop = 'table ip host { chain outgoing { type filter hook output priority 0; ip daddr 224.0.0.0/4 drop; }; }'
  execFileSync('ip', host.place(['nft', drop]).slice(1))
  const child = host.start([process.execPath, join(import.meta.dirname, 'port-mapper.child.ts'), '1'])
  expect(JSON.parse(child.stdout ? await text(child.stdout) : '').changes[0]).toHaveLength(2)
})

it.for([1, 2] as const)(
  'a node becomes publicly reachable through a UPnP IGDv%i router, also after the router’s public address changes',
  async (version, test) => {
    if (!soak) leaveOut(test, 'runs in the soak suite')
    await using internet = newInternet()
    const home = internet.home()
    const laptop = home.host()
    await using router = await upnpOn(home, version)
    await using ada = await userOn(await newMachine(laptop), 'ada', ['--network', 'internet'])
    await using bo = await userOn(await newMachine(internet.home().host()), 'bo', ['--network', 'internet'])
    const status = () => ada.call('network.status', {})
    await eventually(status).toMatchObject({ reachability: 'public', reach: 'internet' })
    expect(await bo.call('delivery.invite', {})).toMatchObject({ reachable: false, reach: 'lan' })

    const address = home.renumber()
    const hosts = async () => new Set((await status()).addresses.map((one) => one.split('/')[2]))
    await expect.poll(hosts, { timeout: 120_000, interval: 500 }).toEqual(new Set([laptop.address, address]))
    const { link } = await ada.call('invites.create', {})
    expect(await bo.call('invites.accept', { text: link })).toMatchObject({ state: 'connected' })
    expect((await bo.peer(ada.peerId))?.address).toContain(address)

    await ada.call('network.configure', { portMapping: false })
    expect(await status()).toMatchObject({ reach: 'lan' })
    expect(router.rules()).not.toContain(laptop.address)
  },
)
