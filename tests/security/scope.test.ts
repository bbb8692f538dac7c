/** A method gives a token nothing unless it declares what it reads, and reads within the caller's scope. */
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { everything } from '../../node-core/contract/owner-scope.ts'
import { createDispatch } from '../../node-core/dispatch/dispatch.ts'
import { fileFolder } from '../kit/cleanup.ts'
import { plantedChatgpt } from '../kit/exports/planted.ts'
import { importSessions, makeRepository, put, sessionText } from '../kit/nodes/projects.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'
import { tokenCaller } from '../kit/nodes/token-calls.ts'
import { circleOf } from '../kit/social/feed.ts'
import { liveOf, tokenOf } from '../kit/social/realtime.ts'
import { opened } from '../kit/store/exported.ts'
import { testStore } from '../kit/store/store.ts'
import { declared, handlersFor, undeclared } from './made-up-methods.ts'

const { signal } = new AbortController()
const visibleWith = (...open: number[]) => ({ open: Uint8Array.from(open), isWhole: false, closedPosts: async () => new Set() })

describe('a made-up method', () => {
  async function madeUp(scope) {
    const store = await testStore()
    const { id } = await store.call('library.capture', { text: 'walrus' })
    const leaking = Object.fromEntries(Object.keys(undeclared).map((name) => [name, async () => ({ text: 'walrus' })]))
    const handlers = { ...leaking, ...handlersFor(store.library, () => ({ id: store.account.id, did: store.account.did }), id) }
    const dispatch = createDispatch({ ...undeclared, ...declared }, handlers, { scopeOf: () => scope })
    const owner = { kind: 'local', account: store.account.did }
    const as = (caller) => (name) => dispatch.call(name, {}, caller, { signal })
    return { owner: as(owner), token: as(tokenCaller(store.account.did)), assistant: as({ ...owner, limits: {} }) }
  }

  it('is refused if it does not declare what it reads', async () => {
    const { owner, token, assistant } = await madeUp(everything)
    for (const name of Object.keys(undeclared)) {
      expect(await owner(name)).toEqual({ text: 'walrus' })
      for (const call of [token, assistant]) await expect(call(name)).rejects.toMatchObject({ code: 'forbidden' })
    }
  })

  it('gets nothing that is closed, whatever it declares', async () => {
    const { owner, token } = await madeUp(async () => visibleWith(1, 0))
    expect(await owner('titles.scoped')).toBe('walrus')
    for (const name of Object.keys(declared)) await expect(token(name)).rejects.toThrow()
  })

  it('fails if the scope cannot be read', async () => {
    const { token } = await madeUp(() => Promise.reject(new Error('unreadable')))
    await expect(token('titles.scoped')).rejects.toThrow('unreadable')
  })

  it('does not answer with what was closed after it had read it', async () => {
    const stillOpen = [visibleWith(1, 1), visibleWith(1, 1)]
    const { token } = await madeUp(async () => stillOpen.shift() ?? visibleWith(1, 0))
    await expect(token('titles.scoped')).rejects.toMatchObject({ code: 'not-found' })
  })
})

describe('on a node', () => {
  const home = fileFolder()
  let ada: SocialNode
  let sessions: Awaited<ReturnType<typeof importSessions>>
  let chats: { id: string; title: string }[]
  beforeAll(async () => {
    ada = await socialNode({ handle: 'ada', home })
    sessions = await importSessions(ada, home, { 'heron plan': makeRepository(join(home, 'heron')), 'stork plan': home })
    await ada.call('imports.open', { paths: [put(join(home, 'chatgpt.zip'), await plantedChatgpt())] })
    await ada.node.idle()
    chats = (await ada.call('conversations.list', { source: ['chatgpt'] })).items
  })
  afterAll(() => ada.close())

  const tool = (name, input, access = { reads: 'sessions' }) =>
    ada.call('assistant.call', { name: 'test', tool: name, input, ...access })
  const titles = async (access?) =>
    (await tool('list_conversations', { titlesOnly: true }, access)).items.map(({ title }) => title).sort()
  const asToken = (name, input) => ada.node.dispatch.call(name, input, tokenCaller(ada.did), { signal })
  const snippet = async (text: string) => (await ada.call('library.capture', { text })).id
  const close = (id: string) => ada.call('projects.set-private', { conversations: [id], private: true })
  const assistantsOf = async (conversation) => (await ada.call('conversations.get', { conversation })).assistants

  describe('an assistant that reads sessions', () => {
    it('lists no web chat', async () => {
      expect(await titles()).toEqual(['heron plan', 'stork plan'])
      expect(await titles({})).toContain(chats[0].title)
      await expect(tool('read_conversation', { conversation: chats[0].id })).rejects.toMatchObject({ code: 'not-found' })
    })

    it('is told the same whether or not a web chat or a note would match', async () => {
      await ada.call('notes.create', { text: 'A pelican of its own' })
      const unmatched = await tool('search', { query: 'zyzzyva' })
      expect(unmatched).toMatchObject({ items: [], closed: expect.stringContaining('web chats are closed') })
      for (const query of [`"${chats[0].title}"`, 'pelican']) {
        expect((await tool('search', { query }, {})).items).not.toEqual([])
        expect(await tool('search', { query })).toEqual(unmatched)
      }
    })

    it('can read and draft a share of a snippet that it saved, but of no other', async () => {
      const scopes = ['read', 'write']
      const save = async (reads) => (await tool('save_snippet', { text: 'An egret' }, { reads, scopes })).conversation
      const [own, ...others] = [await save('sessions'), await save('all'), await snippet('An egret')]
      const draft = (id) => tool('draft_share', { items: [id] }, { reads: 'sessions', scopes })
      expect((await tool('search', { query: 'egret' })).items).toMatchObject([{ conversation: own }])
      expect(await draft(own)).toHaveProperty('draft')
      expect((await assistantsOf(own)).reads).toBe('sessions')
      for (const id of others) await expect(draft(id)).rejects.toMatchObject({ code: 'not-found' })
      for (const conversation of [own, ...others]) await ada.call('conversations.delete', { conversation })
    })

    it('reads no post of a web chat', async () => {
      const circles = [await circleOf(ada, 'Team', [])]
      const { id: post } = await ada.call('shares.create', { items: [chats[0].id], policy: { circles } })
      expect(await tool('read_post', { post }, { circles })).toMatchObject({ post })
      await expect(tool('read_post', { post }, { circles, reads: 'sessions' })).rejects.toMatchObject({ code: 'not-found' })
    })

    it('reads a web chat only while it is in a repository’s project', async () => {
      const { projectId } = await ada.call('conversations.get', { conversation: sessions['heron plan'] })
      const move = (project) => ada.call('projects.move', { conversations: [chats[0].id], project })
      await move(projectId)
      expect(await titles()).toContain(chats[0].title)
      expect((await assistantsOf(chats[0].id)).reads).toBe('sessions')
      await move((await ada.call('projects.create', { name: 'Health' })).id)
      expect(await titles()).not.toContain(chats[0].title)
      expect((await assistantsOf(chats[0].id)).reads).toBe('all')
    })

    it('cannot use its token outside MCP', async () => {
      const { token } = await ada.call('tokens.create', { name: 'agent', reads: 'sessions' })
      const response = await fetch(`${ada.url}/api/v1/conversations`, { headers: { authorization: `Bearer ${token}` } })
      expect(response.status).toBe(403)
    })
  })

  it.each([
    ['conversations.list', {}],
    ['search.find', { q: 'plan' }],
    ['export.get', {}],
  ])('%s refuses a token that asks for private conversations', async (name, input) => {
    await expect(asToken(name, { ...input, private: true })).rejects.toMatchObject({ code: 'forbidden' })
  })

  it('a tag on one message does not open its conversation', async () => {
    const conversation = sessions['stork plan']
    await ada.call('tags.add', { target: (await ada.call('conversations.units', { conversation })).items[0].id, tag: 'work' })
    await ada.call('tags.add', { target: sessions['heron plan'], tag: 'Work' })
    expect(await titles({ tags: ['work'] })).toEqual(['heron plan'])
  })

  it('the owner sees which assistant last read a conversation', async () => {
    const conversation = await snippet('An egret')
    await titles({})
    expect(await assistantsOf(conversation)).toEqual({ reads: 'all', lastRead: null })
    await tool('read_conversation', { conversation }, {})
    expect(await asToken('conversations.get', { conversation })).not.toHaveProperty('assistants')
    await close(conversation)
    expect(await assistantsOf(conversation)).toEqual({ reads: 'none', lastRead: { time: expect.any(Number), client: 'test' } })
  })

  describe('an import that is started as private', () => {
    const file = (prompt: string) => put(join(home, 'later', `${prompt}.jsonl`), sessionText(join(home, 'later'), prompt))
    const tokenTitles = async () => (await asToken('conversations.list', {})).items.map(({ title }) => title)
    const found = async (title) => (await ada.call('conversations.list', {})).items.find((one) => one.title === title)

    it('is closed at every commit', async () => {
      const seen: Promise<string[]>[] = []
      let isWatching = true
      ada.node.context.onCommit(() => void (isWatching && seen.push(tokenTitles())))
      const run = await ada.call('imports.open', { paths: [file('ibis plan')], private: true })
      expect((await asToken('imports.list', {})).items).not.toContainEqual(expect.objectContaining({ id: run.id }))
      await ada.node.idle()
      isWatching = false
      expect(seen.length).toBeGreaterThan(3)
      expect((await Promise.all(seen)).flat()).not.toContain('ibis plan')
      expect(await found('ibis plan')).toMatchObject({ private: true })
    })

    it('can be lifted afterwards', async () => {
      await ada.call('projects.set-private', { conversations: [(await found('ibis plan')).id], private: false, lift: true })
      expect(await tokenTitles()).toContain('ibis plan')
    })

    it('also closes what was in the library already', async () => {
      await ada.call('imports.open', { paths: [join(home, 'chatgpt.zip')], private: true })
      await ada.node.idle()
      expect((await asToken('conversations.list', { source: ['chatgpt'] })).items).toEqual([])
    })

    it('can be a pasted text', async () => {
      const body = { bytes: [Buffer.from('User: Hello\n\nAssistant: Hello, puffin')] }
      const owner = { kind: 'local', account: ada.did }
      const { id } = await ada.node.dispatch.call('captures.paste', { private: true }, owner, { signal, body })
      expect((await assistantsOf(id)).reads).toBe('none')
    })
  })

  describe('a conversation that becomes private', () => {
    it('is left out of an export that has begun', async () => {
      const conversation = await snippet('A narwhal')
      const download = await asToken('export.get', {})
      await close(conversation)
      const { files } = await opened(Buffer.concat(await Array.fromAsync(download.open(undefined, signal))))
      const names = files.map(({ path }) => path).join()
      expect(names).toContain('heron')
      expect(names).not.toMatch(/narwhal|social/)
    })

    it('ends the stream of its note', async () => {
      const target = await snippet('A seal')
      const { id: note } = await ada.call('notes.create', { target, text: 'Before' })
      const stream = (await asToken('notes.follow', { note }))[Symbol.asyncIterator]()
      await stream.next()
      await close(target)
      await ada.call('notes.update', { note, text: 'After' })
      await expect(stream.next()).rejects.toMatchObject({ code: 'not-found' })
    })

    it('sends no more of its note on a WebSocket', async () => {
      const target = await snippet('An otter')
      const { id: note } = await ada.call('notes.create', { target, text: 'Before' })
      using live = await liveOf(ada, [], { token: await tokenOf(ada, ['read']) })
      /** The notes of the messages that come before the first one about a new note. */
      async function notesSent(): Promise<string[]> {
        const { id: marker } = await ada.call('notes.create', { text: 'Marker' })
        live.send('note', { do: 'follow', note: marker })
        const notes: string[] = []
        while (notes.at(-1) !== marker) notes.push((await live.next()).payload.note)
        return notes
      }
      const owner = await ada.node.dispatch.call('notes.follow', { note }, { kind: 'local', account: ada.did }, { signal })
      /** Resolves once the note's followers were sent the edit. */
      async function edit(text: string): Promise<void> {
        await ada.call('notes.update', { note, text })
        while ((await owner.next()).value.event !== 'changed');
      }
      live.send('note', { do: 'follow', note })
      while ((await live.next()).payload.event !== 'opened');
      while ((await owner.next()).value.event !== 'opened');
      await edit('Still open')
      expect(await notesSent()).toContain(note)
      await close(target)
      await edit('After')
      expect(await notesSent()).not.toContain(note)
      await owner.return()
    })

    it('leaves the stream of activities with its post', async () => {
      const stopping = new AbortController()
      const events = await ada.node.dispatch.call('activities.stream', {}, tokenCaller(ada.did), stopping)
      const share = async (id) => (await ada.call('shares.create', { items: [id], policy: { public: true } })).id
      const conversation = await snippet('A manatee')
      await share(conversation)
      await close(conversation)
      const open = await share(await snippet('A crane'))
      const stream = events[Symbol.asyncIterator]()
      expect((await stream.next()).value.event).toBe('ready')
      expect((await stream.next()).value.data.object.id).toBe(open)
      stopping.abort()
      await stream.return()
    })
  })
})
