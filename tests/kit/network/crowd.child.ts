/**
 * Many servers of the IPFS DHT in one process. Each is a js-libp2p peer that answers FIND_NODE from a Kademlia table over one
 * shared list, so they need no traffic among themselves. The list also holds servers that have left or never existed.
 */
import { hash, randomInt } from 'node:crypto'
import { setTimeout } from 'node:timers/promises'
import { circuitRelayServer } from '@libp2p/circuit-relay-v2'
import { generateKeyPair } from '@libp2p/crypto/keys'
import { identify, identifyPush } from '@libp2p/identify'
import type { Libp2p, PeerId, Stream } from '@libp2p/interface'
import { noise } from '@libp2p/noise'
import { peerIdFromMultihash, peerIdFromPrivateKey, peerIdFromString } from '@libp2p/peer-id'
import { ping } from '@libp2p/ping'
import { tcp } from '@libp2p/tcp'
import { yamux } from '@libp2p/yamux'
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import { createLibp2p } from 'libp2p'
import { varint } from 'multiformats'
import { decode } from 'multiformats/hashes/digest'
import type { CrowdOptions } from './crowd.ts'

const K = 20
const PUT_VALUE = 0
const ADD_PROVIDER = 2
/** These stay for the whole run, and introduce the crowd to kubo, which takes only 8 connections from one address. */
const STABLE = 6
const { size, address, silentAddress, kubos }: CrowdOptions = JSON.parse(process.argv[2] ?? '')

interface Entry {
  id: PeerId
  key: bigint
  addresses: Multiaddr[]
}
const keyOf = (bytes: Uint8Array): bigint => BigInt(`0x${hash('sha256', bytes)}`)
const entryOf = (id: PeerId, addresses: Multiaddr[]): Entry => ({ id, key: keyOf(id.toMultihash().bytes), addresses })
const listed = kubos.map((one) => entryOf(peerIdFromString(one.split('/p2p/')[1] ?? ''), [multiaddr(one.split('/p2p/')[0])]))

const prefixed = (bytes: Uint8Array): Buffer =>
  Buffer.concat([varint.encodeTo(bytes.length, new Uint8Array(varint.encodingLength(bytes.length))), bytes])
const field = (number: number, bytes: Uint8Array): Buffer => Buffer.concat([Buffer.of((number << 3) | 2), prefixed(bytes)])

/** Field 2 of a DHT message. Only the type can come before it. */
function keyIn(message: Uint8Array): Uint8Array {
  const start = message[0] === 8 ? 3 : 1
  const [length, read] = varint.decode(message, start)
  return message.subarray(start + read, start + read + length)
}

async function closerPeers(server: Libp2p, wanted: Uint8Array): Promise<Entry[]> {
  const [own, key] = [keyOf(server.peerId.toMultihash().bytes), keyOf(wanted)]
  const buckets = Map.groupBy(listed, (entry) => (entry.key ^ own).toString(2).length)
  const table = [...buckets.values()].flatMap((bucket) => bucket.slice(-K)).filter((entry) => entry.key !== own)
  const closest = table.sort((a, b) => ((a.key ^ key) < (b.key ^ key) ? -1 : 1)).slice(0, K)
  try {
    const { id, addresses } = await server.peerStore.get(peerIdFromMultihash(decode(wanted)))
    return [
      entryOf(
        id,
        addresses.map((one) => one.multiaddr),
      ),
      ...closest,
    ]
  } catch {
    return closest
  }
}

/** Nothing is stored. A put is confirmed by repeating it: kubo 0.40 crashes on a confirmation without the record. */
async function responseTo(server: Libp2p, message: Buffer): Promise<Buffer | undefined> {
  const type = message[0] === 8 ? message.readUInt8(1) : PUT_VALUE
  if (type === PUT_VALUE) return message
  if (type === ADD_PROVIDER) return undefined
  const records = (await closerPeers(server, keyIn(message))).map(({ id, addresses }) =>
    field(8, Buffer.concat([field(1, id.toMultihash().bytes), ...addresses.map(({ bytes }) => field(2, bytes))])),
  )
  return Buffer.concat([Buffer.of(8, type), ...records])
}

async function answer(server: Libp2p, stream: Stream): Promise<void> {
  let pending = Buffer.alloc(0)
  for await (const chunk of stream) {
    pending = Buffer.concat([pending, chunk.subarray()])
    const [length, read] = varint.decode(pending)
    if (pending.length < read + length) continue
    const response = await responseTo(server, pending.subarray(read, read + length))
    pending = pending.subarray(read + length)
    if (response) stream.send(prefixed(response))
  }
  await stream.close()
}

let started = 0
async function startServer(): Promise<Libp2p> {
  const port = 5000 + started++
  const listen = `/ip4/${address}/tcp/${port}`
  const server: Libp2p = await createLibp2p({
    addresses: { listen: [listen], announce: [listen] },
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    connectionMonitor: { enabled: false },
    connectionManager: { inboundConnectionThreshold: 1000 },
    services: {
      identify: identify(),
      identifyPush: identifyPush(),
      ping: ping(),
      ...(port % 4 === 0 ? { relay: circuitRelayServer() } : {}),
    },
  })
  await server.handle('/ipfs/kad/1.0.0', (stream) => answer(server, stream).catch((error) => stream.abort(error)))
  listed.push(entryOf(server.peerId, [multiaddr(listen)]))
  // One listed server in three is dead from the start, and its address drops every packet.
  if (port % 2 === 0)
    listed.push(entryOf(peerIdFromPrivateKey(await generateKeyPair('Ed25519')), [multiaddr(`/ip4/${silentAddress}/tcp/${port}`)]))
  return server
}

const servers: Libp2p[] = []
while (servers.length < size) servers.push(await startServer())
for (const server of servers.slice(0, STABLE)) for (const kubo of kubos) await server.dial(multiaddr(kubo))
console.log('The crowd is ready.')

// Each minute, 2% of the servers leave and as many join. Those that left stay listed.
while (size > STABLE) {
  await setTimeout(60_000 / (size * 0.02))
  const index = randomInt(STABLE, size)
  await servers[index]?.stop()
  servers[index] = await startServer()
}
