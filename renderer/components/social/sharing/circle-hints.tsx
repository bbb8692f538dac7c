/** For each circle that a share goes to: its topics, and whether later members can read the share. */

import type { Circle } from '../../../../node-core/contract/api/social/circles.ts'
import { feed } from '../../../../node-core/contract/api/social/feed.ts'
import { foldTag, hashtagsIn, typedTag } from '../../../../node-core/contract/social/post-text.ts'
import { foldText } from '../../../../node-core/text/search/fold.ts'
import { useText } from '../../../app/language/language.tsx'
import { useJoinedCircles } from '../../../queries/circles.ts'
import { useRead } from '../../../queries/social.ts'
import { Button } from '../../button.tsx'
import css from '../social.module.css'

const MAX_SUGGESTIONS = 6

interface CommentProps {
  comment: string | undefined
  change(changes: { comment: string }): void
}

export function CircleHints({ circles, ...props }: CommentProps & { circles: readonly string[] | undefined }) {
  const text = useText()
  const chosen = useJoinedCircles()?.filter(({ id }) => circles?.includes(id)) ?? []
  return (
    <>
      {chosen.map((circle) => (
        <Hints key={circle.id} circle={circle} {...props} />
      ))}
      {chosen.length > 1 && <p className={css.soft}>{text('circles.share.several')}</p>}
    </>
  )
}

function Hints({ circle: { id, name, history }, comment = '', change }: CommentProps & { circle: Circle }) {
  const text = useText()
  const { topics = [] } = useRead(feed['feed.topics'], { circle: id }).data ?? {}
  const typed = typedTag(comment) ?? ''
  const used = hashtagsIn(comment)
  const offered = topics
    .map((topic) => topic.name)
    .filter((tag) => foldText(tag).startsWith(foldText(foldTag(typed))) && !used.includes(tag))
  const add = (tag: string): void =>
    change({ comment: `${comment.slice(0, comment.length - typed.length).replace(/\S$/u, '$& ')}#${tag} ` })
  return (
    <div className={css.soft}>
      <p>
        {text(offered.length > 0 ? 'circles.topics' : 'circles.topics.none')}
        {offered.slice(0, MAX_SUGGESTIONS).map((tag) => (
          <Button key={tag} kind="quiet" dir="auto" onMouseDown={(event) => event.preventDefault()} onClick={() => add(tag)}>
            #{tag}
          </Button>
        ))}
      </p>
      <p>{text(history ? 'circles.share.history' : 'circles.share.no-history', { name })}</p>
    </div>
  )
}
