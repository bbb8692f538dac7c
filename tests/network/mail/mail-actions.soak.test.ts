/** Every social action through real relays, between three people of whom only one is online at a time. */
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { expect, it } from 'vitest'
import { forTest } from '../../kit/cleanup.ts'
import { mailNode, session, soon } from '../../kit/mail/nodes.ts'
import { mailRelay } from '../../kit/mail/relay.ts'
import { noisePicture } from '../../kit/network/public-network.ts'
import type { SocialNode } from '../../kit/nodes/social-node.ts'
import { requires } from '../../kit/requires.ts'
import { feedIds, noticesAbout } from '../../kit/social/feed.ts'

it('completes follows, circles, a 29 MB share, edits, likes, chats and revocations by mail alone', async (test) => {
  await requires(test, 'mail')
  const relays = [forTest(await mailRelay()), forTest(await mailRelay())]
  const visit = (node: SocialNode, work?: () => Promise<unknown>) => session(node, relays, work)
  const ada = forTest(await mailNode('ada', relays))
  await ada.call('profile.set', { approveFollowers: true })
  const { shortLink } = await ada.call('delivery.invite', {})
  const { id: circle } = await ada.call('circles.create', { name: 'Family' })
  await ada.stop()
  async function follower(handle: string): Promise<SocialNode> {
    const node = forTest(await mailNode(handle, relays))
    await node.call('invites.accept', { text: shortLink })
    await soon(async () => (await node.call('invites.connections', {})).items).toMatchObject([{ mailed: true }])
    await node.stop()
    return node
  }
  const [bo, cy] = [await follower('bo'), await follower('cy')]
  for (const node of [ada, bo, cy]) await visit(node)

  let [post, later, chat, message] = ['', '', '', '']
  await visit(ada, async () => {
    for (const { id } of (await ada.call('requests.list', {})).items) await ada.call('requests.accept', { id })
    for (const { did } of [bo, cy]) await ada.call('circles.invite', { circle, who: did })
  })
  for (const friend of [bo, cy])
    await visit(friend, async () => {
      expect(await friend.call('people.get', { person: ada.did })).toMatchObject({ following: 'accepted' })
      await friend.call('circles.accept', { circle })
    })

  const files = Array.from({ length: 4 }, () => noisePicture(4000))
  await visit(ada, async () => {
    const pictures = []
    for (const file of files) pictures.push(await ada.client().upload('shares.add-picture', {}, Readable.from([file])))
    post = (await ada.call('shares.create', { comment: 'Holiday', pictures, policy: { circles: [circle] } })).id
    chat = (await ada.call('chats.open', { who: bo.did })).id
    message = (await ada.call('chats.send', { chat, text: 'Helo' })).id
    await ada.call('chats.edit', { chat, message, text: 'Hello' })
  })
  await visit(bo, async () => {
    for (const [index, file] of files.entries())
      expect((await buffer((await bo.client().download('posts.file', { post, index })).bytes)).equals(file)).toBe(true)
    await bo.call('feed.like', { id: post })
    expect((await bo.call('chats.messages', { chat })).items).toMatchObject([{ text: 'Hello' }])
    await bo.call('chats.react', { chat, message, emoji: '👍' })
  })

  await visit(ada, async () => {
    expect(await noticesAbout(ada, post)).toEqual(['like'])
    expect((await ada.call('chats.messages', { chat })).items).toMatchObject([
      { reactions: [{ emoji: '👍' }], delivery: { state: 'delivered' } },
    ])
    await ada.call('shares.revoke', { share: post })
    await ada.call('circles.remove', { circle, who: cy.did })
    later = (await ada.call('shares.create', { comment: 'With the new key', policy: { circles: [circle] } })).id
  })
  await visit(bo, async () => expect(await feedIds(bo)).toEqual([later]))
  await visit(cy, async () => expect(await feedIds(cy)).toEqual([]))
  await visit(ada, () => ada.call('shares.edit', { share: later, comment: 'Edited' }))
  await visit(bo, async () => expect(await bo.call('posts.open', { post: later })).toMatchObject({ comment: 'Edited' }))
  await visit(ada, async () => expect(await ada.call('delivery.status', {})).toMatchObject({ onItsWay: 0, failed: 0 }))
  expect([ada, bo, cy].flatMap(({ errors }) => errors)).toEqual([])
})
