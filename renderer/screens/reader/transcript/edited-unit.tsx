import { lazy, type ReactNode, Suspense, useState } from 'react'
import { MAX_EDITABLE_LENGTH } from '../../../../node-core/contract/library/unit-version.ts'
import { useText } from '../../../app/language/language.tsx'
import { ErrorBoundary } from '../../../components/boundary.tsx'
import type { Note } from '../../../queries/library/notes.ts'
import type { Unit } from '../../../queries/library/units.ts'
import { DeleteNote } from '../../notes/delete-note.tsx'
import { useRowActions } from '../actions.ts'
import { NoteField } from '../note-field.tsx'
import css from './edited-unit.module.css'
import { isEditable, unitForDisplay, versionOf } from './edits.ts'

const CorrectionOffers = lazy(() => import('../../../components/social/updates/correction-offer.tsx'))

/** Renders a unit through `draw`, with a toggle between the user's edit and the original. */
export function EditedUnit(props: {
  unit: Unit
  edits: readonly Note[]
  editing: Note | undefined
  draw: (unit: Unit) => ReactNode
}) {
  const { unit, edits, editing, draw } = props
  const text = useText()
  const { edit } = useRowActions()
  const [original, setOriginal] = useState(false)
  const [asking, setAsking] = useState(false)
  if (editing)
    return (
      <>
        <NoteField target={unit.id} note={editing} label={text('reader.edit.field')} />
        <p className={css.edited}>
          {unit.text.length > MAX_EDITABLE_LENGTH && `${text('reader.edit.long', { limit: MAX_EDITABLE_LENGTH })} `}
          {text('reader.edit.empty')} {text('reader.edit.reach')}
        </p>
      </>
    )
  const version = versionOf(unit, edits)
  if (!version) return <>{draw(unit)}</>
  return (
    <>
      {draw(original ? unit : unitForDisplay(unit, edits))}
      <p className={css.edited}>
        <span>{text(version.text === '' ? 'reader.edit.out' : 'reader.edit.made')}</span>
        <button type="button" aria-pressed={original} onClick={() => setOriginal(!original)}>
          {text(original ? 'reader.edit.yours' : 'reader.edit.original')}
        </button>
        {isEditable(unit) && (
          <button type="button" onClick={() => edit(unit)}>
            {text('reader.edit.change')}
          </button>
        )}
        <button type="button" onClick={() => setAsking(true)}>
          {text('reader.edit.drop')}
        </button>
        <ErrorBoundary fallback={null}>
          <Suspense>
            <CorrectionOffers unit={unit.id} />
          </Suspense>
        </ErrorBoundary>
      </p>
      {asking && (
        <DeleteNote
          note={version.note}
          title={text('reader.edit.drop.title')}
          action={text('reader.edit.drop')}
          close={() => setAsking(false)}
        >
          {text('reader.edit.drop.text')}
        </DeleteNote>
      )}
    </>
  )
}
