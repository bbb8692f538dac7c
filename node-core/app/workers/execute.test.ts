import { expect, it } from 'vitest'
import { openMemoryStorage } from '../../adapters/storage-memory/storage.ts'
import { createExecutor } from './execute.ts'

it('rolls back only the failing SQL call when three concurrent calls are batched, and applies the other two', async () => {
  const sql = 'CREATE TABLE counter (n INTEGER) STRICT; INSERT INTO counter VALUES (0)'
  await using storage = await openMemoryStorage({ migrations: [{ version: 1, name: 'counter', sql }] })
  const execute = createExecutor(storage)
  const increment = { sql: 'UPDATE counter SET n = n + 1 RETURNING n', parameters: [] }
  const missing = { sql: 'DELETE FROM counter WHERE n < 0', parameters: [], required: true }
  expect(await Promise.allSettled([execute([increment]), execute([increment, missing]), execute([increment])])).toMatchObject([
    { value: [{ rows: [{ n: 1 }] }] },
    { reason: { code: 'conflict' } },
    { value: [{ rows: [{ n: 2 }] }] },
  ])
})
