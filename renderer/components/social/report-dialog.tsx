import type { FeedItem, Reply } from '../../../node-core/contract/api/social/feed.ts'
import { reports } from '../../../node-core/contract/api/social/reports.ts'
import { useText } from '../../app/language/language.tsx'
import { useIsHostedUser } from '../../queries/hosting.ts'
import { Modal } from '../overlays/modal.tsx'
import { useToast } from '../overlays/toasts.tsx'
import { Checkbox, Form, TextArea } from './controls.tsx'

interface Props {
  who: string
  post?: FeedItem
  /** Reported in place of its `post`. */
  reply?: Reply
  close(): void
}

export default function ReportDialog({ who, post, reply, close }: Props) {
  const text = useText()
  const toast = useToast()
  const isHosted = useIsHostedUser()
  const posts = post ? [(reply ?? post).id] : []
  const isPrivate = post && (post.audience !== 'public' || reply?.public === false)
  return (
    <Modal title={text('social.report')} close={close}>
      <Form
        submit={text('social.report')}
        action={async (call, field, data) => {
          const choices = { forward: data.has('forward'), include: data.has('include') }
          await call(reports['reports.create'], { who, posts, comment: field('comment'), ...choices })
          toast({ words: text('posts.reported') })
          close()
        }}
      >
        <p>{text(isHosted ? 'posts.report.hosted' : 'posts.report.own')}</p>
        <TextArea label={text('social.report.reason')} name="comment" maxLength={2000} data-autofocus />
        {isPrivate && !post.limited && <Checkbox label={text('posts.report.include')} name="include" />}
        <Checkbox label={text('social.report.forward')} name="forward" />
      </Form>
    </Modal>
  )
}
