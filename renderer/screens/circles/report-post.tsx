import { useState } from 'react'
import { useLocation } from 'wouter'
import { circleModeration } from '../../../node-core/contract/api/social/circle-moderation.ts'
import { circles } from '../../../node-core/contract/api/social/circles.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { TextArea } from '../../components/forms/fields.tsx'
import { FormDialog } from '../../components/forms/form-dialog.tsx'
import { Modal } from '../../components/overlays/modal.tsx'
import { Pending } from '../../components/social/controls.tsx'
import css from '../../components/social/social.module.css'
import { useModerationOptions } from '../../queries/moderation.ts'
import { useRead } from '../../queries/social.ts'
import { useWrite } from '../../queries/write.ts'
import { BlockDialog } from '../people/block-dialog.tsx'
import { EndingQuestion } from './effects.tsx'
import { namesOf } from './names.ts'
import RemovePostDialog, { type Target } from './remove-post.tsx'

interface Props {
  target: Target
  close(): void
  /** Set for a hosted user, whose operator can also take a report. */
  tellOperator?: (() => void) | undefined
}

/** Reports a circle's post or reply to those who outrank its writer. If there is nobody, it offers what the user can do alone. */
export function ReportPostDialog({ target, close, tellOperator }: Props) {
  const text = useText()
  const [, navigate] = useLocation()
  const { id, writer } = target
  const circle = target.circle.id
  const [next, setNext] = useState<'block' | 'leave' | 'remove'>()
  const { data, error } = useModerationOptions(circle, writer.id)
  const detail = useRead(circles['circles.get'], { circle }).data
  const leave = useWrite(circles['circles.leave'], { about: 'circle', answered: () => navigate('/circles') })
  const title = text('social.report')
  const names = { name: writer.name, circle: detail?.name ?? target.circle.name }

  if (next === 'block') return <BlockDialog person={writer} close={close} />
  if (next === 'remove') return <RemovePostDialog target={target} close={close} />
  if (next === 'leave' && detail)
    return <EndingQuestion circle={detail} ending="leave" close={close} confirm={() => void leave.run({ circle })} />
  const notes = data && (
    <>
      {data.unreached.length > 0 && <p>{text('moderation.old.recipients', { names: namesOf(data.unreached) })}</p>}
      {tellOperator && (
        <div>
          <Button onClick={tellOperator}>{text('moderation.report.operator')}</Button>
        </div>
      )}
    </>
  )
  if (!data?.recipients.length)
    return (
      <Modal title={title} close={close}>
        {data ? (
          <p>{text(data.mayRemove ? 'moderation.report.yourself' : 'moderation.report.nobody', names)}</p>
        ) : (
          <Pending error={error} />
        )}
        {notes}
        {data && (
          <div className={css.row}>
            {data.mayRemove && <Button onClick={() => setNext('remove')}>{text('moderation.remove')}</Button>}
            <Button onClick={() => setNext('block')}>{text('social.verb.block')}</Button>
            {detail && detail.role !== 'owner' && <Button onClick={() => setNext('leave')}>{text('social.circle.leave')}</Button>}
          </div>
        )}
      </Modal>
    )
  return (
    <FormDialog
      title={title}
      close={close}
      submit={title}
      method={circleModeration['circle-moderation.report']}
      action={(call, field) => call(circleModeration['circle-moderation.report'], { circle, id, comment: field('comment') })}
      confirm={({ recipients }) => text('moderation.report.queued', { names: namesOf(recipients) })}
    >
      <p>
        <b>{text('moderation.report.to', { names: namesOf(data.recipients) })}</b> {text('moderation.report.text', names)}
      </p>
      {notes}
      <TextArea label={text('social.report.reason')} name="comment" data-autofocus />
    </FormDialog>
  )
}
