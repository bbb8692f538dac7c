import { useEffect } from 'react'
import { Link } from 'wouter'
import type { Notification } from '../../../node-core/contract/api/notifications.ts'
import { notifications } from '../../../node-core/contract/api/notifications.ts'
import { people } from '../../../node-core/contract/api/people.ts'
import type { ConsentRequest } from '../../../node-core/contract/api/shares.ts'
import { shares } from '../../../node-core/contract/api/shares.ts'
import type { ConsentAnswer } from '../../../node-core/contract/policy.ts'
import { useText } from '../../app/language.tsx'
import { ActionButton, Fold, PagedList } from '../../components/social/controls.tsx'
import { PersonRow } from '../../components/social/person.tsx'
import { ReceivedPost } from '../../components/social/received-post.tsx'
import css from '../../components/social/social.module.css'
import { SocialPage } from '../../components/social/social-page.tsx'
import { TimeAgo } from '../../components/time-ago.tsx'
import { useAction, usePages } from '../../queries/social.ts'

export default function NotificationsScreen() {
  const text = useText()
  const requests = usePages(people['requests.list'], {})
  const consents = usePages(shares['consents.list'], {})
  const notices = usePages(notifications['notifications.list'], {})
  const { mutate } = useAction()
  // An open request has its own card, so its notification is left out.
  const requestIds = new Set(requests.items?.map(({ id }) => id))
  const others = notices.items?.filter(({ subject }) => !subject || !requestIds.has(subject))
  const until = notices.items?.find(({ read }) => !read)?.time
  useEffect(() => {
    if (until !== undefined) mutate((call) => call(notifications['notifications.read'], { until }))
  }, [until, mutate])
  return (
    <SocialPage title={text('social.nav.notifications')}>
      <PagedList pages={requests}>
        {({ id, from, kind, text: summary }) => (
          <article key={id} className={css.card}>
            <PersonRow person={from}>
              <ActionButton
                kind="primary"
                label={text('social.accept')}
                action={(call) => call(people['requests.accept'], { id })}
              />
              <ActionButton label={text('social.decline')} action={(call) => call(people['requests.decline'], { id })} />
            </PersonRow>
            <p>
              {text(
                kind === 'follow'
                  ? 'social.notice.follow-request'
                  : kind === 'circle'
                    ? 'social.notice.circle-invite'
                    : 'social.notice.request',
                { name: from.name },
              )}
            </p>
            {summary && (
              <p className={css.soft} dir="auto">
                {summary}
              </p>
            )}
          </article>
        )}
      </PagedList>
      <PagedList pages={consents}>{(request) => <Consent key={request.id + request.terms} request={request} />}</PagedList>
      <PagedList pages={{ ...notices, items: others }} empty={requestIds.size === 0 && <p>{text('social.notice.none')}</p>}>
        {(notice) => (
          <article key={notice.id} className={css.card}>
            <PersonRow person={notice.from}>
              <span className={css.soft}>
                <TimeAgo time={notice.time} />
              </span>
            </PersonRow>
            <Link href={pathOf(notice)}>{text(`social.notice.${notice.kind}`, { name: notice.from.name })}</Link>
            {notice.text && (
              <p className={css.soft} dir="auto">
                {notice.text}
              </p>
            )}
          </article>
        )}
      </PagedList>
    </SocialPage>
  )
}

function pathOf({ kind, subject, from }: Notification): string {
  if (kind.startsWith('circle')) return '/circles'
  if (kind.endsWith('request')) return '/notifications'
  if (kind === 'message') return `/messages/${subject}`
  if (kind === 'report') return '/settings/moderation'
  if (kind.startsWith('follow') || !subject) return `/people?${new URLSearchParams({ id: from.id })}`
  return kind.startsWith('consent') ? `/shares/${subject}` : `/post/${subject}`
}

function Consent({ request }: { request: ConsentRequest }) {
  const text = useText()
  const { id: share, author, audience, answer, terms, rule } = request
  const button = (given: ConsentAnswer) => (
    <ActionButton
      label={text(`social.consent.${given}`)}
      action={(call) => call(shares['consents.answer'], { share, terms, answer: given })}
    />
  )
  const content = <ReceivedPost post={request} review />
  return (
    <article className={css.card}>
      <PersonRow person={author}>{answer && <span className={css.badge}>{text(`social.answer.${answer}`)}</span>}</PersonRow>
      <p>{text('social.notice.consent-request', { name: author.name })}</p>
      <p className={css.soft}>
        {text('social.share.audience')}:{' '}
        {audience.public
          ? text('social.audience.public')
          : audience.link
            ? text('social.share.link')
            : `${text('social.nav.circles')} (${audience.circles}), ${text('social.nav.people')} (${audience.people})`}{' '}
        · {text(`social.rule.${rule}`)}
      </p>
      {answer ? <Fold title={text('social.details')}>{content}</Fold> : content}
      <div className={css.row}>
        {button(answer === 'granted' ? 'withdrawn' : 'granted')}
        {!answer && button('objected')}
      </div>
    </article>
  )
}
