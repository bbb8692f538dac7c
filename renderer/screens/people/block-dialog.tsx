import { useState } from 'react'
import { type Circle, circles } from '../../../node-core/contract/api/social/circles.ts'
import { feed, MAX_COUNTED_POSTS } from '../../../node-core/contract/api/social/feed.ts'
import { people } from '../../../node-core/contract/api/social/people.ts'
import { takesPrivate } from '../../../node-core/contract/social/actor-kind.ts'
import type { Person } from '../../../node-core/contract/social/person.ts'
import { useText } from '../../app/language/language.tsx'
import type { Call } from '../../client.ts'
import { errorText, InputError } from '../../components/errors.ts'
import { Checkbox } from '../../components/forms/fields.tsx'
import { FormDialog } from '../../components/forms/form-dialog.tsx'
import { Notice } from '../../components/notice.tsx'
import { Pending } from '../../components/social/controls.tsx'
import { useRead } from '../../queries/api.ts'
import { useMayRemove } from '../../queries/moderation.ts'
import { MemberEffects } from '../circles/effects.tsx'

interface Props {
  person: Person
  close(): void
  /** Runs after the block has succeeded. */
  also?(call: Call): Promise<unknown>
  done?(): void
}

/** Says what a block does, and offers to remove the person from the circles in which the user outranks them. */
export function BlockDialog({ person, close, also, done }: Props) {
  const { id: who, name } = person
  const text = useText()
  const counts = useRead(feed['feed.count-posts'], { person: who }, { fresh: true })
  const common = useRead(circles['circles.list'], { member: who, limit: 200 })
  return (
    <FormDialog
      role="alertdialog"
      kind="danger"
      title={text('social.effects.block', { name })}
      submit={text('social.verb.block')}
      close={close}
      action={async (call, _, data) => {
        await call(people['people.block'], { who })
        for (const circle of common.data?.items.filter(({ id }) => data.getAll('circle').includes(id)) ?? [])
          await call(circles['circles.remove'], { circle: circle.id, who }).catch((cause: unknown) => {
            const reason = errorText(cause, text, 'circle')
            throw new InputError(text('social.effects.block.not-removed', { name, circle: circle.name, reason }), { cause })
          })
        await also?.(call)
      }}
      done={() => done?.()}
    >
      <p>{text('social.block.text')}</p>
      {takesPrivate(who) && (
        <p>
          {counts.data?.readable ? `${text('social.effects.block.posts', { name, count: counts.data.readable })} ` : null}
          {counts.data?.hasOlder ? `${text('social.effects.older', { count: MAX_COUNTED_POSTS })} ` : null}
          {text('social.effects.block.later')}
        </p>
      )}
      <p>{text('social.effects.block.readable')}</p>
      {!(counts.data && common.data) && <Pending error={counts.error ?? common.error} />}
      {common.data?.items.map((circle) => (
        <CommonCircle key={circle.id} circle={circle} person={person} />
      ))}
    </FormDialog>
  )
}

function CommonCircle({ circle: { id, name: circle }, person }: { circle: Circle; person: Person }) {
  const text = useText()
  const mayRemove = useMayRemove(id, person.id, true)
  const [isChecked, setChecked] = useState(false)
  const { data, error } = useRead(circles['circles.get'], { circle: id }, { enabled: isChecked })
  if (!mayRemove) return <p>{text('social.effects.block.circle', { circle })}</p>
  return (
    <>
      <Checkbox
        name="circle"
        value={id}
        label={text('social.effects.block.remove', { name: person.name, circle })}
        onChange={({ target }) => setChecked(target.checked)}
      />
      {isChecked && (
        <Notice>{data ? <MemberEffects circle={data} person={person} change="remove" /> : <Pending error={error} />}</Notice>
      )}
    </>
  )
}
