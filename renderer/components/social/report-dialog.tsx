import type { FeedItem } from '../../../node-core/contract/api/social/feed.ts'
import { reports } from '../../../node-core/contract/api/social/reports.ts'
import { useText } from '../../app/language/language.tsx'
import { useIsHostedUser } from '../../queries/hosting.ts'
import { Modal } from '../overlays/modal.tsx'
import { useToast } from '../overlays/toasts.tsx'
import { Checkbox, Form, TextArea } from './controls.tsx'

export default function ReportDialog({ who, post, close }: { who: string; post?: FeedItem; close(): void }) {
  const text = useText()
  const toast = useToast()
  const isHosted = useIsHostedUser()
  return (
    <Modal title={text('social.report')} close={close}>
      <Form
        submit={text('social.report')}
        action={async (call, field, data) => {
          const choices = { forward: data.has('forward'), include: data.has('include') }
          await call(reports['reports.create'], { who, posts: post ? [post.id] : [], comment: field('comment'), ...choices })
          toast({ words: text('posts.reported') })
          close()
        }}
      >
        <p>{text(isHosted ? 'posts.report.hosted' : 'posts.report.own')}</p>
        <TextArea label={text('social.report.reason')} name="comment" maxLength={2000} data-autofocus />
        {post && post.audience !== 'public' && !post.limited && <Checkbox label={text('posts.report.include')} name="include" />}
        <Checkbox label={text('social.report.forward')} name="forward" />
      </Form>
    </Modal>
  )
}
