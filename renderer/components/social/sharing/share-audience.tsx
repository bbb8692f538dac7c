/** The share dialog's choice of one audience: a circle, people or the public. A link can be added to any of them. */

import { CircleDashed, Globe, Link2, Search, UserRoundPlus, UsersRound } from 'lucide-react'
import { useState } from 'react'
import { circles } from '../../../../node-core/contract/api/social/circles.ts'
import type { PolicyInput, Share } from '../../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../../app/language/language.tsx'
import { isFriend, useContacts } from '../../../queries/contacts.ts'
import { useRead } from '../../../queries/social.ts'
import { Button } from '../../button.tsx'
import { PersonPicker } from '../people/person-picker.tsx'
import css from '../social.module.css'
import own from './share.module.css'
import type { InviteChoice } from './share-draft.ts'
import { Chip, PersonChip, toggled } from './share-policy.tsx'

/** Contacts that are offered without searching. */
const FIRST_CONTACTS = 4

const nobody = { public: false, circles: [], people: [], friends: false } satisfies PolicyInput

export interface AudienceChoice {
  policy: PolicyInput
  invite: InviteChoice | undefined
}

interface Props extends AudienceChoice {
  change(choice: AudienceChoice): void
  /** Starts the focus before the first chip, which may load later. */
  focused: boolean
  /** False when a share is edited. */
  mayInvite: boolean
}

function LinkChip({ policy, invite, change }: AudienceChoice & Pick<Props, 'change'>) {
  const text = useText()
  return (
    <Chip
      name={text('social.share.link')}
      icon={Link2}
      checked={policy.link ?? false}
      toggle={() => change({ policy: { ...policy, link: !policy.link }, invite })}
    />
  )
}

/** Nothing is selected at first, so nothing is published by accident. */
export function Audience({ policy, invite, change, focused, mayInvite }: Props) {
  const text = useText()
  const [searching, setSearching] = useState(false)
  const joined = useRead(circles['circles.list'], { limit: 200 }).data?.items.filter(
    ({ state, can }) => state === 'active' && can.includes('share'),
  )
  const chosen = policy.people ?? []
  const contacts = useContacts().filter(({ vivim, deltaChat }) => vivim || deltaChat)
  const hasFriends = contacts.some(isFriend)
  const offered = contacts.slice(0, FIRST_CONTACTS).map(({ id }) => id)
  // Someone new reads a circle's post as a member, and only the owner's invite makes one.
  const isOwned = (circle: string | undefined): boolean => joined?.find(({ id }) => id === circle)?.role === 'owner'

  const setPeople = (people: Pick<PolicyInput, 'people' | 'friends'>): void =>
    change({ policy: { ...policy, public: false, circles: [], ...people }, invite: invite && {} })
  function toggleCircle(id: string): void {
    if (policy.circles?.includes(id))
      change({ policy: { ...policy, circles: toggled(policy.circles, id) }, invite: invite && {} })
    else change({ policy: { ...policy, ...nobody, circles: [id] }, invite: invite && isOwned(id) ? { circle: id } : undefined })
  }
  function toggleInvite(): void {
    const [circle] = policy.circles ?? []
    if (invite) change({ policy, invite: undefined })
    else if (isOwned(circle)) change({ policy, invite: { circle } })
    else change({ policy: { ...policy, public: false, circles: [] }, invite: {} })
  }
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
            toggle={() => toggleCircle(id)}
          />
        ))}
        {[...new Set([...offered, ...chosen])].map((id) => (
          <PersonChip key={id} id={id} checked={chosen.includes(id)} toggle={() => setPeople({ people: toggled(chosen, id) })} />
        ))}
        {(hasFriends || policy.friends) && (
          <Chip
            name={text('friends.share.friends')}
            icon={UsersRound}
            checked={policy.friends ?? false}
            toggle={() => setPeople({ friends: !policy.friends })}
          />
        )}
        {mayInvite && (
          <Chip name={text('friends.share.someone')} icon={UserRoundPlus} checked={invite !== undefined} toggle={toggleInvite} />
        )}
        <LinkChip policy={policy} invite={invite} change={change} />
        <Chip
          name={text('social.audience.public')}
          icon={Globe}
          checked={policy.public ?? false}
          toggle={() => change({ policy: { ...policy, ...nobody, public: !policy.public }, invite: undefined })}
        />
        <Button kind="quiet" className={css.minor} aria-expanded={searching} onClick={() => setSearching(!searching)}>
          <Search size={16} aria-hidden />
          {text('social.share.people')}
        </Button>
      </div>
      {searching && (
        <PersonPicker
          label={text('social.add')}
          exclude={chosen}
          pick={({ id }) => setPeople({ people: [...new Set([...chosen, id])] })}
        />
      )}
    </fieldset>
  )
}

/** A private post that was sent offers only the readers that it has. */
export function SentAudience({
  share,
  policy,
  change,
  focused,
  shareAgain,
}: Pick<Props, 'policy' | 'change' | 'focused'> & { share: Share; shareAgain(): void }) {
  const text = useText()
  const toggle = (list: 'circles' | 'people', id: string) => (): void =>
    change({ policy: { ...policy, [list]: toggled(policy[list], id) }, invite: undefined })
  return (
    <fieldset className={`${css.group} ${css.focusable}`} tabIndex={-1} data-autofocus={focused || undefined}>
      <legend>{text('social.share.audience')}</legend>
      <div className={own.chips}>
        {share.circles.map(({ id, name }) => (
          <Chip
            key={id}
            name={name}
            icon={CircleDashed}
            checked={policy.circles?.includes(id) ?? false}
            toggle={toggle('circles', id)}
          />
        ))}
        {share.policy.people.map((id) => (
          <PersonChip key={id} id={id} checked={policy.people?.includes(id) ?? false} toggle={toggle('people', id)} />
        ))}
        <LinkChip policy={policy} invite={undefined} change={change} />
      </div>
      <div className={css.row}>
        <span className={css.soft}>{text('updates.again.needed')}</span>
        <Button kind="quiet" className={css.minor} onClick={shareAgain}>
          {text('updates.again')}
        </Button>
      </div>
    </fieldset>
  )
}
