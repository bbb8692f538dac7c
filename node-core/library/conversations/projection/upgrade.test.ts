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

it('schedules a database rebuild on upgrade when an imported conversation is in the event log but missing from the tables', async () => {
  await using store = await testStore()
  await store.import(chats.slice(0, 1))
  await store.writer.write([{ sql: 'DELETE FROM contribution', parameters: [] }])
  await migrate(store)
  expect(await store.writer.outdated(store.account.id)).toEqual(['library'])
})
