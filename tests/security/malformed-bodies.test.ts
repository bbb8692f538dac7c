/** A malformed body never ends the process, and a closed account's tokens stop working at once. */
import { connect } from 'node:net'
import * as fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { api } from '../../node-core/contract/api/index.ts'
import { addressOf, type Method } from '../../node-core/contract/method.ts'
import { type HttpServer, startHttpServer } from '../kit/nodes/http-server.ts'

let server: HttpServer
let token: string
const unhandled: unknown[] = []
const note = (error: unknown) => void unhandled.push(error)
beforeAll(async () => {
  process.on('unhandledRejection', note)
  server = await startHttpServer()
  const [account] = server.accounts
  if (!account) throw new Error('an account is needed')
  token = (await server.signIn(account)).accessToken
})
afterAll(async () => {
  await server[Symbol.asyncDispose]()
  process.off('unhandledRejection', note)
  expect(unhandled).toEqual([])
})

const bodies: [string, string | Uint8Array][] = [
  ['an empty body', ''],
  ['truncated JSON', '{'],
  ['plain text', 'tuppence'],
  ['a list', '[]'],
  ['null', 'null'],
  ['a number', '1e999'],
  ['a lone surrogate', '"\\ud800"'],
  ['prototype keys', '{"__proto__": {"capabilities": ["admin"]}, "constructor": {"prototype": {}}}'],
  ['broken UTF-8', Uint8Array.of(0x7b, 0xff, 0xfe, 0x22)],
  ['NULs', '\0'.repeat(1000)],
  ['deep unclosed nesting', '['.repeat(100_000)],
  ['deep valid nesting', `{"text":${'['.repeat(5000)}${']'.repeat(5000)}}`],
  ['wrong types', '{"secret": {"length": 43}, "session": ["a"], "text": 5, "target": null, "capabilities": "admin"}'],
]
const bodied = Object.entries<Method>(api).filter(
  ([, method]) => method.kind !== 'upload' && method.kind !== 'files' && ['POST', 'PATCH'].includes(addressOf(method).verb),
)

describe.each(bodied)('the API method %s', (_name, method) => {
  it.each(bodies)('answers with a status below 500 when the request body is %s', async (_what, body) => {
    const { verb, path } = addressOf(method)
    const message = `${'a'.repeat(26)}`
    const address = path.replaceAll(/\{\w+\}/g, message)
    const [account] = server.accounts
    const headers = { 'content-type': 'application/json', 'vivim-account': account }
    // Over the user's own socket nothing stops a body before it is read.
    for (const answer of [
      await server.askLocal(address, { method: verb, body, headers }),
      await server.ask(address, { method: verb, body, token, headers }),
    ]) {
      expect(answer.status).toBeLessThan(500)
      if (answer.status !== 200) expect(answer.headers['content-type']).toBe('application/problem+json')
    }
  })
})

it('does not crash on arbitrary bytes, sent as a body or in place of an HTTP request', async () => {
  await fc.assert(
    fc.property(
      fc.uint8Array({ maxLength: 300 }),
      fc.constantFrom('application/json', 'application/json; charset=utf-16', 'text/plain', 'application/cbor', '\u00ff'),
      async (body, type) => {
        const answer = await server.ask('/api/v1/auth/link', { method: 'POST', body, headers: { 'content-type': type } })
        expect(answer.status).toBeGreaterThanOrEqual(400)
        expect(answer.status).toBeLessThan(500)
      },
    ),
    { numRuns: 60 },
  )
  await fc.assert(
    fc.property(
      fc.uint8Array({ minLength: 1, maxLength: 300 }),
      (bytes) =>
        new Promise<void>((resolve) => {
          const socket = connect(server.port, '127.0.0.1', () => socket.end(bytes))
          socket
            .on('data', () => {})
            .on('error', () => {})
            .on('close', () => resolve())
        }),
    ),
    { numRuns: 60 },
  )
  expect((await server.ask('/healthz')).status).toBe(200)
})

it('answers 413 when a 2 MB request body is sent over the node’s local socket', async () => {
  const answer = await server.askLocal('/api/v1/auth/link', { method: 'POST', body: `"${'x'.repeat(2_000_000)}"` })
  expect(answer.status).toBe(413)
})

it('answers “session-expired” to an account’s access token immediately after all of that account’s sessions are ended', async () => {
  const [, account] = server.accounts
  if (!account) throw new Error('a second account is needed')
  const { accessToken } = await server.signIn(account)
  expect((await server.ask('/api/v1/account', { token: accessToken })).status).toBe(200)
  await server.sessions.endAccount(account)
  expect((await server.ask('/api/v1/account', { token: accessToken })).json()).toMatchObject({ code: 'session-expired' })
  expect((await server.ask('/api/v1/account', { token })).status).toBe(200)
})
