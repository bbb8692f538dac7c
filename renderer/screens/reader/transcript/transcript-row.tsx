import type { Unit } from '../../../queries/library/units.ts'
import type { Editor } from '../actions.ts'
import { useRowActions } from '../actions.ts'
import type { SelectionState } from '../selection/use-selection.ts'
import type { Annotations } from '../use-annotations.ts'
import { FoldLine } from './fold-line.tsx'
import type { Row } from './rows.ts'
import { MissingRow, UnitRow } from './unit-row.tsx'

const nothing: readonly never[] = []

/** Renders the row at one index. */
export function TranscriptRow(props: {
  index: number
  row: Row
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
  const { again } = useRowActions()
  if (row.kind === 'none') return null
  if (row.kind === 'missing') return <MissingRow index={index} error={failed} again={again} />
  // Keep the same tree position so the toggle retains focus when expanded.
  const line = row.fold && <FoldLine fold={row.fold} index={index} total={total} />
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
