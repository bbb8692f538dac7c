/** Light stand-ins for other people's nodes, each on its own port. They complete the handshake and accept envelopes unread. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { systemClock } from '../../../node-core/adapters/clock.ts'
import { didOf } from '../../../node-core/crypto/ed25519.ts'
import { createHandshake } from '../../../node-core/network/delivery/handshake.ts'
import { newKey, stranger } from '../../kit/social/strangers.ts'

const size = Number(process.argv[2])
let received = 0

async function startMember(): Promise<Uint8Array> {
  const privateKey = newKey()
  const instance = { did: didOf(privateKey), privateKey }
  const server = createServer({ keepAliveTimeout: 600_000 }, async (request, response) => {
    const body = await buffer(request)
    if (request.url !== '/inbox')
      return response.end(JSON.stringify(body.length > 0 ? handshake.respond(JSON.parse(String(body))) : handshake.describe()))
    response.writeHead(202).end()
    // Each report means that everyone has one more envelope, of this size.
    if (++received % size === 0) process.send?.(body.length)
    return undefined
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const handshake = createHandshake(
    { instance, clock: systemClock, random: randomBytes, config: { version: '0' } },
    {
      http: { request: () => Promise.reject(new Error('A member sends nothing.')) },
      publicUrl: () => url,
      allowsHost: () => true,
      noteTime() {},
    },
  )
  return stranger({ urls: [url], instance: instance.did }).card.bytes
}

process.on('disconnect', () => process.exit())
process.send?.(await Promise.all(Array.from({ length: size }, startMember)))
