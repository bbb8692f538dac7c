import { useState } from 'react'
import { useLocation } from 'wouter'
import { delivery } from '../../../node-core/contract/api/social/delivery.ts'
import { deltaChat } from '../../../node-core/contract/api/social/delta-chat.ts'
import { MAX_NAME_LENGTH, type PersonDetails } from '../../../node-core/contract/api/social/people.ts'
import type { Did } from '../../../node-core/contract/ids.ts'
import { useText } from '../../app/language/language.tsx'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { Disclosure } from '../../components/forms/disclosure.tsx'
import { Field } from '../../components/forms/fields.tsx'
import { Form } from '../../components/forms/form.tsx'
import { PhoneInvite } from '../../components/social/delta-chat/phone-invite.tsx'
import { MessageLink } from '../../components/social/people/message-link.tsx'
import css from '../../components/social/social.module.css'
import { useDeltaChat } from '../../queries/delta-chat.ts'
import { FollowButton } from './follow-button.tsx'

/** The profile of a friend on Delta Chat, who has no posts and no follows. */
export function PhoneFriend({ person }: { person: PersonDetails }) {
  const text = useText()
  const [, navigate] = useLocation()
  const status = useDeltaChat()
  const [link, setLink] = useState<string>()
  const { name } = person
  const id = person.id as Did
  const friend = status?.friends.find((one) => one.person.id === id)
  if (person.blocked)
    return (
      <div>
        <FollowButton person={person} />
      </div>
    )
  if (!friend) return status && <p className={css.soft}>{text('delta.person.removed', { name })}</p>
  return (
    <>
      <p className={css.soft}>
        {friend.needsInvite ? text('delta.needs-invite', { names: name }) : text('delta.person', { name })}
      </p>
      <div className={css.buttons}>
        <MessageLink id={id} />
        <ActionButton
          label={text('delta.person.invite')}
          action={(call) => call(deltaChat['delta-chat.reinvite'], { id })}
          done={(invite) => setLink(invite.link)}
        />
        <ActionButton
          kind="quiet"
          label={text('social.remove')}
          warning={text('delta.person.remove', { name })}
          action={(call) => call(deltaChat['delta-chat.remove'], { id })}
          done={() => navigate('/people')}
        />
      </div>
      {link && (
        <>
          <p role="status">{text('delta.person.invite.about', { name })}</p>
          <PhoneInvite phoneLink={link} />
        </>
      )}
      {friend.unconfirmed > 0 && !friend.needsInvite && (
        <div className={css.buttons}>
          <p className={css.soft}>{text('delta.person.unconfirmed', { count: friend.unconfirmed })}</p>
          <ActionButton label={text('delta.person.retry')} action={(call) => call(delivery['delivery.retry'], {})} />
        </div>
      )}
      <Disclosure title={text('devices.rename')}>
        <Form
          keep
          submit={text('social.save')}
          action={(call, field) => call(deltaChat['delta-chat.rename'], { id, name: field('name') })}
        >
          <Field label={text('delta.person.name')} name="name" required limit={MAX_NAME_LENGTH} defaultValue={name} />
        </Form>
      </Disclosure>
    </>
  )
}
