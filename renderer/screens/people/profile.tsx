import { Ellipsis } from 'lucide-react'
import { useState } from 'react'
import { Link } from 'wouter'
import { overview } from '../../../node-core/contract/api/overview.ts'
import { circles } from '../../../node-core/contract/api/social/circles.ts'
import { feed } from '../../../node-core/contract/api/social/feed.ts'
import { type PersonDetails, type Profile, people } from '../../../node-core/contract/api/social/people.ts'
import { useText } from '../../app/language/language.tsx'
import { useCapability } from '../../app/session/session-context.tsx'
import { Button, IconButton } from '../../components/button.tsx'
import { CopyButton } from '../../components/copy-button.tsx'
import { Empty } from '../../components/empty.tsx'
import { shortHandle } from '../../components/format/short-handle.ts'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { Disclosure } from '../../components/forms/disclosure.tsx'
import { Loading } from '../../components/loading.tsx'
import { Modal } from '../../components/overlays/modal.tsx'
import { CallButtons } from '../../components/realtime/call-buttons.tsx'
import { PresenceDot } from '../../components/realtime/presence-dot.tsx'
import { Pending } from '../../components/social/controls.tsx'
import { LastHeard } from '../../components/social/people/last-heard.tsx'
import { MessageLink } from '../../components/social/people/message-link.tsx'
import { Avatar } from '../../components/social/people/person.tsx'
import { ProfileForm } from '../../components/social/people/profile-form.tsx'
import { Posts } from '../../components/social/posts/posts.tsx'
import ReportDialog from '../../components/social/posts/report-dialog.tsx'
import { ShareButton } from '../../components/social/sharing/share-button.tsx'
import css from '../../components/social/social.module.css'
import { Back, SocialPage } from '../../components/social/social-page.tsx'
import { useFollowersApply } from '../../queries/followers-apply.ts'
import { useProfile, useRead, useSnapshot } from '../../queries/social.ts'
import { BlockDialog } from './block-dialog.tsx'
import { FollowButton } from './follow-button.tsx'
import { PhoneFriend } from './phone-friend.tsx'

/** Without an id, the user's own profile. */
export function ProfilePage({ id }: { id: string | undefined }) {
  const text = useText()
  const own = useProfile().data?.profile
  if (!own) return <SocialPage title={text('places.profile')}>{null}</SocialPage>
  return (
    <SocialPage back={id && <Back to="/people" />}>
      <Person id={id ?? own.id} own={own} />
    </SocialPage>
  )
}

function Person({ id, own }: { id: string; own: Profile }) {
  const text = useText()
  const { data: person, error } = useRead(people['people.get'], { person: id })
  const [more, setMore] = useState(false)
  if (!person) return <Pending error={error} />
  const { self, name, handle, bio } = person
  return (
    <>
      <header className={css.hero}>
        <Avatar person={person} size="large" />
        <div>
          <h1 dir="auto">{name}</h1>
          <div className={css.row}>
            {self ? (
              <OwnAddress handle={handle} />
            ) : (
              <span className={css.soft} dir="ltr">
                {shortHandle(handle)}
              </span>
            )}
            {person.follower === 'accepted' && !person.deltaChat && (
              <span className={css.badge}>{text('places.people.follows-you')}</span>
            )}
            {!self && <PresenceDot id={id} label />}
            {!self && <LastHeard time={person.lastHeard} />}
          </div>
        </div>
        <IconButton label={text('social.share.options')} aria-expanded={more} onClick={() => setMore(!more)}>
          <Ellipsis size={16} aria-hidden />
        </IconButton>
      </header>
      {more && <MoreActions person={person} />}
      {bio && <p dir="auto">{bio}</p>}
      {person.outdated && <p className={css.soft}>{text('trouble.outdated', { name })}</p>}
      {person.deltaChat ? (
        <PhoneFriend person={person} />
      ) : (
        <>
          {!person.vivim && <p className={css.soft}>{text('social.people.fediverse')}</p>}
          {!person.blocked && <Counts person={person} own={own} />}
          {self ? <OwnActions profile={own} /> : <Actions person={person} />}
          <ProfilePosts person={person} />
        </>
      )}
    </>
  )
}

/** The address that others type. Its host is the home node's, which may be another computer. */
function OwnAddress({ handle }: { handle: string }) {
  const text = useText()
  const address = useRead(overview['overview.get'], {}).data?.rows.fediverse.address ?? `@${handle}`
  return (
    <>
      <span className={css.soft} dir="ltr">
        {address}
      </span>
      {address.includes('@', 1) && <CopyButton content={address} what={text('overview.copy.own')} />}
    </>
  )
}

/** Stored posts show at once. A followed VIVIM account sends its own, and everyone else's server is asked. */
function ProfilePosts({ person: { id, name, self, vivim, following, blocked } }: { person: PersonDetails }) {
  const text = useText()
  const enabled = useCapability('share') && !self && !blocked && !(vivim && following === 'accepted')
  const { data, isLoading } = useSnapshot('recent', feed['feed.fetch-recent'], { person: id }, { enabled })
  const hint = self ? 'social.shares.none' : following === 'none' ? 'places.people.no-posts.follow' : 'places.people.no-posts'
  if (blocked) return <Empty title={text('places.people.blocked', { name })}>{text('places.people.blocked.text')}</Empty>
  const title = text(enabled && !data?.answered ? 'posts.recent.failed' : 'social.feed.empty')
  return (
    <>
      {data?.skipped && <p className={css.soft}>{text('posts.recent.skipped', { count: data.skipped })}</p>}
      <Posts filter={{ person: id }} empty={isLoading ? <Loading /> : <Empty title={title}>{text(hint, { name })}</Empty>} />
    </>
  )
}

/** Whom other people follow is not published, so their counts are of what the user has in common with them. */
function Counts({ person: { id, self, vivim }, own }: { person: PersonDetails; own: Profile }) {
  const hasFollowers = useFollowersApply()
  const text = useText()
  const posts = useRead(feed['feed.list'], { person: id, count: true, cards: true, limit: 1 }).data?.total
  const common = useRead(circles['circles.list'], { member: id, limit: 200 }, { enabled: vivim && !self }).data?.items
  return (
    <div className={css.counts}>
      {posts !== undefined && (
        <span>
          {text(self ? 'places.posts' : 'places.people.posts')} <b>{posts}</b>
        </span>
      )}
      {self &&
        (['following', 'followers'] as const)
          .filter((list) => hasFollowers || own[list] > 0)
          .map((list) => (
            <Link key={list} href={`/people?list=${list}`}>
              {text(`social.people.${list}`)} <b>{own[list]}</b>
            </Link>
          ))}
      {common && (
        <Link href={common.length === 1 ? `/circles/${common[0]?.id}` : '/circles'}>
          {text('places.people.circles')} <b>{common.length}</b>
        </Link>
      )}
    </div>
  )
}

function OwnActions({ profile }: { profile: Profile }) {
  const text = useText()
  const [editing, setEditing] = useState(false)
  return (
    <>
      <div className={css.row}>
        <ShareButton kind="primary" label={text('social.feed.new')} source={{}} />
        <Button onClick={() => setEditing(true)}>{text('social.profile.edit')}</Button>
        <Link href="/shares" className={css.action}>
          {text('social.nav.shares')}
        </Link>
      </div>
      {editing && (
        <Modal title={text('social.profile.edit')} close={() => setEditing(false)}>
          <ProfileForm profile={profile} saved={() => setEditing(false)} />
        </Modal>
      )}
    </>
  )
}

const Actions = ({ person }: { person: PersonDetails }) => (
  <div className={css.buttons}>
    <FollowButton person={person} />
    {!person.blocked && person.vivim && <MessageLink id={person.id} />}
    {!person.blocked && <CallButtons id={person.id} />}
  </div>
)

function Addresses({ person: { id, handle } }: { person: PersonDetails }) {
  const text = useText()
  return (
    <Disclosure title={text('social.details')}>
      <code dir="ltr">@{handle}</code>
      <code dir="ltr">{id}</code>
    </Disclosure>
  )
}

function MoreActions({ person }: { person: PersonDetails }) {
  const text = useText()
  const { id: who, blocked } = person
  const [isReporting, setReporting] = useState(false)
  const [isBlocking, setBlocking] = useState(false)
  const button = (verb: 'mute' | 'unmute' | 'remove-follower') => (
    <ActionButton label={text(`social.verb.${verb}`)} action={(call) => call(people[`people.${verb}`], { who })} />
  )
  if (person.self)
    return (
      <div className={css.card}>
        <Addresses person={person} />
      </div>
    )
  return (
    <div className={css.card}>
      <div className={css.row}>
        {!blocked && button(person.muted ? 'unmute' : 'mute')}
        {!blocked && <Button onClick={() => setBlocking(true)}>{text('social.verb.block')}</Button>}
        {!blocked && person.follower === 'accepted' && !person.deltaChat && button('remove-follower')}
        {!person.deltaChat && <Button onClick={() => setReporting(true)}>{text('social.report')}</Button>}
      </div>
      <Addresses person={person} />
      {isBlocking && <BlockDialog person={person} close={() => setBlocking(false)} />}
      {isReporting && <ReportDialog who={who} close={() => setReporting(false)} />}
    </div>
  )
}
