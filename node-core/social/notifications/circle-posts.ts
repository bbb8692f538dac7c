/** A circle's unread posts share one notification: that of the latest, which lists the others. Pure. */
import { MAX_NOTIFIED_POSTS } from '../../contract/api/social/notifications.ts'
import type { Notice, StoredNotice } from './types.ts'

export const postsGroup = (circle: string): string => `posts ${circle}`
export const circleOfPost = ({ kind, circle }: Notice): string | undefined => (kind === 'share' ? circle?.id : undefined)

/** Latest first. */
export const postsIn = ({ subject = '', from, earlier = [] }: StoredNotice): NonNullable<StoredNotice['earlier']> => [
  { subject, from },
  ...earlier,
]

export const earlierThan = ({ subject }: Notice, unread: StoredNotice): NonNullable<StoredNotice['earlier']> =>
  postsIn(unread)
    .filter((post) => post.subject !== subject)
    .slice(0, MAX_NOTIFIED_POSTS - 1)

/** Undefined if no post is left. Only the latest post's excerpt is kept, and it goes with that post. */
export function withoutPosts(notice: StoredNotice, gone: ReadonlySet<string>): StoredNotice | undefined {
  if (!notice.earlier) return gone.has(notice.subject ?? '') ? undefined : notice
  const [latest, ...earlier] = postsIn(notice).filter(({ subject }) => !gone.has(subject))
  return latest && { ...notice, ...latest, earlier, text: latest.subject === notice.subject ? notice.text : undefined }
}
