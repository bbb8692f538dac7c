import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { z } from 'zod'
import { accounts } from '../node-core/contract/api/account.ts'
import { auth } from '../node-core/contract/api/auth.ts'
import { live } from '../node-core/contract/api/live.ts'
import { defineMethods } from '../node-core/contract/method.ts'
import { createClient, type Fetch, requestJson, type TokenProvider } from './client.ts'

const own = defineMethods({
  'thing.get': {
    http: 'GET /api/v1/things/{id}',
    summary: '',
    kind: 'json',
    callers: 'session',
    input: z.strictObject({ id: z.string(), q: z.string().optional() }),
    output: z.object({ name: z.string() }),
    errors: [],
  },
})
const method = own['thing.get']

/** A server that responds with `answers` in order, and records its requests. */
function server(...answers: [status: number, body: unknown][]) {
  const requests: { url: string; init: RequestInit; headers: Headers }[] = []
  const fetch: Fetch = async (input, init = {}) => {
    requests.push({ url: String(input), init, headers: new Headers(init.headers) })
    const [status, body] = answers.shift() ?? [500, {}]
    return new Response(typeof body === 'string' ? body : JSON.stringify(body), { status })
  }
  return { fetch, requests }
}
const noUpload = () => {
  throw new Error('nothing is uploaded here')
}
const access = (tokens: string[]): TokenProvider => ({
  token: () => tokens[0],
  renew: async () => tokens.shift() !== undefined && tokens.length > 0,
})

describe('an API request', () => {
  it('is sent to the URL in the API method’s definition, with browser caching turned off', async () => {
    const { fetch, requests } = server([200, { name: 'x', more: 1 }])
    expect(await requestJson(fetch, method, { id: 'a/b', q: 'c d' }, 'token')).toEqual({ name: 'x' })
    const [request] = requests
    expect(request?.url).toBe('/api/v1/things/a%2Fb?q=c+d')
    expect(request?.init).toMatchObject({ method: 'GET', cache: 'no-store', credentials: 'omit', redirect: 'error' })
    expect(request?.headers.get('authorization')).toBe('Bearer token')
    expect(request?.init.body).toBeUndefined()
  })

  it('sends its input as a JSON body when the API method is defined as a POST', async () => {
    const { fetch, requests } = server([401, { code: 'link-invalid' }])
    await expect(requestJson(fetch, auth['auth.link'], { secret: 's' })).rejects.toMatchObject({ code: 'link-invalid' })
    expect(requests[0]?.init).toMatchObject({ method: 'POST', body: '{"secret":"s"}' })
    expect(requests[0]?.headers.get('authorization')).toBeNull()
  })

  it('throws the node’s error code, or “internal” or “unavailable” when there is no valid response', async () => {
    const failing = async (status: number, body: unknown) =>
      await requestJson(server([status, body]).fetch, accounts['account.get'], {}).catch((error: unknown) => error)
    expect(await failing(409, { code: 'conflict', detail: 'Twice.' })).toMatchObject({ code: 'conflict', detail: 'Twice.' })
    expect(await failing(500, { code: 'made-up' })).toMatchObject({ code: 'internal' })
    expect(await failing(502, '<html>')).toMatchObject({ code: 'unavailable' })
    expect(await failing(200, { did: 'nobody' })).toMatchObject({ code: 'internal' })
    expect(await failing(200, 'no JSON')).toMatchObject({ code: 'internal' })
    const offline: Fetch = () => Promise.reject(new TypeError('failed'))
    await expect(requestJson(offline, method, { id: 'a' })).rejects.toMatchObject({ code: 'unavailable' })
  })

  it('is retried only once, with a renewed token, after a 401 response', async () => {
    const renewed = server([401, { code: 'unauthenticated' }], [200, { name: 'x' }])
    expect(await createClient(renewed.fetch, access(['old', 'new']), noUpload).call(method, { id: 'a' })).toEqual({ name: 'x' })
    expect(renewed.requests.map((request) => request.headers.get('authorization'))).toEqual(['Bearer old', 'Bearer new'])

    const twice = server([401, { code: 'unauthenticated' }], [401, { code: 'unauthenticated' }])
    await expect(createClient(twice.fetch, access(['old', 'new']), noUpload).call(method, { id: 'a' })).rejects.toMatchObject({
      status: 401,
    })
    expect(twice.requests).toHaveLength(2)

    const ended = server([401, { code: 'session-expired' }])
    await expect(createClient(ended.fetch, access(['old']), noUpload).call(method, { id: 'a' })).rejects.toMatchObject({
      code: 'session-expired',
    })
    expect(ended.requests).toHaveLength(1)
  })
})

it.each([
  ['four-random-test-words.trycloudflare.com', 'POST'],
  ['vivim.example.org', 'GET'],
])('opens the server event stream, for a page on the host “%s”, with the HTTP method %s', async (hostname, verb) => {
  vi.stubGlobal('location', { hostname })
  onTestFinished(() => void vi.unstubAllGlobals())
  const fetch: Fetch = async (_, init) => new Response(`event: ready\ndata: {"stream":"${init?.method}"}\n\n`)
  const client = createClient(fetch, { token: () => 'token', renew: async () => false }, () => undefined)
  const first = await client.listen(live['live.stream'], {}, new AbortController().signal).next()
  expect(first.value).toEqual({ event: 'ready', data: { stream: verb } })
})
