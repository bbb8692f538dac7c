/** How conversations are grouped into projects, and what the user can change about that. */
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { fileFolder } from '../../kit/cleanup.ts'
import { importSessions, makeRepository, makeWorktree, put, sessionText, titlesByProject } from '../../kit/nodes/projects.ts'
import { type SocialNode, socialNode } from '../../kit/nodes/social-node.ts'
import { writeHistory } from '../../kit/services/agent-history.ts'

const home = fileFolder()
let ada: SocialNode
let tests = 0
/** A path in a folder that no other test uses. */
const at = (path: string): string => join(home, `code${tests}`, path)
const remote = (name: string): string => `git@example.org:ada${tests}/${name}.git`

beforeAll(async () => {
  ada = await socialNode({ home })
})
afterAll(() => ada.close())
beforeEach(async () => {
  tests++
  expect(ada.errors).toEqual([])
  for (const { id } of (await ada.call('conversations.list', {})).items)
    await ada.call('conversations.delete', { conversation: id })
})

const imported = (folders: Record<string, string>) => importSessions(ada, home, folders)
const grouped = async () => (await titlesByProject(ada)).filter(([, titles]) => titles.length > 0)
const projectOf = async (conversation: string | undefined): Promise<string> =>
  (await ada.call('conversations.get', { conversation: conversation as never })).projectId ?? ''
const titles = async (filter: object) => (await ada.call('conversations.list', filter)).items.map(({ title }) => title).sort()
async function upload(text: string): Promise<void> {
  await ada.client().upload('imports.upload', { name: 'session.jsonl' }, Readable.from([Buffer.from(text)]))
  await ada.node.idle()
}
function codexSession(cwd: string, repository_url: string, text: string): string {
  const line = (type: string, payload: object) => `${JSON.stringify({ timestamp: '2026-01-01T00:00:00Z', type, payload })}\n`
  const prompt = { type: 'message', role: 'user', content: [{ type: 'input_text', text }] }
  return line('session_meta', { id: crypto.randomUUID(), cwd, git: { repository_url } }) + line('response_item', prompt)
}
async function readBy(projects: string[]): Promise<string[]> {
  const { items } = await ada.call('assistant.call', { name: 'test', projects, tool: 'search', input: { query: 'Done' } })
  return [...new Set((items as { title: string }[]).map(({ title }) => title))].sort()
}

describe('grouping', () => {
  it('joins a repository’s worktrees, subfolders and clones', async () => {
    const shop = makeRepository(at('shop'), remote('shop'))
    const clone = makeRepository(at('copy'), `https://ada:hunter2@example.org/ada${tests}/Shop`)
    const ids = await imported({ a: shop, b: at('shop/docs'), c: makeWorktree(shop, at('trees/fix')), d: clone })
    expect(await grouped()).toEqual([['shop', ['a', 'b', 'c', 'd']]])
    const { repositories } = await ada.call('projects.get', { project: await projectOf(ids.a) })
    expect(new Set(repositories)).toEqual(
      new Set([shop, clone].map((folder) => ({ folder, remote: `example.org/ada${tests}/shop` }))),
    )
  })

  it('finds the projects of a generated year of sessions', async () => {
    writeHistory(at(''), 4)
    await ada.call('imports.open', { paths: [at('.claude/projects'), at('.codex/sessions')] })
    await ada.node.idle()
    const { sessions }: { sessions: { project: string }[] } = JSON.parse(readFileSync(at('truth.json'), 'utf8'))
    const { items } = await ada.call('conversations.list', {})
    expect(items.map(({ projectName }) => projectName).sort()).toEqual(sessions.map(({ project }) => project).sort())
    expect(await grouped()).toHaveLength(new Set(sessions.map(({ project }) => project)).size)
  })

  it('keeps two repositories with one folder name apart', async () => {
    await imported({ a: makeRepository(at('one/app')), b: makeRepository(at('two/app')) })
    expect(await grouped()).toEqual([
      ['app', ['a']],
      ['app', ['b']],
    ])
  })

  it('keeps the subfolders of a private folder private until the rule is lifted', async () => {
    const project = await projectOf((await imported({ a: at('diary'), b: at('diary/2026'), c: at('diary-app') })).a)
    expect(await ada.call('projects.update', { project, rule: 'private' })).toMatchObject({ madePrivate: 2 })
    await imported({ d: at('diary/2027/may') })
    expect(await readBy([])).toEqual(['c'])
    expect(await ada.call('projects.update', { project, rule: 'usual', lift: true })).toMatchObject({ lifted: 3 })
    expect(await grouped()).toHaveLength(4)
  })

  it('remembers a worktree after it is deleted', async () => {
    await imported({ a: makeWorktree(makeRepository(at('shop')), at('fix')) })
    await ada.stop()
    rmSync(at(''), { recursive: true })
    await ada.start()
    expect(await grouped()).toEqual([['shop', ['a']]])
  })

  it('places worktrees that were gone at the import by git’s list and the agents’ layouts', async () => {
    const shop = makeRepository(at('tea'), remote('tea'))
    rmSync(makeWorktree(shop, at('listed')), { recursive: true })
    const gone = {
      a: at('listed'),
      b: at('tea/.claude/worktrees/x'),
      c: at('tea.worktrees/y'),
      d: at('.codex/worktrees/1f3a/tea'),
    }
    await imported({ ...gone, e: shop })
    expect(await grouped()).toEqual([['tea', ['a', 'b', 'c', 'd', 'e']]])
  })

  it('places a Codex session by the remote that it records', async () => {
    await imported({ a: makeRepository(at('shop'), remote('shop')) })
    await upload(codexSession(at('gone'), remote('shop'), 'b'))
    expect(await grouped()).toEqual([['shop', ['a', 'b']]])
  })

  it('lets no upload claim this computer’s folders for a remote', async () => {
    await upload(codexSession(at(''), remote('shop'), 'a'))
    await imported({ b: at('diary') })
    expect(await grouped()).toEqual([
      ['diary', ['b']],
      ['shop', ['a']],
    ])
  })

  it('ignores the remote that Codex records for a repository at the home folder', async () => {
    const session = put(at('notes/rollout.jsonl'), codexSession(at('notes'), remote('dotfiles'), 'a'))
    await ada.call('imports.open', { paths: [session] })
    await ada.node.idle()
    expect(await grouped()).toEqual([['notes', ['a']]])
  })

  it('tells apart two repositories that used one folder in turn', async () => {
    await imported({ a: makeWorktree(makeRepository(at('one')), at('fix')) })
    await imported({ b: makeWorktree(makeRepository(at('two')), at('fix')) })
    expect(await grouped()).toEqual([
      ['one', ['a']],
      ['two', ['b']],
    ])
  })

  it('never looks at the disk for an upload', async () => {
    await upload(sessionText(join(makeRepository(at('shop'), remote('shop')), 'docs'), 'a'))
    expect(await grouped()).toEqual([['docs', ['a']]])
  })

  it('never looks at the disk for a hosted account', async () => {
    await using node = await socialNode({ home })
    const guest = node.client((await node.call('accounts.create', {})).did)
    const session = put(at('session.jsonl'), sessionText(join(makeRepository(at('shop')), 'docs'), 'a'))
    await guest.call('imports.open', { paths: [session] })
    await node.node.idle()
    expect(await titlesByProject(guest)).toEqual([['docs', ['a']]])
  })

  it('matches an upload to a known repository by its text', async () => {
    await imported({ a: makeRepository(at('shop')) })
    await upload(sessionText(at('shop/docs'), 'b'))
    expect(await grouped()).toEqual([['shop', ['a', 'b']]])
  })

  it('keeps a private folder private when it becomes a repository', async () => {
    const { a } = await imported({ a: at('diary') })
    await ada.call('projects.update', { project: await projectOf(a), rule: 'private' })
    await imported({ b: makeRepository(at('diary'), remote('notes')), c: at('diary/2026') })
    expect(await titles({ private: true })).toEqual(['a', 'b', 'c'])
  })

  it('resolves a folder that has no session of its own', async () => {
    const { a, b } = await imported({ a: makeRepository(at('shop'), remote('shop')), b: at('plain') })
    const resolved = async (folder: string) => (await ada.call('projects.resolve', { folder })).project?.id
    expect(await resolved(makeRepository(at('clone'), remote('shop')))).toBe(await projectOf(a))
    expect(await resolved(at('plain/src'))).toBe(await projectOf(b))
    expect(await resolved(at('other'))).toBeUndefined()
  })
})

describe('the user’s choices', () => {
  it('hold when a session is imported again', async () => {
    const text = sessionText(at('shop'), 'a')
    await upload(text.split('\n')[0] ?? '')
    const { id: project } = await ada.call('projects.create', { name: 'Garden' })
    const conversations = [(await ada.call('library.capture', { text: 'x', title: 'b' })).id]
    conversations.push(...(await ada.call('conversations.list', { project: ['shop'] })).items.map(({ id }) => id))
    await ada.call('projects.move', { conversations, project })
    await upload(text)
    expect(await grouped()).toEqual([['Garden', ['a', 'b']]])
    await ada.call('projects.move', { conversations, project: null })
    expect(await grouped()).toEqual([['shop', ['a']]])
  })

  it('send later sessions of a merged project to the one that remains', async () => {
    const { a, b } = await imported({ a: at('old'), b: at('new') })
    const project = await projectOf(a)
    await ada.call('projects.merge', { project, into: await projectOf(b) })
    await imported({ c: at('old') })
    expect(await grouped()).toEqual([['new', ['a', 'b', 'c']]])
    expect((await ada.call('projects.get', { project })).name).toBe('new')
  })
})

it('finds none of one account’s projects or conversations for another account', async () => {
  const { a } = await imported({ a: at('shop') })
  const [project, conversations] = [await projectOf(a), [a as never]]
  const { call } = ada.client((await ada.call('accounts.create', {})).did)
  const own = (await call('projects.create', { name: 'Own' })).id
  for (const attempt of [
    () => call('projects.get', { project }),
    () => call('projects.update', { project, name: 'Taken' }),
    () => call('projects.merge', { project: own, into: project }),
    () => call('projects.move', { conversations, project: own }),
    () => call('projects.set-private', { conversations, private: true }),
  ])
    await expect(attempt()).rejects.toMatchObject({ code: 'not-found' })
})

describe('filters and limits', () => {
  it('take a name as a project’s in a filter, and as the imported one in a limit', async () => {
    const { a } = await imported({ a: makeRepository(at('orchard')), b: at('orchard/docs') })
    expect(await titles({ project: ['Orchard'] })).toEqual(['a', 'b'])
    expect(await titles({ project: ['DOCS'] })).toEqual(['b'])
    expect(await readBy(['Orchard'])).toEqual(['a'])
    expect(await readBy([await projectOf(a)])).toEqual(['a', 'b'])
  })

  it('allow nothing more after a project takes a limit’s name', async () => {
    const { b } = await imported({ a: at('open'), b: at('closed') })
    await ada.call('projects.update', { project: await projectOf(b), name: 'open' })
    expect(await readBy(['open'])).toEqual(['a'])
  })

  it('allow the same after a folder turns out to be part of a repository', async () => {
    const limit = await projectOf((await imported({ a: at('shop/docs') })).a)
    await imported({ b: makeRepository(at('shop')) })
    expect(await grouped()).toEqual([['shop', ['a', 'b']]])
    expect(await readBy([limit])).toEqual(['a'])
  })

  it('are named when a move or merge widens them', async () => {
    const { a, b, c } = await imported({ a: at('a'), b: at('b'), c: at('b') })
    const [project, other] = [await projectOf(a), await projectOf(b)]
    await ada.call('tokens.create', { name: 'By id', projects: [project] })
    await ada.call('tokens.create', { name: 'By name', projects: ['a'] })
    const move = await ada.call('projects.move', { conversations: [c as never], project, preview: true })
    expect(move.widened).toMatchObject([{ name: 'By id', conversations: 1 }])
    expect(await readBy([project])).toEqual(['a'])
    expect((await ada.call('projects.merge', { project, into: other })).widened).toMatchObject([
      { name: 'By id', conversations: 2 },
    ])
    expect(await readBy([project])).toEqual(['a', 'b', 'c'])
  })
})

it.each(['rule', 'move', 'merge', 'conversation'])('lifts Private by a change of %s only when that is confirmed', async (way) => {
  const { a, b } = await imported({ a: at('diary'), b: at('shop') })
  const [project, into, conversations] = [await projectOf(a), await projectOf(b), [a as never]]
  if (way === 'conversation') await ada.call('projects.set-private', { conversations, private: true })
  else await ada.call('projects.update', { project, rule: 'private' })
  function lift(how: object) {
    if (way === 'rule') return ada.call('projects.update', { project, rule: 'usual', ...how })
    if (way === 'move') return ada.call('projects.move', { conversations, project: into, ...how })
    if (way === 'merge') return ada.call('projects.merge', { project, into, ...how })
    return ada.call('projects.set-private', { conversations, private: false, ...how })
  }
  await expect(lift({})).rejects.toMatchObject({ code: 'lifts-private' })
  expect(await lift({ preview: true })).toMatchObject({ liftsPrivate: true, lifted: 1 })
  expect(await titles({ private: true })).toEqual(['a'])
  await lift({ lift: true })
  expect(await titles({ private: true })).toEqual([])
})
