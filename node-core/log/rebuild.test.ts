import { describe, expect, it } from 'vitest'
import { testStore } from '../../tests/kit/store/store.ts'
import { openMemoryStorage } from '../adapters/storage-memory/storage.ts'
import { migrations } from '../app/migrations.ts'
import type { Projection } from './projection.ts'
import { markCurrent, outdated, rebuild } from './rebuild.ts'

const schema = {
  version: (migrations.at(-1)?.version ?? 0) + 1,
  name: 'seen',
  sql: 'CREATE TABLE seen (account INTEGER NOT NULL, position INTEGER NOT NULL) STRICT;',
}
const seenProjection = (version: number): Projection => ({
  name: 'seen',
  version,
  async apply(tx, event) {
    await tx.run('INSERT INTO seen (account, position) VALUES (?, ?)', [event.account, event.position])
  },
  async clear(tx, account) {
    await tx.run('DELETE FROM seen WHERE account = ?', [account])
  },
})

async function filled(imports = 50) {
  const store = await testStore({ storage: await openMemoryStorage({ migrations: [...migrations, schema] }) })
  for (let n = 0; n < imports; n++) await store.import([{ source: 'chatgpt', key: String(n), messages: [] }])
  const seen = async () =>
    (await store.storage.all<{ position: number }>('SELECT position FROM seen ORDER BY rowid')).map(({ position }) => position)
  const remake = (
    projection: Projection,
    signal = new AbortController().signal,
    onProgress?: (name: string, position: number) => void,
    again = false,
  ) => rebuild(store.storage, store.account.id, store.keys.sealer, projection, signal, onProgress, again)
  return { store, seen, remake, all: Array.from({ length: imports + 2 }, (_, n) => n + 1) }
}

describe('rebuilding derived tables from the log', () => {
  it('applies every event exactly once, and marks the tables as up to date', async () => {
    const { store, seen, remake, all } = await filled()
    const projection = seenProjection(1)
    expect(await outdated(store.storage, store.account.id, [projection])).toEqual([projection])
    await remake(projection)
    expect(await seen()).toEqual(all)
    expect(await outdated(store.storage, store.account.id, [projection])).toEqual([])
    await remake(projection, undefined, undefined, true)
    expect(await seen()).toEqual(all)
  })

  it('continues from the last applied event after an interruption, for both a first build and a forced rebuild', async () => {
    for (const again of [false, true]) {
      const { store, seen, remake, all } = await filled()
      const projection = seenProjection(1)
      if (again) await remake(projection)
      const stop = new AbortController()
      await expect(
        remake(projection, stop.signal, (_, position) => void (position >= 20 && stop.abort(new Error('cut off'))), again),
      ).rejects.toThrow('cut off')
      const before = await seen()
      expect(before).toEqual(all.slice(0, before.length))
      expect(before.length).toBeLessThan(all.length)
      expect(await outdated(store.storage, store.account.id, [projection])).toEqual([projection])
      const reported: number[] = []
      await remake(projection, undefined, (_, position) => reported.push(position))
      expect(await seen()).toEqual(all)
      expect(reported[0]).toBeGreaterThan(before.length)
      expect(await outdated(store.storage, store.account.id, [projection])).toEqual([])
    }
  })

  it('starts again when the tables are marked as outdated while it runs', async () => {
    const { store, seen, remake, all } = await filled(0)
    const positions: number[] = []
    await remake(seenProjection(1), undefined, (_, position) => {
      if (positions.push(position) === 1)
        void store.storage.transaction((tx) => tx.run("UPDATE projection SET version = 0 WHERE name = 'seen'"))
    })
    expect(positions).toEqual([2, 2, 2])
    expect(await seen()).toEqual(all)
  })

  it('applies every event again when the tables’ version number has increased', async () => {
    const { store, seen, remake, all } = await filled()
    await remake(seenProjection(1))
    const later = seenProjection(2)
    expect(await outdated(store.storage, store.account.id, [later])).toEqual([later])
    await remake(later)
    expect(await seen()).toEqual(all)
    await markCurrent(store.storage, 9, [later])
    expect(await outdated(store.storage, 9, [later])).toEqual([])
  })
})
