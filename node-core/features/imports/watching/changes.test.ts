import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { leaveOut } from '../../../../tests/kit/requires.ts'
import { temporaryFolder } from '../../../../tests/kit/store/sqlite.ts'
import { type ChangeWatcher, changeWatcherFactory } from './changes.ts'

let folder: ReturnType<typeof temporaryFolder>
let changes: ChangeWatcher | undefined
beforeEach(() => {
  folder = temporaryFolder()
})
afterEach(() => {
  changes?.close()
  folder.remove()
})

it('calls the change listener when a file in a watched folder is created or appended to', async () => {
  const inside = join(folder.path, 'inside')
  mkdirSync(inside)
  let received = (): void => {}
  const next = () =>
    new Promise<void>((resolve) => {
      received = resolve
    })
  changes = changeWatcherFactory(false)(() => received())
  expect(changes.cover([folder.path, inside])).toBe(true)
  let change = next()
  writeFileSync(join(inside, 's.jsonl'), '1')
  await change
  change = next()
  writeFileSync(join(inside, 's.jsonl'), '2', { flag: 'a' })
  await change
  change = next()
  writeFileSync(join(folder.path, 'new.zip'), '3')
  await change
})

it('keeps watching a folder that was deleted and recreated between two scans', async (test) => {
  if (process.platform !== 'linux') leaveOut(test, 'folders are listened at one by one on Linux alone')
  let received = 0
  changes = changeWatcherFactory(false)(() => received++)
  changes.cover([folder.path])
  rmSync(folder.path, { recursive: true })
  mkdirSync(folder.path)
  await expect.poll(() => received).toBeGreaterThan(0)
  expect(changes.cover([folder.path])).toBe(true)
  received = 0
  writeFileSync(join(folder.path, 'new.zip'), '1')
  await expect.poll(() => received).toBeGreaterThan(0)
})

it('returns false instead of throwing when asked to watch a folder that does not exist', () => {
  changes = changeWatcherFactory(false)(() => {})
  rmSync(folder.path, { recursive: true })
  expect(changes.cover([folder.path])).toBe(false)
  expect(changes.cover([])).toBe(true)
})
