import { createServer, type IncomingMessage, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { VivimError } from '../../node-core/contract/errors.ts'
import { forward } from './forward.ts'

let server: Server
let origin: string
let last: IncomingMessage & { text?: string }
beforeAll(async () => {
  server = createServer(async (request, response) => {
    let text = ''
    for await (const part of request) text += String(part)
    last = Object.assign(request, { text })
    response.writeHead(206, { 'content-type': 'text/plain', 'content-range': 'bytes 0-1/9', 'set-cookie': 'a=b', 'x-node': '1' })
    response.end('ok')
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
})
afterAll(() => new Promise((resolve) => server.close(resolve)))

const node = { address: async () => ({ origin, token: 'secret' }), refused: () => {} }

describe('proxying a window’s API request to the node', () => {
  it('adds the session token as the Authorization header, and drops request headers that are not on the allowlist', async () => {
    const headers = { 'content-type': 'application/json', 'range': 'bytes=0-1', 'x-other': '1', 'authorization': 'Bearer page' }
    const request = new Request('http://page/', { method: 'POST', body: '{"a":1}', headers })
    const answer = await forward(request, '/api/v1/search?q=a%20b', node, fetch)
    expect(last.method).toBe('POST')
    expect(last.url).toBe('/api/v1/search?q=a%20b')
    expect(last.text).toBe('{"a":1}')
    expect(last.headers).toMatchObject({
      'authorization': 'Bearer secret',
      'content-type': 'application/json',
      'range': 'bytes=0-1',
    })
    expect(last.headers).not.toHaveProperty('x-other')
    expect(last.headers).not.toHaveProperty('origin')
    expect(answer.status).toBe(206)
    expect(await answer.text()).toBe('ok')
    expect(Object.fromEntries(answer.headers)).toEqual({ 'content-type': 'text/plain', 'content-range': 'bytes 0-1/9' })
  })

  it('returns a 503 error that does not contain the session token when the node is unreachable', async () => {
    const gone = async () => ({ origin: 'http://127.0.0.1:1', token: 'secret' })
    const answer = await forward(new Request('http://page/'), '/api/v1/status', { ...node, address: gone }, fetch)
    expect(answer.status).toBe(503)
    const text = await answer.text()
    expect(JSON.parse(text)).toMatchObject({ code: 'unavailable', retryable: true })
    expect(text).not.toContain('secret')
  })

  it('returns a 503 error with the node’s own error code when the node cannot start', async () => {
    const failed = async () => {
      throw new VivimError('store-locked')
    }
    const answer = await forward(new Request('http://page/'), '/api/v1/status', { ...node, address: failed }, fetch)
    expect(await answer.json()).toMatchObject({ code: 'store-locked', status: 503 })
  })

  it('retries a GET request with a new session token when the node answers 401 to the current token', async () => {
    const refused: string[] = []
    const two = {
      address: async () => ({ origin, token: refused.length === 0 ? 'ended' : 'next' }),
      refused: (token: string) => void refused.push(token),
    }
    const http: typeof fetch = async (_, init) =>
      new Response('', { status: new Headers(init?.headers).get('authorization') === 'Bearer ended' ? 401 : 200 })
    expect((await forward(new Request('http://page/'), '/api/v1/status', two, http)).status).toBe(200)
    expect(refused).toEqual(['ended'])
    refused.length = 0
    // The request body is consumed, so the page must retry. It is not reported as signed out.
    const post = new Request('http://page/', { method: 'POST', body: '{}' })
    expect(await (await forward(post, '/api/v1/x', two, http)).json()).toMatchObject({ code: 'unavailable', retryable: true })
  })
})
