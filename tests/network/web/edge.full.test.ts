/** The edge role in front of a real node. */
import { hash } from 'node:crypto'
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { Readable } from 'node:stream'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startEdge } from '../../../node-core/app/network/edge.ts'
import { readConfig, type Settings } from '../../../node-core/config/config.ts'
import { blobIdOf } from '../../../node-core/crypto/blob-id.ts'
import { verifyDocument } from '../../../node-core/network/delivery/index.ts'
import { fakeClock } from '../../kit/clock.ts'
import { zipOf } from '../../kit/exports/zip.ts'
import { newMachine } from '../../kit/nodes/machine.ts'
import { type SocialNode, socialNode } from '../../kit/nodes/social-node.ts'
import { eventually } from '../../kit/social/federated.ts'
import { publish } from '../../kit/social/feed.ts'

const HOUR = 3_600_000
const picture = await readFile('resources/package/icons/32x32.png')
let alice: SocialNode
let items: string[]

beforeAll(async () => {
  alice = await socialNode({ handle: 'alice' })
  const blob = blobIdOf(hash('sha256', picture, 'buffer'))
  const image = { type: 'attachment', kind: 'image', name: 'chart.png', mime: 'image/png', pointer: 'chart', blob }
  const messages = [{ id: 'q', parent: null, role: 'user', parts: [image, { type: 'text', text: 'Explain the tides' }] }]
  const counts = { conversations: 1, documents: 0, messages: 1, notes: 0, blobs: 1 }
  const archive = await zipOf({
    'vivim-export.json': { format: 'vivim-export', version: 1, exported: 0, counts, incomplete: [] },
    'conversations/tides.json': { source: 'chatgpt', key: 'tides', messages },
    [`blobs/${blob}.png`]: picture,
  })
  await alice.client().upload('imports.upload', { name: 'export.zip' }, Readable.from([archive]))
  items = [await eventually(async () => (await alice.call('conversations.list', {})).items[0]?.id ?? expect.unreachable())]
  await alice.client().upload('profile.set-avatar', {}, Readable.from([picture]))
})
afterAll(() => alice.close())

async function read(url: string, init: RequestInit = {}) {
  const response = await fetch(url, { redirect: 'manual', ...init })
  const { status, headers } = response
  return { status, headers, cache: headers.get('cache-status'), text: await response.text() }
}

it('an edge cache serves public posts and media while the origin is offline, but not a revoked post', async () => {
  await using machine = await newMachine()
  const edge = await machine.serveRole('edge', ['--origin', alice.url])
  const revoked = await publish(alice, 'Withdrawn', { public: true }, { items })
  const kept = await publish(alice, 'Lasting <script>alert(1)</script>', { public: true }, { items })
  const linked = await publish(alice, 'Linked', { public: true }, { items })
  expect((await read(`${edge.url}/acu/${linked}`)).status).toBe(200)
  expect((await read(`${edge.url}/acu/${linked}`, { headers: { accept: 'application/activity+json' } })).status).toBe(307)
  const pathsOf = (id: string) => [`/@alice/${id}`, `/actor/${alice.did}/posts/${id}`, `/actor/${alice.did}/posts/${id}/files/0`]

  const page = await read(`${edge.url}/@alice/${kept}`)
  expect(page).toMatchObject({ status: 200, cache: 'vivim; fwd=miss', text: expect.stringContaining('Explain the tides') })
  expect(page.text).not.toContain('<script>')
  expect(page.headers.get('content-security-policy')).toContain("default-src 'none'")
  const images = [...page.text.matchAll(/<img[^>]* src="([^"]+)"/g)].map(([, url = '']) => url)
  expect(images.map((url) => new URL(url).origin)).toEqual([edge.url, edge.url])
  for (const url of images) expect((await read(url)).text).toMatch(/^.PNG/)
  const headers = { 'if-none-match': page.headers.get('etag') ?? '' }
  expect(await read(`${edge.url}/@alice/${kept}?utm=1`, { headers })).toMatchObject({ status: 304, cache: 'vivim; hit' })
  const note = JSON.parse((await read(`${edge.url}/actor/${alice.did}/posts/${kept}`)).text)
  expect(verifyDocument(note, Date.now()).account).toBe(alice.did)
  for (const path of pathsOf(revoked)) expect((await read(edge.url + path)).status).toBe(200)
  expect((await read(`${edge.url}/@alice`)).text).toContain('Withdrawn')

  await alice.call('shares.revoke', { share: revoked })
  // Much sooner than the minute for which a copy is fresh.
  await eventually(async () => expect((await read(`${edge.url}/@alice`)).text).not.toContain('Withdrawn'))
  await alice.stop()
  try {
    for (const path of [...pathsOf(revoked), `/acu/${revoked}`]) expect((await read(edge.url + path)).status).toBe(502)
    for (const path of [`/acu/${kept}`, `/acu/${linked}`, `/@alice/${linked}`])
      expect(await read(edge.url + path)).toMatchObject({ status: 200, text: expect.stringContaining('Explain the tides') })
    for (const url of [...pathsOf(kept).map((path) => edge.url + path), ...images]) expect((await read(url)).status).toBe(200)
  } finally {
    await alice.start()
  }
  expect((await read(`${edge.url}/@alice/${revoked}`)).status).toBe(404)
})

it('“vivim serve” runs the edge cache and relay roles together, but refuses edge without --origin or with the pds role', async () => {
  await using machine = await newMachine()
  const both = await machine.serveRole('relay,edge', ['--origin', alice.url, '--p2p-listen', '/ip4/127.0.0.1/tcp/0'])
  expect([both.addresses.length, (await read(`${both.url}/@alice`)).status]).toEqual([1, 200])
  expect((await machine.vivim(['serve', '--role', 'edge'])).stderr).toContain('--origin URL')
  expect((await machine.vivim(['serve', '--role', 'pds,edge', '--origin', alice.url])).stderr).toContain('no accounts')
})

describe('an edge cache behind a tunnel', () => {
  type Rewrite = (path: string, body: Buffer) => Promise<Buffer | string> | Buffer | string

  /** An edge on a fake clock, whose origin is a proxy that can alter responses or report the node as gone. */
  async function tunnelled(settings: Partial<Settings> = {}) {
    const tunnel = { asleep: false, rewrite: ((_, body) => body) as Rewrite, seen: [] as string[] }
    const proxy = createServer(async ({ url = '', headers }, response) => {
      tunnel.seen.push(`${url} ${JSON.stringify(headers)}`)
      if (tunnel.asleep) return void response.writeHead(404).end('The tunnel is offline.')
      const answer = await fetch(alice.url + url)
      response.writeHead(answer.status).end(await tunnel.rewrite(url, Buffer.from(await answer.arrayBuffer())))
    })
    await once(proxy.listen(0, '127.0.0.1'), 'listening')
    const origin = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`
    const clock = fakeClock(Date.now())
    const config = readConfig({ data: alice.data, port: 0, roles: ['edge'], edgeOrigin: origin, ...settings })
    const edge = await startEdge(config, { info() {}, error() {} }, clock)
    return {
      tunnel,
      clock,
      origin,
      get: (path: string, init?: RequestInit) => read(edge.url + path, init),
      async [Symbol.asyncDispose]() {
        await edge[Symbol.asyncDispose]()
        proxy.close().closeAllConnections()
      },
    }
  }

  it('serves a stale page while the origin node is down, until the configured hours pass or the page’s post expires', async () => {
    await using edge = await tunnelled({ edgeStaleHours: 5 })
    const lasting = `/@alice/${await publish(alice, 'Lasting')}`
    const brief = `/@alice/${await publish(alice, 'Brief', { public: true, expires: Date.now() + HOUR })}`
    for (const path of [lasting, brief, '/@alice']) expect((await edge.get(path)).status).toBe(200)
    edge.tunnel.asleep = true
    edge.clock.advance(4 * HOUR)
    expect(await edge.get(lasting)).toMatchObject({ status: 200, cache: 'vivim; hit; detail=stale' })
    for (const path of [brief, '/@alice']) expect((await edge.get(path)).status).toBe(502)
    edge.clock.advance(HOUR)
    expect((await edge.get(lasting)).status).toBe(502)
  })

  it('answers 502 when the tunnel alters a post’s text or file, or returns another post’s page or an outdated one', async () => {
    await using edge = await tunnelled()
    const [id, other] = [await publish(alice, 'Genuine', { public: true }, { items }), await publish(alice, 'Other')]
    const [page, file] = [`/@alice/${id}`, `/actor/${alice.did}/posts/${id}/files/0`]
    const cases: [string, Rewrite][] = [
      [page, (_, body) => body.toString().replace('Genuine', 'Altered')],
      [page, async () => (await read(`${alice.url}/edge/@alice/${other}`)).text],
      [file, (path, body) => (path === file ? 'Altered' : body)],
    ]
    for (const [path, rewrite] of cases) {
      edge.tunnel.rewrite = rewrite
      expect((await edge.get(path)).status).toBe(502)
    }
    edge.tunnel.rewrite = (_, body) => body
    expect((await edge.get(file)).status).toBe(200)
    edge.clock.advance(2 * HOUR)
    expect((await edge.get(page)).status).toBe(502)
  })

  it('refuses a post re-signed by another account when the URL names the author’s DID or an author allowlist is set', async () => {
    await using other = await socialNode({ handle: 'alice' })
    await using edge = await tunnelled({ edgeAuthors: [alice.did] })
    await using unlisted = await tunnelled()
    const id = await publish(alice, 'Genuine')
    const resign: Rewrite = async (_, body) =>
      JSON.stringify(await other.delivery.prove(other.did, { edgeStatement: JSON.parse(body.toString()).edgeStatement }))
    expect((await edge.get('/@alice')).status).toBe(200)
    edge.tunnel.rewrite = unlisted.tunnel.rewrite = resign
    expect((await edge.get(`/@alice/${id}`)).status).toBe(404)
    expect((await unlisted.get(`/actor/${alice.did}/posts/${id}`)).status).toBe(502)
  })

  it('answers 404 for drafts and link-only posts, and forwards no cookie or Authorization header to the origin node', async () => {
    await using edge = await tunnelled()
    const headers = { authorization: 'Bearer private-token', cookie: 'private-cookie' }
    const link = await publish(alice, 'Hidden', { link: true })
    const draft = await publish(alice, 'Hidden', { public: true }, { draft: true })
    for (const id of [link, draft])
      for (const path of [`/@alice/${id}`, `/actor/${alice.did}/posts/${id}`])
        expect((await edge.get(path, { headers })).status).toBe(404)
    expect((await edge.get('/@alice', { headers })).text).not.toContain('Hidden')
    for (const path of ['/api/v1/feed', `/s/${link}/package`, '//other.example/']) {
      const response = await edge.get(path, { headers })
      expect([response.status, response.headers.get('cache-control')]).toEqual([307, 'no-store'])
      expect(response.headers.get('location')).toBe(edge.origin + path)
    }
    expect((await edge.get('/inbox', { method: 'POST', body: '{}' })).status).toBe(405)
    expect(edge.tunnel.seen.filter((line) => !line.startsWith('/edge/') || line.includes('private-'))).toEqual([])
  })

  it('fetches a page once for ten concurrent readers, and evicts the least recently used page when the cache is full', async () => {
    await using edge = await tunnelled({ edgeCacheBytes: 131_072 })
    const paths: string[] = []
    for (let n = 0; n < 16; n++) paths.push(`/@alice/${await publish(alice, `Post ${n} ${'tide '.repeat(990)}`)}`)
    const [first = '', last = ''] = [paths[0], paths.at(-1)]
    await Promise.all(Array.from({ length: 10 }, () => edge.get(first)))
    expect(edge.tunnel.seen.filter((line) => line.includes(first))).toHaveLength(1)
    for (const path of paths) await edge.get(path)
    expect([(await edge.get(last)).cache, (await edge.get(first)).cache]).toEqual(['vivim; hit', 'vivim; fwd=miss'])

    let status = 404
    for (let n = 0; n < 450 && status === 404; n++) ({ status } = await edge.get(`/@nobody${n}`))
    expect([status, (await edge.get(first)).status]).toEqual([429, 200])
  })
})
