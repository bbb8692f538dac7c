/** The controls that trim a preview: for a turn, for its paragraphs, and for the selected text. */
import { EyeOff, Highlighter, Scissors, Undo2, X } from 'lucide-react'
import { createContext, type ReactNode, type SyntheticEvent, use, useState } from 'react'
import type { SharePreview } from '../../../../node-core/contract/api/social/share-preview.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button, IconButton } from '../../button.tsx'
import css from './editing.module.css'
import { selectedTexts, textsOf, useSelectedUnits } from './selection.ts'
import { type Trim, trims } from './trim.ts'
import type { Editing } from './use-editing.ts'
import type { Review } from './use-review.ts'

export const EditingContext = createContext<Editing | undefined>(undefined)
const IsTurnOpen = createContext(false)

/** The pressed button is about to go, and the focus must stay in the preview. */
const keepFocus = ({ currentTarget }: SyntheticEvent): void =>
  currentTarget.closest<HTMLElement>('[data-preview]')?.focus({ preventScroll: true })

/** One turn, whose button shows the ways to trim it and the buttons of its paragraphs. */
export function TrimmableTurn({ turn, count, children }: { turn: number; count: number; children: ReactNode }) {
  const text = useText()
  const editing = use(EditingContext)
  const [isOpen, setOpen] = useState(false)
  const isUseful: Record<Trim, boolean> = { only: count > 1, from: turn > 0, until: turn < count - 1, out: count > 1 }
  const trim = (kind: Trim) => (event: SyntheticEvent) => {
    keepFocus(event)
    setOpen(false)
    editing?.trim(turn, kind)
  }
  return (
    <div className={css.turn} data-open={isOpen || undefined}>
      {editing?.canTrim && turn >= 0 && (
        <div className={css.turnBar}>
          <Button kind="quiet" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
            <Scissors size={16} aria-hidden />
            {text('redaction.trim')}
          </Button>
          <div>
            {trims
              .filter((kind) => isOpen && isUseful[kind])
              .map((kind) => (
                <Button key={kind} onClick={trim(kind)}>
                  {text(`redaction.trim.${kind}`)}
                </Button>
              ))}
          </div>
        </div>
      )}
      <IsTurnOpen value={isOpen}>{children}</IsTurnOpen>
    </div>
  )
}

export function Paragraph({ index, isHighlight, children }: { index: number; isHighlight: boolean; children: ReactNode }) {
  const text = useText()
  const editing = use(IsTurnOpen) ? use(EditingContext) : undefined
  function leaveOut(event: SyntheticEvent): void {
    keepFocus(event)
    editing?.leaveOut([index])
  }
  return (
    <div className={`${css.paragraph} ${isHighlight ? 'v-marked' : ''}`}>
      {children}
      {editing?.canHighlight && (
        <IconButton label={text('redaction.card.use')} onClick={() => editing.highlightUnits([index])}>
          <Highlighter size={16} aria-hidden />
        </IconButton>
      )}
      {editing?.canLeaveOut([index]) && (
        <IconButton label={text('redaction.trim.paragraph', { count: 1 })} onClick={leaveOut}>
          <X size={16} aria-hidden />
        </IconButton>
      )}
    </div>
  )
}

/** Says that only a part is shared, and offers the way back. */
export function TrimState({ editing: { isPart, canUndo, undo, selectAll } }: { editing: Editing }) {
  const text = useText()
  return (
    <span className={css.state}>
      <span aria-live="polite">{text(isPart ? 'redaction.parts.some' : 'redaction.parts.whole')}</span>
      {canUndo && (
        <Button kind="quiet" onClick={undo}>
          <Undo2 size={16} aria-hidden />
          {text('library.undo')}
        </Button>
      )}
      {selectAll && (
        <Button kind="quiet" onClick={selectAll}>
          {text('redaction.parts.all')}
        </Button>
      )}
    </span>
  )
}

/** Pressing a button must not clear the selection first. */
const keepSelection = (event: SyntheticEvent): void => event.preventDefault()

export function SelectionBar({ review, preview }: { review: Review; preview: SharePreview }) {
  const text = useText()
  const { editing, root, marked } = review
  const units = useSelectedUnits(root)
  if (!units || review.isListOpen) return null
  const textAt = textsOf(preview.content, preview.files, marked)
  const selected = (only?: readonly number[]): string[] =>
    selectedTexts(root.current, (place) =>
      !only || only.some((unit) => place === `units.${unit}.text`) ? textAt(place).text : '',
    )
  function highlight(indexes: readonly number[]): void {
    const [first = 0, ...rest] = indexes
    const last = rest.pop()
    // What is folded or typeset cannot be selected, so the units in between count whole.
    const pieces = [
      selected([first]),
      rest.map((unit) => textAt(`units.${unit}.text`).text),
      last === undefined ? [] : selected([last]),
    ]
    const passage = pieces.flat().join('\n\n').trim()
    if (passage) editing.setHighlight(passage, first)
    else editing.highlightUnits(indexes)
  }
  /** The selection stays if `act` returns false. */
  const button = (icon: ReactNode, label: string, act: () => unknown): ReactNode => (
    <Button
      onPointerDown={keepSelection}
      onMouseDown={keepSelection}
      onClick={() => act() !== false && getSelection()?.removeAllRanges()}
    >
      {icon}
      {label}
    </Button>
  )
  return (
    <div className={css.selectionBar}>
      {editing.canHighlight &&
        units.length > 0 &&
        button(<Highlighter size={16} aria-hidden />, text('redaction.card.use'), () => highlight(units))}
      {button(<EyeOff size={16} aria-hidden />, text('redaction.hide.selection'), () => review.hideTexts(selected()))}
      {editing.canLeaveOut(units) &&
        button(<Scissors size={16} aria-hidden />, text('redaction.trim.paragraph', { count: units.length }), () =>
          editing.leaveOut(units),
        )}
    </div>
  )
}
