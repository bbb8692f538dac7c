import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { ErrorNotice, Notice } from '../../../components/notice.tsx'
import { HelpText, PageSection } from '../../../components/parts.tsx'
import { usePairings } from '../../../queries/devices.ts'
import { useChangeNetwork } from '../../../queries/network.ts'
import css from '../choice.module.css'
import { isLoopback } from './is-loopback.ts'

/** The LAN access setting. Desktop only. */
export function LanAccess() {
  const text = useText()
  const host = useHost()
  const { data } = usePairings()
  const { mutate, isPending, variables, error } = useChangeNetwork()
  if (!host.offers('network.set') || !data) return null
  const open = data.certificate !== null
  // An external address was configured manually.
  if (!open && !data.addresses.every(isLoopback)) return null
  return (
    <PageSection title={text('devices.network')}>
      <Switch open={isPending ? variables : open} pending={isPending} change={mutate} />
      <HelpText>{text(open ? 'devices.network.off' : 'devices.network.text')}</HelpText>
      {error && <ErrorNotice error={error} />}
    </PageSection>
  )
}

/** Explains that other devices cannot reach the node. On desktop, `open` enables LAN access. */
export function Unreachable({ open, pending }: { open: () => void; pending: boolean }) {
  const text = useText()
  const host = useHost()
  return (
    <Notice kind="warning">
      {host.offers('network.set') ? (
        <>
          <p>{text('devices.network.closed')}</p>
          <Switch open={pending} pending={pending} change={open} />
        </>
      ) : (
        <p>{text('devices.add.machine')}</p>
      )}
    </Notice>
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
