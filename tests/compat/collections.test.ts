/** Parts, edited and pinned replies, and retry keys, from every release that recorded them. See `collections-scenario.ts`. */
// This file needs a process of its own, because it sets the date.
import { globSync } from 'node:fs'
import { beforeAll, describe, expect, it } from 'vitest'
import type { SocialNode } from '../kit/nodes/social-node.ts'
import { recordedFriends } from './recorded-friends.ts'
import { socialSnapshot } from './snapshot.ts'

describe.for(globSync('*/collections', { cwd: import.meta.dirname }))('the stores of %s', (folder) => {
  const { made, start } = recordedFriends(folder)
  let ada: SocialNode
  let bo: SocialNode

  beforeAll(async () => {
    const friends = await start()
    ;({ ada, bo } = friends)
    return friends.close
  })

  it('shows the friend the same posts and replies', async () => {
    expect(await socialSnapshot(bo)).toMatchObject({ threads: made.bo.shows.threads })
  })

  it('answers a repeated request with the share that it made', async () => {
    expect((await ada.call('shares.create', made.parts.request)).id).toBe(made.parts.id)
  })

  it('keeps all audiences of a post', async () => {
    expect((await ada.call('shares.get', { share: made.several.id })).policy).toMatchObject(made.several.policy)
  })
})
