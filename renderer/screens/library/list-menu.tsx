import { ListChecks, NotebookPen, Star } from 'lucide-react'
import { useLocation } from 'wouter'
import { useText } from '../../app/language/language.tsx'
import { ActionMenu } from '../../components/overlays/action-menu.tsx'
import { useLibraryState } from './library-state.ts'

export default function ListMenu({ select }: { select: () => void }) {
  const text = useText()
  const [, go] = useLocation()
  const [{ filters }, change] = useLibraryState()
  const toggleStarred = (): void => change({ filters: { ...filters, starred: !filters.starred } })
  const views = [
    { name: text('library.filter.starred'), icon: Star, checked: filters.starred, act: toggleStarred },
    { name: text('notes.title'), icon: NotebookPen, act: () => go('/notes') },
  ]
  return (
    <ActionMenu
      label={text('library.options')}
      groups={[views, [{ name: text('library.bulk.select'), icon: ListChecks, act: select }]]}
    />
  )
}
