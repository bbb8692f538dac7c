import type { ComponentProps } from 'react'
import { useState } from 'react'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { Field } from '../../components/forms/fields.tsx'
import { PlainForm } from '../../components/forms/form.tsx'
import { ErrorNotice, Notice } from '../../components/notice.tsx'
import { Actions } from '../../components/parts.tsx'
import type { Work } from '../../queries/write.ts'
import { useWrite } from '../../queries/write.ts'
import css from './locked.module.css'

/** Minimum passphrase length in characters. */
const minPassphraseLength = 8

/** Asks for the current passphrase and clears it on submit. */
export function PassphraseForm(props: {
  label: string
  wrong: boolean
  give: Work<string, unknown>
  /** Shows a cancel button if set. */
  cancel?: () => void
}) {
  const text = useText()
  const [typed, setTyped] = useState('')
  const give = useWrite(props.give)
  function submit(): void {
    setTyped('')
    void give.run(typed)
  }
  return (
    <div className={css.form}>
      <PlainForm busy={give.isPending || typed === ''} onSubmit={submit}>
        {props.wrong && !give.isPending && (
          <Notice kind="danger">
            <p>{text('error.keychain-wrong-passphrase')}</p>
          </Notice>
        )}
        <ErrorNotice error={give.error} />
        <PasswordField label={text('locked.passphrase.field')} value={typed} change={setTyped} ref={focus} />
        <Actions>
          <Button type="submit" kind="primary" disabled={give.isPending || typed === ''}>
            {props.label}
          </Button>
          {props.cancel && <Button onClick={props.cancel}>{text('app.cancel')}</Button>}
        </Actions>
      </PlainForm>
    </div>
  )
}

/** Two fields for a new passphrase. */
export function NewPassphrase({ value, change }: { value: NewSecret; change: (value: NewSecret) => void }) {
  const text = useText()
  const { next, again } = value
  const problem =
    next !== '' && [...next].length < minPassphraseLength
      ? 'locked.new.short'
      : again !== '' && again !== next
        ? 'locked.new.differ'
        : undefined
  return (
    <>
      <PasswordField
        label={text('locked.new.field')}
        value={next}
        change={(typed) => change({ ...value, next: typed })}
        autoComplete="new-password"
      />
      <PasswordField
        label={text('locked.new.again')}
        value={again}
        change={(typed) => change({ ...value, again: typed })}
        autoComplete="new-password"
      />
      <span className={css.soft} role="status">
        {text(problem ?? 'locked.new.hint')}
      </span>
    </>
  )
}
export interface NewSecret {
  readonly next: string
  readonly again: string
}
export const noSecret: NewSecret = { next: '', again: '' }
export const isUsable = ({ next, again }: NewSecret): boolean => [...next].length >= minPassphraseLength && next === again

export const PasswordField = ({ change, ...field }: ComponentProps<typeof Field> & { change(value: string): void }) => (
  <Field
    type="password"
    limit={1024}
    autoComplete="current-password"
    onChange={({ target }) => change(target.value)}
    {...field}
  />
)

/** Autofocus, since this is the screen's only task. */
const focus = (field: HTMLInputElement | null) => field?.focus()
