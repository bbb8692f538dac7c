import { useState } from 'react'
import type { Host } from '../../app/host.ts'
import { useText } from '../../app/language/language.tsx'
import { Disclosure } from '../../components/forms/disclosure.tsx'
import { Form } from '../../components/forms/form.tsx'
import { HelpText } from '../../components/parts.tsx'
import type { MessageId } from '../../messages/shape.ts'
import css from './locked.module.css'
import { isUsable, NewPassphrase, noSecret } from './passphrase-form.tsx'
import { PhraseField, parseRecoveryPhrase } from './phrase-field.tsx'

/** Recovers keys from the recovery phrase. `passphrase` also asks for a new key file passphrase. */
export function Recover(props: { host: Host; title: MessageId; passphrase?: boolean; open?: boolean }) {
  const text = useText()
  return (
    <div className={css.form}>
      <Disclosure title={text(props.title)} isSet={props.open}>
        <RecoveryForm {...props} />
      </Disclosure>
    </div>
  )
}

function RecoveryForm({ host, passphrase = false }: { host: Host; passphrase?: boolean }) {
  const text = useText()
  const [words, setWords] = useState('')
  const [secret, setSecret] = useState(noSecret)
  const phrase = parseRecoveryPhrase(words) ?? ''
  return (
    <Form
      kind="plain"
      submit={text('locked.recover.use')}
      disabled={!phrase || (passphrase && !isUsable(secret))}
      action={() => {
        setWords('')
        setSecret(noSecret)
        return host.call('keys.recover', { phrase, ...(passphrase && { passphrase: secret.next }) })
      }}
    >
      <HelpText>{text('locked.recover.text')}</HelpText>
      <PhraseField value={words} change={setWords} />
      {passphrase && (
        <>
          <HelpText>{text('locked.recover.passphrase')}</HelpText>
          <NewPassphrase value={secret} change={setSecret} />
        </>
      )}
    </Form>
  )
}
