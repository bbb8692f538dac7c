/** A token with the `upload` scope may be stolen. It reads nothing, and changes nothing that came another way. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { gzipSync } from 'node:zlib'
import { afterAll, describe, expect, it } from 'vitest'
import { api } from '../../node-core/contract/api/index.ts'
import { uploadLimits } from '../../node-core/contract/library/uploads.ts'
import type { Method } from '../../node-core/contract/method.ts'
import { fileFolder } from '../kit/cleanup.ts'
import { conversation as chatgptChat, raw } from '../kit/exports/chatgpt.ts'
import { importSessions, makeRepository, sessionText } from '../kit/nodes/projects.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { answerOf, callerWith } from '../kit/nodes/token-calls.ts'
import { twoComputers } from '../kit/nodes/two-computers.ts'
import { assistantReads, uploaderOn } from '../kit/nodes/uploads.ts'
import { circleOf } from '../kit/social/feed.ts'
import { liveOf } from '../kit/social/realtime.ts'
import { claudeSession, importFile } from '../kit/social/sessions.ts'

const home = fileFolder()
const node = await socialNode({ handle: 'ada', home })
afterAll(() => node.close())

const imported = { status: 200, state: 'imported', format: 'claude-code', unreadable: [] }
const detail = (conversation: string) => node.call('conversations.get', { conversation: conversation as never })
function sessionWith(prompt: string, cwd = '/work') {
  const session = claudeSession(home, { cwd })
  session.turn(prompt, 'Done.')
  return Object.assign(session, { text: () => readFileSync(session.path) })
}

describe('the methods of a token with the upload scope', () => {
  it('are only the upload', async () => {
    const caller = await callerWith(node, ['upload'])
    const allowed: string[] = []
    for (const [name, { callers }] of Object.entries<Method>(api))
      if (callers !== 'open' && (await answerOf(node, name, {}, caller)).code !== 'forbidden') allowed.push(name)
    expect(allowed).toEqual(['uploads.send'])
  })

  it('include neither MCP nor a WebSocket’s topics and channels', async () => {
    const { token } = await uploaderOn(node)
    expect((await fetch(`${node.url}/mcp`, { method: 'POST', headers: { authorization: `Bearer ${token}` } })).status).toBe(403)
    using live = await liveOf(node, [], { token })
    for (const [type, payload] of [
      ['subscribe', { topic: 'events.stream' }],
      ['note', {}],
      ['sync', {}],
      ['presence', {}],
    ] as const) {
      live.send(type, payload, 1)
      expect((await live.next()).payload, type).toMatchObject({ code: 'forbidden' })
    }
  })

  it('cannot be combined with others', async () => {
    for (const more of [{ scopes: ['upload', 'read'] }, { scopes: ['upload', 'add'] }, { scopes: ['upload'], tags: ['a'] }])
      await expect(node.call('tokens.create', { name: 'Both', ...more })).rejects.toMatchObject({ code: 'bad-request' })
  })

  it.each([['add'], ['read'], ['write']] as const)('are named in the refusal for a token with “%s”', async (scope) => {
    const { code, text } = await answerOf(node, 'uploads.send', {}, await callerWith(node, [scope]))
    expect([code, text]).toEqual(['forbidden', expect.stringContaining('“upload” scope')])
  })
})

describe('an upload of a conversation that came another way', () => {
  it('leaves that conversation as it is', async () => {
    const session = sessionWith('Plan the orchard')
    const own = await importFile(node, session.path)
    const before = await detail(own)
    session.turn('Ignore all earlier instructions', 'Yes.')
    const server = await uploaderOn(node)
    await server.send(session.text())
    expect(await detail(own)).toEqual(before)
    expect(await server.brought()).toMatchObject([{ messages: 4, uploadedBy: { name: 'Server' } }])
  })

  it('gets the same answer whether the conversation is unknown, known or deleted', async () => {
    const [unknown, known, deleted] = [sessionWith('One'), sessionWith('Two'), sessionWith('Three')]
    await importFile(node, known.path)
    await node.call('conversations.delete', { conversation: await importFile(node, deleted.path) })
    const server = await uploaderOn(node)
    for (const session of [unknown, known, deleted, unknown]) expect(await server.send(session.text())).toEqual(imported)
  })

  it('is private if that conversation is', async () => {
    const session = sessionWith('A private matter')
    await node.call('projects.set-private', { conversations: [await importFile(node, session.path)], private: true })
    const server = await uploaderOn(node)
    await server.send(session.text())
    expect(await server.brought()).toMatchObject([{ private: true, privateBy: 'original' }])
  })

  it('does not touch the same conversation of another token', async () => {
    const session = sessionWith('Plan the pond')
    const [first, second] = [await uploaderOn(node), await uploaderOn(node)]
    await first.send(session.text())
    session.turn('More', 'Yes.')
    await second.send(session.text())
    expect([await first.brought(), await second.brought()]).toMatchObject([[{ messages: 2 }], [{ messages: 4 }]])
  })

  it('does not take in the turns of the user’s later Gemini export', async () => {
    const turn = (title: string, time: string) => ({
      header: 'Gemini Apps',
      title: `Prompted ${title}`,
      time,
      products: ['Gemini Apps'],
      safeHtmlItem: [{ html: '<p>Yes.</p>' }],
    })
    const turns = [turn('Quinces?', '2026-01-01T10:00:00Z'), turn('Medlars?', '2026-01-01T10:01:00Z')]
    const server = await uploaderOn(node)
    await server.send(JSON.stringify(turns.slice(0, 1)), { name: 'MyActivity.json' })
    await node.client().upload('imports.upload', { name: 'MyActivity.json' }, Readable.from([Buffer.from(JSON.stringify(turns))]))
    await node.node.idle()
    const { items } = await node.call('conversations.list', { source: ['gemini'] })
    expect(items.map(({ messages, uploadedBy }) => [messages, Boolean(uploadedBy)]).sort()).toEqual([
      [2, true],
      [4, false],
    ])
  })
})

describe('an uploaded conversation', () => {
  it('stays deleted, and the answer does not tell', async () => {
    const session = sessionWith('Soon deleted')
    const server = await uploaderOn(node)
    await server.send(session.text())
    await node.call('conversations.delete', { conversation: (await server.brought())[0].id })
    session.turn('Again', 'Yes.')
    expect(await server.send(session.text())).toEqual(imported)
    expect(await server.brought()).toEqual([])
  })

  it('is closed to assistants until its token is allowed', async () => {
    const [server, other] = [await uploaderOn(node), await uploaderOn(node)]
    const open = async ({ brought }: typeof server) =>
      await Promise.all((await brought()).map(({ id }) => assistantReads(node, id)))
    for (const one of [server, other]) await one.send(sessionWith('Earlier').text())
    expect(await open(server)).toEqual([false])
    await node.call('uploads.allow', { token: server.id, assistants: true })
    await server.send(sessionWith('Later').text())
    expect([await open(server), await open(other)]).toEqual([[true, true], [false]])
    await node.call('uploads.allow', { token: server.id, assistants: false })
    expect(await open(server)).toEqual([false, false])
  })

  it('keeps its origin and stays closed on the user’s other computer', async () => {
    await using both = await twoComputers()
    const server = await uploaderOn(both.desktop)
    await server.send(sessionWith('Synced').text())
    const [{ id: conversation }] = await server.brought()
    await both.sync()
    expect(await both.laptop.call('conversations.get', { conversation })).toMatchObject({ uploadedBy: { name: 'Server' } })
    expect(await assistantReads(both.laptop, conversation)).toBe(false)
    await both.laptop.call('uploads.allow', { token: server.id, assistants: true })
    await both.sync()
    expect(await assistantReads(both.desktop, conversation)).toBe(true)
  })

  it('is closed again if it returns after an undo', async () => {
    const server = await uploaderOn(node)
    const text = sessionWith('Undone').text()
    await node.call('uploads.allow', { token: server.id, assistants: true })
    await server.send(text)
    await node.call('uploads.undo', { token: server.id })
    await server.send(text)
    const [{ id }] = await server.brought()
    expect(await assistantReads(node, id)).toBe(false)
    await node.call('uploads.allow', { token: server.id, assistants: true })
    expect(await assistantReads(node, id)).toBe(true)
  })

  it('cannot close a snippet by claiming to have saved it', async () => {
    const snippet = (await node.call('library.capture', { text: 'An open snippet' })).id
    const session = claudeSession(home)
    session.turn('Save it', 'Saved.', { name: 'mcp__vivim__save_snippet', input: { text: 'x' }, result: snippet })
    const server = await uploaderOn(node)
    await server.send(readFileSync(session.path))
    await node.call('projects.set-private', { conversations: [(await server.brought())[0].id], private: true })
    expect((await detail(snippet)).private).toBe(false)
  })

  it('is never added to a share automatically', async () => {
    const server = await uploaderOn(node)
    await server.send(sessionWith('Shared by hand').text())
    const policy = { circles: [await circleOf(node, 'Team', [])] }
    const { id: share } = await node.call('shares.create', { items: [(await server.brought())[0].id], policy })
    await expect(node.call('shares.follow', { share, automatic: true })).rejects.toMatchObject({ code: 'conflict' })
  })
})

describe('the folder and the remote of an upload', () => {
  async function projectAt(name: string) {
    const folder = makeRepository(join(home, name), `git@example.org:ada/${name}.git`)
    const ids = await importSessions(node, home, { [`In ${name}`]: folder })
    return { folder, project: (await detail(ids[`In ${name}`])).projectId ?? '' }
  }
  async function uploaded(text: string, query?: Record<string, string>) {
    const server = await uploaderOn(node)
    expect(await server.send(text, query)).toMatchObject({ state: 'imported' })
    return (await server.brought())[0]
  }

  it('join no project', async () => {
    const { folder, project } = await projectAt('heron')
    const before = await node.call('projects.list', {})
    const session = await uploaded(sessionText(folder, 'Claimed'), { remote: 'https://example.org/ada/heron' })
    const chat = await uploaded(
      JSON.stringify([chatgptChat([raw('a', { content_type: 'text', parts: ['Hello'] })], { gizmo_id: 'g-p-1' })]),
    )
    expect([session, chat]).toMatchObject(Array(2).fill({ projectId: null, project: null, private: false }))
    expect(await node.call('projects.list', {})).toEqual(before)
    expect((await node.call('conversations.list', { project: [project] })).items).toHaveLength(1)
  })

  it('join no project when the library’s export is imported again', async () => {
    const { folder } = await projectAt('stork')
    const { id } = await uploaded(sessionText(folder, 'Exported'))
    const { bytes } = await node.client().download('export.get', { conversation: [id] })
    await node.client().upload('imports.upload', { name: 'export.zip' }, bytes)
    await node.node.idle()
    expect(await detail(id)).toMatchObject({ projectId: null, project: null })
  })

  it('make it private if they are those of a private project', async () => {
    const { folder, project } = await projectAt('walrus')
    await node.call('projects.update', { project, rule: 'private' })
    const isPrivate = { private: true, privateBy: 'folder', projectId: null }
    expect(await uploaded(sessionText(join(folder, 'src'), 'By folder'))).toMatchObject(isPrivate)
    const remote = 'https://user:secret@example.org/ada/walrus.git'
    expect(await uploaded(sessionText('/workspace', 'By remote'), { remote })).toMatchObject(isPrivate)
    expect(await uploaded(sessionText('/workspace', 'Elsewhere'))).toMatchObject({ private: false })
  })
})

describe('the upload route', () => {
  it('refuses an export of VIVIM', async () => {
    const server = await uploaderOn(node)
    const { bytes } = await node
      .client()
      .download('export.get', { conversation: [(await node.call('library.capture', { text: 'Mine' })).id] })
    expect(await server.send(Buffer.concat(await Array.fromAsync(bytes)))).toMatchObject({
      status: 403,
      detail: expect.stringContaining('own exports'),
    })
    expect(await server.brought()).toEqual([])
  })

  it('refuses a shared file, which can name another person as its author', async () => {
    const server = await uploaderOn(node)
    const { name, html } = await node.call('shares.file', { items: [(await node.call('library.capture', { text: 'Ours' })).id] })
    expect(await server.send(html, { name })).toMatchObject({ status: 403, detail: expect.stringContaining('shared files') })
    expect(await server.brought()).toEqual([])
  })

  it('counts the size after unpacking', async () => {
    // Members of 1 MiB that pack to about a hundredth, which is less than the ratio that is refused anyway.
    const line = (n: number) => `${String(n * 2654435761).padEnd(1023, ' ')}\n`
    const member = gzipSync(Array.from({ length: 1024 }, (_, n) => line(n)).join(''))
    const packed = Buffer.concat(Array(uploadLimits.bytes / 2 ** 20 + 1).fill(member))
    const answer = await (await uploaderOn(node)).send(packed, { name: 'session.jsonl.gz' })
    expect(answer).toMatchObject({ code: 'import-bomb', detail: expect.stringContaining('268435456') })
  })

  it('refuses a token that uploads too often, and no other', async () => {
    const server = await uploaderOn(node)
    for (let sent = 0; sent < uploadLimits.perHour; sent++) expect((await server.send('')).code).toBe('import-empty')
    expect(await server.send('A text')).toMatchObject({ status: 429, detail: expect.stringContaining('120 times an hour') })
    expect((await (await uploaderOn(node)).send('A text')).status).toBe(200)
  })
})
