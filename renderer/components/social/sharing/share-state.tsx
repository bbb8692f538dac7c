import { Check, CheckCheck, CircleAlert, Clock, type LucideIcon, Minus } from 'lucide-react'
import { Link } from 'wouter'
import { feed } from '../../../../node-core/contract/api/social/feed.ts'
import { people } from '../../../../node-core/contract/api/social/people.ts'
import { restoredLinks } from '../../../../node-core/contract/api/social/restored-links.ts'
import type { Share } from '../../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../../app/language/language.tsx'
import { useCapability } from '../../../app/session/session-context.tsx'
import { useRead } from '../../../queries/api.ts'
import { useAwaitedComputer } from '../../../queries/computers.ts'
import { useOwnTrouble } from '../../../queries/connection.ts'
import { isSentToPhones } from '../../../screens/chats/ticks.tsx'
import { LastHeard } from '../people/last-heard.tsx'
import { PersonRow } from '../people/person.tsx'
import css from '../social.module.css'
import { WhyWaiting } from '../why-waiting.tsx'

/** Counts someone who has replied since the last edit as having the post. The node still waits for their receipt. */
function useDelivery({ id, delivery, updated }: Share): Share['delivery'] {
  const enabled = Boolean(delivery?.outstanding.length)
  const replies = useRead(feed['feed.thread'], { id, stored: true }, { enabled }).data?.replies ?? []
  const repliers = new Set(replies.filter(({ published }) => published >= (updated ?? 0)).map(({ author }) => author.id))
  const have = delivery?.outstanding.flatMap(({ person }) => (repliers.has(person.id) ? person : [])) ?? []
  if (!delivery || have.length === 0) return delivery
  return {
    ...delivery,
    delivered: delivery.delivered + have.length,
    outstanding: delivery.outstanding.filter(({ person }) => !repliers.has(person.id)),
    received: [...have, ...delivery.received],
  }
}

/** The share's entry among those that wait for the confirmation after a restore. */
function useRestoreHold(share: Share) {
  const restored = useRead(restoredLinks['shares.restored-links'], {}, { enabled: useCapability('admin') }).data
  return restored?.items.find(({ id }) => id === share.id)
}

/** A share's delivery state. Queued is not delivered. */
export function useShareState(share: Share): readonly [words: string, icon: LucideIcon] {
  const { state, policy, reachable, linkLostAt } = share
  const delivery = useDelivery(share)
  const text = useText()
  const trouble = useOwnTrouble(delivery?.state === 'waiting')
  const computer = useAwaitedComputer(delivery?.state === 'waiting')
  const isOwnLink = state === 'active' && policy.link && share.hostedLink?.state !== 'live'
  const held = useRestoreHold(share)
  if (share.hostedLink?.state !== 'live' && share.hostedLink?.deletingFrom.length) return [text('links.revoking'), CircleAlert]
  if (share.waitsFor) return [text(`places.state.withheld.${share.waitsFor}`), CircleAlert]
  if (held && (!held.link || held.public)) return [text('restore.links.state'), CircleAlert]
  if (state !== 'active') return [text(`social.state.${state}`), state === 'pending' || state === 'scheduled' ? Clock : Minus]
  if (share.awaitsMembers && computer === undefined) return [text('places.state.members'), Clock]
  if (!delivery?.total) {
    if (isOwnLink && held) return [text('places.state.link.restored'), CircleAlert]
    if (policy.link && reachable && linkLostAt) return [text('places.state.link.changed'), CircleAlert]
    if (policy.link) return reachable ? [text('places.state.link'), Check] : [text('places.state.link.closed'), CircleAlert]
    if (share.noRecipients === 'invited') return [text('places.state.invited'), Clock]
    if (share.noRecipients === 'invite-ended') return [text('places.state.invite-ended'), CircleAlert]
    if (share.noRecipients === 'withdrawn')
      return [text(policy.circles.length > 0 ? 'places.state.withdrawn' : 'places.state.left'), CircleAlert]
    if (policy.public && !reachable) return [text('places.state.public.vivim'), Check]
    return [text(policy.public ? 'places.state.public' : 'places.state.nobody'), policy.public ? Check : CircleAlert]
  }
  const { delivered, total, outstanding } = delivery
  if (delivered === total) return [text('places.state.all', { total }), CheckCheck]
  if (delivered > 0) return [text('places.state.some', { delivered, total }), Check]
  if (delivery.state === 'failed') return [text('places.state.failed'), CircleAlert]
  if (delivery.overdue) return [text('places.state.overdue'), Clock]
  if (isSentToPhones(delivery)) return [text('delta.sent'), Check]
  if (delivery.state === 'on-its-way') return [text('places.state.on-its-way'), Clock]
  if (computer !== undefined) return [text('repair.home.waiting', { name: computer }), Clock]
  if (trouble) return [text('trouble.held-up'), CircleAlert]
  return [text('places.state.waiting-for', { name: outstanding[0]?.person.name ?? '', others: total - 1 }), Clock]
}

export function ShareState({ share }: { share: Share }) {
  const [words, Icon] = useShareState(share)
  return (
    <span className={css.state} data-warning={Icon === CircleAlert || undefined}>
      <Icon size={16} aria-hidden />
      {words}
    </span>
  )
}

/** Names a recipient who has not received a revocation or deletion, and counts the others. */
export function NotTold({ people, total }: NonNullable<Share['notTold']>) {
  const text = useText()
  return (
    <span className={css.state}>
      <Clock size={16} aria-hidden />
      {text('places.state.not-told', { name: people[0]?.name ?? '', others: total - 1 })}
    </span>
  )
}

/** Names the recipients that have not received the revocation. */
function RecipientsNotTold({ people, total }: NonNullable<Share['notTold']>) {
  const text = useText()
  return (
    <>
      {people.map((person) => (
        <PersonRow key={person.id} person={person} />
      ))}
      {total > people.length && <p className={css.soft}>{text('places.state.unlisted', { count: total - people.length })}</p>}
      <p className={css.soft}>{text('places.state.not-told.text')}</p>
    </>
  )
}

const HeardFrom = ({ id }: { id: string }) => <LastHeard time={useRead(people['people.get'], { person: id }).data?.lastHeard} />

/** Lists the pending recipients first, then those that have received the share. */
export function Recipients({ share }: { share: Share }) {
  const { state, notTold, created, updated } = share
  const delivery = useDelivery(share)
  const text = useText()
  const held = useRestoreHold(share)
  if (notTold) return <RecipientsNotTold {...notTold} />
  if (state !== 'active' || !delivery) return null
  const { outstanding, received, total } = delivery
  const unlisted = total - outstanding.length - received.length
  const outcome = delivery.state === 'failed' ? 'failed' : delivery.overdue && 'overdue'
  return (
    <>
      {outstanding.map(({ person, state, overdue }) => (
        <PersonRow key={person.id} person={person}>
          <HeardFrom id={person.id} />
          <span className={css.soft}>
            {text(person.deltaChat && state === 'on-its-way' ? 'delta.sent' : `places.state.${overdue ? 'overdue' : state}`)}
          </span>
        </PersonRow>
      ))}
      {received.map((person) => (
        <PersonRow key={person.id} person={person}>
          <span className={css.state}>
            <CheckCheck size={16} aria-hidden />
            {text('places.state.received')}
          </span>
        </PersonRow>
      ))}
      {unlisted > 0 && <p className={css.soft}>{text('places.state.unlisted', { count: unlisted })}</p>}
      {outstanding.length > 0 &&
        (outcome ? (
          <p className={css.soft}>{text(`places.state.${outcome}.text`)}</p>
        ) : held ? (
          <Link href="/shares">{text('restore.links')}</Link>
        ) : share.awaitsMembers ? (
          <p className={css.soft}>{text('places.state.members.text')}</p>
        ) : isSentToPhones(delivery) ? (
          <p className={css.soft}>{text('delta.sent.text')}</p>
        ) : (
          <WhyWaiting since={updated ?? created} inMailbox={outstanding.every(({ state }) => state === 'on-its-way')} />
        ))}
    </>
  )
}
