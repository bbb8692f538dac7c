import { circleModeration } from '../../../node-core/contract/api/social/circle-moderation.ts'
import { circles } from '../../../node-core/contract/api/social/circles.ts'
import type { Person } from '../../../node-core/contract/social/person.ts'
import { useText } from '../../app/language/language.tsx'
import { Field } from '../../components/forms/fields.tsx'
import { FormDialog } from '../../components/forms/form-dialog.tsx'
import { Notice } from '../../components/notice.tsx'
import { Pending } from '../../components/social/controls.tsx'
import { useModerationOptions } from '../../queries/moderation.ts'
import { useRead } from '../../queries/social.ts'
import { namesOf } from './names.ts'

/** A post or a reply in a circle. */
export interface Target {
  circle: { id: string; name: string }
  id: string
  kind: 'post' | 'reply'
  writer: Person
}

/** Asks before a post or a reply is removed from its circle. `answered` runs even if the removal has taken the dialog away. */
export default function RemovePostDialog({ target, close, answered }: { target: Target; close(): void; answered?(): void }) {
  const text = useText()
  const { circle, id, kind, writer } = target
  const { name } = writer
  const detail = useRead(circles['circles.get'], { circle: circle.id })
  const options = useModerationOptions(circle.id, writer.id)
  const { owner, role } = detail.data ?? {}
  const outdated = options.data?.outdated ?? []
  const [isOwnerOld, isWriterOld] = [owner, writer].map((person) => outdated.some((one) => one.id === person?.id))
  return (
    <FormDialog
      kind="danger"
      title={text(`moderation.remove.${kind}.title`, { circle: detail.data?.name ?? circle.name })}
      submit={text(`moderation.remove.${kind}`)}
      close={close}
      method={circleModeration['circle-moderation.remove']}
      action={(call, field) =>
        call(circleModeration['circle-moderation.remove'], { circle: circle.id, id, reason: field('reason') })
      }
      answered={() => answered?.()}
      confirm={() => text('moderation.removed')}
    >
      {kind === 'post' && <p>{text('moderation.remove.post.text')}</p>}
      <p>{text('moderation.remove.writer', { name })}</p>
      {owner && role !== 'owner' && !isOwnerOld && <p>{text('moderation.remove.waits', { name: owner.name })}</p>}
      {!(detail.data && options.data) && <Pending error={detail.error ?? options.error} />}
      {owner && outdated.length > 0 && (
        <Notice kind="warning">
          {isOwnerOld && <p>{text('moderation.old.owner', { name: owner.name })}</p>}
          {isWriterOld && <p>{text('moderation.old.writer', { name })}</p>}
          <p>
            {isOwnerOld || isWriterOld
              ? text('moderation.old.readers')
              : text('moderation.old.members', { names: namesOf(outdated) })}
          </p>
        </Notice>
      )}
      <Field
        label={text('moderation.remove.reason')}
        more={text('moderation.remove.reason.more', { name })}
        name="reason"
        data-autofocus
      />
    </FormDialog>
  )
}
