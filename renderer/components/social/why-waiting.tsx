/** Says on whose side a message is held up. */
import { Link } from 'wouter'
import type { ConnectionTrouble } from '../../../node-core/contract/api/connection.ts'
import { useText } from '../../app/language/language.tsx'
import { useConnection } from '../../queries/connection.ts'
import { Notice } from '../notice.tsx'
import css from './social.module.css'

/** A web address that is down holds up no outgoing message. */
const holdsUpMessages = (trouble: ConnectionTrouble | null | undefined) => (trouble === 'address-down' ? undefined : trouble)

/** Shown while this node's own connection is down. `plain` leaves out the link to the network check. */
export function OwnTrouble({ plain = false }: { plain?: boolean }) {
  const text = useText()
  const trouble = holdsUpMessages(useConnection()?.trouble)
  if (!trouble) return null
  return (
    <Notice kind="warning">
      <p role="status">
        {text(`trouble.${trouble}`)} {!plain && <Link href="/settings/network">{text('trouble.check')}</Link>}
      </p>
    </Notice>
  )
}

/** Explains a wait. It points to the recipients only while nothing is known to be wrong here. */
export function WhyWaiting({ inMailbox }: { inMailbox: boolean }) {
  const text = useText()
  const connection = useConnection()
  if (inMailbox) return <p className={css.soft}>{text('trouble.mailbox')}</p>
  if (holdsUpMessages(connection?.trouble)) return <OwnTrouble />
  const own = connection?.sending === 'off' ? 'social.off' : connection?.sending === 'lan' ? 'trouble.lan' : undefined
  return (
    <p className={css.soft}>
      {connection?.sending === 'confirmed' && `${text('trouble.theirs')} `}
      {text(own ?? 'places.state.later')} {own && <Link href="/settings/network">{text('trouble.check')}</Link>}
    </p>
  )
}
