/** Labelled fields. A text field shows its limit and refuses to submit more, but never cuts what was entered. */
import {
  type ComponentProps,
  type ReactNode,
  type Ref,
  type RefObject,
  use,
  useEffect,
  useId,
  useImperativeHandle,
  useRef,
  useState,
} from 'react'
import { useText } from '../../app/language/language.tsx'
import fields from './fields.module.css'
import { FormMethod } from './form.tsx'
import css from './kit.module.css'
import { limitOf } from './limits.ts'

type Labelled<Tag extends 'input' | 'textarea' | 'select'> = Omit<ComponentProps<Tag>, 'maxLength'> & {
  label: string
  /** Help below the field. */
  more?: ReactNode
}
interface Limited {
  /** The most characters. By default, the limit that the form's `method` has for the field's `name`. */
  limit?: number | undefined
}
type TextElement = HTMLInputElement | HTMLTextAreaElement

/** The share of the limit from which the count is shown. */
const NEAR = 0.9

/** Counts the characters of `field` once they are near the limit, and keeps its form from submitting a blank or longer text. */
export function LimitNote({ field, limit = Infinity }: Limited & { field: RefObject<TextElement | null> }) {
  const text = useText()
  const id = useId()
  const [count, setCount] = useState(0)
  const tooLong = limit < Infinity ? text('form.too-long', { limit }) : ''
  // It runs after every render, because a controlled field also changes without an event.
  useEffect(() => {
    const element = field.current
    if (!element) return
    const check = (): void => {
      const { length } = element.type === 'password' ? element.value : element.value.trim()
      const isBlank = element.required && length === 0
      element.setCustomValidity(length > limit ? tooLong : isBlank ? text('form.fill') : '')
      if (length > limit) element.setAttribute('aria-errormessage', id)
      else element.removeAttribute('aria-errormessage')
      setCount(length >= limit * NEAR ? length : 0)
    }
    const afterReset = () => setTimeout(check)
    const { form } = element
    check()
    // On the document, so that React has handled the event before this renders.
    document.addEventListener('input', check)
    form?.addEventListener('reset', afterReset)
    return () => {
      document.removeEventListener('input', check)
      form?.removeEventListener('reset', afterReset)
    }
  })
  if (count === 0) return null
  return (
    <small id={id} className={css.count} role={count > limit ? 'alert' : undefined}>
      {count > limit && <span>{tooLong} </span>}
      {text('form.count', { count, limit })}
    </small>
  )
}

function useTextField<Element extends TextElement>(ref: Ref<Element> | undefined, name?: string, given?: number) {
  const method = use(FormMethod)
  const field = useRef<Element>(null)
  useImperativeHandle(ref, () => field.current as Element)
  return { field, limit: given ?? (method && name ? limitOf(method, name) : undefined), help: useId() }
}

function Frame(props: { label: string; more?: ReactNode; help: string; note?: ReactNode; children: ReactNode }) {
  return (
    <div className={css.label}>
      {/* biome-ignore lint/a11y/noLabelWithoutControl: the control is the child */}
      <label className={css.label}>
        {props.label}
        {props.children}
      </label>
      {props.note}
      {props.more && <small id={props.help}>{props.more}</small>}
    </div>
  )
}

export function Field({ label, more, limit: given, ref, ...input }: Labelled<'input'> & Limited) {
  const { field, limit, help } = useTextField(ref, input.name, given)
  return (
    <Frame label={label} more={more} help={help} note={<LimitNote field={field} limit={limit} />}>
      <input
        ref={field}
        className={fields.field}
        dir="auto"
        autoComplete="off"
        aria-describedby={more ? help : undefined}
        {...input}
      />
    </Frame>
  )
}

export function TextArea({ label, more, limit: given, ref, ...input }: Labelled<'textarea'> & Limited) {
  const { field, limit, help } = useTextField(ref, input.name, given)
  return (
    <Frame label={label} more={more} help={help} note={<LimitNote field={field} limit={limit} />}>
      <textarea
        ref={field}
        className={css.area}
        dir="auto"
        autoComplete="off"
        aria-describedby={more ? help : undefined}
        {...input}
      />
    </Frame>
  )
}

type SelectProps = Labelled<'select'> & { options: readonly (readonly [value: string, name: string])[] }

export function Select({ label, more, options, ...input }: SelectProps) {
  const help = useId()
  return (
    <Frame label={label} more={more} help={help}>
      <select className={fields.field} aria-describedby={more ? help : undefined} {...input}>
        {options.map(([value, name]) => (
          <option key={value} value={value}>
            {name}
          </option>
        ))}
      </select>
    </Frame>
  )
}

/** A tick that its form submits later. A setting that is saved at once is a `Switch`. */
export const Checkbox = ({ label, ...input }: Omit<Labelled<'input'>, 'more'>) => (
  <label className={css.check}>
    <input type="checkbox" {...input} />
    <bdi>{label}</bdi>
  </label>
)
