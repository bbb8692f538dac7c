import { Bookmark, Globe, Heart, Lock, MessageCircle, Repeat2 } from 'lucide-react'
import { useState } from 'react'
import { Link } from 'wouter'
import type { FeedItem } from '../../../node-core/contract/api/feed.ts'
import { feed } from '../../../node-core/contract/api/feed.ts'
import { useNow } from '../../app/clock.tsx'
import { useText } from '../../app/language.tsx'
import { usePages } from '../../queries/social.ts'
import { Button } from '../button.tsx'
import { Empty } from '../empty.tsx'
import { TimeAgo } from '../time-ago.tsx'
import { ActionButton, PagedList } from './controls.tsx'
import { PersonRow } from './person.tsx'
import { ReceivedPost } from './received-post.tsx'
import { ShareButton } from './share-button.tsx'
import css from './social.module.css'

export function PostCard({ post, whole, onTag }: { post: FeedItem; whole?: boolean; onTag?: (tag: string) => void }) {
  const text = useText()
  const { id, author, audience, permissions, liked, reshared, saved, own } = post
  const AudienceIcon = audience === 'public' ? Globe : Lock
  const counted = (label: string, count: number): string => (count > 0 ? `${label} ${count}` : label)
  return (
    <article className={css.card}>
      {post.resharedBy && <p className={css.soft}>{text('social.notice.reshare', { name: post.resharedBy.name })}</p>}
      <PersonRow person={author}>
        <span className={css.badge}>
          <AudienceIcon size={12} aria-hidden />
          <bdi>{post.circle?.name ?? text(`social.audience.${audience}`)}</bdi>
        </span>
        <span className={css.soft}>
          <TimeAgo time={post.published} />
          {post.updated && ` · ${text('social.edited')}`}
        </span>
      </PersonRow>
      {post.quoteAuthor && (
        <p className={css.soft}>
          {text('social.quoting', { name: post.quoteAuthor.name })}
          {!post.quoteVerified && ` · ${text('social.unverified')}`}
        </p>
      )}
      <ReceivedPost key={post.updated} post={post} limit={whole ? undefined : 4} />
      {onTag && post.tags.length > 0 && (
        <div>
          {post.tags.map((tag) => (
            <Button key={tag} kind="quiet" dir="auto" onClick={() => onTag(tag)}>
              #{tag}
            </Button>
          ))}
        </div>
      )}
      <div className={css.row}>
        {!whole && (
          <Link href={`/post/${id}`} className={css.action}>
            <MessageCircle size={16} aria-hidden />
            {counted(text('social.action.comment'), post.replies)}
          </Link>
        )}
        {permissions.react && (
          <ActionButton
            kind="quiet"
            aria-pressed={liked}
            label={counted(text('social.action.react'), post.likes)}
            action={(call) => call(feed[liked ? 'feed.unlike' : 'feed.like'], { id })}
          >
            <Heart size={16} aria-hidden fill={liked ? 'currentColor' : 'none'} />
          </ActionButton>
        )}
        {permissions.reshare && !own && (
          <ActionButton
            kind={reshared ? 'plain' : 'quiet'}
            aria-pressed={reshared}
            label={counted(text('social.action.reshare'), post.reshares)}
            action={(call) => call(feed[reshared ? 'feed.unreshare' : 'feed.reshare'], { id })}
          >
            <Repeat2 size={16} aria-hidden />
          </ActionButton>
        )}
        {permissions.quote && <ShareButton label={text('social.action.quote')} source={{ quote: id }} />}
        {saved && (
          <Link href={`/c/${saved}`} className={css.action}>
            <Bookmark size={16} aria-hidden fill="currentColor" />
            {text('social.saved')}
          </Link>
        )}
        {!saved && permissions.save && !own && (
          <ActionButton kind="quiet" label={text('social.action.save')} action={(call) => call(feed['feed.save'], { id })}>
            <Bookmark size={16} aria-hidden />
          </ActionButton>
        )}
        {own && (
          <Link href={`/shares/${id}`} className={css.action}>
            {text('social.manage')}
          </Link>
        )}
      </div>
    </article>
  )
}

export function Posts({ filter }: { filter: { person?: string; circle?: string } }) {
  const text = useText()
  const [tag, setTag] = useState<string>()
  // The offline cache can outlive a post.
  const now = useNow(60_000)
  const pages = usePages(feed['feed.list'], { ...filter, tag })
  return (
    <>
      {tag && (
        <div className={css.row}>
          <bdi className={css.badge}>#{tag}</bdi>
          <Button kind="quiet" onClick={() => setTag(undefined)}>
            {text('app.clear')}
          </Button>
        </div>
      )}
      <PagedList
        pages={pages}
        empty={
          <Empty title={text('social.feed.empty')} actions={<Link href="/people">{text('social.people.find')}</Link>}>
            {text('social.feed.empty.text')}
          </Empty>
        }
      >
        {(post) => (post.expires ?? now) >= now && <PostCard key={post.id} post={post} onTag={setTag} />}
      </PagedList>
    </>
  )
}
