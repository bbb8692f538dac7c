/** Two friends among `CROWD_SERVERS` servers of the IPFS DHT, for `CROWD_MINUTES`. It runs in the soak suite, or if a size is set. */
import { setTimeout } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { crowdedNetwork } from '../../kit/network/crowd.ts'
import { newInternet } from '../../kit/network/internet.ts'
import type { ProcessNode } from '../../kit/nodes/process-node.ts'
import { leaveOut, requires } from '../../kit/requires.ts'
import { soak } from '../../kit/soak.ts'

const { CROWD_SERVERS: servers, CROWD_MINUTES: minutes = '20' } = process.env
const DURATION_MS = Number(minutes) * 60_000
const patiently = <T>(read: () => T) => expect.poll(read, { timeout: 180_000, interval: 500 })

it('delivers every message between two friends in a crowded IPFS network, also after the bootstrap peers stop and both restart', {
  timeout: DURATION_MS + 900_000,
}, async (test) => {
  if (!soak && !servers) leaveOut(test, 'runs in the soak suite')
  for (const requirement of ['network', 'nat', 'kubo'] as const) await requires(test, requirement)
  await using internet = newInternet()
  await using network = await crowdedNetwork(internet, Number(servers ?? 400))
  await using ada = await network.connected(internet.home('symmetric').host(), 'ada')
  await using bo = await network.connected(internet.home('symmetric').host(), 'bo')
  const friends = [ada, bo]
  await bo.call('invites.accept', { text: (await ada.call('invites.create', {})).link })
  await patiently(() => ada.call('people.get', { person: bo.did })).toMatchObject({ following: 'accepted' })
  const { id: chat } = await ada.call('chats.create', { name: 'Crowd', members: [bo.did] })
  await patiently(() => bo.call('chats.list', {})).toMatchObject({ items: [{ id: chat }] })

  const missing = new Map(friends.map((node) => [node, new Set<string>()]))
  async function countMissing(node: ProcessNode): Promise<number | undefined> {
    for (const { id } of (await node.call('chats.messages', { chat, limit: 100 })).items) missing.get(node)?.delete(id)
    return missing.get(node)?.size
  }
  async function talk(milliseconds: number): Promise<void> {
    for (const end = Date.now() + milliseconds; Date.now() < end; await setTimeout(10_000))
      for (const [sender, reader] of [
        [ada, bo],
        [bo, ada],
      ] as const) {
        missing.get(reader)?.add((await sender.call('chats.send', { chat, text: 'Still there?' })).id)
        await countMissing(reader)
        expect((await sender.call('network.status', {})).peers).toBeLessThanOrEqual(150)
      }
    for (const node of friends) await patiently(() => countMissing(node)).toBe(0)
  }

  await talk(DURATION_MS / 2)
  // This fails if a bootstrap peer has crashed.
  for (const kubo of network.kubos) await kubo.knownAddresses()
  for (const node of friends) await node.stop()
  for (const kubo of network.kubos) await kubo[Symbol.asyncDispose]()
  for (const node of friends) await node.start()
  await talk(DURATION_MS / 2)

  for (const node of friends) {
    await patiently(async () => (await node.call('network.status', {})).peers).toBeLessThanOrEqual(60)
    const { reach, diagnosis, addresses } = await node.call('network.status', {})
    expect(reach).toBe('internet')
    expect(diagnosis.map(({ code }) => code)).not.toContain('ipfs-unreachable')
    expect(addresses.filter((address) => address.includes('/p2p-circuit')).length).toBeLessThanOrEqual(6)
  }
})
