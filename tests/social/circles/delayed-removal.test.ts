/** A member's removal may be in mail that the node has yet to read. */
import { expect, it, vi } from 'vitest'
import { memberReplyMessage } from '../../../node-core/social/feed/messages.ts'
import { loopbackRelay, peerSettings } from '../../kit/nodes/peer-nodes.ts'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { befriend, withChats } from '../../kit/social/chats.ts'
import { circleOf, feedIds } from '../../kit/social/feed.ts'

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

it('sends no post to a member whose removal waits in a peer relay’s mailbox', async () => {
  await using relay = await loopbackRelay()
  const settings = { ...peerSettings, relays: [relay.address] }
  await using owner = await socialNode({ handle: 'owner', settings })
  await using ada = await socialNode({ handle: 'ada', settings })
  await using former = await socialNode({ handle: 'former', settings })
  await expect.poll(async () => (await ada.call('network.status', {})).relays).toMatchObject([{ mailbox: true }])
  const { id: circle } = await owner.call('circles.create', { name: 'Friends' })
  for (const member of [ada, former]) {
    await member.call('invites.accept', { text: (await owner.call('invites.create', { circle })).link })
    await settled(owner, ada, former)
  }
  await expect.poll(async () => (await ada.call('circles.get', { circle })).members).toHaveLength(3)
  await ada.stop()
  await owner.call('circles.remove', { circle, who: former.did })
  await settled(owner, former)

  const reading = Promise.withResolvers<boolean>()
  ada.onStart(({ delivery }) => delivery.extend({ filter: ({ direction }) => direction === 'out' || reading.promise }))
  const received: string[] = []
  former.delivery.extend({ filter: ({ direction, type }) => direction === 'out' || received.push(type) > 0 })
  await ada.start()
  const { id } = await ada.call('shares.create', { comment: 'After', policy: { circles: [circle] } })
  reading.resolve(true)
  await expect.poll(() => feedIds(owner)).toContain(id)
  await settled(owner, ada, former)
  expect(received).not.toContain('post.group')
})
