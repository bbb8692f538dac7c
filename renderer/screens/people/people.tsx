import { useState } from 'react'
import { useLocation, useSearch } from 'wouter'
import type { PersonDetails } from '../../../node-core/contract/api/people.ts'
import { people } from '../../../node-core/contract/api/people.ts'
import { useText } from '../../app/language.tsx'
import { Button } from '../../components/button.tsx'
import { CallButtons } from '../../components/realtime/call-buttons.tsx'
import { PresenceDot } from '../../components/realtime/presence-dot.tsx'
import { ActionButton, Field, Fold, Form, PagedList, Pending } from '../../components/social/controls.tsx'
import { MessageLink } from '../../components/social/message-link.tsx'
import { PersonRow } from '../../components/social/person.tsx'
import { Posts } from '../../components/social/post-card.tsx'
import { ProfileForm } from '../../components/social/profile-form.tsx'
import { ReportForm } from '../../components/social/report-form.tsx'
import css from '../../components/social/social.module.css'
import { SocialPage } from '../../components/social/social-page.tsx'
import { usePages, useProfile, useRead } from '../../queries/social.ts'
import { AddFriendButton } from '../network/add-friend.tsx'
import { HelpOffers } from '../network/help.tsx'

const relations = ['following', 'followers', 'muted', 'blocked'] as const

export default function PeopleScreen() {
  const text = useText()
  const id = new URLSearchParams(useSearch()).get('id')
  return <SocialPage title={text('social.nav.people')}>{id ? <PersonPage key={id} id={id} /> : <Overview />}</SocialPage>
}

function Overview() {
  const text = useText()
  const [, navigate] = useLocation()
  const invite = new URLSearchParams(useSearch()).get('invite')
  const profile = useProfile().data?.profile
  const [relation, setRelation] = useState<(typeof relations)[number]>('following')
  const pages = usePages(people['people.list'], { relation })
  return (
    <>
      <div>
        <AddFriendButton key={invite} invite={invite ? `vivim://invite/${invite}` : undefined} />
      </div>
      <HelpOffers />
      {profile && (
        <div className={css.card}>
          <PersonRow person={profile} />
          <div>
            <Fold title={text('social.profile.edit')}>
              <ProfileForm profile={profile} />
              {profile.avatar && (
                <ActionButton
                  label={text('social.profile.picture.remove')}
                  action={(call) => call(people['profile.remove-avatar'], {})}
                />
              )}
            </Fold>
          </div>
        </div>
      )}
      <Form
        submit={text('social.people.find')}
        action={async (call, field) =>
          navigate(`/people?${new URLSearchParams({ id: (await call(people['people.lookup'], { who: field('who') })).id })}`)
        }
      >
        <Field label={text('social.who')} name="who" required autoCapitalize="none" />
      </Form>
      <div className={css.row}>
        {relations.map((one) => (
          <Button
            key={one}
            kind={one === relation ? 'plain' : 'quiet'}
            aria-pressed={one === relation}
            onClick={() => setRelation(one)}
          >
            {text(`social.people.${one}`)}
          </Button>
        ))}
      </div>
      <PagedList pages={pages} empty={<p className={css.soft}>{text('social.people.none')}</p>}>
        {(person) => (
          <PersonRow key={person.id} person={person}>
            <PresenceDot id={person.id} />
            <FollowButton person={person} />
          </PersonRow>
        )}
      </PagedList>
    </>
  )
}

type Verb = 'follow' | 'unfollow' | 'mute' | 'unmute' | 'block' | 'unblock' | 'remove-follower'
function VerbButton({ verb, who }: { verb: Verb; who: string }) {
  const text = useText()
  return (
    <ActionButton
      kind={verb === 'follow' ? 'primary' : 'plain'}
      label={text(`social.verb.${verb}`)}
      warning={verb === 'block' ? text('social.block.text') : undefined}
      action={(call) => call(people[`people.${verb}`], { who })}
    />
  )
}

function FollowButton({ person: { id, blocked, following } }: { person: PersonDetails }) {
  const text = useText()
  return (
    <>
      {following === 'pending' && <span className={css.badge}>{text('social.pending')}</span>}
      <VerbButton who={id} verb={blocked ? 'unblock' : following === 'none' ? 'follow' : 'unfollow'} />
    </>
  )
}

function PersonPage({ id }: { id: string }) {
  const text = useText()
  const { data: person, error } = useRead(people['people.get'], { person: id })
  if (!person) return <Pending error={error} />
  return (
    <>
      <div className={css.card}>
        <PersonRow person={person}>{!person.self && <FollowButton person={person} />}</PersonRow>
        <PresenceDot id={id} label />
        {person.bio && <p dir="auto">{person.bio}</p>}
        {!person.vivim && <p className={css.soft}>{text('social.people.fediverse')}</p>}
        {!person.self && !person.blocked && (
          <div className={css.row}>
            {person.vivim && <MessageLink id={id} />}
            <CallButtons id={id} />
            <VerbButton who={id} verb={person.muted ? 'unmute' : 'mute'} />
            <VerbButton who={id} verb="block" />
            {person.follower === 'accepted' && <VerbButton who={id} verb="remove-follower" />}
          </div>
        )}
        <div>
          {!person.self && <ReportForm who={id} />}
          <Fold title={text('social.details')}>
            <code dir="ltr">{id}</code>
          </Fold>
        </div>
      </div>
      <Posts filter={{ person: id }} />
    </>
  )
}
