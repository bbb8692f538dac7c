import { Check, CheckCheck, CircleAlert, Clock } from 'lucide-react'
import { useIntl } from 'react-intl'
import type { DeliveryState } from '../../../node-core/contract/api/social/delivery.ts'
import { useText } from '../../app/language/language.tsx'
import { isUnsent } from '../../offline/social/unsent.ts'
import { useAwaitedComputer } from '../../queries/computers.ts'
import { useOwnTrouble } from '../../queries/connection.ts'

/** Nothing confirms that mail has reached a phone with Delta Chat. */
export const isSentToPhones = ({ state, outstanding }: DeliveryState): boolean =>
  state === 'on-its-way' && outstanding.every(({ person }) => person.deltaChat)

/** How far an own message has come. It says nothing about reading. A failure or a long delay is always spelled out. */
export function Ticks({ delivery, inWords = false }: { delivery: DeliveryState; inWords?: boolean }) {
  const { state, total, delivered, outstanding, overdue } = delivery
  const text = useText()
  const intl = useIntl()
  const computer = useAwaitedComputer(state === 'waiting')
  const trouble = useOwnTrouble(state === 'waiting')
  const ownCause = computer === undefined ? trouble && text('trouble.held-up') : text('repair.home.waiting', { name: computer })
  const isPartial = delivered > 0 && state !== 'delivered'
  const icons = { 'waiting': isPartial ? Check : Clock, 'on-its-way': Check, 'delivered': CheckCheck, 'failed': CircleAlert }
  const Icon = overdue ? Clock : icons[state]
  const names = intl.formatList(outstanding.slice(0, 3).map(({ person }) => person.name))
  const label = isUnsent(delivery)
    ? text('phone.waiting')
    : isPartial
      ? text('chat.tick.some', { delivered, total })
      : isSentToPhones(delivery)
        ? text('delta.sent')
        : overdue
          ? text('chat.tick.overdue')
          : (ownCause ?? text(`chat.tick.${state}`, { names }))
  if (inWords || isUnsent(delivery) || state === 'failed' || overdue)
    return (
      <>
        <span>{label}</span>
        <Icon size={16} aria-hidden />
      </>
    )
  return (
    <span role="img" aria-label={label} title={label}>
      <Icon size={16} aria-hidden />
    </span>
  )
}
