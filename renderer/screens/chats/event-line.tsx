/** A line in the history that is not a message: a change to the group, or a call. */
import { Phone, PhoneMissed, Video } from 'lucide-react'
import { useIntl } from 'react-intl'
import { RING_MS } from '../../../node-core/contract/api/social/calls.ts'
import type { ChatMessage } from '../../../node-core/contract/api/social/chats.ts'
import { useNow } from '../../app/clock.tsx'
import { type Text, useText } from '../../app/language/language.tsx'
import css from './chats.module.css'

type Event = NonNullable<ChatMessage['event']>

const rings = ({ call }: Pick<ChatMessage, 'call'>, now: number): boolean => now < (call?.ringsUntil ?? 0)

export function eventText(
  { from, text: title, call }: Pick<ChatMessage, 'from' | 'text' | 'call'>,
  event: Event,
  text: Text,
  now: number,
): string {
  if (!call) return text(`chat.event.${event}`, { name: from.name, title })
  const { outcome, outgoing, video } = call
  const state =
    outcome === 'answered' || rings({ call }, now)
      ? outgoing
        ? 'outgoing'
        : 'incoming'
      : outcome === 'unanswered' && !outgoing
        ? 'missed'
        : outcome
  return text(`chat.call.${state}`, { video: String(video) })
}

const lengthOf = (seconds: number): string => `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`

export function EventLine({ message, event }: { message: ChatMessage; event: Event }) {
  const text = useText()
  const intl = useIntl()
  const { call, time } = message
  const now = useNow(RING_MS)
  if (!call) return <p className={css.note}>{eventText(message, event, text, now)}</p>
  const missed = call.outcome === 'unanswered' && !call.outgoing && !rings(message, now)
  const Icon = missed ? PhoneMissed : call.video ? Video : Phone
  const facts = [
    eventText(message, event, text, now),
    call.seconds !== undefined && lengthOf(call.seconds),
    intl.formatTime(time, { timeStyle: 'short' }),
  ]
  return (
    <p className={css.note} data-missed={missed || undefined}>
      <Icon size={12} aria-hidden /> {facts.filter(Boolean).join(' · ')}
    </p>
  )
}
