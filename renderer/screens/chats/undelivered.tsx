import type { Chat, ChatMessage } from '../../../node-core/contract/api/social/chats.ts'
import { useNow } from '../../app/clock.tsx'
import { useText } from '../../app/language/language.tsx'
import { Notice } from '../../components/notice.tsx'
import { LastHeard } from '../../components/social/people/last-heard.tsx'
import { WhyWaiting } from '../../components/social/why-waiting.tsx'
import { useAwaitedComputer } from '../../queries/computers.ts'
import { useOwnTrouble } from '../../queries/connection.ts'
import css from './chats.module.css'

/** An ordinary delivery takes less, and needs no explanation. */
const EXPLAIN_AFTER_MS = 5000

/** Shows who has not received the user's message, and what happens next. The chat's header shows local connection problems. */
export function Undelivered({ chat, message: { delivery, time } }: { chat: Chat; message: ChatMessage }) {
  const text = useText()
  const now = useNow(EXPLAIN_AFTER_MS)
  const trouble = useOwnTrouble()
  const computer = useAwaitedComputer(delivery?.state === 'waiting')
  if (computer !== undefined) return <p className={css.note}>{text('repair.home.waiting', { name: computer })}</p>
  const [first, ...others] = delivery?.outstanding.filter(({ state }) => state !== 'failed') ?? []
  if (!delivery || !first || trouble || now - time < EXPLAIN_AFTER_MS) return null
  return (
    <div className={css.note} aria-live="off">
      <p>{text('places.state.waiting-for', { name: first.person.name, others: others.length })}</p>
      <LastHeard time={chat.lastHeard} />
      {delivery.overdue ? (
        <p>{text('places.state.overdue.text')}</p>
      ) : (
        delivery.state === 'waiting' && <WhyWaiting since={time} inMailbox={false} />
      )}
    </div>
  )
}

/** Says that the chat needs a round trip, as it can after a switch of computers. */
export function AwaitedKeys({ chat: { awaitsKeys } }: { chat: Chat }) {
  const text = useText()
  if (!awaitsKeys) return null
  return (
    <Notice kind="warning">
      {awaitsKeys.unopened > 0 && <p role="status">{text('chat.keys.unopened')}</p>}
      {awaitsKeys.unsent > 0 && <p role="status">{text('chat.keys.unsent')}</p>}
    </Notice>
  )
}
