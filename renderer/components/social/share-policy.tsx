/** The audience and policy fields of the share dialog. */
import { circles } from '../../../node-core/contract/api/circles.ts'
import { people } from '../../../node-core/contract/api/people.ts'
import type { PolicyInput } from '../../../node-core/contract/api/shares.ts'
import { actions, defaultPermissions } from '../../../node-core/contract/policy.ts'
import { useText } from '../../app/language.tsx'
import { useRead } from '../../queries/social.ts'
import { Checkbox, Field, Fold, Form } from './controls.tsx'
import css from './social.module.css'

interface PolicyProps {
  policy: PolicyInput
  change(policy: PolicyInput): void
}

export const toggled = <T,>(list: readonly T[] | undefined, item: T): T[] =>
  list?.includes(item) ? list.filter((one) => one !== item) : [...(list ?? []), item]

/** Nothing is selected at first, so nothing is published by accident. */
export function Audience({ policy, change }: PolicyProps) {
  const text = useText()
  const joined = useRead(circles['circles.list'], { limit: 200 }).data?.items.filter(
    ({ state, can }) => state === 'active' && can.includes('share'),
  )
  return (
    <fieldset className={css.group}>
      <legend>{text('social.share.audience')}</legend>
      {joined?.map(({ id, name }) => (
        <Checkbox
          key={id}
          label={name}
          checked={policy.circles?.includes(id) ?? false}
          onChange={() => change({ ...policy, public: false, circles: toggled(policy.circles, id) })}
        />
      ))}
      <Checkbox
        label={text('social.share.link')}
        checked={policy.link ?? false}
        onChange={({ target }) => change({ ...policy, link: target.checked })}
      />
      <Checkbox
        label={text('social.audience.public')}
        checked={policy.public ?? false}
        onChange={({ target }) => change({ ...policy, public: target.checked, circles: [], people: [] })}
      />
      <PeopleField
        label={text('social.share.people')}
        value={policy.people}
        change={(chosen) => change({ ...policy, public: false, people: chosen })}
      />
    </fieldset>
  )
}

/** Picks among the VIVIM accounts that the user follows, or adds one by address. */
export function PeopleField({
  label,
  value = [],
  change,
}: {
  label: string
  value: readonly string[] | undefined
  change(ids: string[]): void
}) {
  const text = useText()
  const followed = useRead(people['people.list'], { limit: 200 }).data?.items.filter(({ vivim }) => vivim) ?? []
  return (
    <Fold title={value.length > 0 ? `${label} (${value.length})` : label}>
      <div>
        {[...new Set([...followed.map(({ id }) => id), ...value])].map((id) => (
          <PersonOption key={id} id={id} checked={value.includes(id)} toggle={() => change(toggled(value, id))} />
        ))}
      </div>
      <Form
        submit={text('social.add')}
        action={async (call, field) =>
          change([...new Set([...value, (await call(people['people.lookup'], { who: field('who') })).id])])
        }
      >
        <Field label={text('social.who')} name="who" required />
      </Form>
    </Fold>
  )
}

function PersonOption({ id, checked, toggle }: { id: string; checked: boolean; toggle(): void }) {
  const { data } = useRead(people['people.get'], { person: id })
  return <Checkbox label={data ? `${data.name} (@${data.handle})` : id} checked={checked} onChange={toggle} />
}

const toLocalInput = (time: number): string =>
  new Date(time - new Date(time).getTimezoneOffset() * 60_000).toISOString().slice(0, 16)

export function PolicyFields({ policy, change }: PolicyProps) {
  const text = useText()
  const permissions = { ...defaultPermissions(policy.public ?? false), ...policy.permissions }
  return (
    <>
      {(['starts', 'expires'] as const).map((field) => (
        <Field
          key={field}
          label={text(`social.policy.${field}`)}
          type="datetime-local"
          defaultValue={policy[field] ? toLocalInput(policy[field]) : ''}
          onChange={({ target }) => change({ ...policy, [field]: Date.parse(target.value) || null })}
        />
      ))}
      <Field
        label={text('social.policy.views')}
        type="number"
        min={1}
        value={policy.maxViews ?? ''}
        onChange={({ target }) => change({ ...policy, maxViews: target.valueAsNumber || null })}
      />
      <fieldset className={css.group}>
        <legend>{text('social.policy.allow')}</legend>
        {actions.map((action) => (
          <Checkbox
            key={action}
            label={text(`social.action.${action}`)}
            checked={permissions[action]}
            onChange={({ target }) => change({ ...policy, permissions: { ...policy.permissions, [action]: target.checked } })}
          />
        ))}
      </fieldset>
      <PeopleField
        label={text('social.policy.except')}
        value={policy.except}
        change={(except) => change({ ...policy, except })}
      />
    </>
  )
}
