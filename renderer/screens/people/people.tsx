import { useEffect, useEffectEvent } from 'react'
import { Redirect, useLocation, useSearch } from 'wouter'
import { people } from '../../../node-core/contract/api/social/people.ts'
import { useText } from '../../app/language/language.tsx'
import { Empty } from '../../components/empty.tsx'
import { ErrorSubject } from '../../components/errors.ts'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { PresenceDot } from '../../components/realtime/presence-dot.tsx'
import { PagedList, Tabs } from '../../components/social/controls.tsx'
import { DeltaChatTrouble } from '../../components/social/delta-chat/notices.tsx'
import { MessageLink } from '../../components/social/people/message-link.tsx'
import { PersonRow, profilePath } from '../../components/social/people/person.tsx'
import { PersonPicker } from '../../components/social/people/person-picker.tsx'
import { NetworkOff, SocialPage } from '../../components/social/social-page.tsx'
import { useContactsApply } from '../../queries/applies.ts'
import { isFriend } from '../../queries/contacts.ts'
import { useFollowersApply } from '../../queries/followers-apply.ts'
import { lookUp, useSharedHost } from '../../queries/look-up.ts'
import { usePages, useProfile, useRead } from '../../queries/social.ts'
import { AddFriendButton } from '../network/add-friend.tsx'
import { WaitingInvites } from '../network/connections.tsx'
import { HelpOffers } from '../network/help.tsx'
import { MailQuestion } from '../network/mail-consent.tsx'
import { FollowButton } from './follow-button.tsx'
import { ProfilePage } from './profile.tsx'

const relations = ['friends', 'following', 'followers', 'muted', 'blocked'] as const
const FIRST_FRIENDS = 50

/** Friends are among the people whom the user follows, so that list is read until it has given a page of them. */
function usePeople(relation: (typeof relations)[number]) {
  const pages = usePages(people['people.list'], { relation: relation === 'friends' ? 'following' : relation })
  const friends = relation === 'friends' ? pages.items?.filter(isFriend) : undefined
  const readSoFar = friends && friends.length < FIRST_FRIENDS ? pages.items?.length : undefined
  const readMore = useEffectEvent(() => pages.more?.())
  useEffect(() => {
    if (readSoFar) readMore()
  }, [readSoFar])
  return friends ? { ...pages, items: friends } : pages
}

/** True after a failed read too, so that the tab can show the error. */
function useHasAny(relation: 'muted' | 'blocked'): boolean {
  const { data, isError } = useRead(people['people.list'], { relation, limit: 1 })
  return Boolean(data?.items.length) || isError
}

export default function PeopleScreen() {
  const [path] = useLocation()
  const id = new URLSearchParams(useSearch()).get('id')
  return (
    <ErrorSubject value="person">
      {id || path === '/profile' ? <ProfilePage key={id} id={id ?? undefined} /> : <Overview />}
    </ErrorSubject>
  )
}

function Overview() {
  const text = useText()
  const [, navigate] = useLocation()
  const query = new URLSearchParams(useSearch())
  const invite = query.get('invite')
  const { data: own } = useProfile()
  const profile = own?.profile
  const relation = relations.find((one) => one === query.get('list')) ?? 'friends'
  const pages = usePeople(relation)
  const counts: Partial<Record<typeof relation, number>> = profile ?? {}
  const host = useSharedHost()
  const hasContacts = useContactsApply()
  const hasFollowers = useFollowersApply()
  const has = { muted: useHasAny('muted'), blocked: useHasAny('blocked') }
  const applies = { friends: true, following: hasContacts || hasFollowers, followers: hasFollowers, ...has }
  const isContact = relation !== 'muted' && relation !== 'blocked'
  // An invite link can be what opens a new installation.
  if (invite && own && !profile) return <Redirect to={`/welcome?${new URLSearchParams({ invite })}`} replace />
  return (
    <SocialPage
      title={text('social.nav.people')}
      actions={<AddFriendButton key={invite} invite={invite ? `vivim://invite/${invite}` : undefined} />}
    >
      {hasContacts && <NetworkOff />}
      <WaitingInvites />
      <MailQuestion />
      <HelpOffers />
      <DeltaChatTrouble />
      <PersonPicker
        anyone
        find={(call, who) => lookUp(call, who, host)}
        label={text('places.people.find')}
        pick={({ id }) => navigate(profilePath(id))}
      />
      <Tabs
        chosen={relation}
        choose={(list) => navigate(`/people?list=${list}`, { replace: true })}
        tabs={relations
          .filter((one) => applies[one] || one === relation)
          .map((one) => [one, text(`social.people.${one}`), counts[one]])}
      />
      <PagedList
        pages={pages}
        empty={<Empty title={text('places.people.empty')}>{text(`places.people.empty.${relation}`)}</Empty>}
      >
        {(person) => (
          <PersonRow key={person.id} person={person} bio={person.bio}>
            <PresenceDot id={person.id} />
            {relation === 'muted' ? (
              <ActionButton
                label={text('social.verb.unmute')}
                action={(call) => call(people['people.unmute'], { who: person.id })}
              />
            ) : isContact && (person.vivim || person.deltaChat) && person.following === 'accepted' ? (
              <MessageLink id={person.id} />
            ) : (
              <FollowButton person={person} />
            )}
          </PersonRow>
        )}
      </PagedList>
    </SocialPage>
  )
}
