import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { Duplex } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { acceptResumable, openResumable } from './resumable.ts'

/** Two ends of a connection that dies once `limit` bytes have passed in one direction, like a public relay's. */
function limitedLink(limit: number): [Duplex, Duplex] {
  const end = (other: () => Duplex): Duplex => {
    let left = limit
    return new Duplex({
      read() {},
      write(chunk: Buffer, _encoding, done) {
        const passed = chunk.subarray(0, Math.max(0, left))
        left -= chunk.length
        const isCut = left < 0
        setImmediate(() => {
          if (passed.length > 0) other().push(passed)
          if (isCut) setImmediate(() => [a, b].map((one) => one.destroy()))
        })
        done()
      },
      final(done) {
        setImmediate(() => other().push(null))
        done()
      },
    }).on('error', () => {})
  }
  const a: Duplex = end(() => b)
  const b: Duplex = end(() => a)
  return [a, b]
}

function connect(handler: (stream: Duplex) => void, limitOf: (link: number) => number, peerOf = (_link: number) => 'ada') {
  const stopping = new AbortController()
  const accept = acceptResumable(new Map([['/echo', handler]]), stopping.signal)
  let links = 0
  function dial(): Duplex {
    const [near, far] = limitedLink(limitOf(links))
    accept(far, peerOf(links++))
    return near
  }
  return {
    stream: openResumable('/echo', dial(), async () => dial()),
    links: () => links,
    [Symbol.dispose]: () => stopping.abort(),
  }
}
const echo = (stream: Duplex): void => void stream.pipe(stream)

it('delivers every byte of a resumable stream once and in order when the underlying connection is cut at random points', () =>
  fc.assert(
    fc.property(fc.nat(400_000), fc.array(fc.oneof(fc.nat(120), fc.nat(60_000)), { maxLength: 4 }), async (size, cuts) => {
      let opened = 0
      const handler = (stream: Duplex): void => {
        opened++
        echo(stream)
      }
      using link = connect(handler, (number) => cuts[number] ?? 128 << 10)
      const sent = randomBytes(size)
      expect((await buffer(link.stream.end(sent))).equals(sent)).toBe(true)
      expect(opened).toBe(1)
    }),
    { numRuns: 25 },
  ))

it('buffers at most 128 KiB of a 1 MiB stream while the receiver is not reading, and delivers the rest when reading starts', async () => {
  const accepted = Promise.withResolvers<Duplex>()
  using link = connect(accepted.resolve, () => 50_000)
  link.stream.end(Buffer.alloc(1 << 20))
  const reader = await accepted.promise
  await expect.poll(() => reader.readableLength).toBeGreaterThanOrEqual(64 << 10)
  expect(reader.readableLength).toBeLessThanOrEqual(128 << 10)
  expect(await buffer(reader)).toHaveLength(1 << 20)
})

it('fails a resumable stream with “peer-unreachable”, without reconnecting, when the remote peer destroys the stream', async () => {
  using link = connect(
    (stream) => stream.destroy(),
    () => Infinity,
  )
  expect(await once(link.stream, 'error')).toMatchObject([{ code: 'peer-unreachable' }])
  expect(link.links()).toBe(1)
})

it('fails an interrupted stream with “peer-unreachable” when a peer other than its opener tries to resume the stream', async () => {
  using link = connect(
    echo,
    () => 50_000,
    (number) => (number === 0 ? 'ada' : 'eve'),
  )
  await expect(buffer(link.stream.end(Buffer.alloc(200_000)))).rejects.toMatchObject({ code: 'peer-unreachable' })
})

it('destroys a stream whose sender exceeds the flow-control window', async () => {
  const accepted = Promise.withResolvers<Duplex>()
  const [near, far] = limitedLink(Infinity)
  acceptResumable(new Map([['/echo', accepted.resolve]]), new AbortController().signal)(far, 'eve')
  const piece = Buffer.concat([Buffer.from('01000000004000', 'hex'), Buffer.alloc(0x4000)])
  near
    .resume()
    .write(Buffer.concat([Buffer.alloc(16), Buffer.from('/echo'.padEnd(48)), Buffer.alloc(7), ...Array(20).fill(piece)]))
  const stream = await accepted.promise
  await expect.poll(() => stream.destroyed).toBe(true)
})
