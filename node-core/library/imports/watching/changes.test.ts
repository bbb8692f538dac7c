import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { testFolder } from '../../../../tests/kit/cleanup.ts'
import { leaveOut } from '../../../../tests/kit/requires.ts'
import { type ChangeWatcher, changeWatcherFactory } from './changes.ts'

let folder: string
let changes: ChangeWatcher | undefined
beforeEach(() => {
  folder = testFolder()
})
afterEach(() => {
  changes?.close()
})

it('calls the change listener when a file in a watched folder is created or appended to', async () => {
  const inside = join(folder, 'inside')
  mkdirSync(inside)
  let received = (): void => {}
  const next = () =>
    new Promise<void>((resolve) => {
      received = resolve
    })
  changes = changeWatcherFactory(false)(() => received())
  expect(changes.cover([folder, inside])).toBe(true)
  let change = next()
  writeFileSync(join(inside, 's.jsonl'), '1')
  await change
  change = next()
  writeFileSync(join(inside, 's.jsonl'), '2', { flag: 'a' })
  await change
  change = next()
  writeFileSync(join(folder, 'new.zip'), '3')
  await change
})

it('still calls the change listener for new files after a watched folder is deleted and recreated', async (test) => {
  if (process.platform !== 'linux') leaveOut(test, 'folders are listened at one by one on Linux alone')
  let received = 0
  changes = changeWatcherFactory(false)(() => received++)
  changes.cover([folder])
  rmSync(folder, { recursive: true })
  mkdirSync(folder)
  await expect.poll(() => received).toBeGreaterThan(0)
  expect(changes.cover([folder])).toBe(true)
  received = 0
  writeFileSync(join(folder, 'new.zip'), '1')
  await expect.poll(() => received).toBeGreaterThan(0)
})

it('returns false instead of throwing when asked to watch a folder that does not exist', () => {
  changes = changeWatcherFactory(false)(() => {})
  rmSync(folder, { recursive: true })
  expect(changes.cover([folder])).toBe(false)
  expect(changes.cover([])).toBe(true)
})
