/** Keeps a search under a name, or changes or deletes the one that is kept. */
import { useState } from 'react'
import { useLocation } from 'wouter'
import { bulk } from '../../../../node-core/contract/api/library/bulk.ts'
import { isPlainSearch, type SavedSearch, savedSearches } from '../../../../node-core/contract/api/library/saved-searches.ts'
import { useText } from '../../../app/language/language.tsx'
import { ActionButton } from '../../../components/forms/action-button.tsx'
import { Checkbox, Field } from '../../../components/forms/fields.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { ErrorNotice, Notice } from '../../../components/notice.tsx'
import css from '../../../components/social/social.module.css'
import { useSnapshot } from '../../../queries/api.ts'

interface Props {
  search: Pick<SavedSearch, 'name' | 'q' | 'filters'>
  saved: SavedSearch | undefined
  close(): void
}

export default function SaveDialog({ search, saved: stored, close }: Props) {
  const text = useText()
  const [, go] = useLocation()
  // The search is among the saved ones before the dialog closes.
  const [saved] = useState(stored)
  const [keepsPrivate, setKeepsPrivate] = useState(saved?.keepsPrivate ?? false)
  const isPlain = isPlainSearch(search)
  const starts = keepsPrivate && !saved?.keepsPrivate
  const found = useSnapshot(
    'matches',
    bulk['conversations.select'],
    { q: search.q, kind: ['message', 'title'] },
    { enabled: starts },
  )
  return (
    <FormDialog
      title={text(saved ? 'organize.saved.edit' : 'organize.save')}
      submit={text('organize.save.action')}
      method={savedSearches['saved-searches.save']}
      disabled={starts && !found.data}
      close={close}
      action={(call, field) =>
        saved
          ? call(savedSearches['saved-searches.update'], { search: saved.id, name: field('name'), keepsPrivate })
          : call(savedSearches['saved-searches.save'], { ...search, name: field('name'), keepsPrivate })
      }
      confirm={({ name }) => text('organize.save.done', { name })}
      done={({ id }) => go(`/search?saved=${id}`, { replace: true })}
      buttons={
        saved && (
          <ActionButton
            label={text('organize.saved.delete')}
            action={(call) => call(savedSearches['saved-searches.delete'], { search: saved.id })}
            confirm={() => text('library.told.deleted')}
            done={close}
          />
        )
      }
    >
      <Field name="name" label={text('organize.save.name')} defaultValue={saved?.name ?? search.name} required />
      <Checkbox
        label={text('organize.keep-private')}
        checked={keepsPrivate}
        disabled={!isPlain}
        onChange={({ target }) => setKeepsPrivate(target.checked)}
      />
      <p className={css.soft}>
        {text(
          !isPlain
            ? 'organize.keep-private.plain'
            : saved?.keepsPrivate
              ? 'organize.keep-private.ending'
              : 'organize.keep-private.text',
        )}
      </p>
      <div aria-live="polite">
        {starts && found.data && <Notice>{text('organize.keep-private.now', { count: found.data.items.length })}</Notice>}
      </div>
      <ErrorNotice error={found.error} />
    </FormDialog>
  )
}
