import 'fake-indexeddb/auto'
import { afterEach, expect, it, vi } from 'vitest'
import { openDatabase, removeDatabase } from './database.ts'

afterEach(async () => {
  vi.unstubAllGlobals()
  await removeDatabase()
})

it('aborts a running write when the browser suspends the page, keeps finished ones, and writes again afterwards', async () => {
  const page = new EventTarget()
  vi.stubGlobal('addEventListener', page.addEventListener.bind(page))
  const database = await openDatabase((length) => crypto.getRandomValues(new Uint8Array(length)))
  const put = (id: string) => database.pieces.put({ id, conversation: '', sealed: new Uint8Array() })
  await put('before')
  const interrupted = database.write(async () => {
    await put('during')
    page.dispatchEvent(Object.assign(new Event('pagehide'), { persisted: true }))
  })
  await expect(interrupted).rejects.toThrow()
  await put('later')
  expect(await database.pieces.toCollection().primaryKeys()).toEqual(['before', 'later'])
  database.close()
})
