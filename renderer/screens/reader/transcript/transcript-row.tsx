import type { LoadedUnits, Unit } from '../../../queries/library/units.ts'
import type { Editor } from '../actions.ts'
import { useRowActions } from '../actions.ts'
import type { SelectionState } from '../selection/use-selection.ts'
import type { Stars } from '../stars.ts'
import type { Annotations } from '../use-annotations.ts'
import { FoldLine } from './fold-line.tsx'
import type { Row } from './rows.ts'
import { MissingRow, UnitRow } from './unit-row.tsx'

const nothing: readonly never[] = []

function isMessageChosen(units: LoadedUnits, index: number, choosing: SelectionState): boolean {
  for (let at = index; ; at++) {
    const unit = units.at(at)
    if (!unit || (at > index && unit.first)) return true
    if (!choosing.has(unit.id)) return false
  }
}

/** Renders the row at one index. */
export function TranscriptRow(props: {
  index: number
  row: Row
  units: LoadedUnits
  stars: Stars
  total: number
  speaker(head: Unit): string
  choosing: SelectionState
  current: boolean
  marked: boolean
  annotations: Annotations
  editor: Editor | undefined
  failed: boolean
}) {
  const { index, row, total, speaker, choosing, current, marked, annotations, editor, failed } = props
  const { again, toggleFold, focused } = useRowActions()
  if (row.kind === 'none') return null
  if (row.kind === 'missing') return <MissingRow index={index} error={failed} again={again} />
  // Keep the same tree position so the toggle retains focus when expanded.
  const line = row.fold && <FoldLine fold={row.fold} index={index} total={total} toggleFold={toggleFold} focused={focused} />
  if (row.kind === 'fold') return <>{line}</>
  const { unit } = row
  return (
    <>
      {line}
      <UnitRow
        row={row}
        index={index}
        total={total}
        name={speaker(row.head)}
        chosen={choosing.has(unit.id)}
        messageChosen={row.named && isMessageChosen(props.units, index, choosing)}
        starred={props.stars.has(unit.id)}
        messageStarred={props.stars.has(unit.message)}
        choosing={choosing.chosen.size > 0}
        current={current}
        marked={marked}
        notes={annotations.notesOn(unit.id)}
        edits={annotations.editsOf(unit.id)}
        messageNotes={unit.first ? annotations.notesOn(unit.message) : nothing}
        tags={annotations.tagsOn(unit.id)}
        messageTags={unit.first ? annotations.tagsOn(unit.message) : nothing}
        editor={editor}
      />
    </>
  )
}
