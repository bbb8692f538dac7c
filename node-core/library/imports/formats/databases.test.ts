import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { zstdCompressSync } from 'node:zlib'
import Database from 'better-sqlite3'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { testFolder } from '../../../../tests/kit/cleanup.ts'
import { sourceOf } from '../../../../tests/kit/exports/exports.ts'
import { folderKit } from '../../../../tests/kit/store/folders.ts'
import { importInto, shownTurns } from '../../../../tests/kit/store/importing.ts'
import { testJobs } from '../../../../tests/kit/store/jobs.ts'
import { type TestStore, testStore } from '../../../../tests/kit/store/store.ts'
import { watchedPrograms } from '../../../contract/api/library/watching.ts'
import { openSnapshot } from '../reading/database.ts'
import { exportFile, memoryFile } from '../reading/export-file.ts'
import { type KnownFolders, suggestFolders } from '../watching/suggestions.ts'

const fixture = join(import.meta.dirname, '../../../../tests/fixtures/agents/opencode.db')
let folder: string
let store: TestStore
let data: string
let path: string
let program: Database.Database | undefined
beforeEach(async () => {
  folder = testFolder()
  data = join(folder, 'data')
  mkdirSync(data)
  path = join(data, 'opencode.db')
  store = await testStore()
})
afterEach(async () => {
  program?.close()
  await store[Symbol.asyncDispose]()
})

function runOpencode(journal = 'wal') {
  copyFileSync(fixture, path)
  program = new Database(path)
  program.pragma(`journal_mode = ${journal}`)
  return program
}
const addPrompt = (n: number, session = 'ses_bca23028') =>
  program?.exec(`INSERT INTO message VALUES ('m${n}', '${session}', 1788858920000 + ${n}, 0, '{"role":"user"}');
    INSERT INTO part VALUES ('p${n}', 'm${n}', '${session}', 0, 0, '{"type":"text","text":"more"}')`)

it('imports committed rows but not uncommitted ones from an SQLite database that another program is writing', async () => {
  const database = runOpencode()
  addPrompt(1)
  database.exec('BEGIN')
  addPrompt(2)
  const { report } = await importInto(store, data)
  expect(report).toMatchObject({ messages: { total: 3 }, warnings: [], conversations: { unreadable: [] } })
})

it('never reads a database’s -shm file, which Windows locks', async () => {
  runOpencode()
  addPrompt(1)
  const { name, files } = sourceOf({ 'opencode.db': readFileSync(path), 'opencode.db-wal': readFileSync(`${path}-wal`) })
  const locked = exportFile('opencode.db-shm', 32_768, () => expect.unreachable())
  const { report } = await importInto(store, { name, files: [...files, { ...locked, local: `${path}-shm` }] })
  expect(report).toMatchObject({ messages: { total: 3 }, warnings: [] })
})

it.each(['wal', 'delete'])(
  'reads a consistent snapshot of an SQLite database in journal mode %s without blocking another program’s writes',
  async (journal) => {
    runOpencode(journal)
    using snapshot = await openSnapshot({ ...memoryFile('opencode.db', 'x'), local: path })
    addPrompt(1)
    expect(snapshot.all('SELECT id FROM message')).toHaveLength(2)
  },
)

it('imports changes from an uploaded SQLite database’s -wal file, and warns when the upload lacks the -wal file', async () => {
  runOpencode()
  addPrompt(1)
  const alone = await importInto(store, sourceOf({ 'opencode.db': readFileSync(path) }))
  expect(alone.report).toMatchObject({ messages: { total: 2 }, warnings: [{ code: 'database-copy' }] })
  const both = await importInto(
    store,
    sourceOf({ 'opencode.db': readFileSync(path), 'opencode.db-wal': readFileSync(`${path}-wal`) }),
  )
  expect(both.report).toMatchObject({ messages: { total: 3, added: 1 }, warnings: [] })
})

it('fails an import with “database-locked” when another program holds an exclusive lock on the SQLite file', async () => {
  runOpencode('delete').exec('BEGIN EXCLUSIVE')
  await expect(importInto(store, path)).rejects.toMatchObject({ code: 'database-locked', fault: { ref: 'opencode.db' } })
}, 20_000)

it.each([
  ['opencode.db', readFileSync(fixture).subarray(0, 1500)],
  ['renamed.sqlite', readFileSync(fixture).fill(0xff, 100, 512)],
  ['state.vscdb', Buffer.alloc(4096, 7)],
])('fails an import with “database-damaged” for the corrupt SQLite file %s', async (name, bytes) => {
  writeFileSync(join(data, name), bytes)
  await expect(importInto(store, join(data, name))).rejects.toMatchObject({
    fault: { ref: name, reason: { code: 'database-damaged' } },
  })
})

it('fails an import with “import-unknown-format” when an SQLite database has a view in place of an expected table', async () => {
  runOpencode('delete').exec(`DROP TABLE session; CREATE VIEW session AS SELECT 'ses_bca23028' AS id`)
  await expect(importInto(store, path)).rejects.toMatchObject({ code: 'import-unknown-format' })
})

it('merges a child session into its parent when importing an opencode database, and lists invalid JSON as unreadable', async () => {
  runOpencode().exec(`INSERT INTO session (id, parent_id) VALUES ('child', 'ses_bca23028');
    INSERT INTO part VALUES ('broken', 'msg_1', '', 0, 0, '{')`)
  addPrompt(1, 'child')
  const { report, conversations } = await importInto(store, path)
  expect(report).toMatchObject({
    conversations: { imported: 1, unreadable: [{ ref: 'opencode.db broken' }] },
    messages: { total: 3 },
  })
  expect(shownTurns(conversations[0])).toHaveLength(2)
})

it('imports a session from Goose’s SQLite database with its prompt, tool call and tool result', async () => {
  program = new Database(join(data, 'sessions.db')).exec(`
    CREATE TABLE sessions (id, name, working_dir, created_at, updated_at);
    CREATE TABLE messages (id INTEGER PRIMARY KEY, session_id, role, content_json, created_timestamp, metadata_json);
    INSERT INTO sessions VALUES ('20260908_1', 'CLI Session', '/a', '2026-09-08 09:00:00', '2026-09-08 09:01:00');
    INSERT INTO messages VALUES
      (1, '20260908_1', 'user', '[{"type":"text","text":"List it"}]', 1788858000, NULL),
      (2, '20260908_1', 'assistant', '[{"type":"toolRequest","toolCall":{"value":{"name":"shell","arguments":{}}}}]', 1788858001, NULL),
      (3, '20260908_1', 'user', '[{"type":"toolResponse","toolResult":{"value":{"content":[{"text":"a.txt"}]}}}]', 1788858001, NULL),
      (4, '20260908_1', 'user', '[{"type":"text","text":"A summary"}]', 1788858002, '{"userVisible":false}')`)
  const [session] = (await importInto(store, data)).conversations
  expect(session).toMatchObject({ source: 'goose', title: 'List it', created: Date.UTC(2026, 8, 8, 9) })
  expect(session?.messages).toMatchObject([
    { role: 'user' },
    { parts: [{ name: 'shell' }] },
    { role: 'tool', parts: [{ text: 'a.txt' }] },
    { role: 'system' },
  ])
})

it('imports Zed editor chats stored as JSON or zstd, and lists a chat with corrupt data as unreadable', async () => {
  program = new Database(join(data, 'threads.db')).exec('CREATE TABLE threads (id, summary, updated_at, data_type, data)')
  const insert = program.prepare("INSERT INTO threads VALUES (?, 'Beds', '2026-09-08T09:00:00Z', ?, ?)")
  const messages = [
    { User: { content: [{ Text: 'a' }] } },
    'Resume',
    { Agent: { content: [{ Text: 'b' }], tool_results: { 1: { content: { Text: 'c' } } } } },
  ]
  insert.run('new', 'zstd', zstdCompressSync(JSON.stringify({ messages })))
  insert.run('old', 'json', JSON.stringify({ messages: [{ role: 'user', segments: [{ type: 'text', text: 'd' }] }] }))
  insert.run('broken', 'zstd', Buffer.from('not zstd'))
  const { conversations, report } = await importInto(store, data)
  expect(conversations.map(shownTurns)).toEqual([['user: a', 'assistant: b | c'], ['user: d']])
  expect(report.conversations.unreadable).toMatchObject([{ ref: 'threads.db broken' }])
})

it('imports a watched SQLite database again when only its write-ahead log has changed', async () => {
  runOpencode()
  const missing = Object.fromEntries(watchedPrograms.map((name) => [name, [join(folder, name)]])) as unknown as KnownFolders
  const suggested = await suggestFolders({ ...missing, opencode: [join(folder, 'other'), data] }, new Set())
  expect(suggested).toMatchObject([{ program: 'opencode', path: data, kind: 'sessions', files: 1 }])
  const { watching, idle, imports } = folderKit(store, testJobs(store, { directory: folder }).jobs, store.clock, {})
  await watching.add(store.account, { path: data, kind: 'sessions' }, true)
  watching.begin()
  await idle()
  addPrompt(1)
  await idle()
  await idle()
  expect(await imports()).toHaveLength(2)
  expect((await store.call('conversations.list', {})).items).toMatchObject([{ title: 'Irrigation timer', messages: 3 }])
  await watching.close()
})
