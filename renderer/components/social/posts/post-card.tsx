import { Bookmark, Globe, Lock, MessageCircle, Repeat2 } from 'lucide-react'
import { type MouseEvent, memo, type ReactNode } from 'react'
import { Link, useLocation } from 'wouter'
import { circles } from '../../../../node-core/contract/api/social/circles.ts'
import type { FeedItem } from '../../../../node-core/contract/api/social/feed.ts'
import { shares } from '../../../../node-core/contract/api/social/shares.ts'
import { webLinks } from '../../../../node-core/contract/api/social/web-links.ts'
import type { Person } from '../../../../node-core/contract/social/person.ts'
import { foldTag } from '../../../../node-core/contract/social/post-text.ts'
import { withChips } from '../../../../node-core/view/hidden-detail.ts'
import { useText } from '../../../app/language/language.tsx'
import { useRead } from '../../../queries/social.ts'
import { ContinueButton } from '../../continue-button.tsx'
import { plainText } from '../../format/plain-text.ts'
import { shortHandle } from '../../format/short-handle.ts'
import { TimeAgo } from '../../format/time-ago.tsx'
import { PostMentions } from '../people/mentions.tsx'
import { Avatar, profilePath } from '../people/person.tsx'
import { ShareButton } from '../sharing/share-button.tsx'
import { ShareState } from '../sharing/share-state.tsx'
import { OutcomeLink } from './outcome-link.tsx'
import css from './post.module.css'
import { Counted, LikeButton, ReshareButton, SaveButton } from './post-buttons.tsx'
import { PostExcerpt } from './post-excerpt.tsx'
import { PostMenu } from './post-menu.tsx'
import { RemovalNote } from './removal-note.tsx'
import { SeenMark } from './seen-mark.tsx'

/** The start of a hashtag's link, whose press the card handles itself. */
const TAG_LINK = '#tag='

/** The layout of a post or reply: the avatar beside a line of facts and the content. */
export function Entry({ author, facts, children }: { author: Person; facts: ReactNode; children: ReactNode }) {
  return (
    <>
      <Link href={profilePath(author.id)} className={css.face} tabIndex={-1} aria-hidden>
        <Avatar person={author} />
      </Link>
      <div className={css.byline}>
        <Link href={profilePath(author.id)} className={css.author}>
          <b dir="auto">{author.name}</b>
          <span dir="ltr">{shortHandle(author.handle)}</span>
        </Link>
        {facts}
      </div>
      <div className={css.body}>{children}</div>
    </>
  )
}

/** Says who shared the post, with whom and when. */
function Attributed({ post, children }: { post: FeedItem; children?: ReactNode }) {
  const text = useText()
  const { id, author, audience } = post
  const AudienceIcon = audience === 'public' ? Globe : Lock
  const facts = (
    <>
      <span className={css.audience}>
        <AudienceIcon size={12} aria-hidden />
        <bdi>
          {post.circle ? (
            <CircleName {...post.circle} />
          ) : (
            text(post.followersOnly ? 'social.people.followers' : `social.audience.${audience}`)
          )}
        </bdi>
      </span>
      <Link href={`/post/${id}`} className={css.time}>
        <TimeAgo time={post.published} />
        {post.pinned && ` · ${text('circles.pinned')}`}
        {post.updated && ` · ${text('social.edited')}`}
      </Link>
    </>
  )
  return (
    <>
      {post.resharedBy && (
        <p className={css.reason}>
          <Repeat2 size={16} aria-hidden />
          {text('social.notice.reshare', { name: post.resharedBy.name })}
        </p>
      )}
      <Entry author={author} facts={facts}>
        <RemovalNote removal={post.removal} />
        {post.quoteAuthor && (
          <p className={css.note}>
            {/* The node names a person whose profile it lacks by the end of their id. */}
            {text(post.quoteAuthor.name === post.quoteAuthor.id.slice(-8) ? 'social.quoting.unknown' : 'social.quoting', {
              name: post.quoteAuthor.name,
            })}
            {!post.quoteVerified && ` · ${text('social.unverified')}`}
          </p>
        )}
        {children}
      </Entry>
    </>
  )
}

export const PostByline = ({ post, children }: { post: FeedItem; children?: ReactNode }) => (
  <div className={css.post} data-whole>
    <Attributed post={post}>{children}</Attributed>
  </div>
)

interface Props {
  post: FeedItem
  /** The whole content, on the post's own page. Without it, the card shows an excerpt and opens that page. */
  children?: ReactNode
  onTag?: (tag: string) => void
}

export const PostCard = memo(function PostCard({ post, children, onTag }: Props) {
  const text = useText()
  const [, navigate] = useLocation()
  const { id } = post
  function open(event: MouseEvent<HTMLElement>): void {
    const { target, currentTarget } = event
    const tag = target instanceof Element && target.closest(`a[href^="${TAG_LINK}"]`)?.textContent.slice(1)
    if (tag) {
      event.preventDefault()
      onTag?.(foldTag(tag))
    }
    const isPlain = target instanceof Element && currentTarget.contains(target) && !target.closest('a, button')
    if (isPlain && !children && getSelection()?.isCollapsed !== false) navigate(`/post/${id}`)
  }
  return (
    <article
      className={css.post}
      data-whole={children ? true : undefined}
      data-post={id}
      tabIndex={-1}
      onClick={open}
      onKeyDown={({ key, target, currentTarget }) =>
        key === 'Enter' && target === currentTarget && !children && navigate(`/post/${id}`)
      }
    >
      <Attributed post={post}>
        {children ?? (
          <PostMentions post={id}>
            <PostExcerpt post={post} hashtags={onTag && TAG_LINK} />
          </PostMentions>
        )}
        {!children && post.unread && (
          <Link href={`/post/${id}`} className={css.unread}>
            {text('updates.new', { count: post.unread.messages ?? 0 })}
          </Link>
        )}
        {!children && <OutcomeLink post={post} />}
        {!children && post.lastReply && post.lastReply.id !== post.outcome?.id && (
          <LastReply post={post} reply={post.lastReply} />
        )}
        {!children && !post.lastReply && <LastGuestReply post={post} />}
        <Actions post={post} />
      </Attributed>
      {onTag && post.circle && <SeenMark post={post} inCard />}
    </article>
  )
})

function LastReply({ post, reply }: { post: FeedItem; reply: NonNullable<FeedItem['lastReply']> }) {
  const text = useText()
  const { id, author, warning, published } = reply
  // A reply may give away what a warning covers.
  if (post.content.warning || post.limited) return null
  return (
    <Link href={`/post/${post.id}#${id}`} className={css.lastReply}>
      <Avatar person={author} size="small" />
      <span className={css.comment} dir="auto">
        <b>{author.name}</b>{' '}
        {warning ? text('social.warning', { warning }) : withChips(plainText(reply.text, text('places.formula')))}
      </span>
      <span className={css.note}>
        <TimeAgo time={published} />
      </span>
    </Link>
  )
}

/** One query serves every card, so it has only the newest shares. */
const useRecentShare = ({ id, own }: FeedItem) =>
  useRead(shares['shares.list'], { limit: 30 }, { enabled: own }).data?.items.find((one) => one.id === id)

/** The replies that came through an own post's link. */
function useGuestReplies(post: FeedItem) {
  const hasLink = useRecentShare(post)?.policy.link ?? post.audience === 'link'
  return useRead(webLinks['web-links.replies'], { share: post.id }, { enabled: post.own && hasLink }).data?.items ?? []
}

function LastGuestReply({ post }: { post: FeedItem }) {
  const text = useText()
  const reply = useGuestReplies(post).findLast(({ by }) => by === 'guest')
  if (!reply) return null
  return (
    <Link href={`/post/${post.id}`} className={css.lastReply}>
      <span className={css.guest}>{text('links.by.guest')}</span>
      <span className={css.comment} dir="auto">
        <b>{reply.name}</b> {reply.text}
      </span>
      <span className={css.note}>
        <TimeAgo time={reply.time} />
      </span>
    </Link>
  )
}

/** A post stores the name that its circle had. That name is shown only once the user is no longer in the circle. */
function CircleName({ id, name }: { id: string; name: string }) {
  return useRead(circles['circles.list'], { limit: 200 }).data?.items.find((one) => one.id === id)?.name ?? name
}

interface ActionsProps extends Pick<Props, 'post'> {
  /** In the reader, which shows the replies without leaving the text. */
  replies?: { isOpen: boolean; toggle(): void }
}

export function Actions({ post, replies }: ActionsProps) {
  const text = useText()
  const { id, permissions, saved, own } = post
  const guests = useGuestReplies(post).length
  const reply = {
    className: css.action,
    title: text('social.action.comment'),
    children: (
      <>
        <MessageCircle size={16} aria-hidden />
        <Counted label={text('social.action.comment')} count={post.replies + guests} />
      </>
    ),
  }
  return (
    <div className={css.actions}>
      {replies ? (
        <button type="button" aria-expanded={replies.isOpen} onClick={replies.toggle} {...reply} />
      ) : (
        <Link href={`/post/${id}#${post.replies > 0 ? 'replies' : 'reply'}`} {...reply} />
      )}
      {permissions.react && <LikeButton id={id} likes={post.likes} liked={post.liked} />}
      {permissions.reshare && !own && <ReshareButton post={post} />}
      {permissions.quote && <ShareButton kind="icon" label={text('social.action.quote')} source={{ quote: id }} />}
      {saved && (
        <Link href={`/c/${saved}`} className={css.action} data-on>
          <Bookmark size={16} aria-hidden fill="currentColor" />
          {text('social.saved')}
        </Link>
      )}
      {!saved && permissions.save && !own && <SaveButton id={id} />}
      {permissions.save && !own && !post.limited && (post.highlight || !!post.extent?.units) && <ContinueButton id={id} isPost />}
      <span className={css.end}>
        {own && <OwnState post={post} />}
        <PostMenu post={post} />
      </span>
    </div>
  )
}

function OwnState({ post }: { post: FeedItem }) {
  const text = useText()
  const share = useRecentShare(post)
  return (
    <Link href={`/shares/${post.id}`} className={css.action} title={text('social.manage')}>
      {share && !post.removal ? <ShareState share={share} /> : text('social.manage')}
    </Link>
  )
}
