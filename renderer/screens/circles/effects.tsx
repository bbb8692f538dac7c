/** The questions before a change takes posts away. Each says what will happen, with names and counts. */
import type { ReactNode } from 'react'
import { type CircleDetail, circles } from '../../../node-core/contract/api/social/circles.ts'
import { feed, MAX_COUNTED_POSTS } from '../../../node-core/contract/api/social/feed.ts'
import type { Output } from '../../../node-core/contract/method.ts'
import type { Person } from '../../../node-core/contract/social/person.ts'
import { useText } from '../../app/language/language.tsx'
import { FormDialog } from '../../components/forms/form-dialog.tsx'
import { Confirm } from '../../components/overlays/confirm.tsx'
import { Pending } from '../../components/social/controls.tsx'
import { useRead } from '../../queries/api.ts'

type Counts = Output<(typeof feed)['feed.count-posts']>

function Counted({ circle, person, children }: { circle: string; person?: string; children(counts: Counts): ReactNode }) {
  const text = useText()
  const { data, error } = useRead(feed['feed.count-posts'], { circle, person }, { fresh: true })
  if (!data) return <Pending error={error} />
  return (
    <>
      {children(data)}
      {data.hasOlder && <p>{text('social.effects.older', { count: MAX_COUNTED_POSTS })}</p>}
    </>
  )
}

interface MemberProps {
  circle: CircleDetail
  person: Person
  change: 'remove' | 'viewer'
  close(): void
}

export function MemberQuestion({ circle, person: { id: who, name }, change, close }: MemberProps) {
  const text = useText()
  const input = { circle: circle.id, who }
  return (
    <FormDialog
      role="alertdialog"
      kind="danger"
      title={text(`social.effects.${change}`, { name, circle: circle.name })}
      submit={text(change === 'remove' ? 'social.remove' : 'social.effects.viewer.action')}
      close={close}
      action={(call) =>
        change === 'remove'
          ? call(circles['circles.remove'], input)
          : call(circles['circles.set-role'], { ...input, role: 'viewer' })
      }
    >
      <Counted circle={circle.id} person={who}>
        {({ readable, written, replies }) => (
          <>
            <p>{text(change === 'remove' ? 'social.effects.loses' : 'social.effects.viewer.text', { name, count: readable })}</p>
            {written > 0 && <p>{text('social.effects.theirs', { name, count: written, replies })}</p>}
          </>
        )}
      </Counted>
    </FormDialog>
  )
}

interface EndingProps {
  circle: CircleDetail
  ending: 'delete' | 'leave'
  confirm(): void
  close(): void
}

export function EndingQuestion({ circle: { id, name, owner, memberCount }, ending, confirm, close }: EndingProps) {
  const text = useText()
  return (
    <Confirm
      title={text(`social.effects.${ending}`, { circle: name })}
      action={text(`social.circle.${ending}`)}
      danger
      close={close}
      confirm={confirm}
    >
      <Counted circle={id}>
        {({ readable, written, replies }) =>
          ending === 'delete' ? (
            <>
              <p>{text('social.effects.delete.text', { members: memberCount, count: readable + written })}</p>
              <p>{text('social.final')}</p>
            </>
          ) : (
            <>
              <p>{text('social.effects.leave.text', { name: owner.name, count: readable })}</p>
              {written > 0 && <p>{text('social.effects.yours', { count: written, replies })}</p>}
            </>
          )
        }
      </Counted>
    </Confirm>
  )
}
