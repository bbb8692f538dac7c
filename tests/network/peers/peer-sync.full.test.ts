/** Device sync over libp2p streams. */
import { text } from 'node:stream/consumers'
import { expect, it } from 'vitest'
import { socketClient } from '../../../node-core/bin/client/socket.ts'
import { targetOf } from '../../../node-core/contract/multiaddr.ts'
import { barePeer, LOOPBACK } from '../../kit/network/bare-peer.ts'
import { newInternet } from '../../kit/network/internet.ts'
import { eventually } from '../../kit/network/peers.ts'
import { type Machine, newMachine } from '../../kit/nodes/machine.ts'
import { peerSettings } from '../../kit/nodes/peer-nodes.ts'
import { type ProcessNode, userOn } from '../../kit/nodes/process-node.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'
import { socketOf } from '../../kit/nodes/socket-path.ts'
import { leaveOut, requires } from '../../kit/requires.ts'
import { soak } from '../../kit/soak.ts'

async function join(machine: Machine, first: ProcessNode, by: 'link' | 'peerLink'): Promise<void> {
  const offer = (await first.machine.done(['pair', '--json'])).json()
  const joining = machine.done(['device', 'add-node', offer[by]])
  const claimed = async (): Promise<string> => (await first.call('pairings.list', {})).items[0]?.device?.fingerprint ?? ''
  await Promise.race([joining, eventually(claimed).not.toBe('')])
  await first.call('pairings.confirm', { pairing: offer.pairing, fingerprint: await claimed() })
  await joining
}

it.for([
  ['that have no URL', 'peerLink'],
  ['whose URL stopped working', 'link'],
] as const)(
  'syncs new conversations both ways over libp2p between two paired nodes (case: nodes %s)',
  { timeout: 120_000 },
  async ([, by], test) => {
    if (!soak && by === 'link') leaveOut(test, 'runs in the soak suite')
    await requires(test, 'network')
    await using internet = newInternet()
    const host = internet.publicHost()
    await using first = await userOn(await newMachine(host), 'alice', ['--p2p-listen', '/ip4/127.0.0.1/tcp/4748'])
    await using machine = await newMachine({ place: host.place })
    await join(machine, first, by)
    // The HTTP port changes at each start.
    await first.stop()
    await first.start()
    const bootstrap = by === 'link' ? ['--bootstrap', `/ip4/127.0.0.1/tcp/4748/p2p/${first.peerId}`] : []
    await machine.serve(['--p2p-listen', LOOPBACK, ...bootstrap])
    const second = socketClient(socketOf(machine), undefined)
    await eventually(() => second.call('nodes.list', {})).toMatchObject({ items: [{ state: 'live' }] })
    for (const node of [first, second]) await node.call('library.capture', { text: 'Written on one node' })
    for (const node of [first, second])
      await eventually(async () => (await node.call('conversations.list', {})).items).toHaveLength(2)
  },
)

it('answers 404 to non-sync routes such as /metrics over a libp2p sync stream, and 401 to an unauthenticated account request', async () => {
  await using node = await socialNode({ handle: 'alice', settings: peerSettings })
  await using stranger = await barePeer()
  const [address = ''] = (await node.call('network.status', {})).addresses
  async function statusOf(path: string): Promise<string | undefined> {
    const stream = await stranger.open(targetOf(address), '/vivim/sync/1.0.0')
    stream.write(`GET ${path} HTTP/1.1\r\nHost: ${node.host}\r\nConnection: close\r\n\r\n`)
    return (await text(stream)).split(' ')[1]
  }
  expect((await fetch(`${node.url}/metrics`)).status).toBe(200)
  for (const path of ['/metrics', '/healthz', '/.well-known/vivim', '/api/v1/account/phrase'])
    expect(await statusOf(path)).toBe('404')
  expect(await statusOf('/api/v1/account')).toBe('401')
})
