/** What two friends do, checked in both directions. */
import { randomBytes } from 'node:crypto'
import { expect, vi } from 'vitest'
import type { SocialNode } from '../nodes/social-node.ts'

export type Friend = Pick<SocialNode, 'call' | 'did'>
const feedOf = async ({ call }: Friend): Promise<string[]> => (await call('feed.list', {})).items.map(({ id }) => id)
export const chatTextsOf = async ({ call }: Friend): Promise<string[]> =>
  (await call('chats.messages', {})).items.map(({ text }) => text)

export async function writeTo(from: Friend, to: Friend, text: string): Promise<void> {
  await from.call('chats.send', { chat: (await from.call('chats.open', { who: to.did })).id, text })
}

export async function befriend(inviter: Friend, guest: Friend): Promise<void> {
  await guest.call('people.follow', { who: (await inviter.call('invites.create', {})).link })
  for (const [one, other] of [
    [guest, inviter],
    [inviter, guest],
  ] as const)
    await vi.waitUntil(
      async () => JSON.stringify(await one.call('people.list', { relation: 'followers' })).includes(other.did),
      30_000,
    )
}

export async function shareChatAndRevoke(one: Friend, other: Friend): Promise<void> {
  for (const [author, reader] of [
    [one, other],
    [other, one],
  ] as const) {
    // Too large for one message, so the reader has to ask the author's node for it.
    const texts = Array.from({ length: 8 }, () =>
      [...randomBytes(55_000)]
        .map((byte) => 'abcdefghijklm   '[byte % 16])
        .join('')
        .trim(),
    )
    const items = []
    for (const text of texts) items.push((await author.call('library.capture', { text })).id)
    const { id } = await author.call('shares.create', { items, policy: { people: [reader.did] } })
    await expect.poll(() => feedOf(reader)).toContain(id)
    const opened = JSON.stringify(await reader.call('posts.open', { post: id }))
    expect(texts.some((text) => opened.includes(text))).toBe(true)
    await writeTo(author, reader, `About ${id}`)
    await expect.poll(() => chatTextsOf(reader)).toContain(`About ${id}`)
    await author.call('shares.revoke', { share: id })
    await expect.poll(() => feedOf(reader)).not.toContain(id)
  }
}
