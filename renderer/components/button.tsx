import type { ComponentProps, MouseEvent } from 'react'
import css from './button.module.css'

/** `primary`: the main action; `quiet`: inline with text; `danger`: destructive. */
export interface ButtonProps extends ComponentProps<'button'> {
  kind?: 'primary' | 'plain' | 'quiet' | 'danger'
}

/** The second click of a double click would submit again after a quick answer, or submit the form that has replaced this one. */
function ignoreSecondClick(event: MouseEvent): void {
  if (event.detail > 1) event.preventDefault()
}

export const Button = ({ kind = 'plain', className, ...rest }: ButtonProps) => (
  <button
    type="button"
    className={[css.button, css[kind], className].filter(Boolean).join(' ')}
    onClickCapture={rest.type === 'submit' ? ignoreSecondClick : undefined}
    {...rest}
  />
)

/** An icon button. `label` is its accessible name and tooltip. */
export const IconButton = ({ label, className, ...rest }: ComponentProps<'button'> & { label: string }) => (
  <button type="button" className={[css.icon, className].filter(Boolean).join(' ')} aria-label={label} title={label} {...rest} />
)
