/** The audience and policy fields of the share dialog. */

import { Check, CircleDashed, Globe, Link2, type LucideIcon, Search, UserRound, UserRoundPlus, UsersRound } from 'lucide-react'
import { useState } from 'react'
import { circles } from '../../../node-core/contract/api/social/circles.ts'
import { people } from '../../../node-core/contract/api/social/people.ts'
import type { PolicyInput } from '../../../node-core/contract/api/social/shares.ts'
import { actions, copyingActions, defaultPermissions } from '../../../node-core/contract/social/policy.ts'
import { useText } from '../../app/language/language.tsx'
import { isFriend, useContacts } from '../../queries/contacts.ts'
import { useRead } from '../../queries/social.ts'
import { Button } from '../button.tsx'
import { Checkbox, Field } from '../forms/fields.tsx'
import { Rare } from '../more.tsx'
import { PersonPicker } from './person-picker.tsx'
import own from './share.module.css'
import css from './social.module.css'

interface PolicyProps {
  policy: PolicyInput
  change(policy: PolicyInput): void
}

export const toggled = <T,>(list: readonly T[] | undefined, item: T): T[] =>
  list?.includes(item) ? list.filter((one) => one !== item) : [...(list ?? []), item]

/** Contacts that are offered without searching. */
const FIRST_CONTACTS = 4

function Chip({ name, icon: Icon, checked, toggle }: { name: string; icon: LucideIcon; checked: boolean; toggle(): void }) {
  return (
    <label className={own.chip}>
      <input type="checkbox" checked={checked} onChange={toggle} />
      {checked ? <Check size={16} aria-hidden /> : <Icon size={16} aria-hidden />}
      <bdi>{name}</bdi>
    </label>
  )
}

function PersonChip({ id, checked, toggle }: { id: string; checked: boolean; toggle(): void }) {
  const { data } = useRead(people['people.get'], { person: id })
  return <Chip name={data?.name ?? '…'} icon={UserRound} checked={checked} toggle={toggle} />
}

interface AudienceProps extends PolicyProps {
  focused: boolean
  /** Absent when a share is edited. */
  someoneNew: { checked: boolean; toggle(): void } | undefined
}

/** Nothing is selected at first, so nothing is published by accident. `focused` starts the focus before the first chip, which may load later. */
export function Audience({ policy, change, focused, someoneNew }: AudienceProps) {
  const text = useText()
  const [searching, setSearching] = useState(false)
  const joined = useRead(circles['circles.list'], { limit: 200 }).data?.items.filter(
    ({ state, can }) => state === 'active' && can.includes('share'),
  )
  const chosen = policy.people ?? []
  const contacts = useContacts().filter(({ vivim, deltaChat }) => vivim || deltaChat)
  const hasFriends = contacts.some(isFriend)
  const offered = contacts.slice(0, FIRST_CONTACTS).map(({ id }) => id)
  const setPeople = (ids: string[]): void => change({ ...policy, public: false, people: ids })
  return (
    <fieldset className={`${css.group} ${css.focusable}`} tabIndex={-1} data-autofocus={focused || undefined}>
      <legend>{text('social.share.audience')}</legend>
      <div className={own.chips}>
        {joined?.map(({ id, name }) => (
          <Chip
            key={id}
            name={name}
            icon={CircleDashed}
            checked={policy.circles?.includes(id) ?? false}
            toggle={() => change({ ...policy, public: false, circles: toggled(policy.circles, id) })}
          />
        ))}
        {[...new Set([...offered, ...chosen])].map((id) => (
          <PersonChip key={id} id={id} checked={chosen.includes(id)} toggle={() => setPeople(toggled(chosen, id))} />
        ))}
        {(hasFriends || policy.friends) && (
          <Chip
            name={text('friends.share.friends')}
            icon={UsersRound}
            checked={policy.friends ?? false}
            toggle={() => change({ ...policy, public: false, friends: !policy.friends })}
          />
        )}
        {someoneNew && <Chip name={text('friends.share.someone')} icon={UserRoundPlus} {...someoneNew} />}
        <Chip
          name={text('social.share.link')}
          icon={Link2}
          checked={policy.link ?? false}
          toggle={() => change({ ...policy, link: !policy.link })}
        />
        <Chip
          name={text('social.audience.public')}
          icon={Globe}
          checked={policy.public ?? false}
          toggle={() => change({ ...policy, public: !policy.public, circles: [], people: [], friends: false })}
        />
        <Button kind="quiet" className={css.minor} aria-expanded={searching} onClick={() => setSearching(!searching)}>
          <Search size={16} aria-hidden />
          {text('social.share.people')}
        </Button>
      </div>
      {searching && (
        <PersonPicker label={text('social.add')} exclude={chosen} pick={({ id }) => setPeople([...new Set([...chosen, id])])} />
      )}
    </fieldset>
  )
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
  const offered = actions.filter((action) => {
    if (action === 'view') return true
    if (policy.maxViews) return !copyingActions.includes(action) && !isForGuests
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
        {Boolean(policy.circles?.length) && permissions.save && !policy.maxViews && (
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
        </Rare>
      )}
    </>
  )
}
