import { open, rm, truncate, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { beforeEach, expect, it } from 'vitest'
import { testFolder } from '../../../tests/kit/cleanup.ts'
import { examineStore } from './examine.ts'
import { openSqliteStorage } from './storage.ts'

let folder: string
let file: string
beforeEach(async () => {
  folder = testFolder()
  file = join(folder, 'store.db')
  await using storage = await openSqliteStorage({
    directory: folder,
    migrations: [{ version: 1, name: 'rows', sql: 'CREATE TABLE row (id INTEGER PRIMARY KEY, text TEXT) STRICT' }],
  })
  await storage.transaction(async (tx) => {
    for (let n = 0; n < 500; n++) await tx.run('INSERT INTO row (id, text) VALUES (?, ?)', [n, 'words '.repeat(50)])
  })
})

const overwrite = async (at: number, bytes: Uint8Array) => {
  const handle = await open(file, 'r+')
  await handle.write(bytes, 0, bytes.length, at)
  await handle.close()
}

it.each<[string, () => Promise<unknown>, RegExp | undefined]>([
  ['no damage in an intact file', async () => {}, undefined],
  ['a missing file', () => rm(file), /^is missing/],
  ['an empty file', () => truncate(file, 0), /^is empty/],
  ['a file truncated to a few bytes', () => truncate(file, 50), /^is truncated: 50 bytes found\.$/],
  ['a file truncated midway', () => truncate(file, 50_000), /^is truncated: 50000 bytes found, \d+ expected\.$/],
  ['a zeroed header', () => overwrite(0, Buffer.alloc(200)), /^begins with zeros/],
  ['a file that is not SQLite', () => writeFile(file, 'a letter to a friend '.repeat(5000)), /^has no SQLite header/],
  ['another program’s application id', () => overwrite(68, Buffer.from([1, 2, 3, 4])), /another program/],
  ['a broken first page', () => overwrite(100, Buffer.alloc(4000, 0xa5)), /schema cannot be read/],
  ['a broken later page', () => overwrite(5 * 8192, Buffer.alloc(8192, 0xa5)), /damaged pages/],
])('lists a database file’s damage, or nothing when the file is intact (expected finding: %s)', async (_what, damage, output) => {
  await damage()
  const { file: named, damages } = await examineStore(folder)
  expect(named).toBe(file)
  if (output) expect(damages.join('\n')).toMatch(output)
  else expect(damages).toEqual([])
  for (const one of damages) expect(one).not.toContain('words')
})
