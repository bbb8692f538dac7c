import { randomBytes } from 'node:crypto'
import { expect, it } from 'vitest'
import { fakeClock } from '../../../tests/kit/clock.ts'
import { codeOf } from '../../../tests/kit/error-code.ts'
import { newKey, stranger } from '../../../tests/kit/social/strangers.ts'
import { DAY, MINUTE } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import { didOf } from '../../crypto/ed25519.ts'
import type { HttpClient } from '../../ports/web.ts'
import { createHandshake, HANDSHAKE_PATH } from './handshake.ts'
import { httpsTransport } from './outbound/https.ts'

const ORIGIN = 'https://server.example'
const { signal } = new AbortController()

function nodeAt(url: string, http: Pick<HttpClient, 'request'> = { request: () => expect.unreachable() }) {
  const [clock, privateKey] = [fakeClock(), newKey()]
  const instance = { did: didOf(privateKey), privateKey }
  const blocked = new Set<string>()
  const handshake = createHandshake(
    { instance, clock, random: randomBytes, config: { version: '1' } },
    { http, publicUrl: () => url, allowsHost: (host) => !blocked.has(host), noteTime() {} },
  )
  return { ...handshake, did: instance.did, clock, blocked }
}

/** All of the client's requests reach the server, whatever their address. `described` alters what the server says about itself. */
function setUp(described: object = {}) {
  const server = nodeAt(ORIGIN)
  const hellos: object[] = []
  const envelopes: unknown[] = []
  const http: HttpClient = {
    get: () => expect.unreachable(),
    check: () => expect.unreachable(),
    async request(url, { body }) {
      const reply = (status: number, json = {}) => ({ url, status, headers: {}, body: Buffer.from(JSON.stringify(json)) })
      if (body === undefined) return reply(200, { ...server.describe(), ...described })
      if (!url.endsWith(HANDSHAKE_PATH)) return reply(202, { count: envelopes.push(body) })
      hellos.push(JSON.parse(String(body)))
      return reply(200, server.respond(hellos.at(-1)))
    },
  }
  return { server, client: nodeAt('https://client.example', http), http, hellos, envelopes }
}

it('refuses a handshake that was signed for another address', async () => {
  const { client, server } = setUp()
  expect(await client.initiate(ORIGIN, signal)).toBe(server.did)
  expect(await codeOf(client.initiate('https://proxy.example', signal))).toBe('not-home')
})

it('refuses a handshake that was signed for another node', async () => {
  const { client } = setUp({ instance: didOf(newKey()) })
  expect(await codeOf(client.initiate(ORIGIN, signal))).toBe('not-home')
})

it('refuses a handshake that names another client than its signer', async () => {
  const { client, server, hellos } = setUp()
  await client.initiate(ORIGIN, signal)
  expect(await codeOf(() => server.respond({ ...hellos[0], client: didOf(newKey()) }))).toBe('proof-invalid')
})

it('refuses a recorded handshake after two minutes', async () => {
  const { client, server, hellos } = setUp()
  await client.initiate(ORIGIN, signal)
  server.clock.advance(MINUTE)
  expect(await codeOf(() => server.respond(hellos[0]))).toBe('none')
  server.clock.advance(MINUTE)
  expect(await codeOf(() => server.respond(hellos[0]))).toBe('envelope-expired')
})

it('refuses a handshake from a client whose clock is a day behind', async () => {
  const { client } = setUp()
  client.clock.advance(-DAY)
  expect(await codeOf(client.initiate(ORIGIN, signal))).toBe('envelope-expired')
})

it('refuses a handshake from a blocked domain', async () => {
  const { client, server } = setUp()
  server.blocked.add('client.example')
  expect(await codeOf(client.initiate(ORIGIN, signal))).toBe('domain-blocked')
})

it('posts no envelope to an address at which another node than the recipient’s answers', async () => {
  const { client, server, http, envelopes } = setUp()
  const transport = httpsTransport(http, client)
  function sendTo(instance: Did) {
    const { card } = stranger({ urls: [ORIGIN], instance })
    return codeOf(transport.send(card, Buffer.from('envelope'), signal, { account: card.account }))
  }
  expect([await sendTo(didOf(newKey())), envelopes.length]).toEqual(['not-home', 0])
  expect([await sendTo(server.did), envelopes.length]).toEqual(['none', 1])
})
