import { useSearchParams } from 'wouter'
import { noteId } from '../../../node-core/contract/api/fields.ts'
import { useText } from '../../app/language/language.tsx'
import { BackLink } from '../../components/back-link.tsx'
import { Button } from '../../components/button.tsx'
import { Loading } from '../../components/loading.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { Page, PageHead } from '../../components/page.tsx'
import { useAllNotes, useNote } from '../../queries/library/notes.ts'
import { NoteForm } from './note-form.tsx'
import { NoteItem } from './note-item.tsx'
import css from './notes.module.css'

/** Lists all notes, with a form for adding one. The note that the address names comes first. */
export default function Notes() {
  const text = useText()
  const { items: listed, error, refetch, more, loadingMore } = useAllNotes()
  const [search] = useSearchParams()
  const found = useNote(noteId.safeParse(search.get('note')).data)
  const items = found && listed ? [found, ...listed.filter(({ id }) => id !== found.id)] : listed
  return (
    <Page back={<BackLink to="/" name={text('app.library')} />}>
      <PageHead title={text('notes.title')} lead={text('notes.lead')} />
      <NoteForm />
      {error && <ErrorNotice error={error} again={() => void refetch()} />}
      {!items && !error && <Loading />}
      {items?.length === 0 && <p className={css.soft}>{text('notes.none')}</p>}
      {items && items.length > 0 && (
        <ul className={css.list} aria-label={text('notes.title')}>
          {items.map((note) => (
            <NoteItem key={note.id} note={note} isFound={note === found} />
          ))}
        </ul>
      )}
      {more && (
        <div>
          <Button disabled={loadingMore} onClick={more}>
            {text('notes.more')}
          </Button>
        </div>
      )}
    </Page>
  )
}
