import { Disclosure, DisclosureContent, DisclosureProvider } from '@ariakit/react'
import { useState } from 'react'
import type { Host } from '../../app/host.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import fields from '../../components/forms/fields.module.css'
import { handleSubmit } from '../../components/forms/handle-submit.ts'
import { HelpText } from '../../components/parts.tsx'
import type { MessageId } from '../../messages/shape.ts'
import css from './locked.module.css'
import { isUsable, NewPassphrase, noSecret } from './passphrase-form.tsx'
import { PhraseField, parseRecoveryPhrase } from './phrase-field.tsx'
import { ActionError, useAsyncAction } from './use-async-action.tsx'

/** Recovers keys from the recovery phrase. `passphrase` also asks for a new key file passphrase. */
export function Recover(props: { host: Host; title: MessageId; passphrase?: boolean; open?: boolean }) {
  const text = useText()
  return (
    <DisclosureProvider defaultOpen={props.open ?? false}>
      <Disclosure className={css.more}>{text(props.title)}</Disclosure>
      <DisclosureContent className={css.content}>
        <RecoveryForm {...props} />
      </DisclosureContent>
    </DisclosureProvider>
  )
}

function RecoveryForm({ host, passphrase = false }: { host: Host; passphrase?: boolean }) {
  const text = useText()
  const [words, setWords] = useState('')
  const [secret, setSecret] = useState(noSecret)
  const [run, pending, error] = useAsyncAction()
  const phrase = parseRecoveryPhrase(words)
  const recover = handleSubmit(() => {
    if (phrase === undefined) return
    run(() => host.call('keys.recover', { phrase, ...(passphrase && { passphrase: secret.next }) }))
    setWords('')
    setSecret(noSecret)
  })
  return (
    <form className={`${fields.form} ${css.form}`} onSubmit={recover}>
      <HelpText>{text('locked.recover.text')}</HelpText>
      <ActionError error={error} />
      <PhraseField value={words} change={setWords} />
      {passphrase && (
        <>
          <HelpText>{text('locked.recover.passphrase')}</HelpText>
          <NewPassphrase value={secret} change={setSecret} />
        </>
      )}
      <div>
        <Button type="submit" disabled={pending || phrase === undefined || (passphrase && !isUsable(secret))}>
          {text('locked.recover.use')}
        </Button>
      </div>
    </form>
  )
}
