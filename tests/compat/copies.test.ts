/** Copies of conversations, hosted links and kept changes, from every release that recorded them. See `copies-scenario.ts`. */
// This file needs a process of its own, because it sets the date.
import { globSync } from 'node:fs'
import { beforeAll, describe, expect, it } from 'vitest'
import type { SocialNode } from '../kit/nodes/social-node.ts'
import { answerOf } from '../kit/nodes/token-calls.ts'
import { recordedFriends } from './recorded-friends.ts'
import { socialSnapshot } from './snapshot.ts'

type Read = (name: string, input: object) => Promise<string>

describe.for(globSync('*/copies', { cwd: import.meta.dirname }))('the stores of %s', (folder) => {
  const { made, start } = recordedFriends(folder)
  let ada: SocialNode
  let bo: SocialNode

  beforeAll(async () => {
    const friends = await start()
    ;({ ada, bo } = friends)
    return friends.close
  })

  it('shows the friend the same posts and messages', async () => {
    expect(await socialSnapshot(bo)).toMatchObject(made.bo.shows)
  })

  it('keeps the change that was kept after a revocation', async () => {
    expect((await ada.call('conversations.list', {})).items.map(({ title }) => title)).toEqual(made.titles)
    expect(made.titles).toContain('A kept change')
  })

  it('finds the sources of the copies, closes those of private and deleted chats, and erases none', async () => {
    const reads = async ({ word, linkCopy, draft, share }: Record<string, string>, read: Read) =>
      (
        await Promise.all([
          read('conversations.units', { conversation: linkCopy }),
          read('chats.messages', { chat: made.chat }),
          read('shares.get', { share: draft }),
          read('shares.get', { share }),
        ])
      ).map((text) => text.includes(`${word} 0`))
    const asToken: Read = async (name, input) => (await answerOf(ada, name, input)).text
    const asOwner: Read = async (name, input) => JSON.stringify(await ada.call(name as never, input as never))
    // A message of 0.8.0 names no source. This one has too few words to find it, so it stays closed.
    expect(await reads(made.open, asToken)).toEqual([true, !folder.startsWith('0.8.0'), true, true])
    for (const copies of [made.closed, made.deleted]) {
      expect(await reads(copies, asToken), copies.word).toEqual([false, false, false, false])
      expect(await reads(copies, asOwner), copies.word).toEqual([true, true, true, true])
    }
  })

  it('erases the titles that a deleted chat left', async () => {
    await expect
      .poll(async () => (await ada.call('shares.get', { share: made.deleted.revoked })).title, { timeout: 30_000 })
      .toBeNull()
    const names = (await ada.call('imports.list', {})).items.map(({ name }) => name)
    expect(names).toContain('About medlars.json')
    expect(names).not.toContain('About quinces.json')
  })

  it('keeps a hosted link with its replies', async () => {
    const share = made.hosted.id
    expect((await ada.call('shares.get', { share })).link).toBe(made.hosted.link)
    expect((await ada.call('web-links.replies', { share })).items).toMatchObject(made.hosted.replies)
  })
})
