import { expect, it } from 'vitest'
import { type TestStore, testStore } from '../../../../tests/kit/store/store.ts'
import type { Conversation } from '../../../contract/content.ts'
import { clearAccount } from '../../search/projection.ts'
import { libraryUpgradeMigration } from './upgrade.ts'

const chats = Array.from(
  { length: 60 },
  (_, n): Conversation => ({
    source: 'chatgpt',
    key: `c${n}`,
    title: 'Fern',
    messages: [{ id: 'm', parent: null, role: 'user', parts: [{ type: 'text', text: 'fern' }] }],
  }),
)
const migrate = (store: TestStore): Promise<void> =>
  store.writer.write(
    libraryUpgradeMigration
      .split(';')
      .slice(1, -1)
      .map((sql) => ({ sql, parameters: [] })),
  )

it('returns no duplicate search results while the search index is being rebuilt in batches after an upgrade', async () => {
  await using store = await testStore()
  const total = async () => (await store.call('search.find', { q: 'fern' })).total
  await store.import(chats)
  await store.call('notes.create', { text: 'fern' })
  await migrate(store)
  expect(await store.writer.outdated(store.account.id)).toEqual([])
  const totals: number[] = []
  while (await store.writer.reindexSearch(store.account.id)) totals.push(await total())
  expect(totals).toEqual([121, 121])

  await store.storage.transaction((tx) => clearAccount(tx, store.account.id))
  await migrate(store)
  while (await store.writer.reindexSearch(store.account.id)) totals.push(await total())
  expect(totals.slice(2)).toEqual([100, 121])
})

it('sorts by the last message after an upgrade, and keeps the imported date', async () => {
  await using store = await testStore()
  const dated = (key: string, time: number, updated: number): Conversation => ({
    source: 'chatgpt',
    key,
    title: key,
    updated,
    messages: [{ id: 'm', parent: null, role: 'user', time, parts: [{ type: 'text', text: 'fern' }] }],
  })
  await store.import([dated('renamed', 1000, 9000), dated('later', 2000, 2000)])
  const listed = async () => (await store.call('conversations.list', {})).items
  const expected = [
    { title: 'later', updated: 2000 },
    { title: 'renamed', updated: 9000, lastMessage: 1000 },
  ]
  expect(await listed()).toMatchObject(expected)

  await store.writer.write([{ sql: 'UPDATE conversation SET updated = 9000 WHERE updated = 1000', parameters: [] }])
  await migrate(store)
  while (await store.writer.reindexSearch(store.account.id));
  expect(await listed()).toMatchObject(expected)
})

it('schedules a database rebuild on upgrade when an imported conversation is in the event log but missing from the tables', async () => {
  await using store = await testStore()
  await store.import(chats.slice(0, 1))
  await store.writer.write([{ sql: 'DELETE FROM contribution', parameters: [] }])
  await migrate(store)
  expect(await store.writer.outdated(store.account.id)).toEqual(['library'])
})
