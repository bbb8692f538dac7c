import { lazy, type ReactNode, Suspense } from 'react'
import { useText } from '../../app/language/language.tsx'
import { lazyComponent } from '../../app/lazy-component.tsx'
import { usePairedDevice } from '../../app/offline-context.tsx'
import { usePreload } from '../../app/preload.ts'
import { Loading } from '../../components/loading.tsx'
import { MessageLink } from '../../components/social/people/message-link.tsx'
import { Posts } from '../../components/social/posts/posts.tsx'
import { ShareButton } from '../../components/social/sharing/share-button.tsx'
import css from '../../components/social/social.module.css'
import { NetworkOff, SocialPage } from '../../components/social/social-page.tsx'
import { useContactsApply } from '../../queries/applies.ts'
import { useIsChecking } from '../../queries/checking.ts'
import { ConnectionProgress, useConnections } from '../network/connections.tsx'
import { HelpOffers } from '../network/help.tsx'
import { MailQuestion } from '../network/mail-consent.tsx'
import { WaitingOffers } from '../projects/waiting-offers.tsx'
import { lazyThread } from './thread-part.ts'
import { useNews } from './use-news.ts'

const DeviceDrafts = lazy(() => import('../../components/social/sharing/unsent-drafts.tsx'))
const EmptyFeed = lazyComponent(() => import('./empty-feed.tsx')).Part

function NewsFirst({ empty }: { empty: ReactNode }) {
  const isChecking = useIsChecking()
  const news = useNews(isChecking)
  if (news) return <Posts filter={{}} news={news} empty={isChecking ? null : empty} />
  return (
    <div data-deferred>
      <Loading />
    </div>
  )
}

export default function FeedScreen() {
  const text = useText()
  const isDevice = usePairedDevice() !== undefined
  const hasContacts = useContactsApply()
  usePreload(lazyThread.begin, 300)
  const unfinished = useConnections().filter(({ state }) => state !== 'connected')
  return (
    <SocialPage
      title={text('social.nav.feed')}
      actions={<ShareButton kind="primary" label={text('social.feed.new')} source={{}} />}
    >
      {hasContacts && <NetworkOff />}
      <MailQuestion />
      <HelpOffers />
      <WaitingOffers />
      <Suspense>{isDevice && <DeviceDrafts />}</Suspense>
      {unfinished.map((connection) => (
        <div key={connection.id} className={css.card}>
          {connection.state === 'waiting' && connection.mailed ? (
            <p>{text('friends.share.feed.waiting', { name: connection.person.name })}</p>
          ) : (
            <ConnectionProgress connection={connection} />
          )}
          {connection.state === 'waiting' && !connection.oneWay && (
            <div className={css.row}>
              <MessageLink id={connection.id} label={text('friends.share.feed.write', { name: connection.person.name })} />
            </div>
          )}
        </div>
      ))}
      <NewsFirst empty={unfinished.some(({ state }) => state !== 'failed') ? null : <EmptyFeed meanwhile={<Loading />} />} />
    </SocialPage>
  )
}
