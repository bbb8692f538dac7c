import { appendFileSync, copyFileSync, mkdirSync, realpathSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { zstdCompressSync } from 'node:zlib'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { testFolder } from '../../../../tests/kit/cleanup.ts'
import { sized } from '../../../../tests/kit/soak.ts'
import { folderKit, session, turn } from '../../../../tests/kit/store/folders.ts'
import { jsonLines } from '../../../../tests/kit/store/importing.ts'
import { testJobs } from '../../../../tests/kit/store/jobs.ts'
import { type TestStore, testStore } from '../../../../tests/kit/store/store.ts'
import { scanFolder } from './scan.ts'
import { filePathHash, fileStateHash, putFile } from './store.ts'

let [directory, path] = ['', '']
let store: TestStore
beforeEach(async () => {
  directory = realpathSync(testFolder())
  path = join(directory, 'sessions')
  mkdirSync(path)
  store = await testStore()
})
afterEach(() => store[Symbol.asyncDispose]())

async function watch(version = '1', gate = async () => {}) {
  const kit = folderKit(store, testJobs(store, { directory, gate }).jobs, store.clock, { version })
  await kit.watching.start(store.account)
  if (kit.watching.list(store.account).length === 0) await kit.watching.add(store.account, { path, kind: 'sessions' }, true)
  kit.watching.begin()
  await kit.idle()
  return kit
}

it('reads a watched session with unknown records once more after an upgrade, and no other session', async () => {
  writeFileSync(join(path, 's1.jsonl'), session('s1', 'Known'))
  writeFileSync(join(path, 's2.jsonl'), session('s2', 'Newer') + jsonLines({ type: 'novel', text: 'words' }))
  const runs = []
  for (const version of ['1', '1', '2', '2']) {
    const { watching, imports } = await watch(version)
    runs.push((await imports()).map(({ name }) => name).join())
    await watching.close()
  }
  expect(runs).toEqual(['sessions', 'sessions', 's2.jsonl,sessions', 's2.jsonl,sessions'])
})

it('reads the sessions of earlier readers again once, and restores none that was removed', async () => {
  const names = ['kept', 'deleted', 'undone']
  for (const name of names) {
    writeFileSync(join(path, `${name}.jsonl`), session(name, name))
    await (await watch()).watching.close()
  }
  const { watching, imports } = await watch()
  await store.undo((await imports())[0].id)
  await watching.close()
  await store.call('conversations.delete', { conversation: store.idOf({ source: 'claude-code', key: 'deleted' }) })
  // Earlier releases stored a file's state alone.
  const owner = { id: store.account.id, keys: store.keyring.keysOf(store.account.id) }
  for (const one of (await scanFolder(path, 'sessions', new AbortController().signal)).files) {
    const file = filePathHash(owner, path, one.path)
    await store.writer.write([putFile(owner, path, { file, state: fileStateHash(owner, file, one.state), outcome: 'taken' })])
  }
  await (await watch()).watching.close()
  const last = await watch()
  expect((await last.imports()).map(({ repair }) => repair)).toEqual([true, undefined, undefined, undefined])
  expect((await store.call('conversations.list', {})).items).toMatchObject([{ title: 'kept' }])
  await last.watching.close()
})

it('imports a session that Codex has compressed', async () => {
  const id = '11111111-0000-4000-8000-000000000000'
  const lines = jsonLines(
    { type: 'session_meta', payload: { id } },
    { type: 'response_item', payload: { role: 'user', content: 'Old' } },
  )
  writeFileSync(join(path, `rollout-2026-11-04T09-00-00-${id}.jsonl.zst`), zstdCompressSync(lines))
  const { watching } = await watch()
  expect((await store.call('conversations.list', {})).items).toMatchObject([{ title: 'Old' }])
  expect(watching.list(store.account)).toMatchObject([{ sessions: 1 }])
  await watching.close()
})

it('gives a Codex fork that appears in a watched folder the turns of its parent', async () => {
  const [parent, fork] = ['1', '2'].map((digit) => `${digit.repeat(8)}-0000-4000-8000-000000000000`)
  const put = (payload: { id: unknown; history_base?: object; forked_from_id?: unknown }) =>
    writeFileSync(
      join(path, `rollout-2026-11-04T09-00-00-${payload.id}.jsonl`),
      jsonLines({ type: 'session_meta', payload }, { type: 'response_item', payload: { role: 'user', content: payload.id } }),
    )
  put({ id: parent })
  const { watching, idle } = await watch()
  put({ id: fork, forked_from_id: parent, history_base: { thread_id: parent, end_ordinal_exclusive: 2 } })
  await idle()
  expect((await store.call('conversations.list', {})).items.map(({ messages }) => messages).sort()).toEqual([1, 2])
  await watching.close()
})

it('counts each session of a watched database once', async () => {
  copyFileSync(join(import.meta.dirname, '../../../../tests/fixtures/sessions/opencode-upgraded.db'), join(path, 'opencode.db'))
  const { watching } = await watch()
  expect(watching.list(store.account)).toMatchObject([{ files: 1, sessions: 2 }])
  await watching.close()
})

const messages = async () => (await store.call('conversations.list', {})).items[0]?.messages ?? 0
const events = async () => (await store.reader.all('SELECT position FROM event')).length

/** Watches one session. `grow` adds a turn of two messages, and lets time pass. */
async function follow(gate?: () => Promise<void>) {
  const file = join(path, 's1.jsonl')
  writeFileSync(file, session('s1', 'Warp'))
  const kit = await watch('1', gate)
  let turns = 0
  async function grow(milliseconds: number): Promise<void> {
    appendFileSync(file, turn('s1', 2 * ++turns, 'And then?'))
    utimesSync(file, 1, store.clock.now() / 1000)
    kit.notify(file)
    await kit.run(milliseconds)
  }
  return { ...kit, grow, [Symbol.asyncDispose]: () => kit.watching.close() }
}

it('stays within four seconds of a session that changes ten times a second, with one event for each read', async () => {
  await using kit = await follow()
  const before = await events()
  for (let turns = 1; turns <= 150; turns++) {
    await kit.grow(100)
    expect(await messages()).toBeGreaterThan(2 * (turns - 40))
  }
  await kit.run(4000)
  expect(await messages()).toBe(302)
  expect((await events()) - before).toBeLessThanOrEqual(7)
  expect(await kit.imports()).toMatchObject([{ state: 'done', report: { messages: { total: 302, added: 302 } } }])
})

it('imports a turn without scanning the folder’s other files', async () => {
  const others = sized(60, 20_000)
  for (let n = 0; n < others; n++) writeFileSync(join(path, `other-${n}.jsonl`), session(`other-${n}`, 'Weft'))
  await using kit = await follow()
  const { scans } = kit.counts
  await kit.grow(1000)
  expect(await kit.imports()).toMatchObject([{ paths: ['s1.jsonl'], messages: 4 }, { name: 'sessions' }, { name: 'sessions' }])
  expect(kit.counts.scans).toBe(scans)
})

it('keeps a followed session’s earlier turns when a later read fails', async () => {
  let isBroken = false
  await using kit = await follow(async () => {
    if (isBroken) throw new Error('The disk failed.')
  })
  await kit.grow(5000)
  isBroken = true
  await kit.grow(5000)
  expect((await kit.imports()).map(({ state }) => state)).toEqual(['failed', 'done'])
  expect(await messages()).toBe(4)
})

it('adds nothing to an import that was undone', async () => {
  await using kit = await follow()
  for (const { id } of await kit.imports()) await kit.jobs.undo(store.account, id)
  await kit.grow(5000)
  expect(await kit.imports()).toMatchObject([
    { state: 'done', messages: 4 },
    { state: 'undone', messages: 2 },
  ])
})

it('restores a deleted session that keeps growing only when the user asks for that', async () => {
  await using kit = await follow()
  for (const { id } of (await store.call('conversations.list', {})).items)
    await store.call('conversations.delete', { conversation: id })
  await kit.grow(5000)
  await kit.grow(5000)
  expect(await messages()).toBe(0)
  expect(await kit.imports()).toMatchObject([{ state: 'done', report: { conversations: { deleted: 1 } } }])
  await kit.jobs.openPaths(store.account, 's1.jsonl', ['s1.jsonl'], { within: path, restoresDeleted: true })
  await kit.idle()
  expect(await messages()).toBe(6)
})

it('imports the newest sessions of a long history before the rest', async () => {
  for (let n = 0; n < 52; n++) {
    writeFileSync(join(path, `s${n}.jsonl`), session(`s${n}`, n < 32 ? 'Weft' : 'Warp'))
    utimesSync(join(path, `s${n}.jsonl`), 1, 1 + n)
  }
  const stored: (string | null)[][] = []
  const titles = async () => (await store.call('conversations.list', { limit: 100 })).items.map(({ title }) => title)
  const { watching } = await watch('1', async () => void stored.push(await titles()))
  expect(stored).toEqual([[], Array(20).fill('Warp')])
  expect(await titles()).toHaveLength(52)
  await watching.close()
})

it('lists no further imports while twelve sessions keep growing', async () => {
  const names = Array.from({ length: 12 }, (_, n) => `s${n}`)
  for (const name of names) writeFileSync(join(path, `${name}.jsonl`), session(name, 'Warp'))
  const kit = await watch()
  const listed = []
  for (let turns = 1; turns <= 4; turns++) {
    for (const name of names) {
      const file = join(path, `${name}.jsonl`)
      appendFileSync(file, turn(name, 2 * turns, 'And then?'))
      utimesSync(file, 1, store.clock.now() / 1000)
      kit.notify(file)
    }
    await kit.run(5000)
    listed.push((await kit.imports()).length)
  }
  expect(listed).toEqual([10, 14, 14, 14])
  expect((await store.call('conversations.list', {})).items.map(({ messages }) => messages)).toEqual(names.map(() => 10))
  await kit.watching.close()
})
