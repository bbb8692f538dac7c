/** The behaviour required of every presence store. Each test uses its own scopes, so adapters may share a server. */
import { describe, expect, it } from 'vitest'
import type { PresenceStore } from '../../node-core/ports/presence.ts'

const LONG_MS = 60_000

export function presenceSuite(name: string, open: () => Promise<PresenceStore>): void {
  describe(`presence store ${name}`, () => {
    it('stores values separately per scope and key, and returns them unchanged', async () => {
      const store = await open()
      const entry = { counter: 0, value: { circles: [], name: 'é\n"', lastSeen: null } }
      await store.put('a', 'b/c', entry, LONG_MS)
      await store.put('a/b', 'c', { counter: 1, value: 'other' }, LONG_MS)
      expect(await store.get('a', 'b/c')).toEqual(entry)
      expect(await store.get('a', 'c')).toBeUndefined()
      expect(await store.list('a')).toEqual(new Map([['b/c', entry]]))
      expect(await store.list('empty')).toEqual(new Map())
    })

    it('accepts an update only with a higher counter, up to the largest safe integer', async () => {
      const store = await open()
      const top = Number.MAX_SAFE_INTEGER
      const stored = []
      for (const counter of [9, 10, 10, 2, top - 1, top])
        stored.push(await store.put('order', 'k', { counter, value: 0 }, LONG_MS))
      expect(stored).toEqual([true, true, false, false, true, true])
      expect((await store.get('order', 'k'))?.counter).toBe(top)
    })

    it('accepts exactly one of four concurrent updates with the same counter', async () => {
      const store = await open()
      const won = await Promise.all([0, 1, 2, 3].map((value) => store.put('race', 'k', { counter: 1, value }, LONG_MS)))
      expect(won.filter(Boolean)).toHaveLength(1)
      expect((await store.get('race', 'k'))?.value).toBe(won.indexOf(true))
    })

    it('drops only the expired entry, and then accepts a lower counter for its key', async () => {
      const store = await open()
      await store.put('expiry', 'long', { counter: 1, value: 0 }, LONG_MS)
      await store.put('expiry', 'short', { counter: 5, value: 0 }, 30)
      await expect.poll(() => store.get('expiry', 'short')).toBeUndefined()
      expect([...(await store.list('expiry')).keys()]).toEqual(['long'])
      expect(await store.put('expiry', 'short', { counter: 1, value: 0 }, LONG_MS)).toBe(true)
    })
  })
}
