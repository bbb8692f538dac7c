/** A post on its own page: it grows in place, marks its new turns, and shows replies at their passages. */
import { useEffect, useRef, useState } from 'react'
import { type FeedItem, feed, type Reply } from '../../../node-core/contract/api/social/feed.ts'
import { posts } from '../../../node-core/contract/api/social/posts.ts'
import { type Annotations, AnnotationsContext } from '../../../node-core/view/annotations.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { PostBody } from '../../components/social/post-body.tsx'
import { useSnapshot, useWrite } from '../../queries/social.ts'
import css from './discussion.module.css'
import { PassageReply } from './passage-reply.tsx'

/** A long conversation starts folded, so that its replies are within reach. */
export const FIRST_UNITS = 12

interface Props {
  post: FeedItem
  replies: Reply[]
  /** The page was opened at a reply or at the replies, rather than at the post. */
  hasTarget: boolean
  /** Called once the content has its first full height. */
  loaded(): void
}

export function DiscussedPost({ post, replies, hasTarget, loaded }: Props) {
  const text = useText()
  const { download } = useClient()
  const { id, unread, extent, truncated } = post
  const noted = Map.groupBy(replies, ({ passage }) => passage?.unit)
  const isShort = extent
    ? extent.units <= FIRST_UNITS && (!truncated || post.audience !== 'public')
    : !truncated && post.content.units.length <= FIRST_UNITS
  const [isWhole, setWhole] = useState(isShort || replies.some(({ passage }) => passage))
  // The mark stays after the turns are read, until newer ones arrive.
  const [mark, setMark] = useState(unread)
  if (unread && (unread.unit !== mark?.unit || unread.turns !== mark.turns)) setMark(unread)
  if (mark && !isWhole) setWhole(true)
  const enabled = isWhole && truncated === true
  const opened = useSnapshot(`post ${post.updated}`, posts['posts.open'], { post: id }, { enabled, keepPrevious: true })
  const content = (enabled && !opened.error && opened.data) || post.content
  const isCurrent = isWhole && (!enabled || (opened.isSuccess && !opened.isPlaceholderData))

  const marker = useRef<HTMLParagraphElement>(null)
  const end = useRef<HTMLDivElement>(null)
  const showNew = (): void => (marker.current ?? end.current)?.scrollIntoView({ block: 'center' })
  const hasLanded = useRef(false)
  useEffect(() => {
    if (hasLanded.current || (enabled && opened.isPending)) return
    hasLanded.current = true
    if (unread && !hasTarget) showNew()
    loaded()
  })
  const { mutate: markRead } = useWrite(feed['feed.mark-read'])
  useEffect(() => {
    if (!unread || !isCurrent || !end.current) return
    const observer = new IntersectionObserver((entries) => entries.at(-1)?.isIntersecting && markRead({ id, extent }))
    observer.observe(end.current)
    return () => observer.disconnect()
  }, [unread, isCurrent, id, extent, markRead])

  const annotations: Annotations = {
    has: (unit) => noted.has(unit) || unit === mark?.unit,
    before: (units) =>
      mark &&
      units.includes(mark.unit) && (
        <p ref={marker} className={css.marker}>
          {text('updates.new', { count: mark.turns })}
        </p>
      ),
    around(units, shown) {
      const own = units.flatMap((unit) => noted.get(unit) ?? [])
      return (
        <div className={css.unit} data-unit={units[0]} data-noted={own.length > 0 || undefined}>
          <div>{shown}</div>
          {own.length > 0 && (
            <div className={css.notes}>
              {own.map((reply) => (
                <PassageReply key={reply.id} reply={reply} isOnPost />
              ))}
            </div>
          )}
        </div>
      )
    },
  }
  return (
    <div className={css.post}>
      <AnnotationsContext value={annotations}>
        <PostBody
          content={content}
          limit={isWhole ? undefined : FIRST_UNITS}
          loadFile={async (index) => (await download(posts['posts.file'], { post: id, index })).blob()}
        />
      </AnnotationsContext>
      {opened.error && <ErrorNotice error={opened.error} again={() => void opened.refetch()} />}
      {!isWhole && (
        <div>
          <Button kind="quiet" onClick={() => setWhole(true)}>
            {text('social.open')}
          </Button>
        </div>
      )}
      <div className={css.news} role="status">
        {unread && isCurrent && (
          <Button kind="primary" onClick={showNew}>
            {text('updates.new', { count: unread.turns })}
          </Button>
        )}
      </div>
      <div ref={end} />
    </div>
  )
}
