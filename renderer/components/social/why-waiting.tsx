/** Says on whose side a message is held up. */

import { Link } from 'wouter'
import { useNow } from '../../app/clock.tsx'
import { useText } from '../../app/language/language.tsx'
import { useAwaitedComputer } from '../../queries/computers.ts'
import { useConnection, useOwnTrouble } from '../../queries/connection.ts'
import { Notice } from '../notice.tsx'
import css from './social.module.css'

/** A connection that has silently died still looks open until an attempt to send has timed out. */
const FIRST_ATTEMPT_MS = 45_000

/** Shown while this node's own connection is down. `plain` leaves out the link to the network check. */
export function OwnTrouble({ plain = false }: { plain?: boolean }) {
  const text = useText()
  const trouble = useOwnTrouble()
  // The notice about the other computer names the cause.
  const computer = useAwaitedComputer(trouble !== undefined)
  if (!trouble || (computer !== undefined && trouble !== 'no-network')) return null
  return (
    <Notice kind="warning">
      <p role="status">
        {text(`trouble.${trouble}`)} {!plain && <Link href="/settings/network">{text('trouble.check')}</Link>}
      </p>
    </Notice>
  )
}

/** Explains a wait. It points to the recipients only while nothing is known to be wrong here. */
export function WhyWaiting({ inMailbox, since }: { inMailbox: boolean; since: number }) {
  const text = useText()
  const connection = useConnection()
  const trouble = useOwnTrouble()
  const now = useNow(5000)
  const computer = useAwaitedComputer()
  if (inMailbox) return <p className={css.soft}>{text('trouble.mailbox')}</p>
  if (computer !== undefined) return <p className={css.soft}>{text('repair.home.waiting', { name: computer })}</p>
  if (trouble) return <OwnTrouble />
  const own = connection?.sending === 'off' ? 'social.off' : connection?.sending === 'lan' ? 'trouble.lan' : undefined
  if (!own && now - since < FIRST_ATTEMPT_MS) return <p className={css.soft}>{text('trouble.trying')}</p>
  return (
    <p className={css.soft}>
      {connection?.sending === 'confirmed' && `${text('trouble.theirs')} `}
      {text(own ?? 'places.state.later')} {own && <Link href="/settings/network">{text('trouble.check')}</Link>}
    </p>
  )
}
