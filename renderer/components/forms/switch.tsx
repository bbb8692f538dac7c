import { type ReactNode, useId } from 'react'
import { ErrorNotice } from '../notice.tsx'
import css from './kit.module.css'
import { type Setting, useSetting } from './use-setting.ts'

type Props = Setting<boolean> & {
  label: string
  more?: ReactNode
  /** Undefined until it has been read. The switch is then neither on nor off, and cannot be pressed. */
  checked: boolean | undefined
  disabled?: boolean | undefined
}

/** A setting that is on or off. */
export function Switch(props: Props) {
  const { value, set, error } = useSetting(props.checked, props)
  const help = useId()
  const isKnown = value !== undefined
  return (
    <div className={css.label}>
      <label className={css.switch}>
        <bdi>{props.label}</bdi>
        <input
          ref={(input) => {
            if (input) input.indeterminate = !isKnown
          }}
          type="checkbox"
          autoComplete="off"
          aria-describedby={props.more ? help : undefined}
          checked={value === true}
          disabled={props.disabled || !isKnown}
          onChange={({ target }) => void set(target.checked)}
        />
      </label>
      {props.more && <small id={help}>{props.more}</small>}
      <ErrorNotice error={error} />
    </div>
  )
}
