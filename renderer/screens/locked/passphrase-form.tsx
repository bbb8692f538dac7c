import { useId, useState } from 'react'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import fields from '../../components/forms/fields.module.css'
import { handleSubmit } from '../../components/forms/handle-submit.ts'
import { Notice } from '../../components/notice.tsx'
import { Actions } from '../../components/parts.tsx'
import css from './locked.module.css'
import { ActionError, useAsyncAction } from './use-async-action.tsx'

/** Minimum passphrase length in characters. */
const minPassphraseLength = 8

/** Asks for the current passphrase and clears it on submit. */
export function PassphraseForm(props: {
  label: string
  wrong: boolean
  give: (passphrase: string) => Promise<unknown>
  /** Shows a cancel button if set. */
  cancel?: () => void
}) {
  const text = useText()
  const field = useId()
  const [typed, setTyped] = useState('')
  const [run, pending, error] = useAsyncAction()
  const give = handleSubmit(() => {
    setTyped('')
    run(() => props.give(typed))
  })
  return (
    <form className={`${fields.form} ${css.form}`} onSubmit={give}>
      {props.wrong && !pending && (
        <Notice kind="danger">
          <p>{text('error.keychain-wrong-passphrase')}</p>
        </Notice>
      )}
      <ActionError error={error} />
      <label htmlFor={field}>{text('locked.passphrase.field')}</label>
      <PasswordInput id={field} value={typed} change={setTyped} autoComplete="current-password" focus />
      <Actions>
        <Button type="submit" kind="primary" disabled={pending || typed === ''}>
          {props.label}
        </Button>
        {props.cancel && <Button onClick={props.cancel}>{text('app.cancel')}</Button>}
      </Actions>
    </form>
  )
}

/** Two fields for a new passphrase. */
export function NewPassphrase({ value, change }: { value: NewSecret; change: (value: NewSecret) => void }) {
  const text = useText()
  const [first, second] = [useId(), useId()]
  const { next, again } = value
  const problem =
    next !== '' && [...next].length < minPassphraseLength
      ? 'locked.new.short'
      : again !== '' && again !== next
        ? 'locked.new.differ'
        : undefined
  return (
    <>
      <label htmlFor={first}>{text('locked.new.field')}</label>
      <PasswordInput id={first} value={next} change={(typed) => change({ ...value, next: typed })} autoComplete="new-password" />
      <label htmlFor={second}>{text('locked.new.again')}</label>
      <PasswordInput
        id={second}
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

/** A password input. */
export function PasswordInput(props: {
  id: string
  value: string
  change: (value: string) => void
  autoComplete: 'current-password' | 'new-password'
  focus?: boolean
}) {
  return (
    <input
      id={props.id}
      className={fields.field}
      type="password"
      value={props.value}
      maxLength={1024}
      autoComplete={props.autoComplete}
      dir="auto"
      ref={props.focus ? focus : undefined}
      onChange={({ target }) => props.change(target.value)}
    />
  )
}

/** Autofocus, since this is the screen's only task. */
const focus = (field: HTMLInputElement | null) => field?.focus()
