import { Link } from 'wouter'
import { tunnel } from '../../../../node-core/contract/api/tunnel.ts'
import { useText } from '../../../app/language/language.tsx'
import { ActionButton } from '../../../components/forms/action-button.tsx'
import { PageSection } from '../../../components/parts.tsx'
import css from '../../../components/social/social.module.css'
import { useTunnel } from '../../../queries/web-address.ts'
import { LevelForm } from './level.tsx'
import { TunnelState } from './state.tsx'

/** The settings of a tunnel that is turned on. */
export function WebAddressSection() {
  const text = useText()
  const status = useTunnel()
  if (!status || status.state === 'off') return null
  return (
    <PageSection title={text('address.title')}>
      <TunnelState status={status} />
      {status.choice && status.level && <LevelForm choice={status.choice} current={status.level} />}
      <div className={css.row}>
        {status.state === 'up' && (
          <ActionButton label={text('tunnel.check')} action={(call) => call(tunnel['tunnel.check'], {})} />
        )}
        <ActionButton label={text('tunnel.off')} action={(call) => call(tunnel['tunnel.down'], {})} />
        {status.state === 'up' && <Link href="/settings/devices">{text('tunnel.pair')}</Link>}
      </div>
    </PageSection>
  )
}
