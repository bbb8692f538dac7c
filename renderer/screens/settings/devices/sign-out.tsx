import { useEffect, useState } from 'react'
import { useText } from '../../../app/language/language.tsx'
import { useOffline, useOfflineState, usePairedDevice } from '../../../app/offline-context.tsx'
import type { Session } from '../../../app/session/session.ts'
import { Button } from '../../../components/button.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { Notice } from '../../../components/notice.tsx'
import { Actions } from '../../../components/parts.tsx'
import { useDevices } from '../../../queries/devices.ts'
import { useRole } from '../../../queries/hosting.ts'

/** Signs out every tab, and deletes this browser's key and its copy. */
export function SignOut({ session }: { session: Session }) {
  const text = useText()
  const [asking, setAsking] = useState(false)
  return (
    <>
      <Actions>
        <Button onClick={() => setAsking(true)}>{text('settings.leave')}</Button>
      </Actions>
      {asking && (
        <FormDialog
          role="alertdialog"
          title={text('settings.leave.title')}
          submit={text('settings.leave.action')}
          action={() => session.leave()}
          reload={false}
          close={() => setAsking(false)}
        >
          <p>{text('settings.leave.text')}</p>
          <OnlyDevice />
          <Unsent />
        </FormDialog>
      )}
    </>
  )
}

/** The node is a device too, but a hosted user cannot make a sign-in link on it. */
function OnlyDevice() {
  const text = useText()
  const own = usePairedDevice()
  const role = useRole().data?.role
  const { data: devices } = useDevices()
  const hasOther = devices?.some(({ did, current, state, lastSeen }) =>
    current
      ? role !== undefined && role !== 'user'
      : did !== own && (state === 'active' || (state === 'invited' && lastSeen !== null)),
  )
  if (hasOther) return null
  return (
    <Notice kind="warning">
      <p>{text(devices && role ? 'settings.leave.only' : 'settings.leave.maybe-only')}</p>
    </Notice>
  )
}

function Unsent() {
  const text = useText()
  const offline = useOffline()?.offline
  const { figures } = useOfflineState()
  const count = (figures?.waiting ?? 0) + (figures?.refused.length ?? 0)
  const [changes, setChanges] = useState<readonly { text: string }[]>([])
  useEffect(() => {
    if (count > 0)
      offline
        ?.layer()
        .then(async (layer) => setChanges((await layer?.unsent()) ?? []))
        // Without their names, the dialog still shows how many changes are unsent.
        .catch(() => {})
  }, [offline, count])
  if (count === 0) return null
  return (
    <Notice kind="warning">
      <p>{text('settings.leave.waiting', { count })}</p>
      <ul>
        {[...new Set(changes.map((change) => change.text))].filter(Boolean).map((written) => (
          <li key={written} dir="auto">
            {written}
          </li>
        ))}
      </ul>
    </Notice>
  )
}
