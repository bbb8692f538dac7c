import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { testFolder } from '../../../../tests/kit/cleanup.ts'
import { testScheduler } from '../../../../tests/kit/clock.ts'
import { testStore } from '../../../../tests/kit/store/store.ts'
import { watchedFolder } from './watched-folder.ts'

/** A folder of downloads whose watcher reports only what the test passes to `change`. `onCover` runs at the end of each scan. */
async function setUp(onCover: (path: string) => void = () => {}) {
  const path = testFolder()
  const store = await testStore()
  const { scheduler, advance } = testScheduler()
  let scans = 0
  let change = () => {}
  const folder = watchedFolder({
    owner: { id: store.account.id, keys: store.keys },
    folder: { path, kind: 'exports', added: 0 },
    reader: store.reader,
    write: async () => {},
    clock: store.clock,
    scheduler,
    listen(onChange) {
      change = onChange
      return {
        cover() {
          onCover(path)
          return ++scans > 0
        },
        close: () => {},
      }
    },
    version: '1',
    onReady: () => {},
    onScanned: async () => {},
    onError: (error) => expect(error).toBeUndefined(),
  })
  onTestFinished(async () => {
    await folder.close()
    await store[Symbol.asyncDispose]()
  })
  async function wait(milliseconds: number): Promise<void> {
    advance(milliseconds)
    await scheduler.idle()
  }
  folder.begin()
  return { folder, advance, wait, change, scans: () => scans }
}

it('scans a watched folder a second time when a file changes while a scan is running', async () => {
  const { advance, wait, change, scans } = await setUp()
  advance(0)
  await Promise.resolve()
  // The change's timer fires while a scan is still running.
  change()
  advance(2000)
  expect(scans()).toBe(0)
  await wait(0)
  expect(scans()).toBe(2)
})

it('finds a file that arrives between the first scan and the start of the watcher', async () => {
  const { folder, wait } = await setUp((path) => writeFileSync(join(path, 'conversations.json'), '[]'))
  await wait(0)
  expect(folder.paths()).toEqual([])
  await wait(2000)
  expect(folder.paths()).toEqual(['conversations.json'])
})

it('stops scanning an unchanged folder once its watcher has run during a whole scan', async () => {
  const { wait, scans } = await setUp()
  for (const pause of [0, 2000, 2000, 60_000]) await wait(pause)
  expect(scans()).toBe(2)
})
