import { useText } from '../../app/language.tsx'
import { Posts } from '../../components/social/post-card.tsx'
import { ShareButton } from '../../components/social/share-button.tsx'
import { SocialPage } from '../../components/social/social-page.tsx'

export default function FeedScreen() {
  const text = useText()
  return (
    <SocialPage title={text('social.nav.feed')}>
      <div>
        <ShareButton kind="plain" label={text('social.feed.new')} source={{}} />
      </div>
      <Posts filter={{}} />
    </SocialPage>
  )
}
