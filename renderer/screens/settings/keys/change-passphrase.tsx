import { useId, useState } from 'react'
import { firstRun } from '../../../../node-core/contract/api/first-run.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import fields from '../../../components/forms/fields.module.css'
import { handleSubmit } from '../../../components/forms/handle-submit.ts'
import { ErrorNotice } from '../../../components/notice.tsx'
import { Actions, HelpText } from '../../../components/parts.tsx'
import { Fold } from '../../../components/social/controls.tsx'
import { useWrite } from '../../../queries/api.ts'
import { isUsable, NewPassphrase, noSecret, PasswordInput } from '../../locked/passphrase-form.tsx'
import { useOwnerState } from '../../welcome/owner-gate.tsx'

/** Changes the key file's passphrase from a browser on the node's own computer. */
export function ChangePassphrase() {
  const text = useText()
  const field = useId()
  const { state } = useOwnerState()
  const [current, setCurrent] = useState('')
  const [secret, setSecret] = useState(noSecret)
  const change = useWrite(firstRun['first-run.change-passphrase'], {
    gcTime: 0,
    onSuccess() {
      setCurrent('')
      setSecret(noSecret)
    },
  })
  if (!state || state === 'elsewhere') return null
  return (
    <Fold title={text('settings.keys.place.to.passphrase')}>
      <form className={fields.form} onSubmit={handleSubmit(() => change.mutate({ current, next: secret.next }))}>
        <HelpText>{text('settings.keys.place.to.passphrase.text')}</HelpText>
        <label htmlFor={field}>{text('settings.keys.place.current')}</label>
        <PasswordInput id={field} value={current} change={setCurrent} autoComplete="current-password" />
        <NewPassphrase value={secret} change={setSecret} />
        {change.error && <ErrorNotice error={change.error} />}
        <Actions>
          <Button type="submit" kind="primary" disabled={change.isPending || !current || !isUsable(secret)}>
            {text('settings.keys.place.to.passphrase')}
          </Button>
        </Actions>
        <p role="status">{change.isSuccess && text('settings.keys.passphrase.changed')}</p>
      </form>
    </Fold>
  )
}
