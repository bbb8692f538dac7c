import { useState } from 'react'
import { useText } from '../../../app/language/language.tsx'
import { useOfflineState } from '../../../app/offline-context.tsx'
import type { Session } from '../../../app/session/session.ts'
import { Button } from '../../../components/button.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { Actions } from '../../../components/parts.tsx'

/** Signs out and deletes this browser's key. */
export function SignOut({ session }: { session: Session }) {
  const text = useText()
  const { figures } = useOfflineState()
  const waiting = (figures?.waiting ?? 0) + (figures?.refused.length ?? 0)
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
          {waiting > 0 && <p>{text('settings.leave.waiting', { count: waiting })}</p>}
        </FormDialog>
      )}
    </>
  )
}
