import { describe, expect, it, onTestFinished } from 'vitest'
import * as Y from 'yjs'
import { codeOf } from '../../../tests/kit/error-code.ts'
import { contextOf } from '../../../tests/kit/store/context.ts'
import { testStore } from '../../../tests/kit/store/store.ts'
import type { Collection } from '../../base/records/index.ts'
import type { Conversation } from '../../contract/content.ts'
import { everything } from '../../contract/owner-scope.ts'
import { isOpen, type Limits, type Sources } from '../../contract/scope.ts'
import { keptNotesHolder, statesOf } from '../conversations/index.ts'
import type { Groups } from './group.ts'
import { conversationChoices, foundRepositories, projectSettings } from './records.ts'
import { createScopes, findProject, isSession } from './scopes.ts'

const messages: Conversation['messages'] = [{ id: 'a', parent: null, role: 'user', parts: [{ type: 'text', text: 'Hello' }] }]
/** A conversation that is on another computer. */
const ABSENT = 'a'.repeat(26)

/** A library with a conversation for each name, by default a web chat. */
async function setUp(given: Record<string, Partial<Conversation>>) {
  const store = await testStore()
  onTestFinished(store[Symbol.asyncDispose])
  const { library, account, accountOf } = store
  const { records } = contextOf(store)
  const all = Object.entries(given).map(([key, more]): Conversation => ({ source: 'chatgpt', key, messages, ...more }))
  await store.import(all)
  const ids: Record<string, string> = Object.fromEntries(all.map((one) => [one.key, store.idOf(one)]))
  const groups = () => library.grouping(account.id) as Promise<Groups>
  const posts = { shares: [] as { key: string; sources: Sources }[], saved: [] as never[], reads: 0 }
  const deps = {
    library,
    accountOf,
    groupsOf: groups,
    generation: store.commits,
    async posts() {
      posts.reads++
      return { sharesOf: async () => posts.shares, savedCopiesOf: async () => posts.saved }
    },
  }
  const scopeOf = createScopes(deps)
  const visible = (limits: Limits = {}) => scopeOf(account.did, limits)()
  const localOf = async (name: string) => (await statesOf(library, account.id, [ids[name]])).get(ids[name])?.id ?? -1
  const put = <T>(collection: Collection<T>, key: string, value: T) =>
    records.update((batch) => batch.put(collection, key, value))
  return {
    store,
    deps,
    ids,
    posts,
    groups,
    visible,
    put,
    async openUnder(limits?: Limits): Promise<string[]> {
      const [scope, names] = [await visible(limits), Object.keys(ids)]
      const locals = await Promise.all(names.map(localOf))
      return names.filter((_, at) => isOpen(scope, locals[at]))
    },
    projectOf: async (name: string) => (await groups()).of(await localOf(name)).projectId ?? '',
    makePrivate: (id: string) => put(conversationChoices, id, { private: true }),
    remove: (conversation: string) => store.call('conversations.delete', { conversation }),
    openCopies: async (copies: Sources[], limits?: Limits) => (await visible(limits)).openCopies?.(copies),
  }
}

describe('without limits', () => {
  it('opens everything while nothing is private', async () => {
    const { visible, posts } = await setUp({ chat: {} })
    const scope = await visible()
    expect(scope).toMatchObject({ open: Uint8Array.of(1, 1), isWhole: true, openCopies: undefined })
    expect([await scope.closedPosts(), posts.reads]).toEqual([new Set(), 0])
  })

  it('opens only the notes in an empty library', async () => {
    const { visible } = await setUp({})
    expect((await visible()).open).toEqual(Uint8Array.of(1))
  })

  it('closes a private conversation', async () => {
    const { ids, makePrivate, openUnder, visible } = await setUp({ chat: {}, secret: {} })
    await makePrivate(ids.secret)
    expect([await openUnder(), (await visible()).isWhole]).toEqual([['chat'], false])
  })

  it('closes a conversation that has lost a part, which may have made it private', async () => {
    const { store, openUnder } = await setUp({ chat: {} })
    await store.writer.write([
      {
        sql: `INSERT INTO damage (account, kind, content, pauses, conversation)
          SELECT account, 'chunk', 'library.conversations-imported', 0, name FROM conversation`,
      },
    ])
    expect(await openUnder()).toEqual([])
  })

  it('closes the notes that were kept from a deleted conversation', async () => {
    const { store, visible } = await setUp({})
    const note = { note: store.random(16), target: null, update: Y.encodeStateAsUpdate(new Y.Doc()), fromDeleted: true }
    await store.writer.append(store.account.id, [{ type: 'library.note-written', parts: [note] }])
    const scope = await visible()
    expect((await keptNotesHolder(store.library, store.account.id)).map((local) => isOpen(scope, local))).toEqual([false])
  })

  it.each([
    ['a rule may be damaged', "INSERT INTO damage (account, kind) VALUES (1, 'chunk')", 'repair-needed'],
    ['a revoked device’s changes wait', 'UPDATE device SET waiting = 2', 'review-needed'],
  ])('opens nothing while %s', async (_, sql, code) => {
    const { store, visible } = await setUp({})
    await store.writer.write([{ sql }])
    expect(await codeOf(visible())).toBe(code)
  })
})

describe('limits', () => {
  const inFolder = (id: string): Partial<Conversation> => ({ source: 'codex', project: { id } })

  it('to sessions open what agents wrote, and the chats in a repository’s project', async () => {
    const { store, ids, groups, put, projectOf, openUnder, makePrivate } = await setUp({
      session: inFolder('/code/heron'),
      unplaced: { source: 'codex' },
      secret: { source: 'codex' },
      moved: {},
      chat: { project: { id: 'kitchen' }, extra: { continuedFrom: ABSENT } },
    })
    await put(foundRepositories, '/code/heron', { folder: '/code/heron' })
    await put(conversationChoices, ids.moved, { project: await projectOf('session') })
    await makePrivate(ids.secret)
    for (const [name, withSessions] of Object.entries({ saved: true, snippet: false }))
      ids[name] = (await store.call('library.capture', { text: name, withSessions })).id
    expect(await openUnder({ reads: 'sessions' })).toEqual(['session', 'unplaced', 'moved', 'saved'])

    const counted: string[] = []
    for (const [name, conversation] of Object.entries(ids)) {
      const { source, projectId } = await store.call('conversations.get', { conversation })
      if (isSession(await groups(), conversation, source, projectId)) counted.push(name)
    }
    expect(counted).toEqual(['session', 'unplaced', 'secret', 'moved', 'saved'])
  })

  it('to tags open the conversations that have one of them, but not on a single message', async () => {
    const { store, ids, openUnder, visible, makePrivate } = await setUp({
      imported: { tags: ['Work', 'other'] },
      tagged: {},
      message: { tags: ['other'] },
      secret: { tags: ['work'] },
      chat: {},
    })
    await store.call('tags.add', { target: ids.tagged, tag: 'home' })
    const [unit] = (await store.call('conversations.units', { conversation: ids.message })).items
    await store.call('tags.add', { target: unit.id, tag: 'work' })
    expect((await visible({ tags: ['work'] })).isWhole).toBe(false)
    await makePrivate(ids.secret)
    expect(await openUnder({ tags: ['WORK', 'home'] })).toEqual(['imported', 'tagged'])
  })

  it('to a project open what joined it indirectly only if they are not from release 0.5.0', async () => {
    const { put, projectOf, openUnder } = await setUp({ main: inFolder('/code/heron'), alias: inFolder('/code/jj'), chat: {} })
    await put(foundRepositories, '/code/heron', { folder: '/code/heron' })
    await put(foundRepositories, '/code/jj', { folder: '/code/heron', direct: {} })
    const projects = [await projectOf('main')]
    expect(await openUnder({ projects, reads: 'all' })).toEqual(['main', 'alias'])
    expect(await openUnder({ projects })).toEqual(['main'])
  })

  it('to a project’s name do not open a project that was given that name later', async () => {
    const { put, projectOf, openUnder } = await setUp({ chat: { project: { id: 'p', name: 'Kitchen' } } })
    await put(projectSettings, await projectOf('chat'), { rule: 'usual', name: 'Work' })
    expect([await openUnder({ projects: ['Kitchen'] }), await openUnder({ projects: ['Work'] })]).toEqual([['chat'], []])
  })
})

describe('a copy', () => {
  it('is closed if one of its sources is deleted or unknown, but not if it is on another computer', async () => {
    const { ids, remove, openCopies, visible } = await setUp({ chat: {}, gone: {} })
    await remove(ids.gone)
    expect(await openCopies([[ids.chat], [ABSENT], [ids.chat, ids.gone], undefined])).toEqual([true, true, false, false])
    expect((await visible()).isWhole).toBe(true)
  })

  it('is closed if its source is private', async () => {
    const { ids, makePrivate, openCopies } = await setUp({ chat: {}, secret: {} })
    await makePrivate(ids.secret)
    expect(await openCopies([[ids.chat], [ids.secret], [ABSENT]])).toEqual([true, false, false])
  })

  it.each<[string, Collection<unknown>, object]>([
    ['conversation', conversationChoices, { private: true }],
    ['project', projectSettings, { rule: 'private' }],
  ])('from another computer is closed if a %s there is private', async (_, collection, value) => {
    const { put, openCopies } = await setUp({})
    await put(collection, ABSENT, value)
    expect(await openCopies([[ABSENT]])).toEqual([false])
  })

  it('follows a limit to sessions, but not one to tags', async () => {
    const { ids, openCopies } = await setUp({ session: { source: 'codex' }, chat: {} })
    expect(await openCopies([[ids.session], [ids.chat], [ABSENT]], { reads: 'sessions', tags: ['work'] })).toEqual([
      true,
      false,
      false,
    ])
  })
})

it('closes the posts that came from a private conversation, or were saved as one', async () => {
  const { ids, posts, makePrivate, remove, visible } = await setUp({ chat: {}, secret: {}, gone: {} })
  for (const id of [ids.secret, ids.gone]) await makePrivate(id)
  await remove(ids.gone)
  const named = Object.entries({ ...ids, absent: ABSENT })
  posts.shares = named.map(([name, id]) => ({ key: `from ${name}`, sources: [id] }))
  posts.saved = named.map(([name, conversation]) => ({ post: `saved as ${name}`, conversation }) as never)
  const scope = await visible()
  expect(await scope.closedPosts()).toEqual(new Set(['from secret', 'from gone', 'from absent', 'saved as secret']))
  await scope.closedPosts()
  expect(posts.reads).toBe(1)
})

it('reuses a scope only for the same limits, until the next commit', async () => {
  const { store, deps, ids, groups } = await setUp({ chat: {} })
  const unchanged = await groups()
  const scopeOf = createScopes({ ...deps, groupsOf: async () => unchanged })
  const read = (limits: Limits) => scopeOf(store.account.did, limits)()
  const first = await read({ tags: ['work'] })
  expect(await read({ tags: ['work'] })).toBe(first)
  expect(await read({ tags: ['home'] })).not.toBe(first)
  await store.call('tags.add', { target: ids.chat, tag: 'work' })
  expect((await read({ tags: ['work'] })).open).toEqual(Uint8Array.of(0, 1))
})

it('finds a private project only for the owner', async () => {
  const { put, groups, visible } = await setUp({})
  for (const rule of ['usual', 'private'] as const) await put(projectSettings, rule, { rule })
  const find = async (scope: typeof everything, id: string) => await findProject(await groups(), scope, id)
  expect([await find(visible, 'usual'), await find(everything, 'private')]).toMatchObject([{ id: 'usual' }, { id: 'private' }])
  for (const id of ['private', 'unknown'])
    await expect(find(visible, id)).rejects.toMatchObject({ code: 'not-found', detail: 'There is no such project.' })
})
