import { type ComponentProps, createContext, type ReactNode, useRef } from 'react'
import type { Method } from '../../../node-core/contract/method.ts'
import { useText } from '../../app/language/language.tsx'
import type { Call } from '../../client.ts'
import { useWrite, type WriteOptions } from '../../queries/write.ts'
import { isSame } from '../../queries/writes.ts'
import { Button, type ButtonProps } from '../button.tsx'
import { ErrorNotice } from '../notice.tsx'
import css from './kit.module.css'

/** The method whose schema gives the limits of a form's fields, by their names. */
export const FormMethod = createContext<Method | undefined>(undefined)

interface PlainFormProps extends Omit<ComponentProps<'form'>, 'onSubmit' | 'method' | 'action'> {
  onSubmit(form: HTMLFormElement): unknown
  /** While it is true, a submission is ignored. */
  busy?: boolean | undefined
  method?: Method | undefined
}

/** A form without buttons or a write of its own, for a special layout. */
export const PlainForm = ({ onSubmit, busy, method, className = css.stack, children, ...form }: PlainFormProps) => (
  // biome-ignore lint/correctness/noRestrictedElements: every other form is built on this one.
  <form
    {...form}
    className={className}
    onSubmit={(event) => {
      event.preventDefault()
      // React passes a dialog's events to the form that rendered the dialog.
      event.stopPropagation()
      if (!busy) onSubmit(event.currentTarget)
    }}
  >
    <FormMethod value={method}>{children}</FormMethod>
  </form>
)

export interface FormProps<Answer> extends WriteOptions<FormData, Answer> {
  /** The button's label. */
  submit: string
  /** `field` gives the trimmed text of the field with that name. */
  action(call: Call, field: (name: string) => string, data: FormData): Promise<Answer>
  method?: Method
  /** Keeps the entered values after success, and says “Done”. They are always kept after an error. */
  keep?: boolean
  kind?: ButtonProps['kind']
  disabled?: boolean | undefined
  /** Adds a Cancel button, and lays the buttons out as in a dialog. */
  cancel?: (() => void) | undefined
  /** More buttons, beside the one that submits. */
  buttons?: ReactNode
  children?: ReactNode
}

/** Fields, the error of their write, and the button that submits them. */
export function Form<Answer>(props: FormProps<Answer>) {
  const { submit, action, method, keep, kind = 'primary', disabled, cancel, buttons, children, ...options } = props
  const text = useText()
  const form = useRef<HTMLFormElement>(null)
  const write = useWrite((call, data: FormData) => action(call, (name) => String(data.get(name) ?? '').trim(), data), {
    ...options,
    answered(answer, data) {
      // What was typed while the write was pending stays.
      if (!keep && form.current && isSame(textsOf(data), textsOf(new FormData(form.current)))) form.current.reset()
      options.answered?.(answer, data)
    },
  })
  return (
    <PlainForm ref={form} method={method} busy={write.isPending || disabled} onSubmit={(sent) => write.run(new FormData(sent))}>
      {children}
      <ErrorNotice error={write.error} />
      <div className={cancel ? css.dialogButtons : css.buttons}>
        {cancel && buttons}
        {cancel && <Button onClick={cancel}>{text('app.cancel')}</Button>}
        <Button kind={kind} type="submit" disabled={disabled} aria-busy={write.isPending}>
          {submit}
        </Button>
        {!cancel && buttons}
        {keep && !cancel && <span role="status">{write.isDone && text('app.done')}</span>}
      </div>
    </PlainForm>
  )
}

const textsOf = (data: FormData): string[] => [...data.values()].filter((value) => typeof value === 'string')
