import { identify } from '@libp2p/identify'
import { kadDHT, passthroughMapper } from '@libp2p/kad-dht'
import { noise } from '@libp2p/noise'
import { ping } from '@libp2p/ping'
import { tcp } from '@libp2p/tcp'
import { yamux } from '@libp2p/yamux'
import { createLibp2p } from 'libp2p'
import { expect, it, onTestFinished } from 'vitest'
import { LOOPBACK } from '../../../tests/kit/network/bare-peer.ts'
import { refreshNearestServers } from './nearest-servers.ts'

/** A DHT peer that dials nobody unasked. */
async function dhtPeer(clientMode = false) {
  const ipfs = kadDHT({
    clientMode,
    initialQuerySelfInterval: 3_600_000,
    peerInfoMapper: clientMode ? (peer) => ({ ...peer, multiaddrs: [] }) : passthroughMapper,
  })
  const peer = await createLibp2p({
    addresses: { listen: [LOOPBACK] },
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    services: { identify: identify(), ping: ping(), ipfs },
  })
  onTestFinished(() => peer.stop())
  return peer
}

it('asks for a walk until it is among the nearest servers, and then dials one that has joined', async () => {
  const [client, nearest, joined] = await Promise.all([dhtPeer(true), dhtPeer(), dhtPeer()])
  const others = await Promise.all(Array.from({ length: 5 }, () => dhtPeer()))
  for (const server of [nearest, ...others]) await client.dial(server.getMultiaddrs())
  const refresh = () =>
    refreshNearestServers(
      client,
      [nearest, ...others].map(({ peerId }) => peerId),
    )
  expect(await refresh()).toBe(false)

  for (const server of [joined, ...others]) await nearest.dial(server.getMultiaddrs())
  await expect.poll(() => Reflect.get(nearest.services.ipfs, 'routingTable').size, { timeout: 20_000 }).toBe(6)
  expect(client.getConnections(joined.peerId)).toHaveLength(0)
  expect(await refresh()).toBe(true)
  expect(client.getConnections(joined.peerId)).toHaveLength(1)
})
