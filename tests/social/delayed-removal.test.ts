/** A backlog of mail waits for the app's requests, and a member's removal may be in it. */
import { afterEach, expect, it, vi } from 'vitest'
import { memberReplyMessage } from '../../node-core/social/feed/messages.ts'
import { foreground } from '../../node-core/util/foreground.ts'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { befriend, withChats } from '../kit/social/chats.ts'
import { circleOf } from '../kit/social/feed.ts'

afterEach(() => void vi.restoreAllMocks())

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

  vi.spyOn(foreground, 'hasBacklog').mockReturnValue(true)
  vi.spyOn(foreground, 'makeUpDelay')
    .mockImplementationOnce(() => owner.call('chats.remove', { chat, who: former.did }).then(settle))
    .mockImplementationOnce(() => owner.call('circles.remove', { circle, who: former.did }).then(settle))
  await ada.say(chat, 'After')
  await ada.call('feed.reply', { id: post, text: 'After' })
  await owner.sees(chat, 'Before', 'After')
  await settle()
  expect(await former.texts(chat)).toEqual(['Before'])
  expect(replies).toHaveBeenCalledOnce()
})
