import { expect, it } from 'vitest'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { createEraser } from './eraser.ts'

/** Starts an eraser, as a node does. Each pass returns the steps that it took. */
function start({ account, reader, writer }: TestStore) {
  const steps: string[] = []
  let duringPurge = async (): Promise<unknown> => undefined
  const pass = createEraser(account.id, {
    reader,
    write: writer.write,
    eraseLeftovers: async () => void steps.push('leftovers'),
    async purge() {
      await duringPurge()
      steps.push('purge')
    },
  })
  return async (meanwhile = async (): Promise<unknown> => undefined) => {
    duringPurge = meanwhile
    steps.length = 0
    await pass()
    return [...steps]
  }
}
async function createAndDelete(store: TestStore) {
  const { id } = await store.call('notes.create', { text: 'short-lived' })
  await store.call('notes.delete', { note: id })
}

it('purges the stored data of three deleted notes in a single cleanup run, and does not purge again after a restart', async () => {
  await using store = await testStore()
  const pass = start(store)
  expect(await pass()).toEqual([])
  await store.call('notes.create', { text: 'kept' })
  expect([await pass(), await pass()]).toEqual([['leftovers'], []])
  for (let n = 0; n < 3; n++) await createAndDelete(store)
  expect([await pass(), await pass(), await start(store)()]).toEqual([['leftovers', 'purge'], [], []])
})

it('retries a failed purge of deleted data on the next cleanup run, with or without a restart in between', async () => {
  await using store = await testStore()
  const pass = start(store)
  for (const next of [() => pass, () => start(store)]) {
    await createAndDelete(store)
    await expect(pass(() => Promise.reject(new Error('disk full')))).rejects.toThrow('disk full')
    expect(await next()()).toEqual(['leftovers', 'purge'])
  }
})

it('purges deleted data again on the next cleanup run when a note is deleted during a purge', async () => {
  await using store = await testStore()
  const pass = start(store)
  await createAndDelete(store)
  await pass(() => createAndDelete(store))
  expect(await pass()).toEqual(['leftovers', 'purge'])
})
