import { useState } from 'react'
import { isVivimError } from '../../../../node-core/contract/errors.ts'
import { useText } from '../../../app/language/language.tsx'
import { toBase64url } from '../../../base64url.ts'
import { Button } from '../../../components/button.tsx'
import { PlainForm } from '../../../components/forms/form.tsx'
import { SheetFile } from '../../../components/forms/sheet-file.tsx'
import { ErrorNotice } from '../../../components/notice.tsx'
import dialog from '../../../components/overlays/dialog.module.css'
import { PhraseField, parseRecoveryPhrase } from '../../locked/phrase-field.tsx'

/** Reads the owner's recovery sheet. Only the key of the backups leaves this page. */
export function AskSheet(props: { error: unknown; isBusy: boolean; send: (backupKey: string) => void; close: () => void }) {
  const { error, isBusy, send, close } = props
  const text = useText()
  const [typed, setTyped] = useState('')
  const phrase = parseRecoveryPhrase(typed)
  async function submit(words: string): Promise<void> {
    const { backupKeyOf } = await import('../../../../node-core/contract/backup-key.ts')
    send(toBase64url(backupKeyOf(words)))
  }
  return (
    <PlainForm busy={isBusy} onSubmit={() => phrase && submit(phrase)}>
      <p>{text('server.restore.sheet')}</p>
      <SheetFile read={setTyped} />
      <PhraseField value={typed} change={setTyped} />
      <ErrorNotice error={error} words={isVivimError(error, 'phrase-mismatch') && text('server.restore.wrong')} />
      <div className={dialog.actions}>
        <Button onClick={close}>{text('app.close')}</Button>
        <Button type="submit" kind="primary" disabled={!phrase || isBusy}>
          {text('server.restore')}
        </Button>
      </div>
    </PlainForm>
  )
}
