import { useState } from 'react'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import type { FormProps } from '../../components/forms/form.tsx'
import { Form } from '../../components/forms/form.tsx'
import { HelpText } from '../../components/parts.tsx'
import type { Work } from '../../queries/write.ts'
import css from './locked.module.css'
import { PhraseField, parseRecoveryPhrase } from './phrase-field.tsx'

interface Props<Answer> extends Pick<FormProps<Answer>, 'confirm' | 'done'> {
  action: string
  give: Work<string, Answer>
  close(): void
}

/** A recovery phrase form. Keeps the input on error so typos can be fixed. */
export function PhraseForm<Answer>({ action, give, close, ...options }: Props<Answer>) {
  const text = useText()
  const [typed, setTyped] = useState('')
  const phrase = parseRecoveryPhrase(typed)
  return (
    <div className={css.form}>
      <Form
        submit={action}
        disabled={!phrase}
        action={(call) => give(call, phrase ?? '')}
        buttons={<Button onClick={close}>{text('app.cancel')}</Button>}
        {...options}
      >
        <HelpText>{text('settings.keys.words.app.back')}</HelpText>
        <PhraseField value={typed} change={setTyped} focus />
      </Form>
    </div>
  )
}
