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
    const threads = made.bo.shows.threads.map(({ post: { permissions: _narrowed, ...post }, replies }) => ({ post, replies }))
    expect(await socialSnapshot(bo)).toMatchObject({ threads })
  })

  it('stops the saving of a post with an exception, and of one that holds a copy', async () => {
    const maySave = async (id: string) => (await bo.call('feed.thread', { id, stored: true })).post.permissions.save
    await expect.poll(() => maySave(made.sharedCopy)).toBe(false)
    const { decisions } = await ada.call('shares.view-as', { share: made.saved.exceptCy.post, who: made.bo.did })
    expect([decisions.view.allowed, decisions.save.allowed]).toEqual([true, false])
  })

  it('answers a repeated request with the share that it made', async () => {
    expect((await ada.call('shares.create', made.parts.request)).id).toBe(made.parts.id)
  })

  it('keeps all audiences of a post when an edit repeats them', async () => {
    const { circles, people } = made.several.policy
    const { policy } = await ada.call('shares.edit', { share: made.several.id, policy: { circles, people } })
    expect(policy).toMatchObject({ circles: circles.toSorted(), people })
  })
})
