import { Dialog, DialogDismiss, DialogHeading, Tab, TabList, TabPanel, TabProvider } from '@ariakit/react'
import { X } from 'lucide-react'
import { type RefObject, useRef, useState } from 'react'
import { useText } from '../../app/language/language.tsx'
import { usePreference } from '../../app/preferences-context.tsx'
import buttons from '../../components/button.module.css'
import { Related } from '../../components/related.tsx'
import type { OutlineEntry } from '../../queries/library/conversation.ts'
import type { Target } from '../../queries/library/notes.ts'
import type { UnitPath } from '../../queries/library/units.ts'
import { useAfterText } from './after-text.ts'
import { NoteList } from './note-list.tsx'
import { Outline } from './outline.tsx'
import css from './panel.module.css'
import type { TopIndex } from './transcript/top-index.ts'
import { useWidth } from './use-width.ts'

/** The reader's width in rem from which the panel can stand beside the text, and from which it does so unasked. */
const minSideWidthRem = 50
const roomyWidthRem = 58
let lastTab = 'outline'
let lastOpen = false

/** Panel state. The side panel stays open across conversations; the overlay closes on selection. */
export function usePanel(frame: RefObject<HTMLElement | null>) {
  const width = useWidth(frame)
  const [{ outlineClosed }, prefer] = usePreference()
  const [open, setOpen] = useState(lastOpen)
  const [over, setOver] = useState(false)
  if (width >= roomyWidthRem)
    return { open: !outlineClosed, beside: true, toggle: () => prefer({ outlineClosed: !outlineClosed }) }
  if (width < minSideWidthRem) return { open: over, beside: false, toggle: () => setOver(!over) }
  const toggle = () => {
    lastOpen = !open
    setOpen(lastOpen)
  }
  return { open, beside: true, toggle }
}

/** Outline and notes, as a side panel or an overlay. */
export function Panel(props: {
  panel: ReturnType<typeof usePanel>
  path: UnitPath
  top: TopIndex
  notes: number
  go: (entry: OutlineEntry) => void
  goTo: (target: Target) => void
}) {
  const { panel, path, top, notes, go, goTo } = props
  const text = useText()
  const [tab, setTab] = useState(lastTab)
  const sheet = !panel.beside
  const isAfterText = useAfterText()
  const left = useRef(false)
  const away =
    <T,>(then: (what: T) => void) =>
    (what: T) => {
      left.current = true
      if (sheet) panel.toggle()
      then(what)
    }
  const inside = (
    <TabProvider
      selectedId={tab}
      setSelectedId={(id) => {
        lastTab = id ?? 'outline'
        setTab(lastTab)
      }}
    >
      <div className={css.tabs}>
        <TabList className={css.list} aria-label={text('reader.panel')}>
          <Tab id="outline" className={css.tab}>
            {text('reader.outline')}
          </Tab>
          <Tab id="notes" className={css.tab}>
            {text('reader.notes', { count: notes })}
          </Tab>
        </TabList>
        {sheet && (
          <DialogDismiss className={buttons['icon']} aria-label={text('reader.close')}>
            <X size={16} aria-hidden />
          </DialogDismiss>
        )}
      </div>
      <TabPanel tabId={tab} className={css.content} focusable={false}>
        {tab === 'outline' ? (
          <>
            <Outline conversation={path.conversation} leaf={path.leaf} top={top} go={away(go)} />
            <Related conversation={path.conversation} compact />
          </>
        ) : (
          <NoteList go={away(goTo)} />
        )}
      </TabPanel>
    </TabProvider>
  )
  if (!sheet)
    return (
      <aside className={css.panel} aria-label={text('reader.panel')}>
        {isAfterText && inside}
      </aside>
    )
  return (
    <Dialog
      open
      autoFocusOnHide={() => !left.current}
      onClose={panel.toggle}
      className={css.sheet}
      backdrop={<div className={css.backdrop} />}
    >
      <DialogHeading className="visually-hidden">{text('reader.panel')}</DialogHeading>
      {inside}
    </Dialog>
  )
}
