/** Private follows the work: into other folders, clones, copies and snippets. Each test asks what an assistant can list. */
import { randomUUID } from 'node:crypto'
import { appendFileSync, mkdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest'
import type { ConversationId } from '../../node-core/contract/ids.ts'
import { diskFiles } from '../../node-core/library/projects/git-files.ts'
import { foundRepositories } from '../../node-core/library/projects/records.ts'
import { fileFolder } from '../kit/cleanup.ts'
import { importSessions, makeRepository, makeWorktree, put, sessionText, titlesByProject } from '../kit/nodes/projects.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'
import { claudeSession, importFile } from '../kit/social/sessions.ts'

const home = fileFolder()
let ada: SocialNode
let tests = 0
/** The private repository, its project and its session. */
let secret: { folder: string; project: string; id: ConversationId }
const at = (path: string): string => join(home, `code${tests}`, path)
const address = (host = 'git@example.org:'): string => `${host}ada${tests}/secret.git`
const projectOf = async (conversation: ConversationId) => (await ada.call('conversations.get', { conversation })).projectId ?? ''

beforeAll(async () => {
  put(join(home, '.gitconfig'), '[url "https://example.org/"]\n\tinsteadOf = ex:\n')
  put(join(home, '.ssh/config'), 'Host example-work\n  HostName example.org\n')
  ada = await socialNode({ home })
})
afterAll(() => ada.close())
beforeEach(async () => {
  tests++
  expect(ada.errors).toEqual([])
  for (const { id } of (await ada.call('conversations.list', {})).items)
    await ada.call('conversations.delete', { conversation: id })
  const folder = makeRepository(at('secret'), address())
  const id = (await importSessions(ada, home, { secret: folder, open: makeRepository(at('open')) })).secret as ConversationId
  secret = { folder, id, project: await projectOf(id) }
  await ada.call('projects.update', { project: secret.project, rule: 'private' })
})

async function readable(limits = {}): Promise<string[]> {
  const { items } = await ada.call('assistant.call', {
    name: 'test',
    tool: 'list_conversations',
    input: { limit: 50 },
    ...limits,
  })
  return (items as { title: string }[]).map(({ title }) => title).sort()
}
const questions = async () => (await ada.call('projects.questions', {})).items
const jsonl = (lines: object[]): string => lines.map((line) => `${JSON.stringify(line)}\n`).join('')
/** A Claude Code session whose lines get the given fields. */
function session(cwd: string, title: string, ...changes: object[]) {
  const key = randomUUID()
  const lines = sessionText(cwd, title).trim().split('\n')
  const text = jsonl(lines.map((line, n) => ({ ...JSON.parse(line), sessionId: key, ...changes[n] })))
  return { key, path: put(at(`sessions/${key}.jsonl`), text) }
}
const imported = (...given: Parameters<typeof session>) => importFile(ada, session(...given).path)
function codex(meta: object, title: string, ...more: [type: string, payload: object][]) {
  const prompt = { type: 'message', role: 'user', content: [{ type: 'input_text', text: title }] }
  const lines = [['session_meta', { id: randomUUID(), ...meta }], ...more, ['response_item', prompt]]
  const text = jsonl(lines.map(([type, payload]) => ({ timestamp: '2026-01-01T00:00:00Z', type, payload })))
  return importFile(ada, put(at(`sessions/rollout-${randomUUID()}.jsonl`), text))
}
function withCall(cwd: string, name: string, input: object, result = 'ok') {
  const written = claudeSession(home, { cwd })
  written.turn('called', 'Done.', { name, input, result })
  return written.importInto(ada)
}

describe('a session that started elsewhere', () => {
  it.each<[string, () => Promise<ConversationId>]>([
    ['changed into the folder', () => imported(at('open'), 'a', {}, { cwd: join(secret.folder, 'src') })],
    ['ran a command there', () => withCall(at('open'), 'Bash', { command: 'cd ../secret && ls' })],
    ['ran git there', () => withCall(at('open'), 'Bash', { command: 'git -C ../secret diff' })],
    ['took a Codex turn there', () => codex({ cwd: at('open') }, 'a', ['turn_context', { cwd: secret.folder }])],
    ['changed into a new clone', () => imported(at('open'), 'a', {}, { cwd: makeRepository(at('x/y'), address()) })],
    ['changed into a worktree', () => imported(at('open'), 'a', {}, { cwd: makeWorktree(secret.folder, at('x/y')) })],
  ])('is private if it %s, and keeps its project', async (_, make) => {
    const conversation = await make()
    expect(await readable()).toEqual(['open'])
    expect(await ada.call('conversations.get', { conversation })).toMatchObject({ projectName: 'open', privateBy: 'folder' })
  })

  it('becomes private when it grows by a /cd, and stays so after a restart', async () => {
    const { key, path } = session(at('open'), 'a')
    await importFile(ada, path)
    expect(await readable()).toEqual(['a', 'open'])
    appendFileSync(path, jsonl([{ type: 'relocated', sessionId: key, relocatedCwd: makeRepository(at('x/y'), address()) }]))
    await importFile(ada, path)
    await ada.stop()
    rmSync(at('x'), { recursive: true })
    await ada.start()
    expect(await readable()).toEqual(['open'])
  })

  it('is readable again once the rule is lifted', async () => {
    await imported(at('open'), 'a', {}, { cwd: secret.folder })
    expect(await ada.call('projects.update', { project: secret.project, rule: 'usual', lift: true })).toMatchObject({ lifted: 2 })
    expect(await readable()).toEqual(['a', 'open', 'secret'])
  })

  it('is private if a folder that held a usual worktree now holds a private one', async () => {
    await imported(makeWorktree(at('open'), at('x/y')), 'a')
    await imported(at('open'), 'b', {}, { cwd: makeWorktree(secret.folder, at('x/y')) })
    expect(await readable()).toEqual(['a', 'open'])
  })

  it('is hidden, after a bounded number of reads, if it names a thousand folders', async () => {
    const { key, path } = session(at('open'), 'a')
    const moves = Array.from({ length: 1000 }, (_, n) => ({ type: 'relocated', sessionId: key, relocatedCwd: `/n${n}` }))
    appendFileSync(path, jsonl(moves))
    using real = vi.spyOn(diskFiles, 'real')
    await importFile(ada, path)
    expect(await readable()).toEqual(['open'])
    expect(real.mock.calls.length).toBeLessThan(300)
    expect(await questions()).toMatchObject([{ reason: 'folders', newest: { title: 'a' } }])
  })
})

it('lifts Private from a session that is moved out of its project, with its subfolders', async () => {
  const conversations = [await imported(secret.folder, 'a', {}, { cwd: join(secret.folder, 'src') })]
  await ada.call('projects.move', { conversations, project: (await ada.call('projects.create', { name: 'x' })).id, lift: true })
  expect(await readable()).toEqual(['a', 'open'])
})

describe('another way to the repository', () => {
  function jj(folder: string, remote: string): string {
    put(join(folder, '.jj/repo/store/git_target'), 'git')
    put(join(folder, '.jj/repo/store/git/config'), `[remote "origin"]\n\turl = ${remote}\n`)
    return folder
  }
  function workspace(main: string, folder: string): string {
    put(join(folder, '.jj/repo'), join(main, '.jj/repo'))
    return folder
  }
  function included(folder: string): string {
    appendFileSync(join(makeRepository(folder), '.git/config'), '[include]\n\tpath = ../remotes.inc\n')
    put(join(folder, 'remotes.inc'), `[remote "origin"]\n\turl = ${address()}\n`)
    return folder
  }
  function colocated(): string {
    put(join(secret.folder, '.jj/repo/store/git_target'), '../../../.git')
    return secret.folder
  }

  const ways: [string, () => string][] = [
    ['insteadOf', () => makeRepository(at('x'), address('ex:'))],
    ['an SSH alias', () => makeRepository(at('x'), address('git@example-work:'))],
    ['an included file', () => included(at('x'))],
    ['a jj clone', () => jj(at('x'), address())],
    ['a jj workspace', () => workspace(jj(at('main'), address()), at('x'))],
    ['a workspace of a colocated jj repository', () => workspace(colocated(), at('x'))],
  ]

  it.each(ways)('joins through %s without widening a limit of 0.5.0', async (_, make) => {
    await ada.call('projects.update', { project: secret.project, rule: 'usual', lift: true })
    await imported(make(), 'a')
    expect(await readable({ projects: [secret.project] })).toEqual(['secret'])
    expect(await readable({ projects: [secret.project], reads: 'all' })).toEqual(['a', 'secret'])
  })

  it('is open to a limit on its project if that has no other folder', async () => {
    const project = await projectOf(await imported(jj(at('x'), address('git@example.com:')), 'a'))
    expect(await readable({ projects: [project] })).toEqual(['a'])
  })

  it.each(ways)('joins the private project through %s', async (_, make) => {
    expect(await projectOf(await imported(make(), 'a'))).toBe(secret.project)
    expect(await readable()).toEqual(['open'])
  })

  it.skipIf(process.platform === 'win32')('is private through a link to a folder', async () => {
    mkdirSync(at('diary'))
    symlinkSync(at('diary'), at('link'))
    await ada.call('projects.update', { project: await projectOf(await imported(at('diary'), 'a')), rule: 'private' })
    await imported(at('link'), 'b')
    expect(await readable()).toEqual(['open'])
  })

  /** Records a folder as release 0.5.0 did, and imports a session there while its git files cannot be found. */
  async function asReleased(folder: string, entry: object): Promise<ConversationId> {
    const id = await imported(folder, 'a')
    await ada.stop()
    await ada.start()
    await ada.context.records(ada.did).update((batch) => batch.put(foundRepositories, folder, entry))
    return id
  }

  it('is private if the last release recorded its alias', async () => {
    await asReleased(at('x/y'), { folder: at('x/y'), remote: `example-work/ada${tests}/secret` })
    makeRepository(at('x/y'), address('git@example-work:'))
    await ada.stop()
    await ada.start()
    expect([await readable(), await questions()]).toEqual([['open'], []])
  })

  it('is private if the rule was set on its alias in the last release', async () => {
    const old = await asReleased(at('x/y'), { folder: at('x/y'), remote: 'example-work/ada/old' })
    await ada.call('projects.update', { project: await projectOf(old), rule: 'private' })
    makeRepository(at('x/y'), 'git@example-work:ada/old')
    await ada.stop()
    await ada.start()
    await imported(makeRepository(at('z'), 'https://example.org/ada/old'), 'b')
    expect([await readable(), await questions()]).toEqual([['open'], []])
  })

  it('stays in a private folder above it if the last release saw no repository there', async () => {
    await asReleased(at('diary/app'), {})
    await ada.call('projects.update', { project: await projectOf(await imported(at('diary'), 'b')), rule: 'private' })
    jj(at('diary/app'), 'git@example.org:ada/app')
    await ada.stop()
    await ada.start()
    expect(await readable()).toEqual(['open'])
  })

  it('stays a project of its own if it is a fork', async () => {
    const fork = makeRepository(at('fork'), `git@example.org:bob${tests}/secret.git`)
    appendFileSync(join(fork, '.git/config'), `[remote "upstream"]\n\turl = ${address()}\n`)
    await imported(fork, 'a')
    expect(await titlesByProject(ada)).toContainEqual(['secret', ['a']])
  })
})

describe('what probably belongs to a private project', () => {
  it.each([
    ['secret-fix', 'main'],
    ['secret-fix/src', 'main'],
    ['worktrees/secret_fix', 'main'],
    ['secret-worktrees/fix', 'main'],
    ['login', 'fix/login'],
  ])('is hidden with a question if it is the removed folder %s on the branch %s', async (folder, gitBranch) => {
    await imported(at(folder), 'a', { gitBranch })
    expect(await readable()).toEqual(['open'])
    expect(await questions()).toMatchObject([{ reason: 'place', project: { id: secret.project }, conversations: 1 }])
  })

  it('is not a folder that still exists, or a removed one that has nothing in common with it', async () => {
    mkdirSync(at('secret-notes'))
    await imported(at('secret-notes'), 'a', { gitBranch: 'fix' })
    await imported(at('secretary'), 'b', { gitBranch: 'main' })
    expect([await readable(), await questions()]).toEqual([['a', 'b', 'open'], []])
  })

  it('is hidden with a question if its remote has an alias that this computer does not know', async () => {
    await codex({ cwd: '/elsewhere', git: { repository_url: address('git@laptop-alias:') } }, 'a')
    expect(await readable()).toEqual(['open'])
    expect(await questions()).toMatchObject([{ place: `laptop-alias/ada${tests}/secret` }])
  })

  it.each([true, false])('follows the answer %s, also in later sessions', async (isPrivate) => {
    await imported(at('secret-fix'), 'a')
    const input = { question: (await questions())[0]?.id ?? '', private: isPrivate }
    if (!isPrivate) await expect(ada.call('projects.answer', input)).rejects.toMatchObject({ code: 'lifts-private' })
    await ada.call('projects.answer', { ...input, lift: !isPrivate })
    await imported(at('secret-fix/src'), 'b')
    expect([await readable(), await questions()]).toEqual([isPrivate ? ['open'] : ['a', 'b', 'open'], []])
  })

  it('cannot be asked about or answered by another account', async () => {
    await imported(at('secret-fix'), 'a')
    const { call } = ada.client((await ada.call('accounts.create', {})).did)
    expect((await call('projects.questions', {})).items).toEqual([])
    const input = { question: (await questions())[0]?.id ?? '', private: false, lift: true }
    await expect(call('projects.answer', input)).rejects.toMatchObject({ code: 'not-found' })
  })
})

describe('a recorded copy', () => {
  const hide = (conversation: ConversationId) =>
    ada.call('projects.set-private', { conversations: [conversation], private: true })
  const forkOf = (sessionId: string, title: string) => session(at('open'), title, { forkedFrom: { sessionId, messageUuid: 'x' } })
  async function continued(id: ConversationId): Promise<ConversationId> {
    return await importFile(ada, (await ada.call('agents.continue', { id, program: 'claude-code' })).path)
  }
  const copiedTurn: [string, object] = ['event_msg', { type: 'task_started', turn_id: 'external-import-turn-1' }]

  it('is private if it is a fork of a fork of a private conversation, also once that is deleted', async () => {
    const original = session(at('open'), 'a')
    const fork = forkOf(original.key, 'b')
    await importFile(ada, forkOf(fork.key, 'c').path)
    await importFile(ada, fork.path)
    const conversation = await importFile(ada, original.path)
    expect(await hide(conversation)).toMatchObject({ madePrivate: 3 })
    await ada.call('conversations.delete', { conversation })
    expect(await readable()).toEqual(['open'])
  })

  it('leaves its original readable', async () => {
    const original = session(at('open'), 'a')
    await importFile(ada, original.path)
    await hide(await importFile(ada, forkOf(original.key, 'b').path))
    expect(await readable()).toEqual(['a', 'open'])
  })

  it('is private if it is a fork in Codex', async () => {
    const id = randomUUID()
    await codex({ id, cwd: secret.folder }, 'a')
    await codex({ cwd: at('open'), forked_from_id: id }, 'b')
    expect(await readable()).toEqual(['open'])
  })

  it('is private if it continues a conversation that became private', async () => {
    const original = await imported(at('diary'), 'a')
    const conversation = await continued(original)
    expect(await readable()).toHaveLength(3)
    await ada.call('projects.update', { project: await projectOf(original), rule: 'private' })
    expect(await readable()).toEqual(['open'])
    expect(await ada.call('conversations.get', { conversation })).toMatchObject({ privateBy: 'original' })
    await ada.call('conversations.delete', { conversation: original })
    expect([await readable(), await questions()]).toMatchObject([['open'], [{ reason: 'deleted' }]])
  })

  it('is hidden with a question if Codex copied some session of a folder that has a private one', async () => {
    await codex({ cwd: at('open') }, 'copy', copiedTurn)
    expect(await readable()).toEqual(['copy', 'open'])
    await hide(await imported(at('open'), 'a'))
    expect([await readable(), await questions()]).toMatchObject([['open'], [{ reason: 'original' }]])
  })
})

describe('a snippet', () => {
  it('is private if an assistant saved it from the folder, or from a new clone', async () => {
    for (const folder of [join(secret.folder, 'src'), makeRepository(at('x'), address()), at('open')]) {
      const input = { text: 'noted', title: folder === at('open') ? 'a' : 'b' }
      await ada.call('assistant.call', { name: 'test', scopes: ['read', 'write'], folder, tool: 'save_snippet', input })
    }
    expect(await readable()).toEqual(['a', 'open'])
  })

  it('is private if it has no folder, but a private session shows that it saved it', async () => {
    const { id } = await ada.call('library.capture', { text: 'noted' })
    await withCall(secret.folder, 'mcp__vivim__save_snippet', { text: 'noted' }, JSON.stringify({ conversation: id }))
    expect(await readable()).toEqual(['open'])
  })
})

it('follows an uploaded session’s folders by their text', async () => {
  const text = readFileSync(session('/elsewhere', 'a', {}, { cwd: join(secret.folder, 'src') }).path)
  await ada.client().upload('imports.upload', { name: 'session.jsonl' }, Readable.from([text]))
  await ada.node.idle()
  expect(await readable()).toEqual(['open'])
})
