import { circles } from '../../../node-core/contract/api/social/circles.ts'
import { feed, MAX_COUNTED_POSTS } from '../../../node-core/contract/api/social/feed.ts'
import { people } from '../../../node-core/contract/api/social/people.ts'
import { takesPrivate } from '../../../node-core/contract/social/actor-kind.ts'
import type { Person } from '../../../node-core/contract/social/person.ts'
import { useText } from '../../app/language/language.tsx'
import type { Call } from '../../client.ts'
import { errorText, InputError } from '../../components/errors.ts'
import { Checkbox } from '../../components/forms/fields.tsx'
import { FormDialog } from '../../components/forms/form-dialog.tsx'
import { Pending } from '../../components/social/controls.tsx'
import { useRead } from '../../queries/api.ts'

interface Props {
  person: Person
  close(): void
  /** Runs after the block has succeeded. */
  also?(call: Call): Promise<unknown>
  done?(): void
}

/** Says what a block does, and offers to remove the person from the user's own circles too. */
export function BlockDialog({ person: { id: who, name }, close, also, done }: Props) {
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
      {common.data?.items.map(({ id, name: circle, role }) =>
        role === 'owner' ? (
          <Checkbox key={id} name="circle" value={id} label={text('social.effects.block.remove', { name, circle })} />
        ) : (
          <p key={id}>{text('social.effects.block.circle', { circle })}</p>
        ),
      )}
    </FormDialog>
  )
}
