import { useState } from 'react'
import type { FeedItem, Reply } from '../../../../node-core/contract/api/social/feed.ts'
import { reports } from '../../../../node-core/contract/api/social/reports.ts'
import { actorKind, isFediverse } from '../../../../node-core/contract/social/actor-kind.ts'
import { useText } from '../../../app/language/language.tsx'
import { useJoinedCircles } from '../../../queries/circles.ts'
import { useIsHostedUser } from '../../../queries/hosting.ts'
import { ReportPostDialog } from '../../../screens/circles/report-post.tsx'
import { Checkbox, TextArea } from '../../forms/fields.tsx'
import { FormDialog } from '../../forms/form-dialog.tsx'

interface Props {
  who: string
  post?: FeedItem
  /** Reported in place of its `post`. */
  reply?: Reply
  close(): void
}

/** A circle's post is reported within that circle, and anything else to the node's operator. */
export default function ReportDialog(props: Props) {
  const { who, post, reply, close } = props
  const isHosted = useIsHostedUser()
  const [isForOperator, setForOperator] = useState(false)
  const joined = useJoinedCircles()
  const isElsewhere = joined?.every(({ id }) => id !== post?.circle?.id)
  if (!post?.circle || isElsewhere || isForOperator || actorKind(who) !== 'node') return <OperatorReport {...props} />
  const { id, author: writer } = reply ?? post
  return (
    <ReportPostDialog
      target={{ circle: post.circle, id, writer, kind: reply ? 'reply' : 'post' }}
      close={close}
      tellOperator={isHosted ? () => setForOperator(true) : undefined}
    />
  )
}

function OperatorReport({ who, post, reply, close }: Props) {
  const text = useText()
  const isHosted = useIsHostedUser()
  const posts = post ? [(reply ?? post).id] : []
  const isPrivate = post && (post.audience !== 'public' || reply?.public === false)
  return (
    <FormDialog
      title={text('social.report')}
      close={close}
      submit={text('social.report')}
      method={reports['reports.create']}
      action={(call, field, data) =>
        call(reports['reports.create'], {
          who,
          posts,
          comment: field('comment'),
          forward: data.has('forward'),
          include: data.has('include'),
        })
      }
      confirm={() => text('posts.reported')}
    >
      <p>{text(isHosted ? 'posts.report.hosted' : isFediverse(who) ? 'posts.report.own' : 'moderation.report.alone')}</p>
      <TextArea label={text('social.report.reason')} name="comment" data-autofocus />
      {isPrivate && !post.limited && <Checkbox label={text('posts.report.include')} name="include" />}
      {isFediverse(who) && <Checkbox label={text('social.report.forward')} name="forward" />}
    </FormDialog>
  )
}
