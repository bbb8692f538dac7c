import { Link } from 'wouter'
import { useText } from '../../app/language/language.tsx'
import { Empty } from '../../components/empty.tsx'
import css from '../../components/social/social.module.css'
import { AddFriendButton } from '../network/add-friend.tsx'

export default function EmptyFeed() {
  const text = useText()
  return (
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
}
