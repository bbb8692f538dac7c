import { circles } from '../../../node-core/contract/api/social/circles.ts'
import type { FeedItem } from '../../../node-core/contract/api/social/feed.ts'
import { useText } from '../../app/language/language.tsx'
import css from '../../components/social/social.module.css'
import { useRead } from '../../queries/api.ts'

/** Says why the user cannot reply to a post. */
export function NoReplies({ post: { circle } }: { post: Pick<FeedItem, 'circle'> }) {
  const text = useText()
  const { data, isLoading } = useRead(circles['circles.list'], { limit: 200 }, { enabled: circle !== undefined })
  const isViewer = data?.items.some(({ id, role }) => id === circle?.id && role === 'viewer')
  return !isLoading && <p className={css.soft}>{text(isViewer ? 'places.post.viewer' : 'places.post.closed')}</p>
}
