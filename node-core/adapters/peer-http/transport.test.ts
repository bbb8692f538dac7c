/** Another node over real sockets: who may vouch for it, and what it cannot make this one do. */
import { once } from 'node:events'
import { createServer as createPlainServer, type IncomingMessage, type RequestListener } from 'node:http'
import { createServer } from 'node:https'
import type { AddressInfo, Server } from 'node:net'
import { afterEach, describe, expect, it } from 'vitest'
import { seededRandom } from '../../../tests/kit/clock.ts'
import { makeLeaf, makeRoot, type Root } from '../x509/certificates.ts'
import { streamPeer } from './streams.ts'
import { httpPeer, httpPeers } from './transport.ts'

const random = seededRandom('peer-http')
const root = makeRoot('first', Date.now(), random)
const other = makeRoot('other', Date.now(), random)
const { signal } = new AbortController()
const servers: Server[] = []
afterEach(async () => {
  for (const server of servers.splice(0)) await new Promise((resolve) => server.close(resolve))
})

const received: { method: string | undefined; url: string | undefined; body: string }[] = []
const listening = async (server: Server, scheme: string): Promise<string> => {
  servers.push(server.listen(0, '127.0.0.1'))
  await once(server, 'listening')
  return `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`
}
const answers: RequestListener = async (request: IncomingMessage, response) => {
  const parts = await Array.fromAsync(request)
  received.push({ method: request.method, url: request.url, body: Buffer.concat(parts).toString() })
  response.setHeader('connection', 'close')
  response.end('{}')
}
/** A node whose certificate is by `by`; `shows`: what it sends behind its own certificate. */
const secureNode = (by: Root = root, names = ['127.0.0.1'], shows: Root | undefined = by) => {
  const { key, cert } = makeLeaf(by, names, Date.now(), random)
  return listening(createServer({ key, cert: `${cert}\n${shows?.certificate.toString() ?? ''}` }, answers), 'https')
}

describe('an HTTPS peer with a private certificate authority (CA)', () => {
  it('receives no request, and the caller gets “certificate-unknown”, unless the caller supplies the peer’s CA certificate', async () => {
    const url = await secureNode()
    received.length = 0
    const shown = await httpPeers.authorityAt(url, signal)
    expect(shown?.fingerprint).toBe(root.certificate.fingerprint256)
    await expect(httpPeers.at(url).post('/x', '{"secret":1}', signal)).rejects.toMatchObject({ code: 'certificate-unknown' })
    expect(received).toEqual([])
    expect(await httpPeers.at(url, shown?.certificate).post('/x', '{"secret":1}', signal)).toMatchObject({ status: 200 })
    expect(received).toEqual([{ method: 'POST', url: '/x', body: '{"secret":1}' }])
  })

  it('is rejected with “certificate-unknown” when the caller supplies a different peer’s CA certificate', async () => {
    const [url, foreign] = [await secureNode(), await secureNode(other)]
    received.length = 0
    const named = new Uint8Array(root.certificate.raw)
    await expect(httpPeers.at(foreign, named).post('/x', '{}', signal)).rejects.toMatchObject({ code: 'certificate-unknown' })
    await expect(httpPeers.at(foreign).post('/x', '{}', signal)).rejects.toMatchObject({ code: 'certificate-unknown' })
    const live = httpPeers.at(foreign, named).transport(async () => 'token')
    await expect(live.connect(signal)).rejects.toMatchObject({ code: 'certificate-unknown' })
    expect(received).toEqual([])
    expect(await httpPeers.at(url, named).post('/x', '{}', signal)).toMatchObject({ status: 200 })
  })

  it('is rejected despite the right CA certificate when the server certificate does not list the peer’s address', async () => {
    const url = await secureNode(root, ['10.0.0.1'])
    received.length = 0
    const named = new Uint8Array(root.certificate.raw)
    await expect(httpPeers.at(url, named).post('/x', '{}', signal)).rejects.toMatchObject({
      code: 'certificate-unknown',
      detail: expect.stringContaining('not valid for this address'),
    })
    expect(received).toEqual([])
  })

  it('makes a request for its CA certificate fail with “certificate-unknown” when its TLS chain omits the root certificate', async () => {
    const { key, cert } = makeLeaf(root, ['127.0.0.1'], Date.now(), random)
    const url = await listening(createServer({ key, cert }, answers), 'https')
    await expect(httpPeers.authorityAt(url, signal)).rejects.toMatchObject({
      code: 'certificate-unknown',
      detail: expect.stringContaining('Install'),
    })
    // A self-signed certificate with the root's name is not the real signer.
    const posing = await secureNode(root, ['127.0.0.1'], other)
    const shown = await httpPeers.authorityAt(posing, signal).catch(() => undefined)
    if (shown)
      await expect(httpPeers.at(posing, shown.certificate).post('/x', '{}', signal)).rejects.toMatchObject({
        code: 'certificate-unknown',
      })
  })

  it('makes a request for its CA certificate fail with “unavailable” when no TLS connection can be established', async () => {
    const url = await listening(createPlainServer(answers), 'http')
    received.length = 0
    expect(await httpPeers.authorityAt(url, signal)).toBeUndefined()
    expect(received).toEqual([])
    await expect(httpPeers.authorityAt(url.replace('http:', 'https:'), signal)).rejects.toMatchObject({ code: 'unavailable' })
    await expect(httpPeers.authorityAt('https://127.0.0.1:1', signal)).rejects.toMatchObject({ code: 'unavailable' })
  })
})

describe('the HTTP peer transport', () => {
  it('returns a 3xx redirect response to the caller without requesting the redirect’s target', async () => {
    let visits = 0
    const elsewhere = await listening(
      createPlainServer((_, response) => {
        visits++
        response.end()
      }),
      'http',
    )
    for (const status of [301, 302, 303, 307, 308]) {
      const url = await listening(
        createPlainServer((_, response) => {
          response.writeHead(status, { location: `${elsewhere}/x`, connection: 'close' }).end()
        }),
        'http',
      )
      expect(await httpPeer(url).post('/x', '{}', signal)).toMatchObject({ status })
      expect(
        await httpPeer(url)
          .transport(async () => 'token')
          .ask('/x', undefined, signal),
      ).toMatchObject({ status })
      await expect(
        httpPeer(url)
          .transport(async () => 'token')
          .connect(signal),
      ).rejects.toMatchObject({ code: 'unavailable' })
    }
    expect(visits).toBe(0)
  })

  it('rejects with “unavailable” when the response is truncated, and with “cancelled” when the request is aborted', async () => {
    const url = await listening(
      createPlainServer((_, response) => {
        response.writeHead(200, { 'content-length': '100' }).write('half')
        response.socket?.destroySoon()
      }),
      'http',
    )
    await expect(httpPeer(url).post('/x', '{}', signal)).rejects.toMatchObject({ code: 'unavailable' })
    await expect(httpPeer(url).post('/x', '{}', AbortSignal.abort())).rejects.toMatchObject({ code: 'cancelled' })
  })
})

it('cancels a request whose stream has not opened yet', async () => {
  const abort = new AbortController()
  const asking = streamPeer(() => new Promise(() => {})).post('/', '{}', abort.signal)
  abort.abort()
  await expect(asking).rejects.toMatchObject({ code: 'cancelled' })
})
