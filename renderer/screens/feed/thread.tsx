import { useState } from 'react'
import { Link } from 'wouter'
import { useLocationProperty } from 'wouter/use-browser-location'
import { posts } from '../../../node-core/contract/api/social/posts.ts'
import { shares } from '../../../node-core/contract/api/social/shares.ts'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import type { PostContent } from '../../../node-core/contract/social/post.ts'
import { useClient } from '../../app/client-context.tsx'
import { useClock } from '../../app/clock.tsx'
import { useText } from '../../app/language/language.tsx'
import { useSlow } from '../../app/use-slow.ts'
import { Button } from '../../components/button.tsx'
import { Empty } from '../../components/empty.tsx'
import { ErrorSubject } from '../../components/errors.ts'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { Loading } from '../../components/loading.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { Related } from '../../components/related.tsx'
import { Pending } from '../../components/social/controls.tsx'
import { AwaitedDeletions } from '../../components/social/links/awaited-deletion.tsx'
import { GuestReplies } from '../../components/social/links/guest-replies.tsx'
import { PostMentions } from '../../components/social/people/mentions.tsx'
import own from '../../components/social/posts/post.module.css'
import { type LoadFile, PostBody } from '../../components/social/posts/post-body.tsx'
import { PostCard } from '../../components/social/posts/post-card.tsx'
import { SeenMark } from '../../components/social/posts/seen-mark.tsx'
import { Back, SocialPage } from '../../components/social/social-page.tsx'
import { useRead, useSnapshot } from '../../queries/social.ts'
import { type Thread, ThreadPagingContext, useThread } from '../../queries/thread.ts'
import { Skeleton } from '../reader/transcript/skeleton.tsx'
import { NoReplies } from './no-replies.tsx'
import { PostReader } from './post-reader.tsx'
import { Replies } from './replies.tsx'
import { ReplyForm, useGuests } from './reply-form.tsx'

/** The fragment is `reply` to write one, `replies` to read them, or the id of the reply to show. */
export default function ThreadScreen({ id }: { id: string }) {
  const text = useText()
  const target = useLocationProperty(() => location.hash.slice(1))
  const { data, error, paging } = useThread(id, target)
  const now = useClock()
  // A revoked or expired post must disappear, although the query still holds it.
  const isGone = isVivimError(error, 'not-found', 'bad-request') || (error !== null && (data?.post.expires ?? Infinity) <= now())
  return (
    <ErrorSubject value="post">
      {data && !isGone ? (
        <PostMentions post={data.post.id}>
          <ThreadPagingContext value={paging}>
            <OpenPost key={data.post.id} thread={data} target={target} />
          </ThreadPagingContext>
          <SeenMark post={data.post} />
        </PostMentions>
      ) : error ? (
        <SocialPage back={<Back to="/feed" />}>
          <h1 className="visually-hidden">{text('social.post')}</h1>
          <AwaitedDeletions post={id} />
          {isGone ? <GonePost id={id} /> : <Pending error={error} />}
        </SocialPage>
      ) : (
        <Skeleton leading={<Back to="/feed" />} title={undefined} />
      )}
    </ErrorSubject>
  )
}

/** The author of a recent post is led to its share, which has its state and its guests' replies. */
function GonePost({ id }: { id: string }) {
  const text = useText()
  const { data, isLoading } = useRead(shares['shares.list'], {})
  const share = data?.items.find((one) => one.id === id)
  return (
    <Empty title={text('places.post.gone')} actions={share && <Link href={`/shares/${id}`}>{text('social.manage')}</Link>}>
      {!isLoading && text(share ? `social.state.${share.state}` : 'places.error.post.not-found')}
    </Empty>
  )
}

/** On a post that only has a link, the reply bar answers the guests. */
function ThroughLink({ post }: { post: Thread['post'] }) {
  const guests = useGuests(post, true)
  return (
    <>
      <AwaitedDeletions post={post.id} />
      <GuestReplies share={post.id} hasAnswerField={guests === 'only' || guests === 'unknown'} />
    </>
  )
}

/** A conversation opens in the reader. A post without one, or one that is still covered, is a page with its replies. */
function OpenPost({ thread, target }: { thread: Thread; target: string }) {
  const text = useText()
  const { download } = useClient()
  const { post } = thread
  const { id, limited, updated } = post
  const [sent, setSent] = useState<string>()
  const [isUncovered, setUncovered] = useState(false)
  // Only a press spends a view, so that content is no query, which could be repeated. An edit takes it away.
  const [view, setView] = useState<{ content: PostContent; updated: number | undefined }>()
  const viewed = limited && view?.updated === updated ? view?.content : undefined
  const enabled = post.truncated === true && !limited
  const whole = useSnapshot(`post ${updated}`, posts['posts.open'], { post: id }, { enabled, keepPrevious: true })
  const isSlow = useSlow(enabled && whole.isPending)
  const isExcerpt = enabled && !whole.data
  const content = viewed ?? ((enabled && whole.data) || post.content)
  const hasConversation = content.units.length > 0
  const loadFile: LoadFile = async (index) => (await download(posts['posts.file'], { post: id, index })).blob()
  const missing =
    isExcerpt && (whole.error ? <ErrorNotice error={whole.error} again={() => void whole.refetch()} /> : <Loading />)
  const related = post.own ? <ThroughLink post={post} /> : !limited && <Related post={id} />

  if (isExcerpt && !whole.error && !isSlow) return <Skeleton leading={<Back to="/feed" />} title={undefined} />
  if (hasConversation && (!content.warning || isUncovered))
    return (
      <PostReader
        key={String(isExcerpt)}
        thread={thread}
        content={content}
        isCurrent={!enabled || (!isExcerpt && !whole.isPlaceholderData)}
        missing={missing}
        target={target}
        loadFile={loadFile}
      >
        {related}
      </PostReader>
    )
  return (
    <SocialPage back={<Back to="/feed" />}>
      <h1 className="visually-hidden">{text('social.post')}</h1>
      <div>
        <PostCard post={post}>
          {hasConversation ? (
            <div className={own.covered}>
              <span dir="auto">{text('social.warning', { warning: content.warning ?? '' })}</span>
              <Button onClick={() => setUncovered(true)}>{text('reader.post.uncover')}</Button>
            </div>
          ) : (
            <PostBody content={content} loadFile={loadFile} />
          )}
          {limited && !viewed && (
            <div className={own.covered}>
              <span>{text('places.limited')}</span>
              <ActionButton
                label={text('social.open.limited')}
                action={(call) => call(posts['posts.open'], { post: id })}
                reload={false}
                done={(content) => setView({ content, updated })}
              />
            </div>
          )}
          {missing}
        </PostCard>
        <Replies thread={thread} target={target} sent={sent} />
      </div>
      {post.permissions.comment || post.own ? (
        <div className={own.reply} data-own-foot>
          <ReplyForm post={post} focused={target === 'reply'} sent={(reply) => setSent(reply.id)} />
        </div>
      ) : (
        <NoReplies post={post} />
      )}
      {related}
    </SocialPage>
  )
}
