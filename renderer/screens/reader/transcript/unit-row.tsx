import { Check, Star } from 'lucide-react'
import { memo, type ReactNode, useRef } from 'react'
import { useText } from '../../../app/language/language.tsx'
import { UnitContent } from '../../../components/content/unit-content.tsx'
import { useFocusFallback } from '../../../components/hooks/use-focus-fallback.ts'
import type { Note } from '../../../queries/library/notes.ts'
import { type Editor, useRowActions } from '../actions.ts'
import { Aside } from '../aside.tsx'
import { AnswerActions } from './answer-actions.tsx'
import { EditedUnit } from './edited-unit.tsx'
import { MessageHead } from './message-head.tsx'
import type { Row } from './rows.ts'
import css from './unit-row.module.css'

export interface UnitRowProps {
  row: Extract<Row, { kind: 'unit' }>
  index: number
  total: number
  name: string
  chosen: boolean
  /** Whether its whole message is selected. */
  messageChosen: boolean
  starred: boolean
  messageStarred: boolean
  choosing: boolean
  /** Whether this row has the keyboard cursor. */
  current: boolean
  /** Whether it was just jumped to. */
  marked: boolean
  notes: readonly Note[]
  edits: readonly Note[]
  messageNotes: readonly Note[]
  tags: readonly string[]
  messageTags: readonly string[]
  editor: Editor | undefined
}

type RowFrameProps = Pick<UnitRowProps, 'row' | 'index' | 'total' | 'name' | 'current' | 'marked'> & {
  chosen?: boolean
  focused(index: number): void
  children: ReactNode
}

/** A unit's place in the transcript: its layout, its focus and its name for screen readers. */
export function RowFrame({ row, index, total, name, chosen, current, marked, focused, children }: RowFrameProps) {
  const { unit, last, named, folded } = row
  const text = useText()
  const own = useRef<HTMLElement>(null)
  const kept = useFocusFallback(own)
  return (
    <article
      ref={own}
      className={css.row}
      id={`unit-${unit.id}`}
      data-index={index}
      data-role={folded ? 'folded' : unit.role}
      data-kind={unit.kind}
      data-first={unit.first === true}
      data-named={named}
      data-last={last}
      data-chosen={chosen}
      data-marked={marked}
      tabIndex={current ? 0 : -1}
      aria-posinset={index + 1}
      aria-setsize={total}
      aria-label={text('reader.unit', { name, index: index + 1, total })}
      onFocus={(event) => {
        kept.onFocus(event)
        focused(index)
      }}
      onBlur={kept.onBlur}
    >
      {children}
    </article>
  )
}

/** A unit with its selection checkbox and annotations. */
export const UnitRow = memo(function UnitRow(props: UnitRowProps) {
  const { row, index, name, chosen, choosing, current, edits, editor } = props
  const { unit, head, named, around } = row
  const text = useText()
  const actions = useRowActions()
  // An agent may have continued after a message was starred. Its star must stay within reach.
  const hasActions = row.ends === 'answer' || (row.ends === 'message' && props.messageStarred)
  return (
    <RowFrame {...props} focused={actions.focused}>
      {named && (
        // biome-ignore lint/a11y/useSemanticElements: it matches the unit's checkbox below
        <button
          type="button"
          role="checkbox"
          className={css.handle}
          data-message
          data-shown={choosing}
          data-choosing={choosing}
          // The message's menu does the same by keyboard.
          tabIndex={-1}
          aria-checked={props.messageChosen}
          aria-label={text('reader.message.choose')}
          onClick={() => actions.chooseMessage(index)}
        >
          <span className={css.box}>{props.messageChosen && <Check size={12} strokeWidth={3} aria-hidden />}</span>
        </button>
      )}
      {/* biome-ignore lint/a11y/useSemanticElements: the whole margin is the checkbox and supports shift-click */}
      <button
        type="button"
        role="checkbox"
        className={css.handle}
        data-shown={choosing || current}
        data-choosing={choosing}
        tabIndex={current ? 0 : -1}
        aria-checked={chosen}
        aria-label={text('reader.choose', { name, index: index + 1 })}
        onClick={(event) => actions.choose(index, event.shiftKey)}
      >
        <span className={css.box}>{chosen && <Check size={12} strokeWidth={3} aria-hidden />}</span>
      </button>
      <div className={css.content}>
        {named && <MessageHead head={head} name={name} index={index} before={row.before} />}
        {props.starred && (
          <Star className={css.star} size={12} fill="currentColor" role="img" aria-label={text('library.is-starred')} />
        )}
        <div className={css.text} data-unit data-starred={props.starred || undefined}>
          <EditedUnit
            unit={unit}
            edits={edits}
            editing={editor?.kind === 'edit' ? editor.note : undefined}
            draw={(shown) => <UnitContent unit={shown} around={around} under={row.under} result={row.result} />}
          />
        </div>
        {hasActions && <AnswerActions index={index} starred={props.messageStarred} />}
      </div>
      <Aside {...props} unit={unit} editor={editor?.kind === 'edit' ? undefined : editor} />
    </RowFrame>
  )
}, same)

/** Compares by value, because row objects are rebuilt on every page load. */
function same(one: UnitRowProps, other: UnitRowProps): boolean {
  const { row, ...rest } = one
  const { row: otherRow, ...otherRest } = other
  const { around = none, ...own } = row
  const { around: otherAround = none, ...otherOwn } = otherRow
  const alike = around.length === otherAround.length && around.every((unit, at) => unit === otherAround[at])
  return alike && sameFields(rest, otherRest) && sameFields({ ...own, fold: undefined }, { ...otherOwn, fold: undefined })
}
const none: readonly never[] = []
const sameFields = <T extends object>(one: T, other: T): boolean =>
  (Object.keys(one) as (keyof T)[]).every((key) => Object.is(one[key], other[key]))

/** A placeholder of typical height for a unit that is loading. */
export function MissingRow({ index, error, again }: { index: number; error: boolean; again: () => void }) {
  const text = useText()
  return (
    <div className={css.row} data-index={index} data-role="missing">
      <div className={css.content}>
        {error ? (
          <button type="button" className={css.failed} onClick={again}>
            {text('reader.missing')}
          </button>
        ) : (
          <Lines seed={index} />
        )}
      </div>
    </div>
  )
}

/** Skeleton text lines. */
export const Lines = ({ seed }: { seed: number }): ReactNode => (
  <div className={css.lines} aria-hidden>
    {Array.from({ length: 2 + (seed % 3) }, (_, line) => (
      // biome-ignore lint/suspicious/noArrayIndexKey: static placeholders
      <span key={line} style={{ inlineSize: `${60 + ((seed * 31 + line * 17) % 40)}%` }} />
    ))}
  </div>
)
