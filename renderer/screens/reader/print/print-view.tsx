import { useQueryClient } from '@tanstack/react-query'
import { useEffect, useRef, useState } from 'react'
import { createPortal } from 'react-dom'
import { useClient } from '../../../app/client-context.tsx'
import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { errorText } from '../../../components/errors.ts'
import type { Conversation } from '../../../queries/library/conversation.ts'
import { useTitle } from '../../../queries/library/first-words.ts'
import { loadUnits, type Unit, type UnitPath } from '../../../queries/library/units.ts'
import { useWrite } from '../../../queries/write.ts'
import { useAnnounce } from '../announce.tsx'
import type { Annotations } from '../use-annotations.ts'
import { PrintNotice, useWhenDrawn } from './paper.tsx'
import { PrintLayout } from './print-layout.tsx'

/** Maximum units to print, roughly a thousand pages. */
const most = 5000
/** Units rendered per frame, so Cancel stays responsive. */
const atOnce = 100

/** Loads and renders the whole path, prints or saves it, then calls `done`. */
export function PrintView(props: {
  conversation: Conversation
  path: UnitPath
  total: number
  annotations: Annotations
  showHidden: boolean
  /** The browser's print dialog, or PDF export by the host. */
  how: 'print' | 'pdf'
  done: () => void
}) {
  const { conversation, path, total, annotations, showHidden, how, done } = props
  const host = useHost()
  const text = useText()
  const title = useTitle(conversation.id, conversation.title)
  const client = useClient()
  const queries = useQueryClient()
  const announce = useAnnounce()
  const [units, setUnits] = useState<readonly Unit[]>()
  const [shown, setShown] = useState(0)
  const wanted = Math.min(total, most)
  const failed = (error: unknown) => announce(errorText(error, text))
  const save = useWrite(() => host.call('page.pdf', { name: title }), {
    answered: ({ saved }) => saved && announce(text('reader.pdf.saved')),
    reload: false,
  })
  const ending = useRef({ done, failed })
  ending.current = { done, failed }

  useEffect(() => {
    const abort = new AbortController()
    loadUnits(queries, client, path, 0, wanted, { signal: abort.signal }).then(setUnits, (error: unknown) => {
      if (abort.signal.aborted) return
      ending.current.failed(error)
      ending.current.done()
    })
    return () => abort.abort()
  }, [queries, client, path, wanted])

  // Wait for the user's edits to load.
  const ready = units !== undefined && shown >= units.length && !annotations.pending
  useEffect(() => {
    if (!units || shown >= units.length) return
    const frame = requestAnimationFrame(() => setShown(shown + atOnce))
    return () => cancelAnimationFrame(frame)
  }, [units, shown])
  useWhenDrawn(ready, () => {
    if (how === 'pdf') return void save.run().then(done)
    window.addEventListener('afterprint', done, { once: true })
    window.print()
  })

  return createPortal(
    <>
      <PrintNotice cancel={done}>
        {text(how === 'pdf' ? 'reader.pdf.making' : 'reader.printing', { share: units ? shown / Math.max(units.length, 1) : 0 })}
      </PrintNotice>
      <PrintLayout
        conversation={conversation}
        units={units}
        annotations={annotations}
        shown={shown}
        showHidden={showHidden}
        left={total > most ? { count: most, total } : undefined}
      />
    </>,
    document.body,
  )
}
