import { Bookmark, BookmarkCheck } from 'lucide-react'
import { useState } from 'react'
import { useText } from '../../../app/language/language.tsx'
import { lazyComponent } from '../../../app/lazy-component.tsx'
import { Button } from '../../../components/button.tsx'
import { changedFilters, type Filters, searchDefaults } from '../../../components/filters/filters.ts'
import { useSavedSearches } from '../../../queries/library/saved-searches.ts'

const SaveDialog = lazyComponent(() => import('./save-dialog.tsx')).Part
const MAX_NAME = 60

export function SaveButton({ q, filters, name }: { q: string; filters: Filters; name: string | undefined }) {
  const text = useText()
  const [isOpen, setOpen] = useState(false)
  const changed = changedFilters(filters, searchDefaults)
  const isSame = (others: object = {}): boolean =>
    JSON.stringify(changedFilters({ ...searchDefaults, ...others }, searchDefaults)) === JSON.stringify(changed)
  const saved = useSavedSearches().data?.find((one) => one.q === q && isSame(one.filters))
  const Icon = saved ? BookmarkCheck : Bookmark
  return (
    <>
      <Button kind="quiet" onClick={() => setOpen(true)}>
        <Icon size={16} aria-hidden />
        {text(saved ? 'organize.saved.edit' : 'organize.save')}
      </Button>
      {isOpen && (
        <SaveDialog
          search={{ name: name ?? q.slice(0, MAX_NAME), q, filters: changed }}
          saved={saved}
          close={() => setOpen(false)}
        />
      )}
    </>
  )
}
