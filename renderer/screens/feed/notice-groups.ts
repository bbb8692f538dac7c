import { MAX_NOTIFIED_POSTS, type Notification } from '../../../node-core/contract/api/social/notifications.ts'
import type { useText } from '../../app/language/language.tsx'

export const groupedKinds = ['like', 'reshare', 'follow', 'circle-joined'] as const
const DAY_MS = 86_400_000

/** By kind: the tab of the circle's page that shows it. */
const circleTabs = {
  'circle-report': 'reports',
  'circle-post-removed': 'reports',
  'circle-reply-removed': 'reports',
  'circle-removal-refused': 'reports',
  'circle-member-removed': 'members',
  'circle-role': 'members',
} as const
const isModeration = (kind: string): kind is keyof typeof circleTabs => kind in circleTabs

export type NoticeGroup = [Notification, ...Notification[]]

/** Merges notifications of one kind and subject that came within a day of the newest. Both orders are by writing, newest first. */
export function groupNotices(notices: readonly Notification[]): NoticeGroup[] {
  const groups: NoticeGroup[] = []
  const timeOf = ({ written, time }: Notification): number => written ?? time
  for (const notice of notices.toSorted((a, b) => timeOf(b) - timeOf(a))) {
    const { kind, subject } = notice
    const group = groups.findLast(
      ([first]) => first.kind === kind && first.subject === subject && timeOf(first) - timeOf(notice) < DAY_MS,
    )
    if (group && groupedKinds.some((one) => one === kind)) group.push(notice)
    else groups.push([notice])
  }
  return groups
}

export function wordsOf({ kind, from: { name }, circle, posts: count }: Notification, text: ReturnType<typeof useText>): string {
  if (isModeration(kind)) return text(`moderation.notice.${kind}`, { name, circle: circle?.name ?? '' })
  if (kind !== 'share' || !circle) return text(`social.notice.${kind}`, { name })
  if (!count) return text('circles.notice.one', { name, circle: circle.name })
  return text(count < MAX_NOTIFIED_POSTS ? 'circles.notice.several' : 'circles.notice.many', { count, circle: circle.name })
}

export function pathOf({ kind, subject, from, reply, circle, posts }: Notification): string {
  if (isModeration(kind)) return `/circles/${subject}?tab=${circleTabs[kind]}`
  if (circle && posts) return `/circles/${circle.id}`
  if (['circle-joined', 'circle-left', 'circle-declined'].includes(kind) && subject) return `/circles/${subject}`
  if (kind.startsWith('circle')) return '/circles'
  if (kind.endsWith('request')) return '/notifications'
  if (kind === 'message') return `/messages/${subject}`
  if (kind === 'takedown') return '/shares'
  if (kind === 'report') return '/settings/moderation'
  if (kind.startsWith('follow') || kind === 'call' || !subject) return `/people?${new URLSearchParams({ id: from.id })}`
  return kind.startsWith('consent') || kind === 'guest-reply'
    ? `/shares/${subject}`
    : `/post/${subject}${reply ? `#${reply}` : ''}`
}
