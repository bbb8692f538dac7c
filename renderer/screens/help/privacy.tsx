import { Link } from 'wouter'
import { usePlaceText } from '../../app/language/place-text.ts'
import { useOfflineState } from '../../app/offline-context.tsx'
import { useSession } from '../../app/session/session-context.tsx'
import { PageSection } from '../../components/parts.tsx'
import { useConnection } from '../../queries/connection.ts'
import { useDevices } from '../../queries/devices.ts'
import { useStatus } from '../../queries/status.ts'
import css from './privacy.module.css'

/** Explains who can see which data, including what is not protected. */
export function PrivacyHelp() {
  const text = usePlaceText()
  const inBrowser = useSession() !== undefined
  const { state } = useOfflineState()
  const { data: status } = useStatus()
  const { data: devices } = useDevices()
  const connection = useConnection()
  // The app can listen locally while the node is open to peers, mail or a tunnel.
  const isConnected = connection !== undefined && (connection.reach !== 'none' || connection.sending !== 'off')
  const others = devices?.filter(({ current, state }) => !current && state !== 'revoked' && state !== 'expired').length
  return (
    <>
      <PageSection title={text('settings.privacy.leaves')}>
        {others === 0 && <p>{text('settings.privacy.leaves.text')}</p>}
        {others !== undefined && others > 0 && (
          <p>
            {text('settings.privacy.leaves.devices', { count: others })}{' '}
            <Link href="/settings/devices">{text('settings.devices')}</Link>
          </p>
        )}
        {isConnected && <p>{text('settings.privacy.reach.connected')}</p>}
        {status?.address && (!isConnected || status.reach === 'network') && (
          <p>{text(`settings.privacy.reach.${status.reach}`, { address: status.address })}</p>
        )}
        <p>{text('settings.privacy.leaves.links')}</p>
        <p>{text('settings.privacy.leaves.files')}</p>
      </PageSection>
      <PageSection title={text('settings.privacy.disk')}>
        <p>{text('settings.privacy.disk.text')}</p>
        <ul className={css.list}>
          <li>{text('settings.privacy.disk.sealed')}</li>
          <li>{text('settings.privacy.disk.seen')}</li>
          <li>{text('settings.privacy.disk.changed')}</li>
        </ul>
        <p>{text('settings.privacy.disk.running')}</p>
      </PageSection>
      <PageSection title={text(inBrowser ? 'settings.privacy.browser' : 'settings.privacy.window')}>
        <p>{text(inBrowser ? 'settings.privacy.browser.keeps' : 'settings.privacy.window.keeps')}</p>
        {state === 'on' ? (
          <p>
            {text('settings.privacy.browser.held')} <Link href="/settings/offline">{text('settings.offline')}</Link>
          </p>
        ) : (
          <p>{text('settings.privacy.browser.not')}</p>
        )}
        {inBrowser && <p>{text('settings.privacy.browser.extensions')}</p>}
      </PageSection>
      <PageSection title={text('settings.privacy.out')}>
        <ul className={css.list}>
          <li>
            {text('settings.privacy.out.export')} <Link href="/settings/storage">{text('settings.storage')}</Link>
          </li>
          <li>
            {text('settings.privacy.out.backup')} <Link href="/settings/backup">{text('settings.backup')}</Link>
          </li>
          <li>{text('settings.privacy.out.originals')}</li>
        </ul>
      </PageSection>
    </>
  )
}
