import { expect, it } from 'vitest'
import type { Notification } from '../../../node-core/contract/api/social/notifications.ts'
import { groupNotices, pathOf } from './notice-groups.ts'

const notice = (id: string, kind: Notification['kind'], subject: string, hoursAgo = 0): Notification => {
  const from = { id, name: id, handle: id, avatar: null }
  return { id, kind, subject, from, text: '', time: (100 - hoursAgo) * 3_600_000, read: false }
}

it('groups notifications for likes of one post within a day, and never groups reply notifications', () => {
  const notices = [
    notice('a', 'like', 'one'),
    notice('b', 'reply', 'one', 1),
    notice('c', 'reply', 'one', 2),
    notice('d', 'like', 'two', 3),
    notice('e', 'like', 'one', 4),
    notice('f', 'like', 'one', 30),
  ]
  expect(groupNotices(notices).map((group) => group.map(({ id }) => id).join(''))).toEqual(['ae', 'b', 'c', 'd', 'f'])
})

it('links a reply notification to the reply’s anchor on the post’s page', () => {
  expect(pathOf({ ...notice('a', 'reply', 'post'), reply: 'answer' })).toBe('/post/post#answer')
})
