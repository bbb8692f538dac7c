import { useEffect } from 'react'
import { Link } from 'wouter'
import { feed } from '../../../node-core/contract/api/social/feed.ts'
import { useText } from '../../app/language/language.tsx'
import { Empty } from '../../components/empty.tsx'
import { MessageLink } from '../../components/social/message-link.tsx'
import { Posts } from '../../components/social/posts.tsx'
import { ShareButton } from '../../components/social/share-button.tsx'
import css from '../../components/social/social.module.css'
import { NetworkOff, SocialPage } from '../../components/social/social-page.tsx'
import { useRead, useWrite } from '../../queries/social.ts'
import { AddFriendButton } from '../network/add-friend.tsx'
import { ConnectOverInternet } from '../network/connect.tsx'
import { ConnectionProgress, useConnections } from '../network/connections.tsx'
import { HelpOffers } from '../network/help.tsx'
import { MailQuestion } from '../network/mail-consent.tsx'

/** Clears the unread count while the feed is open. */
function MarkSeen() {
  const posts = useRead(feed['feed.unread'], {}).data?.posts
  const { mutate } = useWrite(feed['feed.mark-seen'])
  useEffect(() => {
    if (posts) mutate({})
  }, [posts, mutate])
  return null
}

export default function FeedScreen() {
  const text = useText()
  const unfinished = useConnections().filter(({ state }) => state !== 'connected')
  const empty = (
    <Empty
      title={text('social.feed.empty')}
      actions={
        <>
          <AddFriendButton />
          <Link href="/" className={css.action}>
            {text('places.feed.share')}
          </Link>
        </>
      }
    >
      {text('places.feed.empty')}
    </Empty>
  )
  return (
    <SocialPage
      title={text('social.nav.feed')}
      actions={<ShareButton kind="primary" label={text('social.feed.new')} source={{}} />}
    >
      <NetworkOff>
        <ConnectOverInternet />
      </NetworkOff>
      <MailQuestion />
      <HelpOffers />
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
      <MarkSeen />
      <Posts filter={{}} empty={unfinished.some(({ state }) => state !== 'failed') ? null : empty} />
    </SocialPage>
  )
}
