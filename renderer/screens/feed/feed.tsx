import { Link } from 'wouter'
import { useText } from '../../app/language/language.tsx'
import { Empty } from '../../components/empty.tsx'
import { Posts } from '../../components/social/posts.tsx'
import { ShareButton } from '../../components/social/share-button.tsx'
import css from '../../components/social/social.module.css'
import { NetworkOff, SocialPage } from '../../components/social/social-page.tsx'
import { AddFriendButton } from '../network/add-friend.tsx'
import { ConnectOverInternet } from '../network/connect.tsx'
import { HelpOffers } from '../network/help.tsx'
import { MailQuestion } from '../network/mail-consent.tsx'

export default function FeedScreen() {
  const text = useText()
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
      <Posts filter={{}} empty={empty} />
    </SocialPage>
  )
}
