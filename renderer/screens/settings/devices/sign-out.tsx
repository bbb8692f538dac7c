import { useState } from 'react'
import { useText } from '../../../app/language/language.tsx'
import { useOfflineState } from '../../../app/offline-context.tsx'
import type { Session } from '../../../app/session/session.ts'
import { Button } from '../../../components/button.tsx'
import { ErrorNotice } from '../../../components/notice.tsx'
import { Confirm } from '../../../components/overlays/confirm.tsx'
import { Actions } from '../../../components/parts.tsx'

/** Signs out and deletes this browser's key. */
export function SignOut({ session }: { session: Session }) {
  const text = useText()
  const { figures } = useOfflineState()
  const waiting = (figures?.waiting ?? 0) + (figures?.refused.length ?? 0)
  const [asking, setAsking] = useState(false)
  const [busy, setBusy] = useState(false)
  const [error, setError] = useState<unknown>()
  const leave = async () => {
    setBusy(true)
    try {
      // Success unmounts this component.
      await session.leave()
    } catch (failure) {
      setError(failure)
      setAsking(false)
      setBusy(false)
    }
  }
  return (
    <>
      <Actions>
        <Button onClick={() => setAsking(true)}>{text('settings.leave')}</Button>
      </Actions>
      {error !== undefined && <ErrorNotice error={error} />}
      {asking && (
        <Confirm
          title={text('settings.leave.title')}
          action={text('settings.leave.action')}
          busy={busy}
          confirm={() => void leave()}
          close={() => setAsking(false)}
        >
          <p>{text('settings.leave.text')}</p>
          {waiting > 0 && <p>{text('settings.leave.waiting', { count: waiting })}</p>}
        </Confirm>
      )}
    </>
  )
}
