/** A member's removal may be in mail that the node has yet to read. */
import { expect, it, vi } from 'vitest'
import { memberReplyMessage } from '../../node-core/social/feed/messages.ts'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { befriend, withChats } from '../kit/social/chats.ts'
import { circleOf } from '../kit/social/feed.ts'

it('sends no group message or circle reply to a member whose removal was in delayed mail', async () => {
  await using owner = withChats(await socialNode({ handle: 'owner' }))
  await using ada = withChats(await socialNode({ handle: 'ada' }))
  await using former = withChats(await socialNode({ handle: 'former' }))
  const settle = () => settled(owner, ada, former)
  await befriend(owner, ada, former)
  const circle = await circleOf(owner, 'Friends', [ada, former])
  const { id: post } = await owner.call('shares.create', { comment: 'Plans', policy: { circles: [circle] } })
  const { id: chat } = await owner.call('chats.create', { name: 'Friends', members: [ada.did, former.did] })
  await settle()
  const replies = vi.fn()
  former.delivery.on(memberReplyMessage, replies)
  await ada.call('feed.reply', { id: post, text: 'Before' })
  await ada.say(chat, 'Before')
  await former.sees(chat, 'Before')
  await settle()

  const mailbox = Promise.withResolvers<boolean>()
  ada.delivery.addTransport({
    name: 'slow',
    mailbox: true,
    collected: () => mailbox.promise,
    reaches: () => false,
    send: vi.fn(),
  })
  await ada.say(chat, 'After')
  await ada.call('feed.reply', { id: post, text: 'After' })
  await owner.call('chats.remove', { chat, who: former.did })
  await owner.call('circles.remove', { circle, who: former.did })
  await expect.poll(async () => (await ada.call('chats.get', { chat })).members).toHaveLength(1)
  await expect.poll(async () => (await ada.call('circles.get', { circle })).members).toHaveLength(2)
  mailbox.resolve(true)
  await owner.sees(chat, 'Before', 'After')
  await settle()
  expect(await former.texts(chat)).toEqual(['Before'])
  expect(replies).toHaveBeenCalledOnce()
})
