/** The copies of posts that a release saved without recording their circle. See `restrictions-scenario.ts`. */
// This file needs a process of its own, because it sets the date.
import { globSync } from 'node:fs'
import { expect, it } from 'vitest'
import { recordedFriends } from './recorded-friends.ts'

it.for(globSync('*/restrictions', { cwd: import.meta.dirname }))(
  'keeps the saved copies of %s within their audience',
  async (folder) => {
    const { made, start } = recordedFriends(folder)
    const { bo, close } = await start()
    async function accepted(name: string): Promise<string[]> {
      const policies = { author: { people: [made.ada.did] }, circle: { circles: [made.circle] }, public: { public: true } }
      const names: string[] = []
      for (const [audience, policy] of Object.entries(policies))
        await bo.call('shares.create', { items: [made.saved[name].copy], policy }).then(
          () => names.push(audience),
          (error) => expect(error.code).toBe('saved-copy'),
        )
      return names
    }
    try {
      expect(await accepted('circle')).toEqual(['author', 'circle'])
      expect(await accepted('gone')).toEqual(['author'])
      expect(await accepted('direct')).toEqual(['author'])
      expect(await accepted('public')).toEqual(['author', 'circle', 'public'])
    } finally {
      await close()
    }
  },
)
