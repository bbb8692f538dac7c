import { Link } from 'wouter'
import { Button } from '../../components/button.tsx'
import { Notice } from '../../components/notice.tsx'
import { useDevices } from '../../queries/devices.ts'
import { useClock } from '../clock.tsx'
import { useText } from '../language/language.tsx'
import { usePreference } from '../preferences-context.tsx'
import { useSession } from '../session/session-context.tsx'
import { unknownDevices, withKnown } from './known-devices.ts'
import css from './new-devices.module.css'

/** Forks older than this many milliseconds are not reported. */
const forkWarningMs = 14 * 24 * 3_600_000

/** Warns about newly authorized and forked devices until dismissed, so an intruder cannot join unnoticed. */
export default function NewDevices() {
  const text = useText()
  const own = useSession()?.device
  const [{ devicesKnown, devicesSeen }, change] = usePreference()
  const now = useClock()
  const { data } = useDevices()
  const since = Math.max(devicesSeen, now() - forkWarningMs)
  const fresh = unknownDevices(data ?? [], devicesKnown, own)
  const forked = (data ?? []).flatMap((one) =>
    one.forked !== null && one.forked > since ? [{ ...one, forked: one.forked }] : [],
  )
  if (fresh.length + forked.length === 0) return null
  const dismiss = () =>
    change({
      devicesKnown: withKnown(
        devicesKnown,
        fresh.map(({ did }) => did),
        data ?? [],
      ),
      devicesSeen: Math.max(devicesSeen, ...forked.map((one) => one.forked)),
    })
  return (
    <div className={css.news} role="status">
      <Notice kind="warning">
        {fresh.map(({ did, name }) => (
          <p key={did}>{text('devices.news', { name })}</p>
        ))}
        {forked.map(({ did, name }) => (
          <p key={did}>{text('devices.news.forked', { name })}</p>
        ))}
        <div className={css.actions}>
          <Link href="/settings/devices">{text('devices.news.look')}</Link>
          <Button kind="quiet" onClick={dismiss}>
            {text('devices.news.known')}
          </Button>
        </div>
      </Notice>
    </div>
  )
}
