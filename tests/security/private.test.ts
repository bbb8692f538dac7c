/** A private conversation is absent for tokens and assistants, and cannot be shared. */

import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { toolDefinitions } from '../../node-core/assistants/tools/tool-definitions.ts'
import { type Api, api } from '../../node-core/contract/api/index.ts'
import { assistantToolNames } from '../../node-core/contract/api/tokens.ts'
import { toRequest } from '../../node-core/contract/http/request.ts'
import type { Method } from '../../node-core/contract/method.ts'
import { fileFolder } from '../kit/cleanup.ts'
import { plantedChatgpt } from '../kit/exports/planted.ts'
import { importSessions, makeRepository, makeWorktree, put } from '../kit/nodes/projects.ts'
import { type SocialNode, settled, socialNode } from '../kit/nodes/social-node.ts'
import { answerOf, leastInput, placesFor } from '../kit/nodes/token-calls.ts'
import { circleOf } from '../kit/social/feed.ts'
import { liveOf, tokenOf } from '../kit/social/realtime.ts'
import { claudeSession } from '../kit/social/sessions.ts'
import { edit } from '../kit/social/steps.ts'

const home = fileFolder()
let ada: SocialNode
let bo: SocialNode
let token: string
let circle: string
let ids: Awaited<ReturnType<typeof importSessions>>
let hidden: Record<'project' | 'note' | 'post' | 'reply' | 'revoked' | 'draft' | 'unit' | 'import', string>
let countsBefore: unknown
let change: Awaited<ReturnType<typeof makePrivate>>

const makePrivate = (project: string) => ada.call('projects.update', { project, rule: 'private' })
async function ask(name: keyof Api, input: object = {}): Promise<Response> {
  const { verb, target, body } = toRequest(api[name], { ...input })
  const headers = { authorization: `Bearer ${token}`, ...(body && { 'content-type': 'application/json' }) }
  return await fetch(ada.url + target, { method: verb, headers, ...(body && { body }) })
}
// biome-ignore lint/suspicious/noExplicitAny: a test reads what it expects.
const answer = async (name: keyof Api, input: object = {}): Promise<any> => (await ask(name, input)).json()
const leaks = (text: string): string[] =>
  ['walrus', ids['walrus plan'] ?? '', ...Object.values(hidden)].filter((word) => text.toLowerCase().includes(word))
const counts = async () => ({
  ...(({ conversations, messages }) => ({ conversations, messages }))((await answer('status.get')).account),
  facets: await answer('facets.get'),
  projects: await answer('projects.list'),
  hits: (await answer('search.find', { q: 'plan', in: 'all' })).total,
  posts: (await answer('feed.list', { person: ada.did, count: true })).total,
  pins: await answer('feed.circle', { circle }),
  liked: (await answer('feed.library', { circle, order: 'likes' })).items.length,
  topics: await answer('feed.topics', { circle }),
  exported: await answer('export.count-circle', { circle }),
  atStake: await answer('feed.count-posts', { circle }),
  removals: await answer('circle-moderation.list', { circle }),
  shares: await answer('shares.of-circle', { circle }),
  unread: (await answer('notifications.list')).unread,
})

beforeAll(async () => {
  ;[ada, bo] = await Promise.all([socialNode({ handle: 'ada', home }), socialNode({ handle: 'bo' })])
  circle = await circleOf(ada, 'Team', [bo])
  token = await tokenOf(ada, ['read', 'write', 'share', 'messages'])
  const policy = { circles: [circle] }
  ids = await importSessions(ada, home, { 'heron plan': join(home, 'heron') })
  await ada.call('shares.create', { items: [ids['heron plan'] ?? ''], policy })
  await ada.call('notes.create', { text: 'A plan of its own' })
  await settled(ada, bo)
  countsBefore = await counts()

  ids = await importSessions(ada, home, { 'walrus plan': makeRepository(join(home, 'walrus'), 'git@example.org:ada/walrus.git') })
  const conversation = ids['walrus plan'] as never
  const items = [conversation]
  await ada.call('tags.add', { target: conversation, tag: 'walrus' })
  const post = (await ada.call('shares.create', { items, policy })).id
  await ada.call('feed.pin', { id: post })
  const revoked = (await ada.call('shares.create', { items, policy })).id
  await ada.call('shares.revoke', { share: revoked })
  await ada.call('shares.follow', { share: post, automatic: true })
  await settled(ada, bo)
  hidden = {
    post,
    revoked,
    reply: (await bo.call('feed.reply', { id: post, text: 'A good walrus plan' })).id,
    draft: (await ada.call('shares.create', { items, draft: true })).id,
    note: (await ada.call('notes.create', { target: conversation, text: 'The walrus plan, noted' })).id,
    project: (await ada.call('conversations.get', { conversation })).projectId ?? '',
    unit: (await ada.call('conversations.units', { conversation })).items[0]?.id ?? '',
    import: (await ada.call('imports.list', {})).items[0]?.id ?? '',
  }
  for (const { id } of (await ada.call('conversations.units', { conversation })).items)
    await ada.call('stars.add', { target: id })
  await ada.call('positions.set', { conversation, index: 1 })
  const { id: removed } = await bo.call('feed.reply', { id: post, text: 'A rude remark' })
  await settled(bo, ada)
  await ada.call('circle-moderation.remove', { circle, id: removed, reason: 'Rude about the walrus' })
  await settled(bo, ada)
  change = await makePrivate(hidden.project)
})
afterAll(() => Promise.all([ada.close(), bo.close()]))

describe('for a token, a private project', () => {
  it('is absent from every method that lists something', async () => {
    const listing = Object.entries<Method>(api).filter(
      ([, { callers, capability, kind, input }]) =>
        callers === 'session' && capability === 'read' && kind === 'json' && input.safeParse({}).success,
    )
    expect(listing.length).toBeGreaterThan(20)
    for (const [name] of listing) expect.soft(leaks(await (await ask(name as keyof Api)).text()), name).toEqual([])
  })

  it.each(['library', 'posts', 'all'])('is absent from a search in %s', async (scope) => {
    expect((await ada.call('search.find', { q: 'walrus', in: scope as 'all' })).total).toBeGreaterThan(0)
    expect(await answer('search.find', { q: 'walrus', in: scope, nearest: true })).toMatchObject({
      items: [],
      next: null,
      total: 0,
    })
  })

  it('changes no count', async () => {
    expect(await counts()).toEqual(countsBefore)
  })

  it('leaves no gap in a page', async () => {
    expect((await answer('feed.list', { limit: 1 })).items).toMatchObject([{ content: { title: 'heron plan' } }])
    expect((await answer('notes.list', { limit: 1 })).items).toMatchObject([{ text: 'A plan of its own' }])
  })

  it('is not found by any of its ids', async () => {
    const conversation = ids['walrus plan']
    const calls: [keyof Api, object][] = [
      ['conversations.get', { conversation }],
      ['conversations.units', { conversation }],
      ['conversations.delete', { conversation }],
      ['units.get', { unit: hidden.unit }],
      ['notes.get', { note: hidden.note }],
      ['notes.follow', { note: hidden.note }],
      ['notes.create', { id: hidden.note, text: 'Again' }],
      ['search.find', { q: 'plan', conversation }],
      ['export.get', { conversation: [conversation] }],
      ['export.markdown', { conversation }],
      ['export.selection', { conversations: [conversation] }],
      ['positions.get', { conversation }],
      ['positions.set', { conversation }],
      ['stars.add', { target: hidden.unit }],
      ['continuations.prepare', { id: conversation }],
      ['imports.undo', { import: hidden.import }],
      ['projects.get', { project: hidden.project }],
      ['projects.update', { project: hidden.project, rule: 'usual', lift: true }],
      ['projects.move', { conversations: [conversation], project: null, lift: true }],
      ['projects.set-private', { conversations: [conversation], private: false, lift: true }],
      ['shares.get', { share: hidden.revoked }],
      ['posts.open', { post: hidden.post }],
      ['feed.thread', { id: hidden.reply }],
      ['feed.like', { id: hidden.reply }],
      ['export.post', { post: hidden.post }],
      ['feed.pin-reply', { id: hidden.reply }],
      ['feed.unpin-reply', { id: hidden.reply }],
      ['feed.edit-reply', { id: hidden.reply, text: 'Changed' }],
      ['feed.save', { id: hidden.post }],
    ]
    for (const [name, input] of calls) expect.soft((await ask(name, input)).status, name).toBe(404)
  })

  it.each(['export.get', 'export.circle'] as const)('is left out of %s', async (method) => {
    const download = await ask(method, method === 'export.circle' ? { circle } : {})
    const names = Buffer.from(await download.arrayBuffer()).toString('latin1')
    expect(names).toContain('heron')
    expect(leaks(names)).toEqual([])
  })

  it('has no notes on a WebSocket', async () => {
    using live = await liveOf(ada, [], { token })
    live.send('note', { do: 'follow', note: hidden.note }, 1)
    expect((await live.next()).payload).toMatchObject({ code: 'not-found' })
  })

  it('holds a new worktree’s session from the moment of its import', async () => {
    const worktree = makeWorktree(join(home, 'walrus'), join(home, 'elsewhere'))
    const imported = await importSessions(ada, home, { 'walrus branch': worktree })
    expect((await ask('conversations.get', { conversation: imported['walrus branch'] })).status).toBe(404)
  })
})

describe('a single private conversation', () => {
  it('takes its files with it', async () => {
    await ada.call('imports.open', { paths: [put(join(home, 'chatgpt.zip'), await plantedChatgpt())] })
    await ada.node.idle()
    const conversations = (await ada.call('conversations.list', { source: ['chatgpt'] })).items.map(({ id }) => id)
    const { items } = await ada.call('conversations.units', { conversation: conversations[0] as never })
    const blob = items.find(({ file }) => file?.blob)?.file?.blob
    expect((await ask('blobs.get', { blob })).status).toBe(200)
    expect((await ask('projects.set-private', { conversations, private: true })).status).toBe(200)
    expect((await ask('blobs.get', { blob })).status).toBe(404)
  })

  it('keeps its posts hidden after it is deleted', async () => {
    const conversation = (await ada.call('library.capture', { text: 'Soon deleted' })).id
    const { id: share } = await ada.call('shares.create', { items: [conversation], policy: { circles: [circle] } })
    await ada.call('projects.set-private', { conversations: [conversation], private: true })
    await ada.call('conversations.delete', { conversation })
    expect((await ask('shares.get', { share })).status).toBe(404)
  })
})

describe('for an assistant, a private project', () => {
  it('is absent from every MCP tool', async () => {
    const inputs: Record<(typeof assistantToolNames)[number], object[]> = {
      search: [{ query: 'plan' }, { query: 'plan', project: hidden.project }],
      list_conversations: [{}, { project: hidden.project }],
      read_conversation: [{ conversation: ids['walrus plan'] }, { conversation: ids['walrus plan'], overview: true }],
      blame: [{ path: 'plan.ts', text: 'plan', project: hidden.project }],
      read_memory: [{}, { project: hidden.project }],
      draft_share: [{ items: [hidden.unit] }],
      save_snippet: [],
      search_shared: [{ query: 'plan' }],
      read_post: [{ post: hidden.post }, { post: hidden.reply }],
      list_replies: [{}, { post: hidden.post }],
    }
    const results: unknown[] = []
    for (const tool of assistantToolNames)
      for (const input of inputs[tool]) {
        const call = { name: 'test', scopes: ['read', 'write', 'share'] as never, circles: [circle], tool, input: { ...input } }
        results.push(await ada.call('assistant.call', call).catch(({ code }) => code))
      }
    expect(JSON.stringify(results)).toContain('heron')
    expect(leaks(JSON.stringify(results))).toEqual([])
  })

  it('cannot be continued, also from its post', async () => {
    for (const id of [ids['walrus plan'] ?? '', hidden.post])
      await expect(ada.call('continuations.prepare', { id })).rejects.toMatchObject({ code: 'not-found' })
  })
})

describe('every method, stream and tool in the contract', () => {
  const unknown = 'a'.repeat(26)
  const secret = 'ghp_Zk3Vb8Nw2Qx7Lm4Rt9Yc5Hd1Jf6Sg0PaEuXo'
  const closedIds = () => [ids['walrus plan'] ?? '', hidden.unit.replace(/-\d+$/, ''), ...Object.values(hidden)]
  const values = () => [
    unknown,
    `${unknown}${hidden.unit.slice(26)}`,
    `${unknown}${hidden.unit.slice(26).replace(/-\d+$/, '')}`,
    ...otherValues,
  ]
  const otherValues = [
    'plan',
    '👍',
    1,
    true,
    {},
    null,
    'a'.repeat(22),
    `bafkrei${'a'.repeat(52)}`,
    `did:key:z6Mk${'a'.repeat(44)}`,
  ]

  it('gives a token nothing private, and treats a private id as an unknown one', async () => {
    const ownerSees = () =>
      Promise.all([
        ada.call('conversations.get', { conversation: ids['walrus plan'] as never }),
        ada.call('notes.get', { note: hidden.note as never }),
        ada.call('feed.thread', { id: hidden.post, stored: true }),
        ada.call('shares.get', { share: hidden.draft }),
      ])
    const before = await ownerSees()
    const { profile } = await ada.call('profile.get', {})
    // The reads come first, because a write may store an id that it was given.
    const methods = Object.entries<Method>(api)
      .filter(
        ([name, { callers, capability }]) =>
          callers === 'session' && capability !== 'admin' && !['auth.end', 'devices.sign-out'].includes(name),
      )
      .sort(([, a], [, b]) => Number(b.capability === 'read') - Number(a.capability === 'read'))
    expect(methods.length).toBeGreaterThan(200)
    for (const [name, { input, reads }] of methods) {
      const least = leastInput(input, values())
      if (reads === 'library') expect.soft(input.safeParse(least).error, `add a value for ${name}`).toBeUndefined()
      const { code, text } = await answerOf(ada, name, least)
      expect.soft(leaks(text), name).toEqual([])
      if (reads === 'everything') expect.soft(code, name).toBe('forbidden')
      for (const id of closedIds())
        for (const [field, value] of placesFor(input, id)) {
          const answer = await answerOf(ada, name, { ...least, [field]: value })
          expect.soft(leaks(answer.text.replaceAll(id, '')), `${name} ${field}`).toEqual([])
          // These make a new thing with the given id, or watch an import.
          if (/^(?:notes\.create id|imports\.(?:get|events) import)$/.test(`${name} ${field}`)) continue
          const other = JSON.parse(JSON.stringify(value).replace(id.slice(0, 26), 'b'.repeat(25).concat('a')))
          expect.soft(answer.code, `${name} ${field}`).toBe((await answerOf(ada, name, { ...least, [field]: other })).code)
        }
      if (name === 'notes.create')
        for (const note of closedIds().filter((id) => id !== hidden.note)) await answerOf(ada, 'notes.delete', { note })
    }
    await ada.call('profile.set', { handle: 'ada', name: profile?.name })
    expect(await ownerSees()).toEqual(before)
  }, 120_000)

  it('gives an assistant no credential and nothing private', async () => {
    const open = await importSessions(ada, home, { [`stork plan ${secret}`]: join(home, secret) })
    const conversation = Object.entries(open).find(([title]) => title.startsWith('stork'))?.[1] ?? ''
    await ada.call('notes.create', { text: `A plan with ${secret}` })
    await ada.call('memory.set-note', { text: `I plan with ${secret}` })
    const share = { items: [conversation], comment: `A plan with ${secret}`, policy: { circles: [circle] } }
    const keep = (await ada.call('shares.preview', { items: share.items, comment: share.comment })).redactions.map(({ id }) => id)
    const { id: post } = await ada.call('shares.create', { ...share, keep })
    expect(JSON.stringify(await ada.call('posts.open', { post }))).toContain(secret)
    await settled(ada, bo)
    await bo.call('profile.set', { name: secret })
    await bo.call('feed.reply', { id: post, text: `The plan needs ${secret}` })
    await settled(bo, ada)
    const line = 'const plan = migrationRouteOf(storks, season)'
    const writing = claudeSession(home, { cwd: join(home, 'routes') })
    writing.turn(`Write the route with ${secret}`, 'Done.', edit('plan', 'a', line))
    await writing.importInto(ada)
    for (const tool of assistantToolNames) {
      const { input } = toolDefinitions[tool]
      const least = { ...leastInput(input, ['plan', conversation]), ...(tool === 'blame' && { text: line }) }
      const places = [conversation, post, ...closedIds()].flatMap((id) => placesFor(input, id))
      const results: unknown[] = []
      for (const given of [least, ...places.map(([field, value]) => ({ ...least, [field]: value }))]) {
        const call = { name: 'test', scopes: ['read', 'write'] as never, circles: [circle], tool, input: given }
        results.push(await ada.call('assistant.call', call).catch((error) => ({ failed: error.detail ?? error.code })))
      }
      const text = JSON.stringify(results)
      expect.soft(leaks(text), tool).toEqual([])
      expect.soft(text, tool).not.toContain(secret.slice(4, 20))
      if (toolDefinitions[tool].scope === 'read') expect.soft(text, tool).toContain('[redacted secret]')
    }
  })
})

describe('the shares of a private project', () => {
  const refused = { code: 'private-conversation' }

  it('are named when the rule is set', () => {
    expect(change).toMatchObject({ madePrivate: 1, shares: [{ id: hidden.post, title: 'walrus plan' }] })
  })

  it('stop following their conversations', async () => {
    await vi.waitFor(async () => expect((await ada.call('shares.following', {})).items).toEqual([]), 10_000)
    await expect(ada.call('shares.follow', { share: hidden.post })).rejects.toMatchObject(refused)
    await expect(ada.call('shares.preview-update', { share: hidden.post })).rejects.toMatchObject(refused)
  })

  it('cannot be added to', async () => {
    const [items, policy] = [[hidden.unit], { circles: [circle] }]
    const chat = (await ada.call('chats.open', { who: bo.address })).id
    await expect(ada.call('shares.preview', { items })).rejects.toMatchObject(refused)
    await expect(ada.call('shares.create', { items, policy })).rejects.toMatchObject(refused)
    await expect(ada.call('shares.file', { items })).rejects.toMatchObject(refused)
    await expect(ada.call('chats.send', { chat, share: { items } })).rejects.toMatchObject(refused)
    await expect(ada.call('shares.confirm', { share: hidden.draft, policy })).rejects.toMatchObject(refused)
  })

  it('reach no wider audience', async () => {
    await expect(ada.call('shares.edit', { share: hidden.post, policy: { link: true } })).rejects.toMatchObject(refused)
  })

  it('can still be redacted and revoked', async () => {
    await expect(ada.call('web-links.upload', { share: hidden.post })).rejects.toMatchObject(refused)
    await ada.call('shares.edit', { share: hidden.post, redact: ['walrus'] })
    await ada.call('shares.revoke', { share: hidden.post })
    expect((await ada.call('shares.get', { share: hidden.post })).state).toBe('revoked')
  })
})
