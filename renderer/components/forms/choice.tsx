import { useId } from 'react'
import { ErrorNotice } from '../notice.tsx'
import css from './choice.module.css'
import { type Setting, useSetting } from './use-setting.ts'

interface Option<Value extends string> {
  readonly value: Value
  readonly label: string
  readonly more?: string | undefined
  /** The label's language, if it differs from the UI's. */
  readonly lang?: string
  readonly disabled?: boolean | undefined
}

type Props<Value extends string> = Setting<NoInfer<Value>> & {
  label: string
  /** Hides the label when a heading already names the group. */
  quiet?: boolean
  /** Undefined while nothing is chosen, or until the stored value has been read. */
  value: Value | undefined
  options: readonly Option<Value>[]
}

/** A radio group. */
export function Choice<Value extends string>(props: Props<Value>) {
  const { value: chosen, set, error } = useSetting(props.value, props)
  const group = useId()
  return (
    <fieldset className={css.choice} disabled={props.save && chosen === undefined}>
      <legend className={props.quiet ? 'visually-hidden' : undefined}>{props.label}</legend>
      {props.options.map(({ value, label, more, lang, disabled }) => (
        <label key={value} className={css.option}>
          <input
            type="radio"
            name={group}
            value={value}
            autoComplete="off"
            checked={value === chosen}
            disabled={disabled}
            onChange={() => void set(value)}
          />
          <span>
            <bdi lang={lang}>{label}</bdi>
            {more && <small>{more}</small>}
          </span>
        </label>
      ))}
      <ErrorNotice error={error} />
    </fieldset>
  )
}
