import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { createServer, request } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { Client, StreamableHTTPClientTransport, type Transport } from '@modelcontextprotocol/client'
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { WebSocket } from 'ws'
import { type ConnectorNode, connectorNode, ORIGIN } from '../kit/nodes/connector-node.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { settled, socialNode } from '../kit/nodes/social-node.ts'

let node: Awaited<ReturnType<typeof socialNode>>
beforeAll(async () => {
  node = await socialNode({ handle: 'ada' })
})
afterAll(() => node.close())

const bearer = (token: string) => ({ authorization: `Bearer ${token}` })
async function rest(token: string, path: string, body?: object) {
  const headers = { ...bearer(token), 'content-type': 'application/json' }
  const response = await fetch(node.url + path, { headers, ...(body && { method: 'POST', body: JSON.stringify(body) }) })
  return `${response.status} ${await response.text()}`
}
async function connect(transport: object) {
  const client = new Client({ name: 'test client', version: '1' })
  await client.connect(transport as Transport)
  onTestFinished(() => client.close())
  return async (name: string, input: Record<string, unknown>) => {
    const { content, isError } = await client.callTool({ name, arguments: input })
    const [{ text }] = content as [{ text: string }]
    return isError ? { error: text } : JSON.parse(text)
  }
}
const overHttp = (token: string) =>
  connect(new StreamableHTTPClientTransport(new URL('/mcp', node.url), { requestInit: { headers: bearer(token) } }))

it('answers 401 or 403 with the reason when an API token is wrong, expired, revoked or lacks a permission', async () => {
  const { id, token } = await node.call('tokens.create', { name: 'reader' })
  expect(await rest(token, '/api/v1/conversations')).toMatch(/^200/)
  expect((await node.call('tokens.list', {})).items).toMatchObject([{ name: 'reader', lastUsed: expect.any(Number) }])
  expect(await rest(token, '/api/v1/snippets', { text: 'x' })).toMatch(/^403.*write/)
  expect(await rest(token, '/api/v1/tokens', { name: 'x' })).toMatch(/^403.*admin/)
  expect(await rest(`${token}a`, '/mcp', {})).toMatch(/^401.*unknown/)
  const stream = await fetch(`${node.url}/api/v1/events/stream`, { headers: bearer(token) })
  expect(stream.status).toBe(200)
  await node.call('tokens.revoke', { token: id })
  await stream.text()
  expect(await rest(token, '/api/v1/conversations')).toMatch(/^401.*revoked/)
  const brief = await node.call('tokens.create', { name: 'brief', expires: Date.now() + 1500 })
  await expect.poll(() => rest(brief.token, '/api/v1/conversations')).toMatch(/^401.*expired/)
  await node.call('sessions.end-all', {})
  expect((await node.call('tokens.list', {})).items).toEqual([])
})

it('serves MCP 2026-07-28, which has no handshake', async () => {
  const { token } = await node.call('tokens.create', { name: 'reader' })
  const _meta = { 'io.modelcontextprotocol/protocolVersion': '2026-07-28', 'io.modelcontextprotocol/clientCapabilities': {} }
  async function ask(method: string, params: { name?: string; arguments?: object } = {}): Promise<unknown> {
    const headers = {
      ...bearer(token),
      'content-type': 'application/json',
      'accept': 'application/json, text/event-stream',
      'mcp-protocol-version': '2026-07-28',
      'mcp-method': method,
      ...(params.name && { 'mcp-name': params.name }),
    }
    const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params: { ...params, _meta } })
    return await (await fetch(`${node.url}/mcp`, { method: 'POST', headers, body })).json()
  }
  expect(await ask('server/discover')).toMatchObject({ result: { supportedVersions: ['2026-07-28'] } })
  expect(await ask('tools/call', { name: 'list_conversations', arguments: {} })).toMatchObject({
    result: { resultType: 'complete', content: [{ text: expect.stringMatching(/^\{/) }] },
  })
})

it('refuses a request made with an API token for the account’s raw event log, which holds encryption keys', async () => {
  const { token } = await node.call('tokens.create', { name: 'reader' })
  expect(await rest(token, '/api/v1/sync', {})).toMatch(/^403/)
  const socket = new WebSocket(`${node.url}/ws`, { headers: bearer(token) })
  await once(socket, 'open')
  socket.send(JSON.stringify({ type: 'sync', id: 1, payload: {} }))
  expect(String(await once(socket, 'message'))).toContain('forbidden')
  socket.close()
})

it('lets an MCP client whose token is limited to one tag search, read and draft shares only for content with that tag', async () => {
  const text = `pelican ${'x🙂'.repeat(18_000)}`
  const work = await node.call('library.capture', { text, title: 'Long', tags: ['work'] })
  const diary = await node.call('library.capture', { text: 'pelican diary', tags: ['private'] })
  const { token } = await node.call('tokens.create', { name: 'helper', scopes: ['write'], tags: ['work'] })
  const tool = await overHttp(token)
  expect((await tool('search', { query: 'pelican' })).items).toMatchObject([{ conversation: work.id }])
  expect(await tool('search', { query: 'what did I say about a pelican' })).toMatchObject({
    note: expect.stringContaining('nearest'),
    items: [{ conversation: work.id }],
  })
  expect(await tool('search', { query: 'diary tag:private', limit: 1 })).toEqual({ items: [], next: null })
  expect(await tool('read_conversation', { conversation: diary.id })).toHaveProperty('error')
  expect(await tool('draft_share', { items: [diary.id] })).toHaveProperty('error')
  expect(await rest(token, '/api/v1/conversations')).toMatch(/^403.*only with MCP/)

  const pages: string[] = []
  for (let cursor: string | undefined | null; cursor !== null;) {
    const page = await tool('read_conversation', { conversation: work.id, cursor })
    pages.push(page.items.map((unit: { text: string }) => unit.text).join(''))
    cursor = page.next
  }
  expect(pages.map((page) => page.isWellFormed())).toEqual([true, true, true])
  expect(pages.join('')).toBe(text)

  const { conversation } = await tool('save_snippet', { text: 'An idea' })
  const { draft } = await tool('draft_share', { items: [conversation] })
  expect((await node.call('shares.list', {})).items).toMatchObject([{ id: draft, state: 'draft' }])
  expect((await node.call('assistant.activity', {})).items).toContainEqual(
    expect.objectContaining({ client: 'helper', subject: diary.id, error: 'not-found' }),
  )
})

it('marks a saved post as written by someone else in MCP search results', async () => {
  const friend = await socialNode({ handle: 'bo' })
  onTestFinished(() => friend.close())
  await node.call('people.follow', { who: friend.address })
  await settled(node, friend)
  const { id } = await friend.call('shares.create', { comment: 'About flamingos', policy: { public: true } })
  await settled(friend, node)
  await node.call('feed.save', { id })
  const tool = await overHttp((await node.call('tokens.create', { name: 'reader' })).token)
  expect((await tool('search', { query: 'flamingos' })).items[0]).toMatchObject({ fromSomeoneElse: true })
})

it('“vivim mcp” answers a search over stdio, but refuses to save a snippet', async () => {
  await using machine = await newMachine()
  await machine.done(['capture', 'rye needs more water', '--title', 'Bread'])
  const [command = '', ...args] = machine.line(['mcp'])
  const tool = await connect(new StdioClientTransport({ command, args, env: machine.environment }))
  expect((await tool('search', { query: 'rye' })).items).toMatchObject([{ title: 'Bread' }])
  expect(await tool('save_snippet', { text: 'x' })).toHaveProperty('error')
  const { id, token } = (await machine.done(['token', 'create', 'cli', '--expires', '7d', '--json'])).json()
  await machine.done(['stop'])
  const stored = await readFile(join(machine.data, 'store.db'))
  expect([stored.includes(id), stored.includes(token)]).toEqual([true, false])
  await machine.done(['token', 'revoke', 'cli'])
})

describe.each(['a pasted token', 'an OAuth grant'])('with %s, the server', (kind) => {
  let world: ConnectorNode
  let token: string
  beforeAll(async () => {
    world = await connectorNode()
    token = kind.includes('OAuth')
      ? (await world.signIn({ save: true })).access_token
      : (await world.node.call('tokens.create', { name: 'suite', scopes: ['write'] })).token
  })
  afterAll(() => world[Symbol.asyncDispose]())

  it.each(['server-initialize', 'ping', 'tools-list', 'dns-rebinding-protection'])(
    'passes the MCP conformance scenario %s',
    async (scenario) => {
      // The suite cannot send a token. This proxy adds one, and replaces only its own address in the headers.
      const proxy = createServer((incoming, response) => {
        const sent = JSON.stringify(incoming.headers).replaceAll(`http://${own}`, ORIGIN).replaceAll(own, new URL(ORIGIN).host)
        const headers = { ...JSON.parse(sent), ...bearer(token) }
        incoming.pipe(
          request(`${world.node.url}/mcp`, { method: incoming.method, headers }, (answer) =>
            answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
          ),
        )
      })
      await once(proxy.listen(0, '127.0.0.1'), 'listening')
      onTestFinished(() => void proxy.close())
      const own = `127.0.0.1:${(proxy.address() as AddressInfo).port}`
      const suite = join(import.meta.dirname, '../../node_modules/@modelcontextprotocol/conformance/dist/index.js')
      const { stdout } = await promisify(execFile)(process.execPath, [
        suite,
        'server',
        '--url',
        `http://${own}/mcp`,
        '--scenario',
        scenario,
      ])
      expect(stdout).toMatch(/Passed: ([1-9])\/\1, 0 failed/)
    },
  )
})
