import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { testFolder } from '../../../../tests/kit/cleanup.ts'
import { folderKit, session } from '../../../../tests/kit/store/folders.ts'
import { jsonLines } from '../../../../tests/kit/store/importing.ts'
import { testJobs } from '../../../../tests/kit/store/jobs.ts'
import { type TestStore, testStore } from '../../../../tests/kit/store/store.ts'

let [directory, path] = ['', '']
let store: TestStore
beforeEach(async () => {
  directory = testFolder()
  path = join(directory, 'sessions')
  mkdirSync(path)
  store = await testStore()
})
afterEach(() => store[Symbol.asyncDispose]())

async function watch(version = '1') {
  const kit = folderKit(store, testJobs(store, { directory }).jobs, store.clock, { version })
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
