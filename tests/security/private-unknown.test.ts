/** What cannot be placed is closed to assistants. Each test asks what an assistant can list. */
import { hash, randomUUID } from 'node:crypto'
import { mkdirSync, rmSync, utimesSync } from 'node:fs'
import files from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import type { ConversationId } from '../../node-core/contract/ids.ts'
import { foundRepositories } from '../../node-core/library/projects/records.ts'
import { fileFolder } from '../kit/cleanup.ts'
import { makeRepository, put, sessionText } from '../kit/nodes/projects.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'
import { importFile } from '../kit/social/sessions.ts'

/** Root can read any folder, so the system's refusal is simulated. This file therefore needs a process of its own. */
const refused = new Set<string>()
const guarded =
  <Rest extends unknown[]>(call: (path: string, ...rest: Rest) => Promise<unknown>) =>
  (path: string, ...rest: Rest) =>
    [...refused].some((folder) => join(String(path)).startsWith(folder))
      ? Promise.reject(Object.assign(new Error('operation not permitted'), { code: 'EPERM' }))
      : call(path, ...rest)
Object.assign(files, { open: guarded(files.open), realpath: guarded(files.realpath) })
syncBuiltinESMExports()

const home = fileFolder()
let ada: SocialNode
let tests = 0
let secret: string
const at = (path: string): string => join(home, `code${tests}`, path)
const address = (): string => `git@example.org:ada${tests}/secret.git`
const detail = (conversation: ConversationId) => ada.call('conversations.get', { conversation })
const projectOf = async (conversation: ConversationId) => (await detail(conversation)).projectId ?? ''
const claude = (cwd: string, title: string) => importFile(ada, put(at(`sessions/${randomUUID()}.jsonl`), sessionText(cwd, title)))
const makePrivate = async (conversation: ConversationId) =>
  await ada.call('projects.update', { project: await projectOf(conversation), rule: 'private' })
const questions = async () => (await ada.call('projects.questions', {})).items
const problems = async () => (await ada.call('problems.list', {})).items.map(({ kind }) => kind)
const answer = async (isPrivate: boolean) =>
  await ada.call('projects.answer', { question: (await questions())[0]?.id ?? '', private: isPrivate, lift: !isPrivate })

async function readable(): Promise<string[]> {
  const { items } = await ada.call('assistant.call', { name: 'test', tool: 'list_conversations', input: { limit: 50 } })
  return (items as { title: string }[]).map(({ title }) => title).sort()
}
async function restart(): Promise<void> {
  await ada.stop()
  await ada.start()
}
/** A session that records only the hash of its folder. */
function gemini(folder: string, title: string): Promise<ConversationId> {
  const [sessionId, timestamp] = [randomUUID(), '2026-01-01T00:00:00Z']
  const messages = ['user', 'gemini'].map((type) => ({ id: randomUUID(), timestamp, type, content: title }))
  const session = { sessionId, projectHash: hash('sha256', folder), startTime: timestamp, lastUpdated: timestamp, messages }
  return importFile(ada, put(at(`sessions/session-${sessionId}.json`), JSON.stringify(session)))
}
function webChats(path: string, ...titles: string[]): string {
  const chats = titles.map((name) => ({
    uuid: `${tests}-${name}`,
    name,
    created_at: '2026-01-01T00:00:00Z',
    chat_messages: ['human', 'assistant'].map((sender) => ({ uuid: `${name}-${sender}`, sender, text: name })),
  }))
  utimesSync(put(at(path), JSON.stringify(chats)), 1, 1)
  return at(path)
}

beforeAll(async () => {
  ada = await socialNode({ home })
})
afterAll(() => ada.close())
beforeEach(async () => {
  tests++
  refused.clear()
  expect(ada.errors).toEqual([])
  for (const { id } of (await ada.call('conversations.list', {})).items)
    await ada.call('conversations.delete', { conversation: id })
  for (const { id } of (await ada.call('projects.list', {})).items)
    await ada.call('projects.update', { project: id, rule: 'usual', lift: true })
  secret = (await makePrivate(await claude(makeRepository(at('secret'), address()), 'secret'))).project?.id ?? ''
})

describe('a session that cannot be placed', () => {
  let session: ConversationId
  beforeEach(async () => {
    session = await gemini(at('unseen'), 'a')
  })

  it('is closed to assistants while any project is private', async () => {
    await importFile(ada, webChats('conversations.json', 'chat'))
    await ada.call('library.capture', { text: 'snippet' })
    expect(await readable()).toEqual(['chat', 'snippet'])
    expect(await questions()).toMatchObject([{ reason: 'unplaced', source: 'gemini-cli', conversations: 1 }])
    expect(await problems()).toContain('sessions-closed')
    await ada.call('projects.update', { project: secret, rule: 'usual', lift: true })
    expect([await readable(), await questions()]).toEqual([['a', 'chat', 'secret', 'snippet'], []])
  })

  it('is announced to an assistant alike for every query', async () => {
    await gemini(at('unseen'), 'cormorant')
    const search = (query: string) => ada.call('assistant.call', { name: 'test', tool: 'search', input: { query } })
    expect(await search('cormorant')).toMatchObject({ items: [], closed: expect.stringContaining('Some sessions') })
    expect(await search('cormorant')).toEqual(await search('pelican'))
    await claude(makeRepository(at('open')), 'open')
    expect((await ada.call('agents.brief', { folder: at('open') })).text).toContain('Some sessions')
    await answer(true)
    expect([await readable(), (await search('cormorant')).closed]).toEqual([['open'], undefined])
  })

  it('is opened by one answer with the others, but no later one is', async () => {
    await gemini(at('other'), 'b')
    expect(await answer(false)).toMatchObject({ lifted: 2 })
    await gemini(at('unseen'), 'c')
    expect(await readable()).toEqual(['a', 'b'])
  })

  it('is not opened by the answer to a question that was listed before it arrived', async () => {
    const input = { question: (await questions())[0]?.id ?? '', private: false, lift: true }
    await gemini(at('unseen'), 'b')
    await expect(ada.call('projects.answer', input)).rejects.toMatchObject({ code: 'not-found' })
  })

  it.each(['a rule', 'a merge'])('is closed again when %s makes another project private', async (how) => {
    await answer(false)
    const diary = await claude(at('diary'), 'diary')
    const merge = async () => await ada.call('projects.merge', { project: await projectOf(diary), into: secret })
    expect(await (how === 'a rule' ? makePrivate(diary) : merge())).toMatchObject({ madePrivate: 2, unanswered: 1 })
    expect(await readable()).toEqual([])
  })

  it('can be opened alone', async () => {
    await gemini(at('unseen'), 'b')
    await ada.call('projects.set-private', { conversations: [session], private: false, lift: true })
    expect(await readable()).toEqual(['a'])
  })
})

describe('a session in a folder that the system refuses', () => {
  beforeEach(() => void refused.add(at('Documents')))

  it.each(['', '/.claude/worktrees/fix'])('is closed, also once the folder clone%s is gone', async (inside) => {
    await claude(makeRepository(at('Documents/clone'), address()) + inside, 'a')
    expect([await readable(), await questions()]).toMatchObject([[], [{ reason: 'unreadable' }]])
    rmSync(at('Documents'), { recursive: true })
    refused.clear()
    await restart()
    expect(await readable()).toEqual([])
  })

  it('is placed once the folder can be read', async () => {
    const clone = await claude(makeRepository(at('Documents/clone'), address()), 'a')
    mkdirSync(at('Documents/notes'))
    await claude(at('Documents/notes'), 'b')
    expect(await readable()).toEqual([])
    refused.clear()
    await restart()
    expect([await readable(), await questions(), await projectOf(clone)]).toEqual([['b'], [], secret])
  })

  it('is closed if 0.6.0 recorded the folder as outside any repository', async () => {
    const real = makeRepository(at('Documents/clone'), address())
    await ada.context.records(ada.did).update((batch) => batch.put(foundRepositories, real, { real }))
    await claude(real, 'a')
    expect(await readable()).toEqual([])
  })
})

describe('an export in a downloads folder', () => {
  const downloaded = async () => (await questions())[0]?.newest.id as ConversationId
  beforeEach(async () => {
    await ada.call('projects.update', { project: secret, rule: 'usual', lift: true })
    await importFile(ada, webChats('conversations.json', 'earlier'))
    webChats('Downloads/conversations.json', 'earlier', 'later')
    await ada.call('watching.set', { path: at('Downloads'), kind: 'exports', given: true })
    await expect.poll(async () => (await ada.call('conversations.list', {})).items, { timeout: 30_000 }).toHaveLength(3)
    await ada.node.idle()
  })

  it('is closed to assistants until the user opens it, except for what was imported earlier', async () => {
    expect(await readable()).toEqual(['earlier', 'secret'])
    expect(await questions()).toMatchObject([{ reason: 'download', place: 'conversations.json', conversations: 1 }])
    expect(await problems()).toContain('download-closed')
    expect(await detail(await downloaded())).toMatchObject({ private: false, assistants: { reads: 'none' } })
    const unconfirmed = { question: (await questions())[0]?.id ?? '', private: false }
    await expect(ada.call('projects.answer', unconfirmed)).rejects.toMatchObject({ code: 'lifts-private' })
    await answer(false)
    expect([await readable(), await questions()]).toEqual([['earlier', 'later', 'secret'], []])
  })

  it('gets no second question about assistants for a copy that brings nothing new', async () => {
    const runs = async () =>
      (await ada.call('imports.list', {})).items.filter(({ download, state }) => download && state === 'done')
    const before = (await runs()).length
    webChats('Downloads/conversations (1).json', 'later')
    await expect.poll(runs, { timeout: 30_000 }).toHaveLength(before + 1)
    await ada.node.idle()
    expect(await questions()).toMatchObject([{ place: 'conversations.json', conversations: 1 }])
    expect(await readable()).toEqual(['earlier', 'secret'])
  })

  it('becomes private by the other answer', async () => {
    const conversation = await downloaded()
    await answer(true)
    expect([await readable(), await questions(), (await detail(conversation)).private]).toEqual([['earlier', 'secret'], [], true])
  })
})

describe('a folder that was under another home', () => {
  const inOldHome = (path: string): string => `/home/earlier/code${tests}/${path}`

  it.each<[string, () => string]>([
    ['itself', () => at('tax')],
    ['a subfolder', () => at('tax/2026')],
    ['the repository that it became', () => makeRepository(at('tax'), 'git@example.org:ada/tax')],
  ])('keeps its private project for a session in %s', async (_, make) => {
    const { project } = await makePrivate(await claude(inOldHome('tax'), 'a'))
    mkdirSync(at('tax/2026'), { recursive: true })
    expect([await projectOf(await claude(make(), 'b')), await readable()]).toEqual([project?.id, []])
  })

  it('has its project before any session has run there', async () => {
    const id = await projectOf(await claude(inOldHome('shop'), 'a'))
    expect(await ada.call('projects.resolve', { folder: makeRepository(at('shop')) })).toMatchObject({ project: { id } })
  })

  it('is private there if the rule was set here', async () => {
    await makePrivate(await claude(at('tax'), 'a'))
    await claude(inOldHome('tax'), 'b')
    await claude(inOldHome('shop'), 'c')
    expect(await readable()).toEqual(['c'])
  })
})
