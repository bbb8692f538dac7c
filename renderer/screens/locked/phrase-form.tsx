import { useState } from 'react'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import fields from '../../components/forms/fields.module.css'
import { handleSubmit } from '../../components/forms/handle-submit.ts'
import { Actions, HelpText } from '../../components/parts.tsx'
import css from './locked.module.css'
import { PhraseField, parseRecoveryPhrase } from './phrase-field.tsx'
import { ActionError, useAsyncAction } from './use-async-action.tsx'

/** A recovery phrase form. Keeps the input on error so typos can be fixed. */
export function PhraseForm(props: { action: string; give: (phrase: string) => Promise<unknown>; close: () => void }) {
  const text = useText()
  const [typed, setTyped] = useState('')
  const [run, pending, error] = useAsyncAction()
  const phrase = parseRecoveryPhrase(typed)
  const give = handleSubmit(() => {
    if (phrase !== undefined) run(() => props.give(phrase))
  })
  return (
    <form className={`${fields.form} ${css.form}`} onSubmit={give}>
      <HelpText>{text('settings.keys.words.app.back')}</HelpText>
      <ActionError error={error} />
      <PhraseField value={typed} change={setTyped} focus />
      <Actions>
        <Button type="submit" kind="primary" disabled={pending || phrase === undefined}>
          {props.action}
        </Button>
        <Button onClick={props.close}>{text('app.cancel')}</Button>
      </Actions>
    </form>
  )
}
