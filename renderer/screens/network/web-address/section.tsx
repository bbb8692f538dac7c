import { Link } from 'wouter'
import { tunnel } from '../../../../node-core/contract/api/tunnel.ts'
import { useText } from '../../../app/language/language.tsx'
import { ActionButton } from '../../../components/forms/action-button.tsx'
import { PageSection } from '../../../components/parts.tsx'
import css from '../../../components/social/social.module.css'
import { useTunnel, useWebAddress } from '../../../queries/web-address.ts'
import { LevelForm } from './level.tsx'
import { PublicAddress, TunnelState } from './state.tsx'
import { useWebAddressDialog } from './use-dialog.tsx'

/** The web address in Settings. */
export function WebAddressSection({ isOperator }: { isOperator: boolean }) {
  const text = useText()
  const status = useTunnel(isOperator)
  const address = useWebAddress()
  const { button, dialog } = useWebAddressDialog('links')
  const isOn = status !== undefined && status.state !== 'off'
  return (
    <PageSection title={text('address.title')}>
      {address?.url && address.url !== status?.url && <PublicAddress url={address.url} withCode={false} />}
      {address?.state === 'none' && !isOn && <p>{text('address.none')}</p>}
      {status && !isOn && <div>{button(text('address.get'))}</div>}
      {isOn && !dialog && (
        <>
          <TunnelState status={status} />
          {status.choice && status.level && <LevelForm choice={status.choice} current={status.level} />}
          <div className={css.row}>
            {status.state === 'up' && (
              <ActionButton label={text('tunnel.check')} action={(call) => call(tunnel['tunnel.check'], {})} />
            )}
            <ActionButton label={text('tunnel.off')} action={(call) => call(tunnel['tunnel.down'], {})} />
            {status.state === 'up' && <Link href="/settings/devices">{text('tunnel.pair')}</Link>}
          </div>
        </>
      )}
      {dialog}
    </PageSection>
  )
}
