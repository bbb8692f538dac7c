import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { testFolder } from '../../../../tests/kit/cleanup.ts'
import { type FolderKitOptions, folderKit, session, turn } from '../../../../tests/kit/store/folders.ts'
import { testJobs } from '../../../../tests/kit/store/jobs.ts'
import { testStore } from '../../../../tests/kit/store/store.ts'

async function watchedSessions(options: FolderKitOptions = {}) {
  const directory = testFolder()
  const path = join(directory, 'projects')
  mkdirSync(path)
  const store = await testStore()
  const kit = folderKit(
    store,
    testJobs(store, { directory, ...(options.gate && { gate: options.gate }) }).jobs,
    store.clock,
    options,
  )
  await kit.watching.add(store.account, { path, kind: 'sessions' }, true)
  kit.watching.begin()
  await kit.run(0)
  return {
    ...kit,
    reported: () => kit.problems.reported(store.account.did),
    write(name: string, text: string) {
      writeFileSync(join(path, name), text)
      if (options.isCovered) kit.notify(join(path, name))
    },
    /** Returns the result, and the time that passed on the clock. */
    async catchUp() {
      const from = store.clock.monotonic()
      let isCurrent: boolean | undefined
      void kit.watching.catchUp(store.account).then((result) => {
        isCurrent = result
      })
      for (let turns = 0; turns < 5; turns++) await kit.run(0)
      await kit.until(() => isCurrent !== undefined)
      return { isCurrent, took: store.clock.monotonic() - from }
    },
    messages: async () => (await store.call('conversations.list', {})).items.map(({ messages }) => messages),
    async [Symbol.asyncDispose]() {
      await kit.watching.close()
      await store[Symbol.asyncDispose]()
    },
  }
}

it.each([true, false])('imports a new and then a grown session without any pause (notifications: %s)', async (isCovered) => {
  await using folder = await watchedSessions({ isCovered })
  folder.write('s1.jsonl', session('s1', 'Warp the loom'))
  expect([await folder.catchUp(), await folder.messages()]).toEqual([{ isCurrent: true, took: 0 }, [2]])
  folder.write('s1.jsonl', session('s1', 'Warp the loom') + turn('s1', 2, 'And the selvedge?'))
  expect([await folder.catchUp(), await folder.messages()]).toEqual([{ isCurrent: true, took: 0 }, [4]])
})

it('scans nothing when the notifications say that nothing has changed', async () => {
  await using folder = await watchedSessions({ isCovered: true })
  await folder.catchUp()
  const { scans } = folder.counts
  expect([(await folder.catchUp()).isCurrent, folder.counts.scans]).toEqual([true, scans])
})

it('gives up after two seconds when the import takes longer', async () => {
  const { promise, resolve } = Promise.withResolvers<void>()
  await using folder = await watchedSessions({ gate: () => promise, held: () => true })
  folder.write('s1.jsonl', session('s1', 'Warp the loom'))
  const results = [await folder.catchUp(), await folder.catchUp()]
  resolve()
  expect(results).toEqual([
    { isCurrent: false, took: 2000 },
    { isCurrent: false, took: 0 },
  ])
})

it('is not current while the disk is too full to import', async () => {
  await using folder = await watchedSessions({ free: async () => 0 })
  folder.write('s1.jsonl', session('s1', 'Warp the loom'))
  expect(await folder.catchUp()).toEqual({ isCurrent: false, took: 0 })
})

it('reports a disk with under 1 GiB free, until an import has succeeded', async () => {
  let free = 2 ** 29
  await using folder = await watchedSessions({ free: async () => free })
  folder.write('s1.jsonl', session('s1', 'Warp the loom'))
  await folder.catchUp()
  expect(await folder.reported()).toMatchObject([{ kind: 'disk-full' }])
  free = 2 ** 31
  await folder.catchUp()
  expect([await folder.reported(), await folder.messages()]).toEqual([[], [2]])
})
