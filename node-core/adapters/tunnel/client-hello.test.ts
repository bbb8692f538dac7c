import { Duplex } from 'node:stream'
import { connect } from 'node:tls'
import { expect, it } from 'vitest'
import { parseClientHello } from './client-hello.ts'

const helloOf = (options: { servername?: string; ALPNProtocols?: string[] }): Promise<Buffer> =>
  new Promise((resolve) => connect({ ...options, socket: new Duplex({ read() {}, write: resolve }) }))
const record = (fragment: Buffer): Buffer => Buffer.from([22, 3, 1, fragment.length >> 8, fragment.length & 255, ...fragment])

it('parses the server name and ALPN protocols from a TLS ClientHello, even when the message spans two TLS records', async () => {
  const hello = await helloOf({ servername: 'Alice.Relay.test', ALPNProtocols: ['acme-tls/1', 'h2'] })
  const split = Buffer.concat([record(hello.subarray(5, 7)), record(hello.subarray(7))])
  for (const bytes of [hello, split]) {
    expect(parseClientHello(bytes)).toEqual({ serverName: 'alice.relay.test', protocols: ['acme-tls/1', 'h2'] })
    for (let length = 0; length < bytes.length; length++) expect(parseClientHello(bytes.subarray(0, length))).toBeUndefined()
  }
  expect(parseClientHello(await helloOf({}))).toEqual({ serverName: undefined, protocols: [] })
})

it.each([
  ['plain HTTP', Buffer.from('GET / HTTP/1.1\r\n')],
  ['a huge length', record(Buffer.from([1, 255, 255, 255]))],
  ['a body that is cut short', record(Buffer.from([1, 0, 0, 2, 3, 3]))],
  ['endless empty records', Buffer.concat(Array(100).fill(record(Buffer.alloc(0))))],
])('throws a RangeError when parsing a TLS ClientHello from invalid input (%s)', (_name, bytes) => {
  expect(() => parseClientHello(bytes)).toThrow(RangeError)
})
