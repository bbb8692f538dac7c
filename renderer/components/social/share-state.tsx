import { Check, CheckCheck, CircleAlert, Clock, type LucideIcon, Minus } from 'lucide-react'
import type { Share } from '../../../node-core/contract/api/social/shares.ts'
import { type Text, useText } from '../../app/language/language.tsx'
import { PersonRow } from './person.tsx'
import css from './social.module.css'

/** A share's delivery state. Queued is not delivered. */
export function stateOf({ state, delivery, policy }: Share, text: Text): readonly [words: string, icon: LucideIcon] {
  if (state !== 'active') return [text(`social.state.${state}`), state === 'pending' || state === 'scheduled' ? Clock : Minus]
  if (!delivery?.total) {
    if (policy.link) return [text('places.state.link'), Check]
    return [text(policy.public ? 'places.state.public' : 'places.state.nobody'), policy.public ? Check : Minus]
  }
  const { delivered, total, outstanding } = delivery
  if (delivered === total) return [text('places.state.all', { total }), CheckCheck]
  if (delivered > 0) return [text('places.state.some', { delivered, total }), Check]
  if (delivery.state === 'failed') return [text('places.state.failed'), CircleAlert]
  if (delivery.state === 'on-its-way') return [text('places.state.on-its-way'), Clock]
  return [text('places.state.waiting-for', { name: outstanding[0]?.person.name ?? '', others: total - 1 }), Clock]
}

export function ShareState({ share }: { share: Share }) {
  const [words, Icon] = stateOf(share, useText())
  return (
    <span className={css.state}>
      <Icon size={14} aria-hidden />
      {words}
    </span>
  )
}

/** The recipients who do not have the share yet. */
export function Outstanding({ share }: { share: Share }) {
  const text = useText()
  if (share.state !== 'active' || !share.delivery?.outstanding.length) return null
  return (
    <>
      {share.delivery.outstanding.map(({ person, state }) => (
        <PersonRow key={person.id} person={person}>
          <span className={css.soft}>{text(`places.state.${state}`)}</span>
        </PersonRow>
      ))}
      <p className={css.soft}>{text(share.delivery.state === 'failed' ? 'places.state.failed.text' : 'places.state.later')}</p>
    </>
  )
}
