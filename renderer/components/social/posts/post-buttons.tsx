import { Bookmark, Heart, Repeat2 } from 'lucide-react'
import type { ReactNode } from 'react'
import { type FeedItem, feed } from '../../../../node-core/contract/api/social/feed.ts'
import { useText } from '../../../app/language/language.tsx'
import { useReaction } from '../../../queries/feed.ts'
import { useWrite, type Write } from '../../../queries/write.ts'
import css from './post.module.css'

export const Counted = ({ label, count = 0 }: { label: string; count?: number | undefined }) => (
  <>
    <span className="visually-hidden">{label}</span> {count > 0 && count}
  </>
)

export const LikeButton = ({
  id,
  likes,
  liked = false,
  isReply,
}: {
  id: string
  likes?: number | undefined
  liked?: boolean | undefined
  isReply?: boolean
}) => (
  <Toggle
    label={useText()('social.action.react')}
    count={likes}
    on={liked}
    write={useReaction(id, isReply)}
    input={liked ? 'feed.unlike' : 'feed.like'}
  >
    <Heart size={16} aria-hidden fill={liked ? 'currentColor' : 'none'} />
  </Toggle>
)

export const ReshareButton = ({ post: { id, reshares, reshared } }: { post: FeedItem }) => (
  <Toggle
    label={useText()('social.action.reshare')}
    count={reshares}
    on={reshared}
    write={useReaction(id)}
    input={reshared ? 'feed.unreshare' : 'feed.reshare'}
  >
    <Repeat2 size={16} strokeWidth={reshared ? 2.5 : 1.75} aria-hidden />
  </Toggle>
)

export function SaveButton({ id }: { id: string }) {
  const text = useText()
  const save = useWrite(feed['feed.save'], { about: 'post', waiting: text('phone.save') })
  return (
    <Toggle label={text('social.action.save')} write={save} input={{ id }}>
      <Bookmark size={16} aria-hidden />
    </Toggle>
  )
}

interface ToggleProps<Input> {
  label: string
  count?: number | undefined
  on?: boolean
  write: Write<Input, unknown>
  input: NoInfer<Input>
  children: ReactNode
}

function Toggle<Input>({ label, count, on, write: { run, isPending }, input, children }: ToggleProps<Input>) {
  return (
    <button
      type="button"
      className={css.action}
      title={label}
      aria-pressed={on}
      aria-busy={isPending}
      onClick={({ detail }) => isPending || detail > 1 || run(input)}
    >
      {children}
      <Counted label={label} count={count} />
    </button>
  )
}
