/** The parts of a post in the share dialog: their headings and their order. */
import { ArrowDown, ArrowUp, X } from 'lucide-react'
import { useMemo, useRef, useState } from 'react'
import { MAX_HEADING_LENGTH, type PartDescription, type PartHeading } from '../../../../node-core/contract/api/social/shares.ts'
import { partFinder, sentHeading } from '../../../../node-core/contract/social/share-choices.ts'
import { useText } from '../../../app/language/language.tsx'
import { IconButton } from '../../button.tsx'
import { plainText } from '../../format/plain-text.ts'
import fields from '../../forms/fields.module.css'
import { LimitNote } from '../../forms/fields.tsx'
import type { Review } from '../review/use-review.ts'
import css from './parts.module.css'
import { arranged, usePartDescriptions } from './parts.ts'

interface Props {
  review: Review
  /** The parts that the dialog was opened with. */
  initial: readonly PartHeading[]
  /** False while a sent post is edited. Moving a part selects its messages again, which would add those written since. */
  canArrange: boolean
}

export function PartList({ review: { source, change, preview, editing }, initial, canArrange }: Props) {
  const text = useText()
  const { headings = [], omit } = source
  const list = useRef<HTMLOListElement>(null)
  const [status, setStatus] = useState('')
  const described = usePartDescriptions(initial.map(({ items }) => items)).data?.items
  const unitIds = preview?.unitIds
  const shared = useMemo(() => {
    const ids = unitIds?.filter((id) => id !== null) ?? []
    return ids.length > 0 ? new Set(ids.map(partFinder(headings))) : undefined
  }, [unitIds, headings])
  const numbered = headings.filter((_, index) => shared?.has(index) ?? true)

  function rename(heading: PartHeading, written: string): void {
    // A heading that is typed into an empty field is not linked to the prompt.
    const from = written && sentHeading(heading, omit) ? heading.from : undefined
    change({ headings: headings.map((one) => (one === heading ? { ...one, text: written, from } : one)) })
  }
  function move(heading: PartHeading, index: number, to: number): void {
    if (to < 0 || to >= headings.length) return
    editing.select(arranged(source, headings.toSpliced(index, 1).toSpliced(to, 0, heading)))
    setStatus(text('redaction.part.moved', { number: to + 1, count: headings.length }))
  }
  function remove(index: number): void {
    // The pressed button is about to disappear, and the focus must stay in the list.
    const rows = list.current?.children
    ;(rows?.[index + 1] ?? rows?.[index - 1])?.querySelector<HTMLElement>('button:last-of-type')?.focus()
    editing.select(arranged(source, headings.toSpliced(index, 1)))
    setStatus(text('redaction.part.removed'))
  }
  return (
    <fieldset className={css.parts}>
      <legend>{text('redaction.part.list')}</legend>
      <ol ref={list}>
        {headings.map((heading, index) => {
          const place = { number: index + 1 }
          return (
            <li key={heading.items[0]}>
              <PartField
                number={numbered.indexOf(heading) + 1}
                label={text('redaction.part.heading', place)}
                value={sentHeading(heading, omit)}
                change={(written) => rename(heading, written)}
                description={described?.find(({ item }) => item === heading.items[0])}
              />
              {canArrange && headings.length > 1 && (
                <span className={css.buttons}>
                  <IconButton
                    label={text('redaction.part.up', place)}
                    aria-disabled={index === 0}
                    onClick={() => move(heading, index, index - 1)}
                  >
                    <ArrowUp size={16} aria-hidden />
                  </IconButton>
                  <IconButton
                    label={text('redaction.part.down', place)}
                    aria-disabled={index === headings.length - 1}
                    onClick={() => move(heading, index, index + 1)}
                  >
                    <ArrowDown size={16} aria-hidden />
                  </IconButton>
                  {/* The second click of a double click would land on the next part's button. */}
                  <IconButton label={text('redaction.part.remove', place)} onClick={({ detail }) => detail < 2 && remove(index)}>
                    <X size={16} aria-hidden />
                  </IconButton>
                </span>
              )}
            </li>
          )
        })}
      </ol>
      <p className="visually-hidden" aria-live="polite">
        {status}
      </p>
    </fieldset>
  )
}

interface FieldProps {
  /** 0 if nothing of the part is shared. */
  number: number
  label: string
  value: string
  change(written: string): void
  description: PartDescription | undefined
}

function PartField({ number, label, value, change, description }: FieldProps) {
  const text = useText()
  const field = useRef<HTMLInputElement>(null)
  const start = description && plainText(description.text, text('places.formula'))
  return (
    <>
      <b aria-hidden>{number || '–'}</b>
      <input
        ref={field}
        className={fields.field}
        dir="auto"
        autoComplete="off"
        aria-label={label}
        placeholder={text('redaction.part.placeholder')}
        disabled={number === 0}
        value={value}
        onChange={({ target }) => change(target.value)}
      />
      <LimitNote field={field} limit={MAX_HEADING_LENGTH} />
      <span className={css.about} dir="auto">
        {number === 0 ? text('redaction.part.left-out') : [description?.assistant, start].filter(Boolean).join(' · ')}
      </span>
    </>
  )
}
