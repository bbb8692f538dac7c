import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { type TestStore, testStore } from '../../tests/kit/store/store.ts'
import { openMemoryStorage } from '../adapters/storage-memory/storage.ts'
import { chunkKeyOf, chunkKeyRange, chunkKeysMigration, chunksOfAccount, MAX_ACCOUNT } from './chunk-place.ts'
import { chunksByDigest, positionByEventId, updateDigestIndex } from './digest-index.ts'
import { logMigration } from './tables.ts'

/** Appends `count` events of one part each. */
async function tag(store: TestStore, count: number): Promise<void> {
  for (let n = 0; n < count; n++) {
    await store.writer.append(store.account.id, [
      { type: 'library.tagged', parts: [{ target: { conversation: new Uint8Array(16) }, tag: `tag ${n}`, on: true }] },
    ])
  }
}

describe('the index of event and payload hashes', () => {
  it('finds every event and payload part by its hash, whether few or hundreds were appended since the index was updated', async () => {
    const store = await testStore()
    const { account, storage } = store
    // 600 events and chunks: more than the 512 after which an append updates the index.
    for (const more of [1, 2, 600, 0, 3]) {
      await tag(store, more)
      const chunks = await storage.all<{ id: number; digest: Uint8Array }>('SELECT id, digest FROM chunk ORDER BY id')
      const events = await storage.all<{ position: number; id: Uint8Array }>('SELECT position, id FROM event ORDER BY position')
      const named = await storage.transaction(async (tx) => {
        const digests = chunks.map(({ digest }) => digest)
        const found = await chunksByDigest(tx, account.id, [...digests, new Uint8Array(32)])
        await updateDigestIndex(tx, account.id)
        const positions = []
        for (const { id } of events) positions.push(await positionByEventId(tx, account.id, id))
        return { found, positions, none: await positionByEventId(tx, account.id, new Uint8Array(32)) }
      })
      expect(named).toEqual({
        found: chunks.map(({ id }) => id),
        positions: events.map(({ position }) => position),
        none: undefined,
      })
    }
  })

  it('is fewer than 256 events behind the log after 300 events are appended', async () => {
    const store = await testStore()
    await tag(store, 300)
    const row = await store.storage.get<{ named: number; newest: number }>(
      'SELECT named, (SELECT max(position) FROM event) AS newest FROM account',
    )
    expect((row?.newest ?? 0) - (row?.named ?? 0)).toBeLessThan(256)
  })
})

describe('the database row id of an event payload part', () => {
  it('encodes an account, log position and part number, which the table’s SQL columns decode to the same three values', async () => {
    const storage = await openMemoryStorage({ migrations: [{ version: 1, name: 'log', sql: logMigration + chunkKeysMigration }] })
    const upTo = (max: number, min = 1) => fc.integer({ min, max })
    const place = fc.oneof(
      fc.tuple(upTo(2 ** 13 - 1), upTo(2 ** 30 - 1), upTo(999, 0)),
      fc.tuple(upTo(MAX_ACCOUNT, 2 ** 13), upTo(2 ** 22 - 1), upTo(999, 0)),
    )
    await fc.assert(
      fc.property(place, async ([account, position, part]) => {
        const id = chunkKeyOf(account, position, part)
        const row = await storage.transaction(async (tx) => {
          await tx.run("INSERT INTO chunk (id, digest, size) VALUES (?, x'00', 0)", [id])
          const found = await tx.get('SELECT id, account, position, part FROM chunk WHERE id = ?', [id])
          await tx.run('DELETE FROM chunk')
          return found
        })
        expect(row).toEqual({ id, account, position, part })
        for (const [least, most] of [chunkKeyRange(account, position, position), chunksOfAccount(account)]) {
          expect(id).toBeGreaterThanOrEqual(least)
          expect(id).toBeLessThanOrEqual(most)
        }
        expect(chunkKeyRange(account, position, position)[1]).toBeLessThan(chunkKeyOf(account, position, 0) + 1024)
      }),
    )
  })

  it('cannot be computed, and an error is thrown, when the account number, log position or part number is too large', () => {
    for (const [account, position, part] of [
      [MAX_ACCOUNT + 1, 1, 0],
      [2 ** 13, 2 ** 22, 0],
      [1, 2 ** 30, 0],
      [1, 1, 1024],
    ] as const)
      expect(() => chunkKeyOf(account, position, part)).toThrow(expect.objectContaining({ code: 'internal' }))
  })
})
