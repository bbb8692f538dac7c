import 'fake-indexeddb/auto'
import { afterEach, expect, it, vi } from 'vitest'
import { openDatabase, removeDatabase } from './database.ts'

afterEach(async () => {
  vi.unstubAllGlobals()
  vi.restoreAllMocks()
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

it('reports the browser’s own error when a lost connection cannot be opened again', async () => {
  const opening = vi.spyOn(indexedDB, 'open')
  const failures: string[] = []
  const database = await openDatabase(
    (length) => crypto.getRandomValues(new Uint8Array(length)),
    (error) => failures.push(String(error)),
  )
  const connection: IDBDatabase = opening.mock.results[0]?.value.result
  opening.mockImplementation(() => {
    throw new DOMException('Connection to Indexed Database server lost.', 'UnknownError')
  })
  connection.close()
  await expect(database.pieces.count()).rejects.toThrow()
  expect(failures).toContainEqual(expect.stringContaining('Indexed Database server lost'))
  database.close()
})
