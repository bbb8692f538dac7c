/** A node behind a proxy at a public address, and mock apps that sign in to it. Its dialer reaches only this file's server. */
import { hash, randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { request } from 'node:http'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { type Dialer, directDialer } from '../../../node-core/adapters/web/connections.ts'
import { clientDocuments } from '../services/client-documents.ts'
import { type SocialNode, type SocialOptions, socialNode } from './social-node.ts'

export const ORIGIN = 'https://node.example'
export const RESOURCE = `${ORIGIN}/mcp`
export const VERIFIER = 'v'.repeat(43)
/** Stands for the mock server. */
const PUBLIC = '93.184.215.14'

const fixture = (name: string): string => readFileSync(new URL(`../../fixtures/tls/${name}`, import.meta.url), 'utf8')
const defined = (fields: object): string[][] => Object.entries(fields).filter(([, value]) => value !== undefined)

export type ConnectorNode = Awaited<ReturnType<typeof connectorNode>>

export async function connectorNode({ settings, ...options }: SocialOptions = {}) {
  /** By URL. A function answers the request itself. */
  const documents = new Map<string, unknown>(Object.values(clientDocuments).map((one) => [one.client_id, one]))
  const fetched: string[] = []
  const cert = fixture('apps-certificate.pem')
  const server = createServer({ cert, key: fixture('key.pem') }, ({ headers, url }, response) => {
    fetched.push(`https://${headers.host}${url}`)
    const found = documents.get(`https://${headers.host}${url}`)
    if (typeof found === 'function') found(response)
    else response.writeHead(found ? 200 : 404).end(JSON.stringify(found))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  const dial: Dialer = (_, signal) => directDialer({ host: '127.0.0.1', port, addresses: ['127.0.0.1'] }, signal)
  const addresses = new Map([['private.example', ['192.168.1.1']]])
  const node = await socialNode({
    ...options,
    settings: { publicUrl: ORIGIN, trustedProxies: ['127.0.0.1'], ...settings },
    outbound: { dial, authorities: cert, names: { addressesOf: async (host) => addresses.get(host) ?? [PUBLIC] } },
  })

  return {
    node,
    documents,
    fetched,
    addresses,
    ...appOf(node),
    async [Symbol.asyncDispose]() {
      await node.close()
      server.closeAllConnections()
      server.close()
    },
  }
}

/** What an app does with a node whose public address is {@link ORIGIN}. */
export function appOf(node: Pick<SocialNode, 'url' | 'call'>) {
  let visitors = 0
  /** `fetch` through the proxy. Each request comes from a new address, unless its headers name one. */
  async function viaProxy(url: string | URL, init?: RequestInit): Promise<Response> {
    const sent = new Request(new URL(url, ORIGIN), init)
    const { host, pathname, search } = new URL(sent.url)
    const from = `11.0.${++visitors >> 8}.${visitors & 255}`
    const headers = { host, 'x-forwarded-for': from, 'x-forwarded-proto': 'https', ...Object.fromEntries(sent.headers) }
    const outgoing = request(node.url + pathname + search, { method: sent.method, headers }).end(await sent.text())
    const [answer] = await once(outgoing, 'response')
    return new Response((await text(answer)) || null, { status: answer.statusCode, headers: answer.headers })
  }
  const post = async (path: string, fields: object, headers = {}) =>
    await (await viaProxy(path, { method: 'POST', body: new URLSearchParams(defined(fields)), headers })).json()

  /** Does what the public page's script does. */
  function pageAt(url: URL, headers = {}) {
    const secret = randomUUID()
    return () => post('/oauth/progress', { secret, query: url.search.slice(1) }, headers)
  }
  const { client_id, redirect_uris } = clientDocuments.Claude
  const claude = { client_id, redirect_uri: redirect_uris[0], resource: RESOURCE }
  function authorizeUrl(changes = {}): URL {
    const pkce = { code_challenge: hash('sha256', VERIFIER, 'base64url'), code_challenge_method: 'S256' }
    const query = new URLSearchParams(defined({ response_type: 'code', state: 'mine', ...claude, ...pkce, ...changes }))
    return new URL(`/oauth/authorize?${query}`, ORIGIN)
  }
  /** Approves a request as the owner does, and returns where the browser is sent. */
  async function approve(url = authorizeUrl(), choices = {}, owner = node.call): Promise<URL> {
    await owner('connectors.open', {})
    const page = pageAt(url)
    await owner('connectors.answer', { number: (await page()).number, approve: true, ...choices })
    return new URL((await page()).redirect)
  }
  const redeem = (redirect: URL, changes = {}) =>
    post('/oauth/token', {
      ...claude,
      grant_type: 'authorization_code',
      code: redirect.searchParams.get('code'),
      code_verifier: VERIFIER,
      ...changes,
    })

  return {
    viaProxy,
    post,
    pageAt,
    authorizeUrl,
    approve,
    redeem,
    /** Claude's tokens. */
    signIn: async (choices = {}, owner = node.call) => await redeem(await approve(authorizeUrl(), choices, owner)),
    refresh: (token: string, changes = {}) =>
      post('/oauth/token', { grant_type: 'refresh_token', client_id, refresh_token: token, ...changes }),
    callTool: (token: string, name = 'search', input: object = { query: 'heron' }, url = RESOURCE) =>
      viaProxy(url, {
        method: 'POST',
        headers: {
          'authorization': `Bearer ${token}`,
          'content-type': 'application/json',
          'accept': 'application/json, text/event-stream',
        },
        body: JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'tools/call', params: { name, arguments: input } }),
      }),
  }
}
