import { Bell, CircleDashed, Heart, type LucideIcon, MessageCircle, Phone, Repeat2, Send, UserPlus } from 'lucide-react'
import { type ReactNode, useEffect, useState } from 'react'
import { circles } from '../../../node-core/contract/api/social/circles.ts'
import { consents } from '../../../node-core/contract/api/social/consents.ts'
import { type Notification, notifications } from '../../../node-core/contract/api/social/notifications.ts'
import { people, type StrangerRequest } from '../../../node-core/contract/api/social/people.ts'
import type { Person } from '../../../node-core/contract/social/person.ts'
import { circleRoles } from '../../../node-core/contract/social/policy.ts'
import { withChips } from '../../../node-core/view/hidden-detail.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { Empty } from '../../components/empty.tsx'
import { plainText } from '../../components/format/plain-text.ts'
import { TimeAgo } from '../../components/format/time-ago.tsx'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { Row, RowLine } from '../../components/row.tsx'
import { PagedList, Pending } from '../../components/social/controls.tsx'
import { Avatar, profilePath } from '../../components/social/people/person.tsx'
import { SocialPage } from '../../components/social/social-page.tsx'
import { usePages, useRead } from '../../queries/social.ts'
import { useWrite } from '../../queries/write.ts'
import { Consent } from './consent.tsx'
import { groupedKinds, groupNotices, type NoticeGroup, pathOf, wordsOf } from './notice-groups.ts'
import css from './notifications.module.css'

/** By the first word of the kind. */
const icons: Readonly<Record<string, LucideIcon>> = {
  like: Heart,
  reshare: Repeat2,
  reply: MessageCircle,
  guest: MessageCircle,
  mention: MessageCircle,
  message: MessageCircle,
  follow: UserPlus,
  circle: CircleDashed,
  share: Send,
  call: Phone,
}

export default function NotificationsScreen() {
  const text = useText()
  const requests = usePages(people['requests.list'], {})
  const asked = usePages(consents['consents.list'], {})
  const notices = usePages(notifications['notifications.list'], {})
  const { run: markRead } = useWrite(notifications['notifications.read'], { background: true })
  // An open request has its own row, so its notification is left out.
  const requestIds = new Set([...(requests.items ?? []), ...(asked.items ?? [])].map(({ id }) => id))
  const others = notices.items?.filter(
    ({ kind, subject }) => !(subject && (kind.endsWith('request') || kind === 'quote') && requestIds.has(subject)),
  )
  const until = notices.items?.find(({ read }) => !read)?.time
  const oldestUnread = notices.items?.findLast(({ read }) => !read)?.time ?? Number.POSITIVE_INFINITY
  // Rows stay marked as new for this visit, although they are reported as read at once.
  const [newSince, setNewSince] = useState(oldestUnread)
  if (oldestUnread < newSince) setNewSince(oldestUnread)
  useEffect(() => {
    if (until !== undefined) void markRead({ until })
  }, [until, markRead])
  return (
    <SocialPage title={text('social.nav.notifications')}>
      <PagedList pages={asked}>{(request) => <Consent key={request.id + request.terms} request={request} />}</PagedList>
      <div>
        {requests.items?.map((request) => (
          <Request key={request.id} request={request} />
        ))}
        {requests.more && <Button onClick={requests.more}>{text('social.more')}</Button>}
        {others ? (
          groupNotices(others).map((group) => (
            <Group key={group[0].id} group={group} unread={group.some(({ time }) => time >= newSince)} />
          ))
        ) : (
          <Pending error={notices.error} />
        )}
      </div>
      {others?.length === 0 && requestIds.size === 0 && (
        <Empty title={text('places.notices.empty')}>{text('social.notice.none')}</Empty>
      )}
      {notices.more && <Button onClick={notices.more}>{text('social.more')}</Button>}
    </SocialPage>
  )
}

interface NoticeProps {
  about: { from: Person; kind: string; text: string; time: number; written?: number | undefined }
  words: string
  path: string
  unread: boolean
  children?: ReactNode
}

function Notice({ about: { from, kind, text: excerpt, time, written }, words, path, unread, children }: NoticeProps) {
  const text = useText()
  const Icon = icons[kind.split('-')[0] ?? ''] ?? Bell
  return (
    <article className={css.notice} data-unread={unread || undefined}>
      <Row
        wrap
        href={path}
        icon={
          <span className={css.face}>
            <Avatar person={from} />
            <Icon size={12} strokeWidth={2.5} aria-hidden />
          </span>
        }
        name={words}
        aside={<TimeAgo time={written ?? time} />}
        actions={children}
      >
        {unread && <span className="visually-hidden"> {text('chat.unread')}</span>}
        {excerpt && <RowLine>{withChips(plainText(excerpt, text('places.formula')))}</RowLine>}
      </Row>
    </article>
  )
}

function Request({ request }: { request: StrangerRequest }) {
  const text = useText()
  const { id, from, kind } = request
  const invite = (['invite', 'invite-circle', 'invite-share', 'invite-circle-share'] as const).find((one) => one === kind)
  const phone = (['phone', 'phone-again'] as const).find((one) => one === kind)
  const message = kind === 'follow' ? 'follow-request' : kind === 'circle' ? 'circle-invite' : 'request'
  return (
    <Notice
      about={request}
      words={text(invite ? `friends.request.${invite}` : phone ? `delta.request.${phone}` : `social.notice.${message}`, {
        name: from.name,
      })}
      path={profilePath(from.id)}
      unread
    >
      <ActionButton kind="primary" label={text('social.accept')} action={(call) => call(people['requests.accept'], { id })} />
      <ActionButton label={text('social.decline')} action={(call) => call(people['requests.decline'], { id })} />
    </Notice>
  )
}

function Group({ group: [first, ...rest], unread }: { group: NoticeGroup; unread: boolean }) {
  const text = useText()
  const { kind, from, subject } = first
  const grouped = groupedKinds.find((one) => one === kind && rest.length > 0)
  const isInvite = kind === 'circle-invite'
  const known = useRead(circles['circles.list'], { limit: 200 }, { enabled: isInvite }).data?.items
  const state = isInvite ? known?.find(({ id }) => id === subject)?.state : undefined
  const words = grouped
    ? text(`places.notices.${grouped}`, { name: from.name, others: rest.length })
    : state === 'active'
      ? text('places.notices.you-joined', { name: from.name })
      : wordsOf(first, text)
  const role = kind === 'circle-role' && circleRoles.find((one) => one === first.text)
  const about = role ? { ...first, text: text(`moderation.role.${role}`) } : first
  return (
    <Notice about={about} words={words} path={grouped === 'follow' ? '/people?list=followers' : pathOf(first)} unread={unread}>
      {kind === 'follow' &&
        [first, ...rest].map((one) => <FollowBack key={one.id} notice={one} named={rest.length > 0} />).slice(0, 3)}
      {state === 'invited' && subject && <Invitation circle={subject} />}
    </Notice>
  )
}

function FollowBack({ notice: { from }, named }: { notice: Notification; named: boolean }) {
  const text = useText()
  const { data } = useRead(people['people.get'], { person: from.id })
  if (data?.following !== 'none' || data.follower !== 'accepted') return null
  const label = named ? text('places.people.follow', { name: from.name }) : text('places.people.follow-back')
  return <ActionButton label={label} action={(call) => call(people['people.follow'], { who: from.id })} />
}

function Invitation({ circle }: { circle: string }) {
  const text = useText()
  return (
    <>
      <ActionButton kind="primary" label={text('social.accept')} action={(call) => call(circles['circles.accept'], { circle })} />
      <ActionButton label={text('social.decline')} action={(call) => call(circles['circles.leave'], { circle })} />
    </>
  )
}
