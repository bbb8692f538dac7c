/** The database after an import of each format. `planted-words.test.ts` searches all files of the built program. */
import { expect, it } from 'vitest'
import { makeExport } from '../kit/exports/exports.ts'
import { needlesOf } from '../kit/exports/needles.ts'
import { exportFormats, wordsOf } from '../kit/exports/written-exports.ts'
import { dumpShown } from '../kit/store/library-dump.ts'
import { testStore } from '../kit/store/store.ts'

it.each(Object.keys(exportFormats))('stores no word of a %s export unencrypted', async (format) => {
  const { source } = await makeExport(format, { seed: 900, conversations: 4 })
  const words = await wordsOf(source.files)
  const needles = needlesOf(words)
  await using store = await testStore()
  await store.run(source)

  const cells: unknown[] = []
  for (const { name } of await store.reader.all("SELECT name FROM sqlite_master WHERE type = 'table'"))
    cells.push(...(await store.reader.all(`SELECT * FROM "${name}"`)).flatMap(Object.values))
  expect(cells.flatMap((cell) => needles.search(cell instanceof Uint8Array ? cell : Buffer.from(String(cell))))).toEqual([])
  // Control: the same search finds words in what the owner reads.
  expect(needles.search(Buffer.from(JSON.stringify((await dumpShown(store)).shown))).length).toBeGreaterThan(10)
})
