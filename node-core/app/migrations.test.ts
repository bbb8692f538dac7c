import Database from 'better-sqlite3'
import { expect, it } from 'vitest'
import { migrations, tableFates } from './migrations.ts'

it('declares what a restore does to each table of the schema', () => {
  const db = new Database(':memory:')
  for (const { sql } of migrations) db.exec(sql)
  const tables = db.prepare("SELECT name FROM sqlite_schema WHERE type = 'table' ORDER BY name").pluck().all()
  db.close()
  expect(Object.keys(tableFates).sort()).toEqual(tables)
})
