import { mkdir, stat, symlink, writeFile } from 'node:fs/promises'
import { request as httpRequest } from 'node:http'
import { join } from 'node:path'
import { afterEach, describe, expect, it } from 'vitest'
import { testFolder } from '../../tests/kit/cleanup.ts'
import { type HttpServer, type HttpServerOptions, startHttpServer } from '../../tests/kit/nodes/http-server.ts'
import { requires } from '../../tests/kit/requires.ts'
import { didDocument, keysIn } from '../contract/did-document.ts'
import { VivimError } from '../contract/errors.ts'
import { Encoded } from '../contract/method.ts'

let server: HttpServer
const open = async (options?: HttpServerOptions) => {
  server = await startHttpServer(options)
  const [account] = server.accounts
  if (!account) throw new Error('an account is needed')
  const { accessToken: token, session } = await server.signIn(account)
  return { account, token, session }
}
afterEach(() => server[Symbol.asyncDispose]())

const conversation = `/api/v1/conversations/${'a'.repeat(26)}`

describe('the public HTTP routes', () => {
  it('return 200 from /healthz and /readyz, and an “unavailable” error from /readyz when the node is not ready', async () => {
    await open()
    expect((await server.ask('/healthz')).status).toBe(200)
    expect((await server.ask('/readyz')).status).toBe(200)
    server.state.ready = false
    expect((await server.ask('/readyz')).json()).toMatchObject({ code: 'unavailable', retryable: true })
    expect((await server.ask('/api/v1/openapi.json')).json()).toMatchObject({ openapi: '3.1.0', info: { version: '0.0.0' } })
    expect((await server.ask('/api/v1/docs')).headers['content-security-policy']).toMatch(/style-src 'sha256-/)
  })
  it('serve did:web documents for the node and for an account, using the Host header as the DID’s domain', async () => {
    const { account } = await open()
    const headers = { host: 'Node.example.org' }
    const own = (await server.ask('/.well-known/did.json', { headers })).json()
    expect(own).toMatchObject({ id: 'did:web:node.example.org', alsoKnownAs: [server.nodeKey.did] })
    expect(keysIn(didDocument.parse(own), 'authentication')).toEqual([server.nodeKey.did])
    const id = `did:web:node.example.org:actor:${encodeURIComponent(account)}`
    for (const path of [`/actor/${account}/did.json`, `/actor/${encodeURIComponent(account)}/did.json`]) {
      const document = (await server.ask(path, { headers })).json()
      expect(document).toMatchObject({ id, alsoKnownAs: [account] })
      expect(keysIn(didDocument.parse(document), 'assertionMethod')).toEqual([account])
    }
    expect((await server.ask('/.well-known/did.json')).json().id).toBe(`did:web:127.0.0.1%3A${server.port}`)
    for (const nobody of [server.nodeKey.did, 'did:web:node.example.org', 'x'])
      expect((await server.ask(`/actor/${nobody}/did.json`)).status, nobody).toBe(404)
  })
  it('serve /metrics to local requests, and return 403 to proxied requests without the metrics token', async () => {
    await open({ config: { metricsToken: 'figures' } })
    await server.ask('/healthz')
    expect((await server.ask('/metrics')).text).toContain('vivim_http_requests_total{method="healthz",status="200"} 1')
    expect((await server.ask('/metrics', { headers: { host: 'node.example.org' } })).status).toBe(403)
    expect((await server.ask('/metrics', { headers: { 'x-forwarded-for': '10.0.0.1' } })).status).toBe(403)
    expect((await server.ask('/metrics', { headers: { host: 'node.example.org' }, token: 'figures' })).status).toBe(200)
    expect((await server.ask('/metrics', { headers: { host: 'node.example.org' }, token: 'figure' })).status).toBe(403)
    expect((await server.askLocal('/metrics')).status).toBe(200)
  })
})

describe('unknown API paths', () => {
  it('return 401 without a session token, and 404 only with one', async () => {
    const { token } = await open()
    for (const path of ['/api', '/api/v1/nothing', '/api/v2/status', '/api/v1/../status']) {
      expect((await server.ask(path)).status, path).toBe(401)
      expect((await server.ask(path, { token })).status, path).toBe(404)
      expect((await server.ask(path, { method: 'POST', body: '{' })).status, path).toBe(401)
    }
    expect((await server.ask('/api/v1/status', { method: 'POST', token })).json()).toMatchObject({ code: 'method-not-allowed' })
    expect((await server.ask('/nothing', { method: 'POST' })).status).toBe(401)
    expect((await server.ask('/%zz')).status).toBe(400)
  })
})

describe('the web UI', () => {
  it.each([
    ['gzip, deflate, br', 'br'],
    ['br;q=0, GZIP; q=0.5', 'gzip'],
    ['gzip;q=0.0, brotli', null],
    ['identity', null],
  ])('answers Accept-Encoding “%s” with the encoding %s', async (accepted, encoding) => {
    const page = testFolder()
    await open({ config: { page } })
    for (const text of ['one '.repeat(500), 'two '.repeat(500)]) {
      await writeFile(join(page, 'a.js'), text)
      const answer = await fetch(`http://127.0.0.1:${server.port}/a.js`, { headers: { 'accept-encoding': accepted } })
      expect([answer.headers.get('content-encoding'), answer.headers.get('vary')]).toEqual([encoding, 'accept-encoding'])
      expect(await answer.text()).toBe(text)
    }
  })

  it('is served from its static folder, but requests for symlinks, dotfiles or paths outside the folder are refused', async (context) => {
    await requires(context, 'symlinks')
    const directory = testFolder()
    await mkdir(join(directory, 'page', 'assets'), { recursive: true })
    await writeFile(join(directory, 'secret.txt'), 'secret')
    await writeFile(join(directory, 'page', 'index.html'), '<!doctype html>')
    await writeFile(join(directory, 'page', '.hidden.txt'), 'secret')
    await writeFile(join(directory, 'page', 'assets', 'a-1f.js'), '1')
    await symlink(join(directory, 'secret.txt'), join(directory, 'page', 'link.txt'))
    await open({ config: { page: join(directory, 'page') } })
    for (const path of ['/', '/library/abc?q=words']) {
      const { status, text, headers } = await server.ask(path)
      expect({ status, text }).toEqual({ status: 200, text: '<!doctype html>' })
      expect(headers).toMatchObject({
        'cache-control': 'no-store',
        'content-type': 'text/html; charset=utf-8',
        'x-content-type-options': 'nosniff',
      })
      expect(headers['content-security-policy']).toMatch(/^default-src 'none'; script-src 'self';.*frame-ancestors 'none'$/)
    }
    expect((await server.ask('/assets/a-1f.js')).headers['cache-control']).toContain('immutable')
    for (const path of [
      '/../secret.txt',
      '/%2e%2e/secret.txt',
      '/..%2fsecret.txt',
      '/.hidden.txt',
      '/link.txt',
      '/assets/none.js',
      '/secret.exe',
      '//etc/passwd.txt',
    ]) {
      const { status, text } = await server.ask(path)
      expect({ path, status: status >= 400, text: text.includes('secret"') || text === 'secret' }).toEqual({
        path,
        status: true,
        text: false,
      })
    }
  })
})

describe('JSON API methods', () => {
  it('send a handler’s pre-serialized JSON unchanged, and return 304 when If-None-Match equals the ETag', async () => {
    const { token } = await open({ handlers: { 'facets.get': async () => new Encoded('{"made": "ä"}', 'v1') } })
    const first = await server.ask('/api/v1/facets', { token })
    expect(first).toMatchObject({ status: 200, text: '{"made": "ä"}' })
    expect(first.headers).toMatchObject({
      etag: '"v1"',
      'content-type': 'application/json; charset=utf-8',
      'cache-control': 'no-store',
      'x-content-type-options': 'nosniff',
    })
    expect(first.headers['access-control-allow-origin']).toBeUndefined()
    expect(await server.ask('/api/v1/facets', { token, headers: { 'if-none-match': '"v1"' } })).toMatchObject({
      status: 304,
      text: '',
    })
    const head = await server.ask('/api/v1/facets', { token, method: 'HEAD' })
    expect(head).toMatchObject({ status: 200, text: '' })
    expect(head.headers['content-length']).toBe('14')
  })
  it('respond to invalid input with a 400 error that names the invalid fields but does not quote their values', async () => {
    const { token } = await open()
    const answer = await server.ask('/api/v1/search?q=tuppence&limit=1000&order=tuppence&tuppence=1', { token })
    expect(answer.status).toBe(400)
    expect(answer.headers['content-type']).toBe('application/problem+json')
    expect(answer.json().detail).toMatch(/order: .*limit: must be at most 200.*1 unknown field/)
    expect(answer.text).not.toContain('tuppence')
  })
  it('return a structured JSON error for anything that a handler throws', async () => {
    const { token } = await open({
      handlers: {
        'facets.get': () => {
          throw new TypeError('secret tuppence')
        },
        'storage.get': () => Promise.reject('not even an error'),
        'account.get': async () => {
          throw new VivimError('keys-missing')
        },
      },
    })
    expect((await server.ask('/api/v1/facets', { token })).json()).toMatchObject({ code: 'internal', status: 500 })
    expect((await server.ask('/api/v1/storage', { token })).json()).toMatchObject({ code: 'internal' })
    expect((await server.ask('/api/v1/account', { token })).json()).toMatchObject({ code: 'keys-missing', status: 503 })
    expect(JSON.stringify(server.logged)).toContain('facets.get')
    expect(JSON.stringify(server.logged)).not.toContain('tuppence')
  })
  it('are logged by method name, never with their input', async () => {
    const { token } = await open()
    await server.ask('/api/v1/search?q=tuppence', { token })
    await server.ask(conversation, { token })
    const logged = JSON.stringify(server.logged)
    expect(logged).toContain('"method":"search.find","status":200')
    expect(logged).not.toMatch(/tuppence|aaaa|Bearer|did:key/)
  })
  it('abort the handler’s signal when the client disconnects', async () => {
    const reached = Promise.withResolvers<AbortSignal>()
    const { token } = await open({
      handlers: {
        'facets.get': (_, { signal }) => {
          reached.resolve(signal)
          return new Promise((_resolve, reject) => signal.addEventListener('abort', () => reject(signal.reason)))
        },
      },
    })
    const request = httpRequest({ port: server.port, path: '/api/v1/facets', headers: { authorization: `Bearer ${token}` } }).on(
      'error',
      () => {},
    )
    request.end()
    const signal = await reached.promise
    const aborted = new Promise((resolve) => signal.addEventListener('abort', resolve))
    request.destroy()
    await aborted
    expect((await server.ask('/healthz')).status).toBe(200)
  })
})

describe.skipIf(process.platform === 'win32')('the node’s Unix socket', () => {
  it('is accessible only to the user who runs the node', async () => {
    await open()
    expect((await stat(server.socketPath)).mode & 0o777).toBe(0o600)
    expect((await stat(join(server.socketPath, '..'))).mode & 0o777).toBe(0o700)
  })
  it('returns 403 for the account list when the request has a read-only token, and 200 when the request has no token', async () => {
    const { account } = await open()
    const { accessToken } = await server.signIn(account, ['read'])
    expect((await server.askLocal('/api/v1/accounts', { token: accessToken })).status).toBe(403)
    expect((await server.askLocal('/api/v1/accounts')).status).toBe(200)
  })
  it('serves the account list, but answers “bad-request” for the current account, when the node has no accounts', async () => {
    await open()
    server.accounts.length = 0
    expect((await server.askLocal('/api/v1/accounts')).status).toBe(200)
    expect((await server.askLocal('/api/v1/account')).json()).toMatchObject({ code: 'bad-request' })
  })
})
