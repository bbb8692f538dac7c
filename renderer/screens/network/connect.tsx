import { mail } from '../../../node-core/contract/api/mail.ts'
import { type NetworkStatus, network, overInternet } from '../../../node-core/contract/api/network.ts'
import { useText } from '../../app/language/language.tsx'
import type { Client } from '../../client.ts'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { Disclosure } from '../../components/forms/disclosure.tsx'
import { Switch } from '../../components/forms/switch.tsx'
import css from '../../components/social/social.module.css'
import { useOwnTrouble } from '../../queries/connection.ts'
import { useIsHostedUser } from '../../queries/hosting.ts'
import { useOverview } from '../../queries/overview.ts'
import { useRead } from '../../queries/social.ts'
import { MailConsent } from './mail-consent.tsx'
import { NetworkMode } from './network-mode.tsx'

export const useNetworkStatus = () => useRead(network['network.status'], {}, { watch: true })

const parts = ['portMapping', 'ipfs', 'publicStun'] as const

/** Whether the settings are neither those of a new node nor those that “Connect over the internet” chooses. */
export const hasOwnChoices = (status: NetworkStatus): boolean =>
  status.mode === 'lan' || (status.mode === 'internet' && parts.some((part) => status[part] !== overInternet[part]))

/** Call it only where {@link ConnectConsent} is shown. */
export async function connectOverInternet(call: Client['call']): Promise<void> {
  // Tor-only mode refuses the last call, so nothing may change before it.
  const { torOnly } = await call(network['network.status'], {})
  if (!torOnly && !(await call(mail['mail.status'], {})).chosen) await call(mail['mail.configure'], { enabled: true })
  await call(network['network.configure'], overInternet)
}

/** What the user agrees to by connecting over the internet: one sentence, with the details folded. */
export function ConnectConsent({ onAccepting = false }: { onAccepting?: boolean }) {
  const text = useText()
  const { data: mailboxes } = useRead(mail['mail.status'], {})
  return (
    <div>
      <p className={css.soft}>
        {onAccepting && text('welcome.invite.connects')} {text('friends.connect.short')}
      </p>
      <Disclosure title={text('friends.connect.details')}>
        <p className={css.soft}>{text('friends.connect.privacy')}</p>
        {(!mailboxes?.chosen || mailboxes.enabled) && <MailConsent candidates={mailboxes?.candidates ?? []} mayRefuse />}
      </Disclosure>
    </div>
  )
}

/** Who can reach the user, and the one recommended way to become reachable. `offerOnly` shows only the recommendation. */
export function ConnectOverInternet({ offerOnly = false }: { offerOnly?: boolean }) {
  const text = useText()
  const { data: status } = useNetworkStatus()
  const trouble = useOwnTrouble()
  const headline = useOverview().data?.headline
  const { data: mailboxes } = useRead(mail['mail.status'], {})
  if (useIsHostedUser() || !status || status.torOnly) return null
  const { mode, ipfs, reach, state } = status
  const isTrying = mode === 'internet' && (ipfs || mailboxes?.enabled === true) && state !== 'failed'
  const isConnected = reach === 'internet'
  const replacesRelay = headline === 'relay-down' || headline === 'relay-refused'
  const offer = (
    <>
      {offerOnly && <p>{text(replacesRelay ? 'overview.offer.without-relay' : 'overview.offer')}</p>}
      <ConnectConsent />
      <div>
        <ActionButton
          kind={reach === 'none' || (offerOnly && replacesRelay) ? 'primary' : 'plain'}
          label={text('friends.connect')}
          action={connectOverInternet}
        />
      </div>
    </>
  )
  // With a public address, friends can reach the user. Reaching friends who have no address still needs the network.
  const step = isConnected
    ? mode === 'off' && <Disclosure title={text('friends.connect.others')}>{offer}</Disclosure>
    : !isTrying && offer
  if (offerOnly) return step && <div className={css.stack}>{step}</div>
  // The demo's nodes count as connected, though their addresses are on loopback.
  const line = isConnected && headline === 'local' ? 'overview.then.nobody' : (`friends.reach.${reach}` as const)
  return (
    <div className={css.stack}>
      <p role="status">{!trouble && text(isTrying && !isConnected ? 'friends.connect.trying' : line)}</p>
      {isTrying && !isConnected && mailboxes?.state === 'unused' && <p className={css.soft}>{text('mail.state.unused')}</p>}
      {step}
    </div>
  )
}

/** The settings that “Connect over the internet” chooses, one by one. */
export function NetworkChoices() {
  const text = useText()
  const { data: status } = useNetworkStatus()
  if (useIsHostedUser() || !status || status.torOnly) return null
  return (
    <Disclosure title={text('friends.advanced')} isSet={hasOwnChoices(status)}>
      <NetworkMode />
      {status.mode === 'internet' &&
        parts.map((part) => (
          <Switch
            key={part}
            label={text(`friends.part.${part}`)}
            checked={status[part]}
            save={(call, on) => call(network['network.configure'], { [part]: on })}
          />
        ))}
    </Disclosure>
  )
}
