/** Streams, blobs and gossip between real peers on loopback, with well-formed and bad input. */
import { createHash, randomBytes } from 'node:crypto'
import type { Duplex } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { z } from 'zod'
import { VivimError } from '../../../node-core/contract/errors.ts'
import { blobIdOf } from '../../../node-core/crypto/blob-id.ts'
import { fetchBlob, serveBlobs } from '../../../node-core/network/p2p/blob-stream.ts'
import { frame, readFrame, readReply } from '../../../node-core/network/p2p/frames.ts'
import { bytes, callRpc, defineRpc, serveRpc } from '../../../node-core/network/p2p/rpc.ts'
import { joinTopic, topicName } from '../../../node-core/network/p2p/topic.ts'
import { type BarePeer, barePeer } from '../../kit/network/bare-peer.ts'

const echo = defineRpc('echo', bytes, bytes, 2 << 20)
const eventually = <T>(read: () => T) => expect.poll(read, { timeout: 30_000 })
let server: BarePeer
let client: BarePeer

beforeEach(async () => {
  server = await barePeer()
  client = await barePeer()
  await serveRpc(server, echo, (body) => body)
})
afterEach(async () => {
  await Promise.all([server.stop(), client.stop()])
})

it.each([
  ['tcp', '/ip4/127.0.0.1/tcp/0'],
  ['websocket', '/ip4/127.0.0.1/tcp/0/ws'],
  ['quic', '/ip4/127.0.0.1/udp/0/quic-v1'],
])('echoes a 1 MiB request between two peers intact over the transport %s', async (transport, address) => {
  await using a = await barePeer({ listen: [address] })
  await using b = await barePeer({ listen: [address] })
  await serveRpc(a, echo, (body) => body)
  const body = randomBytes(1 << 20)
  expect(body.equals(await callRpc(b, a.target, echo, body))).toBe(true)
  expect(b.connections()).toMatchObject([{ id: a.id, transport, path: 'lan' }])
})

it('completes a 5,000-byte request between peers when Node.js lacks the ChaCha20-Poly1305 cipher, as in Electron', async () => {
  const { default: crypto } = await import('node:crypto')
  using _list = vi.spyOn(crypto, 'getCiphers').mockReturnValue([])
  using _cipher = vi.spyOn(crypto, 'createCipheriv').mockImplementation(() => {
    throw new Error('Unknown cipher')
  })
  await using a = await barePeer()
  await using b = await barePeer()
  await serveRpc(a, echo, (body) => body)
  expect(await callRpc(b, a.target, echo, randomBytes(5000))).toHaveLength(5000)
})

it('an open stream to a peer still gets a reply after the timeout for dialing that peer fires', async () => {
  const deadline = new AbortController()
  using _timeout = vi.spyOn(AbortSignal, 'timeout').mockReturnValueOnce(deadline.signal)
  const stream = await client.open(server.target, echo.protocol)
  deadline.abort()
  stream.write(frame(randomBytes(3)))
  expect(await readReply(stream, bytes, 100)).toHaveLength(3)
})

describe('peer requests', () => {
  it('succeed 150 times in a row without running out of streams', async () => {
    for (let call = 0; call < 150; call++) expect(await callRpc(client, server.target, echo, randomBytes(1))).toHaveLength(1)
  })

  it('fail when a different peer answers at the expected address', async () => {
    await using other = await barePeer()
    const addresses = server.addresses().map((address) => address.replace(server.id, other.id))
    await expect(client.connect({ id: other.id, addresses })).rejects.toMatchObject({ code: 'peer-unreachable' })
  })

  it('give the caller a handler’s error code, but not the error’s detail text', async () => {
    const refuse = defineRpc('refuse', z.null(), z.null())
    await serveRpc(server, refuse, () => Promise.reject(new VivimError('forbidden', 'private reason')))
    await expect(callRpc(client, server.target, refuse, null)).rejects.toMatchObject({ code: 'forbidden', detail: '' })
  })

  it.each([
    ['a 4 GiB length prefix', Buffer.from('ffffffff', 'hex'), 'too-large'],
    ['bytes that are not CBOR', Buffer.from('00000002ffff', 'hex'), 'bad-request'],
    ['an empty frame', Buffer.alloc(4), 'bad-request'],
    ['a value of the wrong type', frame('text'), 'bad-request'],
  ])('fail with an error code when the request is %s', async (_name, sent, code) => {
    const stream = await client.open(server.target, echo.protocol)
    stream.write(sent)
    await expect(readReply(stream, bytes, 100)).rejects.toMatchObject({ code })
  })

  it('fail with “peer-stalled” when the sender stops in the middle of a frame', async () => {
    await server.handle('/stall', (stream) => stream.write(frame('text').subarray(0, 6)))
    await expect(readFrame(await client.open(server.target, '/stall'), z.string(), 100, 50)).rejects.toMatchObject({
      code: 'peer-stalled',
    })
  })

  it('are capped at 32 open streams when one peer opens 40 idle streams, and a second peer is still served', async () => {
    const streams: (Duplex | undefined)[] = []
    for (let count = 0; count < 40; count++) streams.push(await client.open(server.target, echo.protocol).catch(() => undefined))
    await eventually(() => streams.filter((stream) => stream?.destroyed === false).length).toBe(32)
    await using other = await barePeer()
    expect(await callRpc(other, server.target, echo, randomBytes(1))).toHaveLength(1)
  })
})

describe('files transferred between peers', () => {
  const content = randomBytes(8 << 20)
  const blob = { id: blobIdOf(createHash('sha256').update(content).digest()), size: content.length, ticket: '' }

  it('resume at the last received byte when the stream is interrupted', async () => {
    const offsets: number[] = []
    await serveBlobs(server, async ({ offset }) => {
      offsets.push(offset)
      return [content.subarray(offset, offset + (3 << 20))]
    })
    expect(content.equals(await buffer(fetchBlob(client, blob, [server.target])))).toBe(true)
    expect(offsets).toEqual([0, 3 << 20, 6 << 20])
  })

  it('are rejected with “blob-mismatch” when one bit differs from the content that was requested by hash', async () => {
    await serveBlobs(server, async () => [Buffer.of(content.readUInt8() ^ 1), content.subarray(1)])
    await expect(buffer(fetchBlob(client, blob, [server.target]))).rejects.toMatchObject({ code: 'blob-mismatch' })
  })

  it('are sent with backpressure: the sender stays less than 4 MiB ahead of a paused reader', async () => {
    let sent = 0
    await serveBlobs(server, async () =>
      (function* () {
        for (; sent < content.length; sent += 1 << 16) yield content.subarray(sent, sent + (1 << 16))
      })(),
    )
    const download = fetchBlob(client, blob, [server.target])
    const first = await download.next()
    for (let call = 0; call < 8; call++) await callRpc(client, server.target, echo, content.subarray(0, 1 << 20))
    expect(sent).toBeLessThan(4 << 20)
    expect(first.value.length + (await buffer(download)).length).toBe(content.length)
  })

  it('are downloaded without a known source address by looking up in the DHT which peer has them', async () => {
    await using provider = await barePeer()
    await serveBlobs(provider, async () => [content])
    await provider.connect(server.target)
    await provider.dht.provide(blob.id, provider.stopped)
    await client.connect(server.target)
    await eventually(async () => (await buffer(fetchBlob(client, blob, []))).length).toBe(content.length)
  })
})

describe('gossipsub messaging', () => {
  it('lets a peer read and write a topic’s messages only if the peer knows the topic’s secret', async () => {
    await using outsider = await barePeer()
    const secret = randomBytes(32)
    const name = topicName(secret)
    const read: string[] = []
    const overheard: string[] = []
    joinTopic(server, secret, randomBytes, (message) => read.push(Buffer.from(message).toString()))
    const topic = joinTopic(client, secret, randomBytes, () => {})
    outsider.gossip.subscribe(
      name,
      (data) => overheard.push(Buffer.from(data).toString()) > 0,
      () => {},
    )
    await Promise.all([client.connect(server.target), outsider.connect(server.target), outsider.connect(client.target)])
    await eventually(() => [client, outsider].map((peer) => peer.gossip.subscribers(name).length)).toEqual([2, 2])
    await eventually(async () => {
      await outsider.gossip.publish(name, randomBytes(64))
      await topic.publish(Buffer.from('members only'))
      return Math.min(read.length, overheard.length)
    }).toBeGreaterThan(1)
    expect(new Set(read)).toEqual(new Set(['members only']))
    expect(overheard.join()).not.toContain('members only')
  })

  it('stores at most 512 subscriptions when one peer sends a million, and frees them when that peer disconnects', async () => {
    const nameOf = (index: number): string => index.toString().padStart(7, '0')
    const kept = (): number =>
      Array.from({ length: 20_000 }, (_, index) => server.gossip.subscribers(nameOf(index))).flat().length
    client.gossip.subscribe(
      'marker',
      () => true,
      () => {},
    )
    await client.connect(server.target)
    await eventually(() => server.gossip.subscribers('marker')).toEqual([client.id])
    const stream = await client.open(server.target, '/meshsub/1.1.0')
    // Protobuf: a varint length of 13,000, then 1,000 subscriptions of 13 bytes. The last message unsubscribes the marker.
    for (let start = 0; start < 1_000_000; start += 1000) {
      const entries = Array.from({ length: 1000 }, (_, index) => `\x0a\x0b\x08\x01\x12\x07${nameOf(start + index)}`)
      stream.write(`\xc8\x65${entries.join('')}`, 'latin1')
    }
    stream.write('\x0c\x0a\x0a\x08\x00\x12\x06marker', 'latin1')
    await eventually(() => server.gossip.subscribers('marker')).toEqual([])
    expect(kept()).toBeGreaterThan(0)
    expect(kept()).toBeLessThanOrEqual(512)
    await client.stop()
    await eventually(kept).toBe(0)
  })
})
