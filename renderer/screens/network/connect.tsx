import { useEffect, useRef } from 'react'
import { mail } from '../../../node-core/contract/api/mail.ts'
import { type NetworkStatus, network, overInternet } from '../../../node-core/contract/api/network.ts'
import { useText } from '../../app/language/language.tsx'
import type { Client } from '../../client.ts'
import { ErrorNotice } from '../../components/notice.tsx'
import { ActionButton, Checkbox, Fold } from '../../components/social/controls.tsx'
import css from '../../components/social/social.module.css'
import { useOwnTrouble } from '../../queries/connection.ts'
import { useIsHostedUser } from '../../queries/hosting.ts'
import { useAction, useRead } from '../../queries/social.ts'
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
      <Fold title={text('friends.connect.details')}>
        <p className={css.soft}>{text('friends.connect.privacy')}</p>
        {(!mailboxes?.chosen || mailboxes.enabled) && <MailConsent candidates={mailboxes?.candidates ?? []} mayRefuse />}
      </Fold>
    </div>
  )
}

/** The one recommended way to become reachable, then who can reach the user. */
export function ConnectOverInternet() {
  const text = useText()
  const { data: status } = useNetworkStatus()
  const trouble = useOwnTrouble()
  const { data: mailboxes } = useRead(mail['mail.status'], {})
  if (useIsHostedUser() || !status || status.torOnly) return null
  const { mode, ipfs, reach, state } = status
  const isTrying = mode === 'internet' && (ipfs || mailboxes?.enabled === true) && state !== 'failed'
  const isConnected = reach === 'internet'
  const offer = (
    <>
      <ConnectConsent />
      <div>
        <ActionButton
          kind={reach === 'none' ? 'primary' : 'plain'}
          label={text('friends.connect')}
          action={connectOverInternet}
        />
      </div>
    </>
  )
  return (
    <div className={css.stack}>
      <p role="status">{!trouble && text(isTrying && !isConnected ? 'friends.connect.trying' : `friends.reach.${reach}`)}</p>
      {isTrying && !isConnected && mailboxes?.state === 'unused' && <p className={css.soft}>{text('mail.state.unused')}</p>}
      {!isTrying && !isConnected && offer}
      {/* A public address lets friends in, but does not reach those who have none. */}
      {isConnected && mode === 'off' && <Fold title={text('friends.connect.others')}>{offer}</Fold>}
    </div>
  )
}

/** Responds to a click at once, and follows the stored setting when “Connect over the internet” changes it. */
function Part({ label, isOn, change }: { label: string; isOn: boolean; change: (isOn: boolean) => void }) {
  const input = useRef<HTMLInputElement>(null)
  useEffect(() => {
    if (input.current) input.current.checked = isOn
  }, [isOn])
  return <Checkbox ref={input} label={label} defaultChecked={isOn} onChange={({ target }) => change(target.checked)} />
}

/** The settings that “Connect over the internet” chooses, one by one. */
export function NetworkChoices() {
  const text = useText()
  const { data: status } = useNetworkStatus()
  const { mutate, error } = useAction()
  if (useIsHostedUser() || !status || status.torOnly) return null
  return (
    <Fold title={text('friends.advanced')} isSet={hasOwnChoices(status)}>
      <NetworkMode />
      {status.mode === 'internet' &&
        parts.map((part) => (
          <Part
            key={part}
            label={text(`friends.part.${part}`)}
            isOn={status[part]}
            change={(checked) => mutate((call) => call(network['network.configure'], { [part]: checked }))}
          />
        ))}
      {error && <ErrorNotice error={error} />}
    </Fold>
  )
}
