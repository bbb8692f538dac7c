import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { testFolder } from '../../../../tests/kit/cleanup.ts'
import { testScheduler } from '../../../../tests/kit/clock.ts'
import { testStore } from '../../../../tests/kit/store/store.ts'
import { watchedFolder } from './watched-folder.ts'

it('scans a watched folder a second time when a file changes while a scan is running', async () => {
  const place = testFolder()
  const path = join(place, 'downloads')
  mkdirSync(path)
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
      return { cover: () => ++scans > 0, close: () => {} }
    },
    onReady: () => {},
    onScanned: async () => {},
    onError: (error) => expect(error).toBeUndefined(),
  })
  folder.begin()
  advance(0)
  await Promise.resolve()
  // The change's timer fires while a scan is still running.
  change()
  advance(2000)
  expect(scans).toBe(0)
  await scheduler.idle()
  expect(scans).toBe(2)
  await folder.close()
  await store[Symbol.asyncDispose]()
})
