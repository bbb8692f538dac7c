import { useState } from 'react'
import { firstRun } from '../../../../node-core/contract/api/first-run.ts'
import { useText } from '../../../app/language/language.tsx'
import { Disclosure } from '../../../components/forms/disclosure.tsx'
import { Form } from '../../../components/forms/form.tsx'
import { HelpText } from '../../../components/parts.tsx'
import { isUsable, NewPassphrase, noSecret, PasswordField } from '../../locked/passphrase-form.tsx'
import { useOwnerState } from '../../welcome/owner-gate.tsx'

/** Changes the key file's passphrase from a browser on the node's own computer. */
export function ChangePassphrase() {
  const text = useText()
  const { state } = useOwnerState()
  const [current, setCurrent] = useState('')
  const [secret, setSecret] = useState(noSecret)
  if (!state || state === 'elsewhere') return null
  return (
    <Disclosure title={text('settings.keys.place.to.passphrase')}>
      <Form
        submit={text('settings.keys.place.to.passphrase')}
        disabled={!current || !isUsable(secret)}
        action={(call) => call(firstRun['first-run.change-passphrase'], { current, next: secret.next })}
        answered={() => {
          setCurrent('')
          setSecret(noSecret)
        }}
        confirm={() => text('settings.keys.passphrase.changed')}
      >
        <HelpText>{text('settings.keys.place.to.passphrase.text')}</HelpText>
        <PasswordField label={text('settings.keys.place.current')} value={current} change={setCurrent} />
        <NewPassphrase value={secret} change={setSecret} />
      </Form>
    </Disclosure>
  )
}
