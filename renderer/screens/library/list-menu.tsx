import { Brain, ListChecks, NotebookPen, Star, TextQuote } from 'lucide-react'
import { useLocation } from 'wouter'
import { useText } from '../../app/language/language.tsx'
import { ActionMenu } from '../../components/overlays/action-menu.tsx'
import { useMemoryApplies } from '../../queries/library/memory.ts'
import { presetTag } from '../passages/passage-links.ts'
import { useLibraryState } from './library-state.ts'

export default function ListMenu({ select }: { select: () => void }) {
  const text = useText()
  const [, go] = useLocation()
  const hasMemory = useMemoryApplies()
  const [{ filters }, change] = useLibraryState()
  const toggleStarred = (): void => change({ filters: { ...filters, starred: !filters.starred } })
  function showPassages(): void {
    presetTag('')
    go('/passages')
  }
  const views = [
    { name: text('library.home.starred.chats'), icon: Star, checked: filters.starred, act: toggleStarred },
    { name: text('library.home.starred'), icon: TextQuote, act: showPassages },
    { name: text('notes.title'), icon: NotebookPen, act: () => go('/notes') },
    ...(hasMemory ? [{ name: text('memory.title'), icon: Brain, act: () => go('/memory') }] : []),
  ]
  return (
    <ActionMenu
      label={text('library.options')}
      groups={[views, [{ name: text('library.bulk.select'), icon: ListChecks, act: select }]]}
    />
  )
}
