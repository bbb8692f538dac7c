import { useIntl } from 'react-intl'
import { mail } from '../../../../node-core/contract/api/mail.ts'
import { delivery } from '../../../../node-core/contract/api/social/delivery.ts'
import { useText } from '../../../app/language/language.tsx'
import { CopyButton } from '../../../components/copy-button.tsx'
import { ActionButton } from '../../../components/forms/action-button.tsx'
import { Disclosure } from '../../../components/forms/disclosure.tsx'
import { Loading } from '../../../components/loading.tsx'
import { NeedsProfile } from '../../../components/social/people/needs-profile.tsx'
import { isPublic } from '../../../connection/public-address.ts'
import { useRead } from '../../../queries/api.ts'
import type { Pairing } from '../../../queries/devices.ts'
import { useIsHostedUser } from '../../../queries/hosting.ts'
import { ConnectConsent, connectOverInternet, useNetworkStatus } from '../../network/connect.tsx'
import { MailConsent, useMailStatus } from '../../network/mail-consent.tsx'
import css from './pair-device.module.css'

/** The link that adds a computer, or the steps that this computer needs before it can make one. */
export function ComputerLink({ pairing, addresses }: { pairing: Pairing; addresses: readonly string[] }) {
  const text = useText()
  const isHosted = useIsHostedUser()
  const base = addresses.find(isPublic)
  const peerUrl = useNetworkStatus().data?.peerUrl
  const { computerLink, link, expiresAt } = pairing
  if (computerLink) return <Steps link={computerLink} expiresAt={expiresAt} />
  if (isHosted) return <Steps link={(base ?? location.origin) + link} expiresAt={expiresAt} />
  const direct = base ? base + link : peerUrl && peerUrl + link?.slice(1)
  return (
    <>
      <NeedsProfile>
        <ConnectFirst />
      </NeedsProfile>
      {direct && (
        <Disclosure title={text('nodes.computer.direct')}>
          <Steps link={direct} expiresAt={expiresAt} />
        </Disclosure>
      )}
    </>
  )
}

function Steps({ link, expiresAt }: { link: string; expiresAt: number }) {
  const text = useText()
  const time = useIntl().formatTime(expiresAt)
  return (
    <div className={css.claim}>
      <p>{text('nodes.computer.steps')}</p>
      <output className={css.link} dir="ltr" aria-live="off" aria-label={text('nodes.join.link')}>
        {link}
      </output>
      <CopyButton content={link} what={text('devices.add.copy')} wide />
      <p className={css.soft}>{text('nodes.computer.until', { time })}</p>
    </div>
  )
}

export function ConnectFirst() {
  const text = useText()
  const mailboxes = useMailStatus()
  const status = useNetworkStatus().data
  const home = useRead(delivery['delivery.status'], {}).data?.home
  if (!mailboxes || !status || !home) return <Loading />
  if (home.device && !home.here) return <p>{text('nodes.computer.not-home', { name: home.name ?? '' })}</p>
  if (mailboxes.state === 'failed') return <p role="status">{text('nodes.computer.no-relay')}</p>
  if (mailboxes.enabled && mailboxes.state !== 'paused') return <p role="status">{text('nodes.computer.connecting')}</p>
  const isConnected = status.torOnly || status.mode === 'internet'
  const hasRefused = mailboxes.chosen && !mailboxes.enabled
  return (
    <>
      <p>{text('nodes.computer.connect')}</p>
      <div>
        <ActionButton
          kind="primary"
          label={text(isConnected ? 'mail.turn-on' : 'friends.connect')}
          action={async (call) => {
            await call(mail['mail.configure'], { enabled: true })
            if (!isConnected) await connectOverInternet(call)
          }}
        />
      </div>
      {!isConnected && <ConnectConsent />}
      {(isConnected || hasRefused) && <MailConsent candidates={mailboxes.candidates} />}
    </>
  )
}
