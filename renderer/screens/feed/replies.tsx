import { Pin } from 'lucide-react'
import { type ReactNode, useEffect, useRef, useState } from 'react'
import { type FeedItem, feed, type Reply } from '../../../node-core/contract/api/social/feed.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { Markdown } from '../../components/content/markdown/markdown.tsx'
import { TimeAgo } from '../../components/format/time-ago.tsx'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { Disclosure } from '../../components/forms/disclosure.tsx'
import { privateWith } from '../../components/social/delta-chat/notices.tsx'
import own from '../../components/social/posts/post.module.css'
import { LikeButton } from '../../components/social/posts/post-buttons.tsx'
import { Entry } from '../../components/social/posts/post-card.tsx'
import { ReplyMenu } from '../../components/social/posts/post-menu.tsx'
import { RemovalNote } from '../../components/social/posts/removal-note.tsx'
import css from '../../components/social/social.module.css'
import { OwnTrouble } from '../../components/social/why-waiting.tsx'
import { replyCount, type Thread } from '../../queries/thread.ts'
import { Ticks } from '../chats/ticks.tsx'
import discussion from './discussion.module.css'
import { MoreReplies } from './more-replies.tsx'
import { Quotation } from './passage-reply.tsx'
import { ReplyEditor, useReplyEditing } from './reply-editor.tsx'
import { ReplyForm } from './reply-form.tsx'

interface Props {
  thread: Thread
  /** What takes the focus: a reply's id, or `replies` for the heading. */
  target?: string | undefined
  /** The reply that the user has just sent. */
  sent: string | undefined
  /** Goes to a quoted unit. */
  show?: ((unit: number) => void) | undefined
  /** Ends the heading's line. */
  children?: ReactNode
}

/** A post's replies, each followed by its answers. The outcome comes first, even if it answers another reply. */
export function Replies({ thread, target, sent, show, children }: Props) {
  const { post, replies, muted, next } = thread
  const text = useText()
  const heading = useRef<HTMLHeadingElement>(null)
  useEffect(() => {
    if (target !== 'replies') return
    heading.current?.focus({ preventScroll: true })
    heading.current?.scrollIntoView({ block: 'start' })
  }, [target])
  const byId = new Map(replies.map((reply) => [reply.id, reply]))
  const byParent = Map.groupBy(
    replies.toSorted((a, b) => Number(b.outcome ?? false) - Number(a.outcome ?? false)),
    ({ parent, outcome }) => (parent && byId.has(parent) && !outcome ? parent : null),
  )
  const under = (parent: string | null): Reply[] => byParent.get(parent)?.flatMap((reply) => [reply, ...under(reply.id)]) ?? []
  const listed = under(null)
  // After a press on the button for more, the user continues at the first reply that it adds. That may be an answer further up.
  const [before, setBefore] = useState<{ ids: ReadonlySet<string>; next: Thread['next'] }>()
  const [firstAdded, setFirstAdded] = useState<string>()
  if (before && before.next !== next) {
    setBefore(undefined)
    setFirstAdded(listed.find(({ id }) => !before.ids.has(id))?.id)
  }
  if (replies.length === 0) return null
  return (
    <div>
      <div className={discussion.head}>
        <h2 ref={heading} tabIndex={-1} className={discussion.replies}>
          {text('updates.replies', { count: replyCount(thread) })}
        </h2>
        <ActionButton
          kind="quiet"
          className={css.minor}
          label={text(muted ? 'social.thread.unmute' : 'social.thread.mute')}
          action={(call) => call(feed[muted ? 'feed.unmute' : 'feed.mute'], { id: post.id })}
        />
        {children}
      </div>
      {listed.map((reply) => (
        <ReplyCard
          key={reply.id}
          reply={reply}
          friend={privateWith(reply, replies)?.name}
          answered={byId.get(reply.parent ?? '')?.author.name}
          post={post}
          show={show}
          current={reply.id === target}
          justSent={reply.id === sent}
          isFirstAdded={reply.id === firstAdded}
        />
      ))}
      {next && <MoreReplies pressed={() => setBefore({ ids: new Set(byId.keys()), next })} />}
      {replies.some(({ delivery }) => delivery?.state === 'waiting') && <OwnTrouble />}
    </div>
  )
}

function ReplyCard({
  reply,
  friend,
  answered,
  post,
  current,
  justSent,
  isFirstAdded,
  show,
}: {
  reply: Reply
  friend: string | undefined
  /** The name of the person whose reply this one answers. */
  answered: string | undefined
  post: FeedItem
  current: boolean
  justSent: boolean
  isFirstAdded: boolean
  show: Props['show']
}) {
  const { id, author, parent, published, edited, warning, verified, delivery, approval, outcome } = reply
  const text = useText()
  const [replying, setReplying] = useState(false)
  const { draft, change } = useReplyEditing(id)
  const card = useRef<HTMLElement>(null)
  function closeEditor(): void {
    change(undefined)
    card.current?.focus({ preventScroll: true })
  }
  useEffect(() => {
    if (current) card.current?.focus()
  }, [current])
  useEffect(() => {
    // After a failure, the page may arrive when the user is already writing.
    if (isFirstAdded && !document.activeElement?.matches('textarea')) card.current?.focus()
  }, [isFirstAdded])
  useEffect(() => {
    if (justSent) card.current?.scrollIntoView({ block: 'nearest' })
  }, [justSent])
  const body = (
    <>
      <Quotation passage={reply.passage} show={show} />
      {draft === undefined ? (
        <Markdown text={reply.text} id={id} mentions />
      ) : (
        <ReplyEditor reply={reply} draft={draft} change={change} close={closeEditor} />
      )}
    </>
  )
  const facts = (
    <>
      {post.audience === 'public' && !reply.public && <span className={css.badge}>{text('social.audience.direct')}</span>}
      {friend && <span className={css.badge}>{text('delta.private', { name: friend })}</span>}
      {!verified && <span className={css.badge}>{text('social.unverified')}</span>}
      <span>
        <TimeAgo time={published} />
        {edited && ` · ${text('social.edited')}`}
      </span>
      {delivery?.state === 'delivered' && <Ticks delivery={delivery} />}
    </>
  )
  return (
    <article
      ref={card}
      tabIndex={-1}
      className={own.post}
      data-nested={parent && !outcome ? true : undefined}
      data-outcome={outcome}
      data-current={current || undefined}
    >
      {outcome && (
        <p className={own.outcomeLabel}>
          <Pin size={12} aria-hidden />
          <b>{text('posts.outcome')}</b>
          {answered && <bdi> · {text('posts.outcome.answers', { name: answered })}</bdi>}
        </p>
      )}
      <Entry author={author} facts={facts}>
        <RemovalNote removal={reply.removal} />
        {warning && draft === undefined ? <Disclosure title={text('social.warning', { warning })}>{body}</Disclosure> : body}
        {delivery && delivery.state !== 'delivered' && (
          <span className={css.state}>
            <Ticks delivery={delivery} inWords />
          </span>
        )}
        {approval && approval !== 'approved' && <span className={css.state}>{text(`social.approval.${approval}`)}</span>}
        <div className={`${own.actions} ${discussion.actions}`} hidden={draft !== undefined}>
          {post.permissions.comment && reply.permissions?.comment !== false && (
            <button type="button" className={own.action} aria-expanded={replying} onClick={() => setReplying(!replying)}>
              {text('social.action.comment')}
            </button>
          )}
          {post.permissions.react && reply.permissions?.react !== false && (
            <LikeButton isReply id={id} likes={reply.likes} liked={reply.liked} />
          )}
          {reply.editable && (
            <Button kind="quiet" className={css.minor} onClick={({ detail }) => detail > 1 || change(reply.text)}>
              {text('chat.edit')}
            </Button>
          )}
          {reply.pinnable && (
            <ActionButton
              kind="quiet"
              className={css.minor}
              label={text(outcome ? 'circles.unpin' : 'posts.outcome.pin')}
              action={(call) =>
                outcome ? call(feed['feed.unpin-reply'], { id }) : call(feed['feed.pin-reply'], { id, text: reply.text })
              }
              // The reply has moved to the top of the thread, or back.
              done={() => card.current?.focus()}
            />
          )}
          {(reply.own || post.own) && (
            <ActionButton
              kind="quiet"
              className={css.minor}
              label={text('social.delete')}
              warning={text(outcome ? 'social.final.outcome' : 'social.final')}
              action={(call) => call(feed['feed.delete-reply'], { id })}
            />
          )}
          <ReplyMenu post={post} reply={reply} />
        </div>
        {replying && <ReplyForm post={post} parent={reply} focused sent={() => setReplying(false)} />}
      </Entry>
    </article>
  )
}
