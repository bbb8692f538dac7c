import type { ComponentProps } from 'react'
import css from './button.module.css'

/** `primary`: the main action; `quiet`: inline with text; `danger`: destructive. */
export interface ButtonProps extends ComponentProps<'button'> {
  kind?: 'primary' | 'plain' | 'quiet' | 'danger'
}

export const Button = ({ kind = 'plain', className, ...rest }: ButtonProps) => (
  <button type="button" className={[css.button, css[kind], className].filter(Boolean).join(' ')} {...rest} />
)

/** An icon button. `label` is its accessible name and tooltip. */
export const IconButton = ({ label, className, ...rest }: ComponentProps<'button'> & { label: string }) => (
  <button type="button" className={[css.icon, className].filter(Boolean).join(' ')} aria-label={label} title={label} {...rest} />
)
