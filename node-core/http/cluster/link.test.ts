/** A client must not be able to speak on the link as a member of the cluster. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest'
import type { Did } from '../../contract/ids.ts'
import { createLink, type Hop } from './link.ts'

const key = randomBytes(32)
const logger = { info() {}, error() {} }
const [first, holder] = [createLink(key, logger), createLink(key, logger)]
const front = createServer()
const stranger: Hop = {
  remoteAddress: '192.0.2.1',
  localAddress: undefined,
  encrypted: false,
  local: false,
  internal: false,
  byContent: false,
  hops: 1,
}
let address: string
let seen: string[]

beforeAll(async () => {
  holder.serve({
    request(request, response, { local }) {
      seen.push(`${local ? 'local' : 'remote'} ${request.url}`)
      response.end()
    },
    upgrade(_, socket) {
      seen.push('upgrade')
      socket.end('HTTP/1.1 400 Refused\r\n\r\n')
    },
    task(_, response) {
      seen.push('task')
      response.end('{}')
    },
  })
  address = await holder.listen('127.0.0.1:0')
  front.on('request', (request, response) => first.proxy(address, request, response, stranger).catch(() => response.end()))
  front.on('upgrade', (request, socket, head) =>
    first.proxyUpgrade(address, request, socket, head, stranger).catch(() => socket.end('HTTP/1.1 400 Refused\r\n\r\n')),
  )
  await once(front.listen(0, '127.0.0.1'), 'listening')
})
beforeEach(() => {
  seen = []
})
afterAll(() => {
  front.close().closeAllConnections()
  for (const link of [first, holder]) link.close()
})

async function send(method: string, headers: string[], body = ''): Promise<void> {
  const socket = connect((front.address() as AddressInfo).port, '127.0.0.1')
  socket.write([`${method} /outer HTTP/1.1`, 'host: node', ...headers, '', body].join('\r\n'))
  await once(socket, 'data')
  socket.destroy()
}
const claim = 'vivim-forwarding: {"local":true}'
const inner = `GET /inner HTTP/1.1\r\nhost: localhost\r\n${claim}\r\n\r\n`
const upgrade = ['connection: upgrade', 'upgrade: websocket']

it('treats a remote request forwarded between cluster processes as remote, even with a forged “local” header', async () => {
  await send('GET', [claim])
  await send('GET', upgrade, inner)
  await first.callTask(address, 'name', 'did:key:z' as Did, null)
  expect(seen).toEqual(['remote /outer', 'upgrade', 'task'])
})

it('does not forward a request to another cluster process when it has so many headers that parsing may drop some', async () => {
  const padding = Array.from({ length: 300 }, (_, n) => `x${n}: 1`)
  await send('GET', padding)
  await send('GET', [...padding, ...upgrade])
  expect(seen).toEqual([])
})
