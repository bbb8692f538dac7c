import { Link } from 'wouter'
import { useText } from '../app/language/language.tsx'
import { useStatus } from '../queries/status.ts'
import { Notice } from './notice.tsx'

/** Warns that a list or an export lacks what a revoked device changed. */
export function WaitingChanges() {
  const text = useText()
  if (!useStatus().data?.account.changesWaiting) return null
  return (
    <Notice kind="warning">
      <p>
        {text('devices.changes.missing')} <Link href="/settings/devices">{text('problems.changes-waiting.action')}</Link>
      </p>
    </Notice>
  )
}
