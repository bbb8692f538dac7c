import { isLoopbackUrl } from '../../../../node-core/contract/loopback-url.ts'
import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { Switch } from '../../../components/forms/switch.tsx'
import { PageSection } from '../../../components/parts.tsx'
import { usePairings } from '../../../queries/devices.ts'
import { useIsHostedUser } from '../../../queries/hosting.ts'
import { useSetLanAccess } from '../../../queries/network.ts'

/** The LAN access setting. Only on the node's own computer. */
export function LanAccess() {
  const text = useText()
  const host = useHost()
  const { data } = usePairings()
  const save = useSetLanAccess()
  if (useIsHostedUser() || !data || !(host.offers('network.set') || isLoopbackUrl(location.origin))) return null
  const open = data.certificate !== null
  // An external address was configured manually.
  if (!open && !data.addresses.every(isLoopbackUrl)) return null
  return (
    <PageSection title={text('devices.network')}>
      <Switch
        label={text('devices.network.open')}
        more={text(open ? 'devices.network.off' : 'devices.network.text')}
        checked={open}
        save={save}
      />
    </PageSection>
  )
}
