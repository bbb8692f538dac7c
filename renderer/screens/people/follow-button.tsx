import { type PersonDetails, people } from '../../../node-core/contract/api/social/people.ts'
import { useText } from '../../app/language/language.tsx'
import { ActionButton } from '../../components/forms/action-button.tsx'
import css from '../../components/social/social.module.css'

export function FollowButton({ person: { id: who, blocked, following, follower } }: { person: PersonDetails }) {
  const text = useText()
  const verb = blocked ? 'unblock' : following === 'none' ? 'follow' : 'unfollow'
  return (
    <>
      {following === 'pending' && <span className={css.badge}>{text('places.people.requested')}</span>}
      <ActionButton
        kind={verb === 'follow' ? 'primary' : 'plain'}
        label={text(verb === 'follow' && follower === 'accepted' ? 'places.people.follow-back' : `social.verb.${verb}`)}
        action={(call) => call(people[`people.${verb}`], { who })}
      />
    </>
  )
}
