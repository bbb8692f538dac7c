import { useEffect, useState } from 'react'
import { flushSync } from 'react-dom'
import { fitFormulas, useWhenDrawn } from '../print/paper.tsx'

interface AllRows {
  readonly hasAllRows: boolean
  readonly isPrinting: boolean
  renderAllRows(): void
  /** Unlike the browser's own command, it waits for pictures and diagrams. */
  print(): void
  /** Defined while `print` waits. */
  readonly cancelPrint: (() => void) | undefined
}

/** Only the rows near the screen exist, but printing and “Select all” need every one. */
export function useAllRows(): AllRows {
  const [reason, setReason] = useState<'selection' | 'print' | 'browser-print'>()
  useEffect(() => {
    const abort = new AbortController()
    const { signal } = abort
    function beforePrint(): void {
      flushSync(() => setReason('browser-print'))
      fitFormulas()
    }
    const deselect = (): void => setReason((before) => (before === 'selection' ? undefined : before))
    window.addEventListener('beforeprint', beforePrint, { signal })
    window.addEventListener('afterprint', () => setReason(undefined), { signal })
    document.addEventListener('selectionchange', () => getSelection()?.isCollapsed && deselect(), { signal })
    return () => abort.abort()
  }, [])
  useWhenDrawn(reason === 'print', () => window.print())
  return {
    hasAllRows: reason !== undefined,
    isPrinting: reason === 'print' || reason === 'browser-print',
    renderAllRows: () => flushSync(() => setReason('selection')),
    print: () => setReason('print'),
    cancelPrint: reason === 'print' ? () => setReason(undefined) : undefined,
  }
}
