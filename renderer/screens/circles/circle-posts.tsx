import type { CircleDetail } from '../../../node-core/contract/api/social/circles.ts'
import { feed } from '../../../node-core/contract/api/social/feed.ts'
import { useText } from '../../app/language/language.tsx'
import { Empty } from '../../components/empty.tsx'
import { Progress } from '../../components/progress.tsx'
import { Posts } from '../../components/social/posts/posts.tsx'
import social from '../../components/social/social.module.css'
import { useMarkSeen } from '../../queries/circles.ts'
import { useRead } from '../../queries/social.ts'
import { AnonymousPosts } from './anonymous-posts.tsx'
import css from './library.module.css'
import { CircleLibrary } from './library.tsx'
import { PinnedRow } from './library-row.tsx'

/** A circle's stream or its library, below its pinned posts. */
export function CirclePosts({ circle, asLibrary }: { circle: CircleDetail; asLibrary: boolean }) {
  const text = useText()
  const { id, history, role } = circle
  const { pinned = [], arriving } = useRead(feed['feed.circle'], { circle: id }).data ?? {}
  const oldestUnread = useMarkSeen(id)
  const mayLackEarlier = !history && role !== 'owner'
  const empty = !arriving && (
    <Empty title={text(asLibrary ? 'circles.library.empty' : 'social.feed.empty')}>
      {text(mayLackEarlier ? 'circles.late.text' : asLibrary ? 'circles.library.empty.text' : 'places.circle.no-posts')}
    </Empty>
  )
  const stream = (
    <>
      <AnonymousPosts circle={circle} />
      <Posts filter={{ circle: id }} empty={empty} oldestUnread={oldestUnread} isFilling={Boolean(arriving)} />
    </>
  )
  return (
    <>
      {arriving && (
        <div>
          <p className={social.soft}>{text('circles.arriving', arriving)}</p>
          <Progress label={text('places.posts')} part={arriving.held / arriving.total} />
        </div>
      )}
      {pinned.length > 0 && (
        <div className={css.pins}>
          {pinned.map((post) => (
            <PinnedRow key={post.id} post={post} />
          ))}
        </div>
      )}
      <CircleLibrary circle={id} empty={empty} stream={!asLibrary && stream} />
    </>
  )
}
