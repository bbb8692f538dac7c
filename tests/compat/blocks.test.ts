/** A block that a release recorded without taking any post back. See `restrictions-scenario.ts`. */
// This file needs a process of its own, because it sets the date.
import { globSync } from 'node:fs'
import { expect, it } from 'vitest'
import { sentTo } from '../../node-core/social/sharing/store/recipients.ts'
import { recordedFriends } from './recorded-friends.ts'

it.for(globSync('*/restrictions', { cwd: import.meta.dirname }))(
  'applies the block of %s to earlier posts, and keeps later ones from the person for good',
  async (folder) => {
    const { made, start } = recordedFriends(folder)
    const { ada, close } = await start()
    const isSent = async (share: string) => (await sentTo(ada.context.records(ada.did), share)).has(made.cy.did)
    try {
      await expect.poll(() => isSent(made.hidden.id), { timeout: 10_000 }).toBe(false)
      await ada.call('people.unblock', { who: made.cy.did })
      await expect.poll(() => isSent(made.hidden.id), { timeout: 10_000 }).toBe(true)
      const { decisions } = await ada.call('shares.view-as', { share: made.duringBlock, who: made.cy.did })
      expect(decisions.view.reason).toBe('excluded')
    } finally {
      await close()
    }
  },
)
