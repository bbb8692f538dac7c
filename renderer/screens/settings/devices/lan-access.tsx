import { isLoopbackUrl } from '../../../../node-core/contract/loopback-url.ts'
import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { ErrorNotice } from '../../../components/notice.tsx'
import { HelpText, PageSection } from '../../../components/parts.tsx'
import { usePairings } from '../../../queries/devices.ts'
import { useChangeNetwork } from '../../../queries/network.ts'
import css from '../choice.module.css'

/** The LAN access setting. Only on the node's own computer. */
export function LanAccess() {
  const text = useText()
  const host = useHost()
  const { data } = usePairings()
  const { mutate, isPending, variables, error } = useChangeNetwork()
  if (!data || !(host.offers('network.set') || isLoopbackUrl(location.origin))) return null
  const open = data.certificate !== null
  // An external address was configured manually.
  if (!open && !data.addresses.every(isLoopbackUrl)) return null
  return (
    <PageSection title={text('devices.network')}>
      <Switch open={isPending ? variables : open} pending={isPending} change={mutate} />
      <HelpText>{text(open ? 'devices.network.off' : 'devices.network.text')}</HelpText>
      {error && <ErrorNotice error={error} />}
    </PageSection>
  )
}

/** The desktop app asks for confirmation before enabling access. */
function Switch({ open, pending, change }: { open: boolean; pending: boolean; change: (open: boolean) => void }) {
  const text = useText()
  return (
    <label className={css.option}>
      <input
        type="checkbox"
        autoComplete="off"
        disabled={pending}
        checked={open}
        onChange={({ target }) => change(target.checked)}
      />
      {text('devices.network.open')}
    </label>
  )
}
