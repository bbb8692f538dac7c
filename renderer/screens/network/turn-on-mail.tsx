import { useState } from 'react'
import { mail } from '../../../node-core/contract/api/mail.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { FormDialog } from '../../components/forms/form-dialog.tsx'
import { useRead } from '../../queries/social.ts'
import { MailConsent } from './mail-consent.tsx'

/** A button that turns mailboxes on, after saying what a relay sees. */
export function TurnOnMail() {
  const text = useText()
  const [isAsking, setAsking] = useState(false)
  const candidates = useRead(mail['mail.status'], {}).data?.candidates ?? []
  return (
    <>
      <Button onClick={() => setAsking(true)}>{text('overview.turn-on')}</Button>
      {isAsking && (
        <FormDialog
          title={text('mail.title')}
          submit={text('mail.turn-on')}
          action={(call) => call(mail['mail.configure'], { enabled: true })}
          close={() => setAsking(false)}
        >
          <MailConsent candidates={candidates} />
        </FormDialog>
      )}
    </>
  )
}
