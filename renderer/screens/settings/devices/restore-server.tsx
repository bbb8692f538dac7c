import { useState } from 'react'
import { isVivimError } from '../../../../node-core/contract/errors.ts'
import { useText } from '../../../app/language/language.tsx'
import { toBase64url } from '../../../base64url.ts'
import { Button } from '../../../components/button.tsx'
import fields from '../../../components/forms/fields.module.css'
import { handleSubmit } from '../../../components/forms/handle-submit.ts'
import { SheetFile } from '../../../components/forms/sheet-file.tsx'
import { ErrorNotice, Notice } from '../../../components/notice.tsx'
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
    <form className={fields.form} onSubmit={handleSubmit(() => phrase && void submit(phrase))}>
      <p>{text('server.restore.sheet')}</p>
      <SheetFile read={setTyped} />
      <PhraseField value={typed} change={setTyped} />
      {isVivimError(error, 'phrase-mismatch') ? (
        <Notice kind="danger">
          <p>{text('server.restore.wrong')}</p>
        </Notice>
      ) : (
        Boolean(error) && <ErrorNotice error={error} />
      )}
      <div className={dialog.actions}>
        <Button onClick={close}>{text('app.close')}</Button>
        <Button type="submit" kind="primary" disabled={!phrase || isBusy}>
          {text('server.restore')}
        </Button>
      </div>
    </form>
  )
}
