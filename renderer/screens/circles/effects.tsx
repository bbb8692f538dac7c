/** The questions before a change takes posts away. Each says what will happen, with names and counts. */
import type { ReactNode } from 'react'
import type { z } from 'zod'
import { type assignableRole, type CircleDetail, circles } from '../../../node-core/contract/api/social/circles.ts'
import { feed, MAX_COUNTED_POSTS } from '../../../node-core/contract/api/social/feed.ts'
import type { Output } from '../../../node-core/contract/method.ts'
import type { Person } from '../../../node-core/contract/social/person.ts'
import { useText } from '../../app/language/language.tsx'
import { FormDialog } from '../../components/forms/form-dialog.tsx'
import { Confirm } from '../../components/overlays/confirm.tsx'
import { Pending } from '../../components/social/controls.tsx'
import { useRead } from '../../queries/api.ts'
import { useModerationOptions } from '../../queries/moderation.ts'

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

export type Role = z.output<typeof assignableRole>

interface MemberProps {
  circle: CircleDetail
  person: Person
  change: 'remove' | Role
}

/** What a removal or a new role does. The Block dialog shows it too. */
export function MemberEffects({ circle, person: { id: who, name }, change }: MemberProps) {
  const text = useText()
  const outdated = useModerationOptions(circle.id, who).data?.outdated.map(({ id }) => id) ?? []
  const member = circle.members.find(({ person }) => person.id === who)
  const [isOld, isOwnerOld] = [outdated.includes(who), outdated.includes(circle.owner.id)]
  const isOwner = circle.role === 'owner'
  const isMember = member?.state === 'active' && !member.person.deltaChat
  if (change !== 'remove' && change !== 'viewer')
    return (
      <>
        <p>{text(`moderation.role.${change}`)}</p>
        {member?.role === 'viewer' && <p>{text('moderation.role.returns', { name })}</p>}
        {isOld
          ? change !== 'member' && <p>{text('moderation.old.role', { name })}</p>
          : isMember && <p>{text('moderation.told', { name })}</p>}
      </>
    )
  return (
    <Counted circle={circle.id} person={who}>
      {({ readable, written, replies }) => (
        <>
          <p>{text(change === 'remove' ? 'social.effects.loses' : 'social.effects.viewer.text', { name, count: readable })}</p>
          {isMember && (
            <p>
              {written > 0 && text('social.effects.theirs', { name, count: written, replies })}{' '}
              {text('moderation.uncounted', { name })}
            </p>
          )}
          {isMember && change === 'remove' && (
            <>
              <p>
                {text(!isOwner && (isOld || isOwnerOld) ? 'moderation.old.blamed' : 'moderation.told', { name })}{' '}
                {!isOwner && !isOwnerOld && text('moderation.told.owner', { name: circle.owner.name })}
              </p>
              <p>{isOld ? text('moderation.old.return', { name }) : text('moderation.return')}</p>
            </>
          )}
        </>
      )}
    </Counted>
  )
}

export function MemberQuestion({ close, ...props }: MemberProps & { close(): void }) {
  const text = useText()
  const { circle, person, change } = props
  const input = { circle: circle.id, who: person.id }
  const takesAway = change === 'remove' || change === 'viewer'
  return (
    <FormDialog
      role="alertdialog"
      kind={takesAway ? 'danger' : 'primary'}
      title={text(takesAway ? `social.effects.${change}` : 'moderation.role.title', { name: person.name, circle: circle.name })}
      submit={text(change === 'remove' ? 'social.remove' : takesAway ? 'social.effects.viewer.action' : 'moderation.role.action')}
      close={close}
      action={(call) =>
        change === 'remove'
          ? call(circles['circles.remove'], input)
          : call(circles['circles.set-role'], { ...input, role: change })
      }
    >
      <MemberEffects {...props} />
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
