import type { Notification } from '../../../node-core/contract/api/social/notifications.ts'

export const groupedKinds = ['like', 'reshare', 'follow', 'circle-joined'] as const
const DAY_MS = 86_400_000

export type NoticeGroup = [Notification, ...Notification[]]

/** Merges notifications of one kind and subject that came within a day of the newest. Both orders are newest first. */
export function groupNotices(notices: readonly Notification[]): NoticeGroup[] {
  const groups: NoticeGroup[] = []
  for (const notice of notices) {
    const { kind, subject, time } = notice
    const group = groups.findLast(([first]) => first.kind === kind && first.subject === subject && first.time - time < DAY_MS)
    if (group && groupedKinds.some((one) => one === kind)) group.push(notice)
    else groups.push([notice])
  }
  return groups
}

export function pathOf({ kind, subject, from, reply }: Notification): string {
  if (kind === 'circle-joined' && subject) return `/circles/${subject}`
  if (kind.startsWith('circle')) return '/circles'
  if (kind.endsWith('request')) return '/notifications'
  if (kind === 'message') return `/messages/${subject}`
  if (kind === 'report') return '/settings/moderation'
  if (kind.startsWith('follow') || kind === 'call' || !subject) return `/people?${new URLSearchParams({ id: from.id })}`
  return kind.startsWith('consent') ? `/shares/${subject}` : `/post/${subject}${reply ? `#${reply}` : ''}`
}
