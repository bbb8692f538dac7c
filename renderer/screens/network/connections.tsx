/** The progress of invites that the user has accepted. */

import { useState } from 'react'
import { Link } from 'wouter'
import { type FriendConnection, invites } from '../../../node-core/contract/api/social/invites.ts'
import { useText } from '../../app/language/language.tsx'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { Notice } from '../../components/notice.tsx'
import { profilePath } from '../../components/social/people/person.tsx'
import css from '../../components/social/social.module.css'
import { OwnTrouble } from '../../components/social/why-waiting.tsx'
import { useJoinedCircles } from '../../queries/circles.ts'
import { useOwnTrouble } from '../../queries/connection.ts'
import { useItems } from '../../queries/social.ts'

export const useConnections = (): readonly FriendConnection[] =>
  useItems(invites['invites.connections'], { watch: true }).data ?? []

/** The invites that are unfinished, or were while this was shown. `show` adds one. */
export function useShownConnections() {
  const all = useConnections()
  const [ids, setIds] = useState<string[]>([])
  const show = (id: string): void => setIds((others) => [...others, id])
  const unfinished = all.find(({ id, state }) => state !== 'connected' && !ids.includes(id))
  if (unfinished) show(unfinished.id)
  return { shown: all.filter(({ id }) => ids.includes(id)), show }
}

export function WaitingInvites() {
  const text = useText()
  const { shown } = useShownConnections()
  if (shown.length === 0) return null
  return (
    <section className={css.card} aria-label={text('friends.waiting')}>
      <h2>{text('friends.waiting')}</h2>
      <div role="status" className={css.stack}>
        {shown.map((connection) => (
          <ConnectionProgress key={connection.id} connection={connection} />
        ))}
      </div>
    </section>
  )
}

export function ConnectionProgress({ connection, onLeave }: { connection: FriendConnection; onLeave?: () => void }) {
  const text = useText()
  const { id, person, state, error, oneWay, mailed, asked } = connection
  const trouble = useOwnTrouble(state === 'waiting' && !mailed)
  const circles = useJoinedCircles()?.filter(({ owner }) => state === 'connected' && owner.id === id)
  const wait = mailed ? 'mailed' : trouble ? 'held-up' : 'waiting'
  return (
    <div className={css.row}>
      {asked ? (
        <Notice>
          <p>{text('friends.progress.asked', { name: person.name })}</p>
        </Notice>
      ) : state === 'failed' ? (
        <p>
          <bdi>{person.name}</bdi>: {text(`error.${error ?? 'internal'}`)}
        </p>
      ) : (
        <p>
          {text(`friends.progress.${state === 'waiting' ? wait : state === 'connected' && oneWay ? 'one-way' : state}`, {
            name: person.name,
          })}
        </p>
      )}
      {state === 'connected' && (
        <Link href={profilePath(id)} onClick={() => onLeave?.()}>
          {text('friends.progress.open')}
        </Link>
      )}
      {circles?.map((circle) => (
        <Link key={circle.id} href={`/circles/${circle.id}`} onClick={() => onLeave?.()}>
          {text('posts.invite.circle', { name: circle.name })}
        </Link>
      ))}
      {(state === 'waiting' || state === 'failed') && (
        <ActionButton
          kind="quiet"
          label={text('friends.progress.dismiss')}
          action={(call) => call(invites['invites.dismiss'], { id })}
        />
      )}
      {trouble && <OwnTrouble />}
    </div>
  )
}
