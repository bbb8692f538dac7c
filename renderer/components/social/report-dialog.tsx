import type { FeedItem, Reply } from '../../../node-core/contract/api/social/feed.ts'
import { reports } from '../../../node-core/contract/api/social/reports.ts'
import { isFediverse } from '../../../node-core/contract/social/actor-kind.ts'
import { useText } from '../../app/language/language.tsx'
import { useIsHostedUser } from '../../queries/hosting.ts'
import { Checkbox, TextArea } from '../forms/fields.tsx'
import { FormDialog } from '../forms/form-dialog.tsx'

interface Props {
  who: string
  post?: FeedItem
  /** Reported in place of its `post`. */
  reply?: Reply
  close(): void
}

export default function ReportDialog({ who, post, reply, close }: Props) {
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
      <p>{text(isHosted ? 'posts.report.hosted' : 'posts.report.own')}</p>
      <TextArea label={text('social.report.reason')} name="comment" data-autofocus />
      {isPrivate && !post.limited && <Checkbox label={text('posts.report.include')} name="include" />}
      {isFediverse(who) && <Checkbox label={text('social.report.forward')} name="forward" />}
    </FormDialog>
  )
}
