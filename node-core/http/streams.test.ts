import { request as httpRequest, type IncomingMessage } from 'node:http'
import { createConnection } from 'node:net'
import { afterEach, describe, expect, it } from 'vitest'
import { type HttpServer, type HttpServerOptions, startHttpServer } from '../../tests/kit/nodes/http-server.ts'
import { VivimError } from '../contract/errors.ts'
import { CLOSE_GRACE_MS, heartbeat } from './events.ts'

let server: HttpServer
const open = async (options?: HttpServerOptions) => {
  server = await startHttpServer(options)
  const [account] = server.accounts
  if (!account) throw new Error('an account is needed')
  const { accessToken: token, session } = await server.signIn(account)
  return { account, token, session }
}
afterEach(() => server[Symbol.asyncDispose]())

const blob = `/api/v1/blobs/bafkrei${'a'.repeat(52)}`
const _conversation = `/api/v1/conversations/${'a'.repeat(26)}`

describe('uploads', () => {
  const path = '/api/v1/imports?name=export.zip'
  it('are accepted up to the configured size limit, and refused when one byte larger', async () => {
    const { token } = await open({ config: { uploadLimit: 300_000 } })
    const answer = await server.ask(path, {
      method: 'POST',
      token,
      body: new Uint8Array(300_000),
      headers: { 'content-type': 'application/zip' },
    })
    expect(answer.json()).toMatchObject({ reached: 'imports.upload', size: 300_000 })
    for (const headers of [{}, { 'transfer-encoding': 'chunked' }]) {
      const large = await server.ask(path, { method: 'POST', token, body: new Uint8Array(300_001), headers })
      expect(large.status).toBe(413)
    }
  })
  it('are refused with 415 when the body is multipart or gzip-compressed', async () => {
    const { token } = await open()
    for (const headers of [{ 'content-type': 'multipart/form-data; boundary=x' }, { 'content-encoding': 'gzip' }]) {
      expect((await server.ask(path, { method: 'POST', token, body: new Uint8Array(1), headers })).status).toBe(415)
    }
  })
  it('fail with “cancelled” in the request handler when the client disconnects midway', async () => {
    const failed = Promise.withResolvers<unknown>()
    const { token } = await open({
      handlers: {
        'imports.upload': async (_, { body }) => {
          try {
            for await (const _chunk of body.bytes);
          } catch (error) {
            failed.resolve(error)
            throw error
          }
          throw new Error('it was whole')
        },
      },
    })
    const request = httpRequest({
      port: server.port,
      path,
      method: 'POST',
      headers: { authorization: `Bearer ${token}`, 'content-length': 1000 },
    }).on('error', () => {})
    request.write('some', () => request.destroy())
    expect(await failed.promise).toMatchObject({ code: 'cancelled' })
  })
  it('without a session are refused before the body is sent', async () => {
    await open()
    const answer = await new Promise<string>((resolve, reject) => {
      const socket = createConnection(server.port, '127.0.0.1')
      let text = ''
      socket
        .on('data', (data) => {
          text += data
        })
        .on('end', () => resolve(text))
        .on('error', reject)
      socket.write(`POST ${path} HTTP/1.1\r\nHost: 127.0.0.1:${server.port}\r\nContent-Length: 100000000\r\n\r\n`)
    })
    expect(answer).toMatch(/^HTTP\/1\.1 401 /)
    expect(answer).toMatch(/connection: close/i)
  })
})

describe('downloads', () => {
  const bytes = Buffer.from('0123456789')
  const handlers = (fail?: number): NonNullable<HttpServerOptions['handlers']> => ({
    'blobs.get': async () => ({
      mediaType: 'image/png',
      size: bytes.length,
      filename: 'ä.png',
      etag: 'cid',
      async *open(range) {
        for (let at = range?.start ?? 0; at < (range?.end ?? bytes.length); at++) {
          if (at === fail) throw new VivimError('seal-broken')
          yield bytes.subarray(at, at + 1)
        }
      },
    }),
  })
  it('return 206 with only the requested bytes when the request has a Range header', async () => {
    const { token } = await open({ handlers: handlers() })
    const whole = await server.ask(blob, { token })
    expect(whole).toMatchObject({ status: 200, text: '0123456789' })
    expect(whole.headers).toMatchObject({
      'accept-ranges': 'bytes',
      'content-length': '10',
      etag: '"cid"',
      'x-content-type-options': 'nosniff',
      'cache-control': 'no-store',
      'content-security-policy': "default-src 'none'; sandbox; frame-ancestors 'none'",
      'content-type': 'image/png',
    })
    expect(whole.headers['content-disposition']).toMatch(/^attachment; /)
    const part = await server.ask(blob, { token, headers: { range: 'bytes=2-4' } })
    expect(part).toMatchObject({ status: 206, text: '234' })
    expect(part.headers).toMatchObject({ 'content-range': 'bytes 2-4/10', 'content-length': '3' })
    const outside = await server.ask(blob, { token, headers: { range: 'bytes=10-' } })
    expect(outside.json()).toMatchObject({ code: 'range-not-satisfiable' })
    expect(outside.headers['content-range']).toBe('bytes */10')
    expect(await server.ask(blob, { token, headers: { range: 'bytes=2-4', 'if-range': '"other"' } })).toMatchObject({
      status: 200,
    })
    expect(await server.ask(blob, { token, headers: { 'if-none-match': '"cid"' } })).toMatchObject({ status: 304, text: '' })
    const head = await server.ask(blob, { token, method: 'HEAD' })
    expect(head).toMatchObject({ status: 200, text: '' })
    expect(head.headers['content-length']).toBe('10')
  })
  it('that fail before the first byte return a JSON error', async () => {
    const { token } = await open({ handlers: handlers(0) })
    const { status, headers, text } = await server.ask(blob, { token })
    expect({ status, code: JSON.parse(text).code }).toEqual({ status: 500, code: 'seal-broken' })
    expect(headers['content-type']).toBe('application/problem+json')
    expect(headers.etag ?? headers['content-disposition']).toBeUndefined()
  })
  it('that fail midway abort the connection, so the client gets an error instead of a truncated file', async () => {
    const { token } = await open({ handlers: handlers(5) })
    await expect(server.ask(blob, { token })).rejects.toThrow()
    expect((await server.ask('/healthz')).status).toBe(200)
  })
})

describe('server-sent event streams', () => {
  /** Time that passes only when the test says so. */
  function timers() {
    const due: { milliseconds: number; run: () => void }[] = []
    return {
      after: (milliseconds: number, run: () => void) => {
        const timer = { milliseconds, run }
        due.push(timer)
        return () => void due.splice(due.indexOf(timer), due.includes(timer) ? 1 : 0)
      },
      waits: (milliseconds: number) => due.some((timer) => timer.milliseconds === milliseconds),
      fire: (milliseconds: number) => due.find((timer) => timer.milliseconds === milliseconds)?.run(),
    }
  }
  const stream = (path: string, token: string, headers = {}) =>
    new Promise<{ read: (until: RegExp) => Promise<string>; end: Promise<string> }>((resolve, reject) => {
      httpRequest(
        { port: server.port, path, agent: false, headers: { authorization: `Bearer ${token}`, ...headers } },
        (response) => {
          let text = ''
          const waiting: { until: RegExp; resolve: (text: string) => void }[] = []
          response.on('data', (data) => {
            text += data
            for (const { until, resolve: found } of waiting) if (until.test(text)) found(text)
          })
          resolve({
            read: (until) =>
              until.test(text) ? Promise.resolve(text) : new Promise((found) => waiting.push({ until, resolve: found })),
            end: new Promise((ended) => response.on('close', () => ended(text))),
          })
        },
      )
        .on('error', reject)
        .end()
    })
  async function* quiet(signal: AbortSignal) {
    yield { id: '1', event: 'changed' as const, data: { position: 1, types: [] } }
    await new Promise((resolve) => signal.addEventListener('abort', resolve))
  }

  it('send events and heartbeats, and close with a “session-expired” error when the session ends', async () => {
    const time = timers()
    const { account, token, session } = await open({
      after: time.after,
      handlers: { 'events.stream': (_, { signal }) => quiet(signal) },
    })
    const { read, end } = await stream('/api/v1/events/stream', token)
    expect(await read(/\n\n/)).toBe('id: 1\nevent: changed\ndata: {"position":1,"types":[]}\n\n')
    time.fire(heartbeat)
    await read(/: \n\n$/)
    await server.sessions.end(account, session)
    expect(await end).toMatch(/event: error\ndata: .*session-expired.*\n\n$/)
  })
  it('are forcibly closed when their session ends and the client has stopped reading', async () => {
    const time = timers()
    const { account, token, session } = await open({
      after: time.after,
      handlers: {
        async *'events.stream'() {
          for (let n = 1; ; n++)
            yield { id: `${n}`, event: 'changed' as const, data: { position: n, types: ['.'.repeat(1_000_000)] } }
        },
      },
    })
    const answer = await new Promise<IncomingMessage>((resolve) =>
      httpRequest(
        { port: server.port, path: '/api/v1/events/stream', headers: { authorization: `Bearer ${token}` } },
        resolve,
      ).end(),
    )
    await server.sessions.end(account, session)
    await expect.poll(() => time.waits(CLOSE_GRACE_MS)).toBe(true)
    time.fire(CLOSE_GRACE_MS)
    await expect(
      (async () => {
        for await (const _ of answer);
      })(),
    ).rejects.toMatchObject({ code: 'ECONNRESET' })
  })
  it('pass the request’s Last-Event-ID header to the handler as lastEventId', async () => {
    const { token } = await open()
    const { end } = await stream('/api/v1/events/stream', token, { 'last-event-id': '17' })
    expect(await end).toContain('"input":{"lastEventId":"17"}')
  })
  it('send a JSON error response when the handler fails before the first event, and an error event when it fails later', async () => {
    const { token } = await open({
      handlers: {
        'imports.events': () => ({ [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(new VivimError('not-found')) }) }),
        'events.stream': async function* () {
          yield { id: '1', event: 'changed' as const, data: { position: 1, types: [] } }
          throw new Error('tuppence')
        },
      },
    })
    expect((await server.ask(`/api/v1/imports/${'a'.repeat(26)}/events`, { token })).json()).toMatchObject({ code: 'not-found' })
    const text = await (await stream('/api/v1/events/stream', token)).end
    expect(text).toContain('event: error\ndata: {"type":"urn:vivim:error:internal"')
    expect(text).not.toContain('tuppence')
  })
  it('are refused with “too-many-requests” when the session already has 24 open streams', async () => {
    const { token } = await open({ handlers: { 'events.stream': (_, { signal }) => quiet(signal) } })
    const streams = await Promise.all(Array.from({ length: 24 }, () => stream('/api/v1/events/stream', token)))
    await Promise.all(streams.map(({ read }) => read(/\n\n/)))
    expect((await server.ask('/api/v1/events/stream', { token })).json()).toMatchObject({ code: 'too-many-requests' })
    await server.http.close()
    for (const text of await Promise.all(streams.map(({ end }) => end))) expect(text).toContain('unavailable')
  })
})
