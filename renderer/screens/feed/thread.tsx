import { useEffect, useRef, useState } from 'react'
import { useLocationProperty } from 'wouter/use-browser-location'
import { type FeedItem, feed, MAX_REPLY_LENGTH, type Reply } from '../../../node-core/contract/api/social/feed.ts'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { useClock } from '../../app/clock.tsx'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { Markdown } from '../../components/content/markdown/markdown.tsx'
import { Empty } from '../../components/empty.tsx'
import { TimeAgo } from '../../components/format/time-ago.tsx'
import fields from '../../components/forms/fields.module.css'
import { handleSubmit } from '../../components/forms/handle-submit.ts'
import { ErrorNotice, ErrorSubject } from '../../components/notice.tsx'
import { Related } from '../../components/related.tsx'
import { ActionButton, Fold, Pending } from '../../components/social/controls.tsx'
import { privateWith } from '../../components/social/delta-chat/notices.tsx'
import own from '../../components/social/post.module.css'
import { Entry, LikeButton, PostCard } from '../../components/social/post-card.tsx'
import { ReceivedPost } from '../../components/social/received-post.tsx'
import { ReportForm } from '../../components/social/report-form.tsx'
import css from '../../components/social/social.module.css'
import { Back, SocialPage } from '../../components/social/social-page.tsx'
import { OwnTrouble } from '../../components/social/why-waiting.tsx'
import { useSavedDraft } from '../../queries/drafts.ts'
import { useAction, useRead } from '../../queries/social.ts'
import { Ticks } from '../chats/ticks.tsx'
import { DiscussedPost, FIRST_UNITS } from './discussed-post.tsx'
import discussion from './discussion.module.css'
import { Quotation } from './passage-reply.tsx'
import { type Quote, QuoteButton, QuoteField } from './quote-field.tsx'

/** The fragment is `reply` to write one, `replies` to read them, or the id of the reply to show. */
export default function ThreadScreen({ id }: { id: string }) {
  const text = useText()
  const { data, error } = useRead(feed['feed.thread'], { id })
  const now = useClock()
  // A revoked or expired post must disappear, although the query still holds it.
  const isGone = isVivimError(error, 'not-found', 'bad-request') || (error !== null && (data?.post.expires ?? Infinity) <= now())
  return (
    <SocialPage back={<Back to="/feed" />}>
      <h1 className="visually-hidden">{text('social.post')}</h1>
      <ErrorSubject value="post">
        {isGone ? (
          <Empty title={text('places.post.gone')}>{text('places.error.post.not-found')}</Empty>
        ) : data ? (
          <Thread key={data.post.id} {...data} />
        ) : (
          <Pending error={error} />
        )}
      </ErrorSubject>
    </SocialPage>
  )
}

function Thread({ post, replies, muted = false }: { post: FeedItem; replies: Reply[]; muted?: boolean | undefined }) {
  const text = useText()
  const target = useLocationProperty(() => location.hash.slice(1))
  const [sent, setSent] = useState<string>()
  // The replies move down when a long post's content arrives.
  const [isLoaded, setLoaded] = useState(post.limited === true)
  const heading = useRef<HTMLHeadingElement>(null)
  useEffect(() => {
    if (target !== 'replies' || !isLoaded) return
    heading.current?.focus({ preventScroll: true })
    heading.current?.scrollIntoView({ block: 'start' })
  }, [target, isLoaded])
  const ids = new Set(replies.map((reply) => reply.id))
  const byParent = Map.groupBy(replies, ({ parent }) => (parent && ids.has(parent) ? parent : null))
  const under = (parent: string | null): Reply[] => byParent.get(parent)?.flatMap((reply) => [reply, ...under(reply.id)]) ?? []
  return (
    <>
      <div>
        <PostCard post={post}>
          {post.limited ? (
            <ReceivedPost key={post.updated} post={post} limit={FIRST_UNITS} />
          ) : (
            <DiscussedPost post={post} replies={replies} hasTarget={target !== ''} loaded={() => setLoaded(true)} />
          )}
        </PostCard>
        {replies.length > 0 && (
          <div className={discussion.head}>
            <h2 ref={heading} tabIndex={-1} className={discussion.replies}>
              {text('updates.replies', { count: replies.length })}
            </h2>
            <ActionButton
              kind="quiet"
              className={css.minor}
              label={text(muted ? 'social.thread.unmute' : 'social.thread.mute')}
              action={(call) => call(feed[muted ? 'feed.unmute' : 'feed.mute'], { id: post.id })}
            />
          </div>
        )}
        {under(null).map((reply) => (
          <ReplyCard
            key={reply.id}
            reply={reply}
            friend={privateWith(reply, replies)?.name}
            post={post}
            current={isLoaded && reply.id === target}
            justSent={reply.id === sent}
          />
        ))}
      </div>
      {replies.some(({ delivery }) => delivery?.state === 'waiting') && <OwnTrouble />}
      {post.permissions.comment || post.own ? (
        <div className={own.reply}>
          <ReplyForm
            id={post.id}
            focused={target === 'reply'}
            mayQuote={!post.limited && (post.content.units.length > 0 || post.truncated === true)}
            sent={setSent}
          />
        </div>
      ) : (
        <p className={css.soft}>{text('places.post.closed')}</p>
      )}
      {!post.own && !post.limited && <Related post={post.id} />}
      {!post.own && <ReportForm who={post.author.id} posts={[post.id]} />}
    </>
  )
}

function ReplyCard({
  reply,
  friend,
  post,
  current,
  justSent,
}: {
  reply: Reply
  friend: string | undefined
  post: FeedItem
  current: boolean
  justSent: boolean
}) {
  const { id, author, parent, published, warning, verified, delivery, approval } = reply
  const text = useText()
  const [replying, setReplying] = useState(false)
  const card = useRef<HTMLElement>(null)
  useEffect(() => {
    if (current) card.current?.focus()
  }, [current])
  useEffect(() => {
    if (justSent) card.current?.scrollIntoView({ block: 'nearest' })
  }, [justSent])
  const body = (
    <>
      <Quotation passage={reply.passage} />
      <Markdown text={reply.text} id={id} />
    </>
  )
  const facts = (
    <>
      {post.audience === 'public' && !reply.public && <span className={css.badge}>{text('social.audience.direct')}</span>}
      {friend && <span className={css.badge}>{text('delta.private', { name: friend })}</span>}
      {!verified && <span className={css.badge}>{text('social.unverified')}</span>}
      <TimeAgo time={published} />
      {delivery?.state === 'delivered' && <Ticks delivery={delivery} />}
    </>
  )
  return (
    <article
      ref={card}
      tabIndex={-1}
      className={own.post}
      data-nested={parent ? true : undefined}
      data-current={current || undefined}
    >
      <Entry author={author} facts={facts}>
        {warning ? <Fold title={text('social.warning', { warning })}>{body}</Fold> : body}
        {delivery && delivery.state !== 'delivered' && (
          <span className={css.state}>
            <Ticks delivery={delivery} inWords />
          </span>
        )}
        {approval && approval !== 'approved' && <span className={css.state}>{text(`social.approval.${approval}`)}</span>}
        <div className={own.actions}>
          {post.permissions.comment && reply.permissions?.comment !== false && (
            <button type="button" className={own.action} aria-expanded={replying} onClick={() => setReplying(!replying)}>
              {text('social.action.comment')}
            </button>
          )}
          {post.permissions.react && reply.permissions?.react !== false && (
            <LikeButton id={id} likes={reply.likes} liked={reply.liked} />
          )}
          {(reply.own || post.own) && (
            <ActionButton
              kind="quiet"
              className={css.minor}
              label={text('social.delete')}
              warning={text('social.final')}
              action={(call) => call(feed['feed.delete-reply'], { id })}
            />
          )}
        </div>
        {replying && <ReplyForm id={id} focused sent={() => setReplying(false)} />}
      </Entry>
    </article>
  )
}

function ReplyForm({
  id,
  focused,
  mayQuote,
  sent,
}: {
  id: string
  focused: boolean
  mayQuote?: boolean
  sent: (reply: string | undefined) => void
}) {
  const [quote, setQuote] = useState<Quote>()
  const text = useText()
  const [draft = '', setDraft] = useSavedDraft(`reply ${id}`)
  const { mutate, error, isPending } = useAction()
  const field = useRef<HTMLTextAreaElement>(null)
  useEffect(() => {
    if (focused) field.current?.focus()
  }, [focused])
  return (
    <form
      className={css.composer}
      onSubmit={handleSubmit(() => {
        if (isPending || !draft.trim()) return
        mutate(async (call) => {
          const reply = await call(feed['feed.reply'], { id, text: draft, ...(quote?.quote.trim() && quote) })
          setDraft('')
          setQuote(undefined)
          // A reply to a passage shows there, so the reader keeps their place.
          sent(reply.passage ? undefined : reply.id)
        })
      })}
    >
      {quote && <QuoteField value={quote} change={setQuote} />}
      <div className={`${css.inline} ${discussion.writing}`}>
        <textarea
          ref={field}
          className={`${fields.field} ${css.area}`}
          aria-label={text('social.reply')}
          placeholder={text('social.reply')}
          dir="auto"
          required
          maxLength={MAX_REPLY_LENGTH}
          value={draft}
          onChange={({ target }) => setDraft(target.value)}
          onKeyDown={(event) =>
            event.key === 'Enter' && (event.ctrlKey || event.metaKey) && event.currentTarget.form?.requestSubmit()
          }
        />
        {mayQuote && (
          <QuoteButton
            choose={(chosen) => {
              setQuote(chosen)
              getSelection()?.removeAllRanges()
              if (chosen.quote) field.current?.focus({ preventScroll: true })
            }}
          />
        )}
        <Button kind="primary" type="submit" aria-busy={isPending}>
          {text('social.send')}
        </Button>
      </div>
      {error && <ErrorNotice error={error} />}
    </form>
  )
}
