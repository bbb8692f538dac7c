/** Forms, buttons and lists that the social screens share. */
import { type ComponentProps, type ReactNode, useState } from 'react'
import { useText } from '../../app/language/language.tsx'
import type { Client } from '../../client.ts'
import { type Action, type Pages, useAction } from '../../queries/social.ts'
import { Button, type ButtonProps } from '../button.tsx'
import fields from '../forms/fields.module.css'
import { handleSubmit } from '../forms/handle-submit.ts'
import { useLatch } from '../hooks/use-latch.ts'
import { Loading } from '../loading.tsx'
import { ErrorNotice } from '../notice.tsx'
import { Confirm } from '../overlays/confirm.tsx'
import css from './social.module.css'

type Labelled<Tag extends 'input' | 'textarea' | 'select'> = ComponentProps<Tag> & { label: string }

export const Field = ({ label, ...input }: Labelled<'input'>) => (
  <label className={css.label}>
    {label}
    <input className={input.type === 'file' ? css.file : fields.field} dir="auto" autoComplete="off" {...input} />
  </label>
)
export const TextArea = ({ label, ...input }: Labelled<'textarea'>) => (
  <label className={css.label}>
    {label}
    <textarea className={`${fields.field} ${css.area}`} dir="auto" autoComplete="off" {...input} />
  </label>
)
export const Checkbox = ({ label, ...input }: Labelled<'input'>) => (
  <label className={css.check}>
    <input type="checkbox" {...input} />
    <bdi>{label}</bdi>
  </label>
)
export const Select = ({
  label,
  options,
  ...input
}: Labelled<'select'> & { options: readonly (readonly [value: string, name: string])[] }) => (
  <label className={css.label}>
    {label}
    <select className={fields.field} {...input}>
      {options.map(([value, name]) => (
        <option key={value} value={value}>
          {name}
        </option>
      ))}
    </select>
  </label>
)

/** A collapsed section. Its content is rendered when it is first opened. `isSet` opens it, because it holds a changed setting. */
export function Fold({ title, isSet, children }: { title: string; isSet?: boolean | undefined; children: ReactNode }) {
  const [opened, setOpened] = useState(false)
  const startsOpen = useLatch(isSet)
  return (
    <details open={startsOpen} onToggle={() => setOpened(true)}>
      <summary className={css.summary}>{title}</summary>
      {(opened || startsOpen) && <div className={css.stack}>{children}</div>}
    </details>
  )
}

/** Switches between the lists of a screen. */
export function Tabs<Id extends string>(props: {
  tabs: readonly (readonly [id: Id, name: string, count?: number | undefined])[]
  chosen: Id
  choose(id: Id): void
}) {
  return (
    <div className={css.tabs}>
      {props.tabs.map(([id, name, count]) => (
        <button key={id} type="button" aria-pressed={id === props.chosen} onClick={() => props.choose(id)}>
          {name} {count ? <span className={css.soft}>{count}</span> : null}
        </button>
      ))}
    </div>
  )
}

interface FormProps {
  submit: string
  action(call: Client['call'], field: (name: string) => string, data: FormData): Promise<unknown>
  children: ReactNode
  /** Keeps the entered values after success. They are always kept after an error. */
  keep?: boolean
  kind?: 'primary' | 'plain'
}

export function Form({ submit, action, children, keep, kind = 'primary' }: FormProps) {
  const text = useText()
  const { mutate, error, isPending, isSuccess } = useAction()
  const send = (form: HTMLFormElement): void => {
    const data = new FormData(form)
    mutate(async (call) => {
      await action(call, (name) => String(data.get(name) ?? '').trim(), data)
      if (!keep) form.reset()
    })
  }
  return (
    <form className={css.stack} onSubmit={handleSubmit((event) => send(event.currentTarget))}>
      {children}
      {error && <ErrorNotice error={error} />}
      <div className={css.row}>
        <Button kind={kind} type="submit" disabled={isPending}>
          {submit}
        </Button>
        {keep && <span role="status">{isSuccess && text('app.done')}</span>}
      </div>
    </form>
  )
}

/** Runs an action and shows its error. With `warning`, it asks first. */
export function ActionButton({
  action,
  label,
  warning,
  children,
  ...button
}: ButtonProps & { action: Action; label: string; warning?: string | undefined }) {
  const { mutate, error, isPending } = useAction()
  const [asking, setAsking] = useState(false)
  const [pressed, setPressed] = useState(label)
  // The live stream can turn the button into its opposite before the action returns. That press must not be ignored.
  const isBusy = isPending && pressed === label
  const run = (): void => {
    setAsking(false)
    setPressed(label)
    if (!isBusy) mutate(action)
  }
  return (
    <>
      <Button {...button} aria-busy={isBusy} onClick={warning ? () => setAsking(true) : run}>
        {children}
        {label}
      </Button>
      {error && <ErrorNotice error={error} />}
      {asking && (
        <Confirm title={label} action={label} danger confirm={run} close={() => setAsking(false)}>
          <p>{warning}</p>
        </Confirm>
      )}
    </>
  )
}

/** Stands in for data that is loading or failed to load. */
export const Pending = ({ error }: { error: unknown }) => (error ? <ErrorNotice error={error} /> : <Loading />)

export function PagedList<Item>({
  pages: { items, error, more },
  empty,
  children,
}: {
  pages: Pages<Item>
  empty?: ReactNode
  children: (item: Item) => ReactNode
}) {
  const text = useText()
  if (!items) return <Pending error={error} />
  if (items.length === 0 && !more) return empty
  return (
    <div className={css.stack}>
      {items.map(children)}
      {more && <Button onClick={more}>{text('social.more')}</Button>}
    </div>
  )
}
