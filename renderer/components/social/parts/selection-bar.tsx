/** Selecting the parts of a post from a list: a row's checkbox, and the bar below the list. */
import type { MouseEvent } from 'react'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../button.tsx'
import css from './parts.module.css'
import { type Part, withPart } from './parts.ts'
import { ShareSelection } from './share-selection.tsx'

export interface PartSelection {
  /** In the order in which they were selected. */
  parts: readonly Part[]
  change(parts: readonly Part[]): void
}

interface CheckboxProps {
  part: Part
  selection: PartSelection
  /** The start of the part's text. */
  name: string
  /** Whether it shows its place in the post once it is selected. */
  isNumbered?: boolean
  tabIndex?: number
}

export function PartCheckbox({ part, selection: { parts, change }, name, isNumbered = true, tabIndex }: CheckboxProps) {
  const text = useText()
  const number = parts.findIndex(([first]) => first === part[0]) + 1
  return (
    <label className={css.check}>
      <input
        type="checkbox"
        aria-label={text('library.passages.select', { name: name.slice(0, 80) })}
        tabIndex={tabIndex}
        checked={number > 0}
        onChange={({ target }) => change(withPart(parts, part, target.checked))}
      />
      <small aria-hidden>{(isNumbered && number) || ''}</small>
    </label>
  )
}

export function SelectionBar({
  selection: { parts, change },
  selectAll,
  title,
}: {
  selection: PartSelection
  selectAll?: (() => void) | undefined
  title?: string | undefined
}) {
  const text = useText()
  function press({ detail }: MouseEvent): void {
    // The second click of a double click would undo the first.
    if (detail > 1) return
    if (selectAll) selectAll()
    else change([])
  }
  return (
    <div className={css.bar}>
      <span role="status">{text('library.filter.chosen', { count: parts.length })}</span>
      {(selectAll || parts.length > 0) && (
        <Button kind="quiet" onClick={press}>
          {text(selectAll ? 'library.bulk.all' : 'library.passages.none-selected')}
        </Button>
      )}
      <ShareSelection parts={parts} title={title} shared={() => change([])} />
    </div>
  )
}
