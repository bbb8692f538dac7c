import { ListTree, Search } from 'lucide-react'
import { useText } from '../../../app/language/language.tsx'
import { IconButton } from '../../../components/button.tsx'
import css from './toolbar.module.css'

/** The toolbar's buttons for Find and for the panel. */
export function ReadingButtons(props: { find: () => void; panelLabel: string; panel: boolean; togglePanel: () => void }) {
  const { find, panelLabel, panel, togglePanel } = props
  const text = useText()
  return (
    <>
      <IconButton label={text('reader.find')} onClick={find} aria-keyshortcuts="Control+F Meta+F">
        <Search size={16} aria-hidden />
      </IconButton>
      <IconButton label={panelLabel} aria-pressed={panel} aria-expanded={panel} onClick={togglePanel}>
        <ListTree className={css.outline} size={16} aria-hidden />
      </IconButton>
    </>
  )
}
