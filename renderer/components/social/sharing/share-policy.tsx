/** The policy fields of the share dialog. */

import { Check, type LucideIcon, UserRound } from 'lucide-react'
import { people } from '../../../../node-core/contract/api/social/people.ts'
import type { PolicyInput } from '../../../../node-core/contract/api/social/shares.ts'
import { actions, copyingActions, defaultPermissions } from '../../../../node-core/contract/social/policy.ts'
import { useText } from '../../../app/language/language.tsx'
import { useRead } from '../../../queries/social.ts'
import { Checkbox, Field } from '../../forms/fields.tsx'
import { Rare } from '../../more.tsx'
import { PersonPicker } from '../people/person-picker.tsx'
import css from '../social.module.css'
import own from './share.module.css'

interface PolicyProps {
  policy: PolicyInput
  change(policy: PolicyInput): void
}

export const toggled = <T,>(list: readonly T[] | undefined, item: T): T[] =>
  list?.includes(item) ? list.filter((one) => one !== item) : [...(list ?? []), item]

export function Chip({
  name,
  icon: Icon,
  checked,
  toggle,
}: {
  name: string
  icon: LucideIcon
  checked: boolean
  toggle(): void
}) {
  return (
    <label className={own.chip}>
      <input type="checkbox" checked={checked} onChange={toggle} />
      {checked ? <Check size={16} aria-hidden /> : <Icon size={16} aria-hidden />}
      <bdi>{name}</bdi>
    </label>
  )
}

export function PersonChip({ id, checked, toggle }: { id: string; checked: boolean; toggle(): void }) {
  const { data } = useRead(people['people.get'], { person: id })
  return <Chip name={data?.name ?? '…'} icon={UserRound} checked={checked} toggle={toggle} />
}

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
  return (
    <fieldset className={css.group}>
      <legend>{label}</legend>
      <div className={own.chips}>
        {value.map((id) => (
          <PersonChip key={id} id={id} checked toggle={() => change(toggled(value, id))} />
        ))}
      </div>
      <PersonPicker label={text('social.add')} exclude={value} pick={({ id }) => change([...new Set([...value, id])])} />
    </fieldset>
  )
}

const toLocalInput = (time: number): string =>
  new Date(time - new Date(time).getTimezoneOffset() * 60_000).toISOString().slice(0, 16)

/** Which of the fields of {@link PolicyFields} are not at their defaults. */
export function changedIn(policy: PolicyInput) {
  const defaults = defaultPermissions(policy.public ?? false)
  return {
    starts: Boolean(policy.starts),
    expires: Boolean(policy.expires),
    maxViews: Boolean(policy.maxViews),
    permissions: actions.some((action) => policy.permissions?.[action] === !defaults[action]),
    except: Boolean(policy.except?.length),
  }
}

interface FieldsProps extends PolicyProps {
  /** True if the share's link can only be on a link host. */
  isOnHost: boolean
  hasInvite: boolean
}

/** Offers only what can apply to the audience. A field that already has a value stays, so that it can be cleared. */
export function PolicyFields({ policy, change, isOnHost, hasInvite }: FieldsProps) {
  const text = useText()
  const permissions = { ...defaultPermissions(policy.public ?? false), ...policy.permissions }
  const changed = changedIn(policy)
  const hasOthers = hasInvite || policy.public || policy.friends || policy.circles?.length || policy.people?.length
  const isForGuests = Boolean(policy.link) && !hasOthers
  const hasException = changed.except && !policy.public
  const offered = actions.filter((action) => {
    if (action === 'view') return true
    if (policy.maxViews) return !copyingActions.includes(action) && !isForGuests
    if (hasException) return !copyingActions.includes(action)
    return !isForGuests || action === 'comment' || action === 'save'
  })
  const dates = isOnHost && !changed.starts ? (['expires'] as const) : (['expires', 'starts'] as const)
  return (
    <>
      {dates.map((field) => (
        <Rare key={field} shown={field === 'expires' || changed[field]}>
          <Field
            label={text(`social.policy.${field}`)}
            type="datetime-local"
            defaultValue={policy[field] ? toLocalInput(policy[field]) : ''}
            onChange={({ target }) => change({ ...policy, [field]: Date.parse(target.value) || null })}
          />
        </Rare>
      ))}
      {(changed.maxViews || !(isOnHost || policy.public)) && (
        <Rare shown={changed.maxViews}>
          <Field
            label={text('social.policy.views')}
            type="number"
            min={1}
            value={policy.maxViews ?? ''}
            onChange={({ target }) => change({ ...policy, maxViews: target.valueAsNumber || null })}
          />
          {changed.maxViews && <p className={css.soft}>{text('links.view-limit')}</p>}
        </Rare>
      )}
      <Rare shown={changed.permissions}>
        <fieldset className={css.group}>
          <legend>{text('social.policy.allow')}</legend>
          {offered.map((action) => (
            <Checkbox
              key={action}
              label={text(`social.action.${action}`)}
              checked={permissions[action]}
              onChange={({ target }) => change({ ...policy, permissions: { ...policy.permissions, [action]: target.checked } })}
            />
          ))}
        </fieldset>
        {Boolean(policy.circles?.length) && permissions.save && offered.includes('save') && (
          <p className={css.soft}>{text('updates.save')}</p>
        )}
      </Rare>
      {(changed.except || !isForGuests) && (
        <Rare shown={changed.except}>
          <PeopleField
            label={text('social.policy.except')}
            value={policy.except}
            change={(except) => change({ ...policy, except })}
          />
          {hasException && <p className={css.soft}>{text('updates.except')}</p>}
        </Rare>
      )}
    </>
  )
}
