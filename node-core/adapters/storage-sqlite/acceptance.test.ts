import { expect, it } from 'vitest'
import { storageAcceptance } from '../../../tests/acceptance/storage.ts'
import { testFolder } from '../../../tests/kit/cleanup.ts'
import { openSqliteStorage } from './storage.ts'

storageAcceptance('sqlite', async (migrations) => {
  const directory = testFolder()
  return openSqliteStorage({ directory, migrations })
})

it('opens SQLite with “PRAGMA fullfsync” on, so that commits flush the drive’s cache on macOS', async () => {
  const directory = testFolder()
  await using storage = await openSqliteStorage({ directory, migrations: [{ version: 1, name: 'empty', sql: '' }] })
  expect(await storage.transaction((tx) => tx.get('PRAGMA fullfsync'))).toEqual({ fullfsync: 1 })
})
