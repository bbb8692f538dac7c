import { useEffect, useRef, useState } from 'react'
import { createPortal, flushSync } from 'react-dom'
import { useText } from '../../../app/language/language.tsx'
import type { Conversation } from '../../../queries/library/conversation.ts'
import type { LoadedUnits, Unit } from '../../../queries/library/units.ts'
import type { Annotations } from '../use-annotations.ts'
import { fitFormulas } from './paper.tsx'
import { PrintLayout } from './print-layout.tsx'
import css from './print-view.module.css'

/** Maximum units to render synchronously. */
const most = 400

/**
 * Handles the browser's print command, which cannot wait for data. Prints a fully loaded conversation, or else the screen
 * with a hint on printing everything.
 */
export function BrowserPrint(props: {
  conversation: Conversation
  units: LoadedUnits
  annotations: Annotations
  showHidden: boolean
}) {
  const text = useText()
  const [printed, setPrinted] = useState<readonly Unit[] | 'partly'>()
  const latest = useRef(props.units)
  latest.current = props.units
  useEffect(() => {
    const before = () => {
      // The app's own print view is already rendered.
      if (document.querySelector('[data-print]')) return
      flushSync(() => setPrinted(completeContent(latest.current) ?? 'partly'))
      fitFormulas()
    }
    const after = () => setPrinted(undefined)
    window.addEventListener('beforeprint', before)
    window.addEventListener('afterprint', after)
    return () => {
      window.removeEventListener('beforeprint', before)
      window.removeEventListener('afterprint', after)
    }
  }, [])
  if (!printed) return null
  return createPortal(
    printed === 'partly' ? (
      <p className={css.partly}>{text('reader.print.partly', { menu: text('reader.print') })}</p>
    ) : (
      <PrintLayout
        conversation={props.conversation}
        units={printed}
        annotations={props.annotations}
        shown={printed.length}
        showHidden={props.showHidden}
      />
    ),
    document.body,
  )
}

function completeContent({ total, at }: LoadedUnits): Unit[] | undefined {
  if (total === undefined || total > most) return undefined
  const units: Unit[] = []
  for (let index = 0; index < total; index++) {
    const unit = at(index)
    if (!unit) return undefined
    units.push(unit)
  }
  return units
}
