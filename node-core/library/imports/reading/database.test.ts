import { copyFileSync, readFileSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import Database from 'better-sqlite3'
import { expect, it } from 'vitest'
import { testFolder } from '../../../../tests/kit/cleanup.ts'
import { allowSqliteUris } from '../../../adapters/storage-sqlite/uris.ts'
import { openLocal } from './database.ts'

// SQLite reads process.env once, so this file needs a process of its own.
allowSqliteUris()

/** The files of a running program with two commits in its log, without its locks. */
function unlockedDatabase(): string {
  const folder = testFolder()
  const [own, path] = [join(folder, 'own.db'), join(folder, 'a #1 100%.db')]
  const program = new Database(own).exec(
    'PRAGMA journal_mode = wal; CREATE TABLE t (n); INSERT INTO t VALUES (1); INSERT INTO t VALUES (2)',
  )
  for (const ending of ['', '-wal', '-shm']) copyFileSync(own + ending, path + ending)
  program.close()
  return path
}

async function read(path: string, isWriting: boolean) {
  const opening = openLocal(path)
  if (isWriting) utimesSync(`${path}-wal`, 1, 1)
  const database = await opening
  const found = { rows: database.prepare('SELECT n FROM t').pluck().all(), isCopy: database.memory }
  database.close()
  return found
}

it.skipIf(process.platform === 'win32').each([
  ['idle', false],
  ['writing', true],
])('leaves the -shm file of a program that lost its lock unchanged while that program is %s', async (_, isWriting) => {
  const path = unlockedDatabase()
  const before = readFileSync(`${path}-shm`)
  expect(await read(path, isWriting)).toEqual({ rows: [1, 2], isCopy: isWriting })
  expect(readFileSync(`${path}-shm`).equals(before)).toBe(true)
})

it('leaves a half-written commit out of a copy', async () => {
  const path = unlockedDatabase()
  const log = readFileSync(`${path}-wal`)
  writeFileSync(`${path}-wal`, log.fill(7, log.length - 100))
  expect(await read(path, true)).toEqual({ rows: [1], isCopy: true })
})
