/** Both clients over the same handlers: what a command sees must not depend on where the node runs. */
import { rm } from 'node:fs/promises'
import { afterEach, describe, expect, it } from 'vitest'
import { echoHandlers, type HttpServer, newDid, startHttpServer } from '../../../tests/kit/nodes/http-server.ts'
import { type Api, api } from '../../contract/api/index.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did, NoteId } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { createDispatch } from '../../dispatch/dispatch.ts'
import type { NodeClient } from './client.ts'
import { inProcessClient } from './in-process.ts'
import { probe, socketClient } from './socket.ts'

const [one, two] = [newDid(), newDid()]
const note = 'a'.repeat(26) as NoteId
const asText = async (bytes: AsyncIterable<Uint8Array>) => Buffer.concat(await Array.fromAsync(bytes)).toString()

const handlers = (accounts: Did[]): Handlers<Api> => ({
  ...echoHandlers(api),
  'accounts.list': async () => ({ items: accounts.map((did) => ({ did, name: null, created: 0 })) }),
  'notes.get': async ({ note: id }, { account }) => ({
    id,
    target: null,
    text: `of ${account}`,
    revision: '1',
    created: 1,
    updated: 2,
  }),
  'tokens.create': async (input) => {
    throw new VivimError('bad-request', 'circles' in input ? 'with circles' : 'without circles')
  },
  'notes.delete': async () => {
    throw new VivimError('not-found', 'There is no such note.')
  },
  // Out of contract: a node of another version.
  'facets.get': async () => ({ sources: 'many' }) as never,
  async 'imports.upload'({ name }, { body }) {
    const text = await asText(body.bytes)
    if (text === '') throw new VivimError('import-empty')
    return {
      id: 'a'.repeat(26) as never,
      name: `${name} ${text.length}`,
      state: 'waiting',
      format: null,
      started: 0,
      finished: null,
      conversations: 0,
      messages: 0,
    }
  },
  async 'export.get'({ source }) {
    if (source) throw new VivimError('not-found', 'Nothing of it.')
    return {
      mediaType: 'application/zip',
      async *open() {
        for (let piece = 0; piece < 64; piece++) yield new Uint8Array(65_536).fill(97)
      },
    }
  },
  async *'doctor.verify'() {
    yield { event: 'progress', data: { stage: 'Pages', done: 1, total: null } }
    yield { event: 'problem', data: { where: 'blob', what: 'gone' } }
    yield { event: 'done', data: { problems: 1, events: 0, chunks: 0, files: 0, seconds: 2 } }
  },
  async *'doctor.rebuild'({ projections }) {
    yield { event: 'progress', data: { stage: projections?.[0] ?? 'all', done: 1, total: 2 } }
    throw new VivimError('storage-full')
  },
  async *'events.stream'(_, { signal }) {
    yield { id: '7', event: 'changed', data: { position: 7, types: [] } }
    await new Promise((resolve) => signal.addEventListener('abort', resolve, { once: true }))
  },
})

let server: HttpServer | undefined
let client: NodeClient
const close = async () => {
  await client?.[Symbol.asyncDispose]()
  await server?.[Symbol.asyncDispose]()
  server = undefined
}
afterEach(close)
async function open(kind: 'socket' | 'inside', { accounts = [one], account }: { accounts?: Did[]; account?: Did } = {}) {
  await close()
  if (kind === 'inside') {
    client = inProcessClient({ dispatch: createDispatch(api, handlers(accounts)), close: async () => undefined }, account)
  } else {
    server = await startHttpServer({ handlers: handlers(accounts), accounts })
    client = socketClient(server.socketPath, account)
  }
}

describe.each(['socket', 'inside'] as const)('the command line’s API client (transport: %s)', (kind) => {
  it('returns the node’s response to an API method call', async () => {
    await open(kind)
    expect(await client.call('notes.get', { note })).toEqual({
      id: note,
      target: null,
      text: `of ${one}`,
      revision: '1',
      created: 1,
      updated: 2,
    })
    expect(client.remote).toBe(kind === 'socket')
  })

  it('leaves a field that is undefined out of the input', async () => {
    await open(kind)
    await expect(client.call('tokens.create', { name: 'a', circles: undefined })).rejects.toMatchObject({
      detail: 'without circles',
    })
  })

  it('throws an error with the node’s error code and detail when an API call fails', async () => {
    await open(kind)
    await expect(client.call('notes.delete', { note })).rejects.toMatchObject({
      code: 'not-found',
      detail: 'There is no such note.',
    })
    await expect(client.call('notes.get', { note: 'x' as never })).rejects.toMatchObject({ code: 'bad-request' })
    await expect(client.download('export.get', { source: ['claude'] })).rejects.toMatchObject({
      code: 'not-found',
      detail: 'Nothing of it.',
    })
  })

  it('throws “internal” when a response does not match the method’s schema', async () => {
    await open(kind)
    await expect(client.call('facets.get', {})).rejects.toMatchObject({
      code: 'internal',
      detail: expect.stringContaining('version'),
    })
  })

  it('uploads all 500,000 bytes of a stream, and throws “import-empty” for an empty stream', async () => {
    await open(kind)
    const bytes = async function* () {
      for (let n = 0; n < 10; n++) yield Buffer.alloc(50_000, 'x')
    }
    expect(await client.upload('imports.upload', { name: 'a b.zip' }, bytes())).toMatchObject({
      name: 'a b.zip 500000',
      state: 'waiting',
    })
    await expect(client.upload('imports.upload', { name: 'a' }, (async function* () {})())).rejects.toMatchObject({
      code: 'import-empty',
    })
  })

  it('downloads a 4 MiB stream in full', async () => {
    await open(kind)
    const { bytes } = await client.download('export.get', {})
    expect((await asText(bytes)).length).toBe(64 * 65_536)
  })

  it('yields a stream’s events in order, and throws the node’s error when the stream fails partway', async () => {
    await open(kind)
    expect((await Array.fromAsync(client.events('doctor.verify', {}))).map(({ event }) => event)).toEqual([
      'progress',
      'problem',
      'done',
    ])
    const seen: string[] = []
    const following = (async () => {
      for await (const { event } of client.events('doctor.rebuild', { projections: ['search'] })) seen.push(event)
    })()
    await expect(following).rejects.toMatchObject({ code: 'storage-full' })
    expect(seen).toEqual(['progress'])
  })

  it('ends an event stream without an error when the caller breaks out of the loop after the first event', async () => {
    await open(kind)
    for await (const event of client.events('events.stream', {})) {
      expect(event).toMatchObject({ id: '7' })
      break
    }
  })

  it('throws “bad-request” when the node has several accounts and no account is selected', async () => {
    await open(kind, { accounts: [one, two] })
    await expect(client.call('notes.get', { note })).rejects.toMatchObject({ code: 'bad-request' })
    await open(kind, { accounts: [one, two], account: two })
    expect(await client.call('notes.get', { note })).toMatchObject({ text: `of ${two}` })
    expect((await client.call('accounts.list', {})).items).toHaveLength(2)
    await open(kind, { account: two })
    await expect(client.call('notes.get', { note })).rejects.toMatchObject({ code: 'not-found' })
  })
})

describe('the node’s local socket', () => {
  it('is detected as responding while the node is listening, and as not responding after the node stops', async () => {
    await open('socket')
    const address = server?.socketPath ?? ''
    expect(await probe(address)).toBeDefined()
    await server?.[Symbol.asyncDispose]()
    server = undefined
    expect(await probe(address)).toBeUndefined()
    await rm(address, { force: true })
    expect(await probe(address)).toBeUndefined()
    await expect(client.call('notes.get', { note })).rejects.toMatchObject({ code: 'unavailable' })
  })

  it('ends an open event stream with “cancelled” when the caller aborts the stream', async () => {
    await open('socket')
    const stopped = new AbortController()
    const waiting = (async () => {
      for await (const { event } of client.events('events.stream', {}, stopped.signal)) if (event === 'changed') stopped.abort()
    })()
    await expect(waiting).rejects.toMatchObject({ code: 'cancelled' })
  })
})
