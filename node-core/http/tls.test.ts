/** HTTPS and plain HTTP on one port, and which clients may use each. */
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { Agent as PlainAgent, request as plainRequest } from 'node:http'
import { type RequestOptions, Agent as SecureAgent, request as secureRequest } from 'node:https'
import { connect } from 'node:net'
import { TLSSocket } from 'node:tls'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import WebSocket from 'ws'
import { seededRandom } from '../../tests/kit/clock.ts'
import { type HttpServer, startHttpServer } from '../../tests/kit/nodes/http-server.ts'
import { makeLeaf, makeRoot } from '../adapters/x509/certificates.ts'
import { tokenProtocol } from '../contract/http/live.ts'
import type { Tls, TlsPair } from '../ports/tls.ts'
import { newSetupServer } from './setup-page.ts'

const random = seededRandom(1)
const root = makeRoot('test', Date.now(), random)
const ca = root.certificate.toString()
const fingerprint = root.certificate.fingerprint256
let http: HttpServer
let changed: (pair: TlsPair) => void
const pairFor = (...names: string[]): TlsPair => makeLeaf(root, names, Date.now(), random)
beforeEach(async () => {
  const tls: Tls = {
    pair: pairFor('127.0.0.1', 'localhost', 'shelf.local'),
    names: ['127.0.0.1', 'localhost', 'shelf.local'],
    onChange: (run) => {
      changed = run
    },
    root: { bytes: root.certificate.raw, fingerprint },
  }
  http = await startHttpServer({ tls, config: { host: '0.0.0.0', trustedProxies: [] } })
})
afterEach(() => http[Symbol.asyncDispose]())

interface Got {
  readonly status: number
  readonly headers: Record<string, unknown>
  readonly text: string
  readonly peer: string | undefined
}
function get(scheme: 'http' | 'https', options: RequestOptions & { body?: string }): Promise<Got> {
  const make = scheme === 'https' ? secureRequest : plainRequest
  const { body, ...rest } = options
  return new Promise((resolve, reject) => {
    const request = make(
      { host: '127.0.0.1', port: http.port, path: '/.well-known/did.json', agent: false, ca, ...rest },
      (response) => {
        const { socket } = response
        const peer = socket instanceof TLSSocket ? socket.getPeerCertificate().fingerprint256 : undefined
        const chunks: Buffer[] = []
        response.on('data', (chunk: Buffer) => chunks.push(chunk))
        response.on('end', () =>
          resolve({
            status: response.statusCode ?? 0,
            headers: response.headers,
            text: Buffer.concat(chunks).toString('latin1'),
            peer,
          }),
        )
        response.on('error', reject)
      },
    )
    request.on('error', reject)
    // Node sends the body of DELETE and OPTIONS without a length, which makes the request invalid.
    if (body) request.setHeader('content-length', Buffer.byteLength(body))
    request.end(body)
  })
}

describe('the HTTP server with a TLS certificate', () => {
  it('answers both HTTPS and loopback plain HTTP on the same port', async () => {
    expect((await get('https', {})).status).toBe(200)
    expect((await get('http', {})).status).toBe(200)
    const local = { servername: 'shelf.local', headers: { host: `shelf.local:${http.port}` } }
    expect((await get('https', local)).status).toBe(200)
    expect((await get('http', local)).status).toBe(421)
    await expect(get('https', { ca: makeRoot('other', Date.now(), random).certificate.toString() })).rejects.toThrow()
  })

  it('shuts down without waiting for idle keep-alive connections', async () => {
    const agents = [new SecureAgent({ keepAlive: true }), new PlainAgent({ keepAlive: true })]
    try {
      expect((await get('https', { agent: agents[0] })).status).toBe(200)
      expect((await get('http', { agent: agents[1] })).status).toBe(200)
      // Idle connections may otherwise stay for 30 seconds. Only active ones get this grace period.
      await http.http.close(1_200_000)
    } finally {
      for (const agent of agents) agent.destroy()
    }
  })

  it.each([
    ['HTTPS', secureRequest],
    ['plain HTTP', plainRequest],
  ])('resets an unfinished request over the protocol %s when the server’s shutdown timeout expires', async (_, make) => {
    const headers = { 'content-type': 'application/json', 'content-length': 100, 'expect': '100-continue' }
    const request = make({
      host: '127.0.0.1',
      port: http.port,
      method: 'POST',
      path: '/api/v1/auth/link',
      headers,
      agent: false,
      ca,
    })
    // The server is now waiting for a body that never arrives.
    await once(request, 'continue')
    const [[error]] = await Promise.all([once(request, 'error'), http.http.close(0)])
    expect(error).toMatchObject({ code: 'ECONNRESET' })
  })

  it.each([
    ['has sent nothing', ''],
    ['has not finished its TLS handshake', '\x16\x03\x01'],
  ])('disconnects a client that %s when the server’s shutdown timeout expires', async (_, bytes) => {
    const socket = connect(http.port, '127.0.0.1').on('error', () => {})
    try {
      await once(socket, 'connect')
      socket.write(bytes, 'latin1')
      // Connections are accepted in order, so the server has the first one once it answers this one.
      await get('https', {})
      const closed = http.http.close(0)
      // Well below the 30 seconds after which a silent connection is dropped anyway.
      await expect.poll(() => socket.closed, { timeout: 5000 }).toBe(true)
      await closed
    } finally {
      socket.destroy()
    }
  })

  it('returns 403 when the Origin header’s scheme or host differs from the connection’s', async () => {
    const path = '/api/v1/account'
    const [account] = http.accounts
    if (!account) throw new Error('an account is needed')
    const authorization = `Bearer ${(await http.signIn(account)).accessToken}`
    const from = async (scheme: 'http' | 'https', origin: string) =>
      (await get(scheme, { path, headers: { authorization, origin } })).status
    const own = `127.0.0.1:${http.port}`
    expect(await from('https', `https://${own}`)).toBe(200)
    expect(await from('http', `http://${own}`)).toBe(200)
    expect(await from('https', `http://${own}`)).toBe(403)
    expect(await from('http', `https://${own}`)).toBe(403)
    expect(await from('https', `https://localhost:${http.port}`)).toBe(403)
  })

  it('accepts WebSocket connections over TLS', async () => {
    const [account] = http.accounts
    if (!account) throw new Error('an account is needed')
    const { accessToken } = await http.signIn(account)
    const socket = new WebSocket(
      `wss://127.0.0.1:${http.port}/ws`,
      ['vivim.v1.json', `${tokenProtocol}${accessToken}`].filter(Boolean),
      { ca },
    )
    const [outcome] = await Promise.race([
      once(socket, 'open').then(() => ['open']),
      once(socket, 'unexpected-response'),
      once(socket, 'error'),
    ])
    expect(outcome).toBe('open')
    socket.terminate()
  })

  it('serves a replacement certificate without a restart, and keeps serving when a replacement is invalid', async () => {
    const before = (await get('https', {})).peer
    const next = pairFor('127.0.0.1')
    changed(next)
    expect((await get('https', {})).peer).toBe(new X509Certificate(next.cert).fingerprint256)
    expect(before).not.toBe(new X509Certificate(next.cert).fingerprint256)
    expect(() => changed({ key: next.key, cert: 'nonsense' })).toThrow()
    expect((await get('https', {})).status).toBe(200)
  })

  it('still serves an already open connection with the old certificate after the certificate is replaced', async () => {
    const agent = new SecureAgent({ keepAlive: true, maxSockets: 1, maxCachedSessions: 0 })
    try {
      expect((await get('https', { agent })).status).toBe(200)
      const next = pairFor('127.0.0.1')
      const before = (await get('https', {})).peer
      changed(next)
      expect((await get('https', {})).peer).toBe(new X509Certificate(next.cert).fingerprint256)
      expect(await get('https', { agent })).toMatchObject({ status: 200, peer: before })
    } finally {
      agent.destroy()
    }
  })

  it('closes a connection when the client sends bytes that are neither HTTP nor TLS', async () => {
    const say = async (bytes: string) => {
      const socket = connect(http.port, '127.0.0.1')
      let text = ''
      socket.setEncoding('latin1').on('data', (more: string) => {
        text += more
      })
      socket.on('error', () => {})
      socket.write(bytes, 'latin1')
      await once(socket, 'close')
      return text
    }
    expect(await say('nonsense\r\n\r\n')).toMatch(/^HTTP\/1\.1 400/)
    expect(await say('\x16\x03\x01nonsense that is no handshake')).not.toMatch(/HTTP/)
    const silent = connect(http.port, '127.0.0.1')
    silent.on('error', () => {})
    await once(silent, 'connect')
    expect((await get('https', {})).status).toBe(200)
    silent.destroy()
  })
})

describe('the plain HTTP setup server for other machines on the network', () => {
  const at = '192.168.7.8:4747'
  const known = ['shelf.local:4747', at]
  const server = newSetupServer({
    root: { bytes: root.certificate.raw, fingerprint },
    secureUrl: ({ headers }) => `https://${known.find((one) => one === headers.host) ?? at}`,
  })
  beforeAll(() => once(server.listen(0, '127.0.0.1'), 'listening'))
  afterAll(() => void server.close())
  const plain = (path: string, options: RequestOptions & { body?: string } = {}) => {
    const address = server.address()
    return get('http', { port: typeof address === 'object' && address ? address.port : 0, path, ...options })
  }

  it('serves only the root certificate and its installation instructions', async () => {
    const page = await plain('/', { headers: { 'accept-language': 'de-AT,en', 'user-agent': 'Mozilla/5.0 (Linux; Android 15)' } })
    expect(page.status).toBe(200)
    expect(page.headers['content-security-policy']).toMatch(/^default-src 'none'; style-src 'sha256-/)
    expect(page.headers['content-language']).toBe('de')
    // Whoever reads from the top has compared before they install.
    expect(page.text.split('<details')[0]).toContain(fingerprint)
    expect(page.text).toContain(`https://${at}/`)
    expect(page.text).toContain('<details open><summary>Android')
    const file = await plain('/vivim-root.crt')
    expect(file.headers['content-type']).toBe('application/x-x509-ca-cert')
    // The instructions mention this file name.
    expect(file.headers['content-disposition']).toBe('attachment; filename="vivim-root.crt"')
    expect(new X509Certificate(Buffer.from(file.text, 'latin1')).fingerprint256).toBe(fingerprint)
    expect((await plain('/', { headers: { 'user-agent': 'iPhone' } })).text).toContain('class="get" href="/vivim.mobileconfig"')
    const profile = await plain('/vivim.mobileconfig')
    expect(profile.headers).toMatchObject({ 'content-type': 'application/x-apple-aspen-config' })
    const [, inProfile = ''] = /com\.apple\.security\.root.*<data>(.*)<\/data>/s.exec(profile.text) ?? []
    expect(new X509Certificate(Buffer.from(inProfile, 'base64')).fingerprint256).toBe(fingerprint)

    const [account] = http.accounts
    if (!account) throw new Error('an account is needed')
    const authorization = `Bearer ${(await http.signIn(account)).accessToken}`
    for (const path of [
      '/healthz',
      '/index.html',
      '/assets/x.js',
      '/api/v1/account',
      '/api/v1/openapi.json',
      '/ws',
      '/metrics',
      '//',
      '/..',
    ])
      expect((await plain(path, { headers: { authorization } })).status, path).toBe(404)
    const link = JSON.stringify({ secret: 'A'.repeat(43) })
    for (const method of ['POST', 'PUT', 'DELETE', 'OPTIONS'])
      expect((await plain('/api/v1/auth/link', { method, body: link })).status, method).toBe(405)
    expect((await plain('/', { headers: { connection: 'upgrade', upgrade: 'websocket' } })).status).not.toBe(101)
  })

  it('does not echo a script tag or an unknown Host from the request into the instructions page', async () => {
    const { text } = await plain('/?<script>', {
      headers: { 'host': 'evil.example', 'user-agent': '<script>', 'accept-language': '<script>' },
    })
    expect(text).toBe((await plain('/')).text)
    expect(text).toContain(`https://${at}/`)
    expect((await plain('/', { headers: { host: 'shelf.local:4747' } })).text).toContain('https://shelf.local:4747/')
  })
})

describe('the HTTP server behind a proxy', () => {
  const forwarded = { 'x-forwarded-host': 'vivim.example.org', 'x-forwarded-proto': 'https', 'host': '127.0.0.1:9' }
  const origin = 'https://vivim.example.org'
  const statusOf = async (config: object, headers: Record<string, string>): Promise<number> => {
    await using behind = await startHttpServer({ config: { publicUrl: origin, names: [], ...config } })
    return (await behind.ask('/.well-known/did.json', { headers })).status
  }
  it('accepts X-Forwarded-Host only from a trusted proxy, and only when it names the configured public host', async () => {
    const trustedProxies = ['127.0.0.1']
    expect(await statusOf({ trustedProxies }, { ...forwarded, origin })).toBe(200)
    expect(await statusOf({ trustedProxies }, { ...forwarded, 'origin': 'https://evil.example' })).toBe(403)
    expect(await statusOf({ trustedProxies }, { ...forwarded, 'x-forwarded-host': 'evil.example' })).toBe(421)
    expect(await statusOf({ trustedProxies: ['10.0.0.0/8'] }, forwarded)).toBe(421)
    expect(await statusOf({}, forwarded)).toBe(421)
  })
  it('accepts a request without X-Forwarded headers when its Host header is the configured public host', async () => {
    expect(await statusOf({}, { host: 'vivim.example.org', origin })).toBe(200)
    expect(
      await statusOf({}, { 'host': 'vivim.example.org', 'x-forwarded-host': '127.0.0.1', 'origin': 'http://127.0.0.1' }),
    ).toBe(403)
  })
})
