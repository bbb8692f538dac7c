import { useCallback, useLayoutEffect, useRef, useState } from 'react'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import type { Entry } from './entries.ts'

/** The selected rows. `selection` is undefined outside selection mode. */
export function useListSelection(entries: readonly Entry[] | undefined, open: ConversationId | undefined) {
  const [selection, setSelection] = useState<ReadonlySet<ConversationId>>()
  const lastChosen = useRef<ConversationId>(undefined)
  // The functions stay the same, so that the rows are not rendered again with each page.
  const shown = useRef({ entries, open })
  useLayoutEffect(() => {
    shown.current = { entries, open }
    if (!selection) lastChosen.current = undefined
  })
  const select = useCallback((id: ConversationId, on: boolean) => {
    lastChosen.current = id
    setSelection((ids) => ids && new Set(on ? [...ids, id] : [...ids].filter((other) => other !== id)))
  }, [])
  /** Adds the rows from the one chosen last, or else the open one, up to `id`. It also begins a selection. */
  const selectRange = useCallback((id: ConversationId) => {
    const ids = shown.current.entries?.map((entry) => entry.id) ?? []
    const [from, to] = [ids.indexOf(lastChosen.current ?? shown.current.open ?? id), ids.indexOf(id)]
    const range = from < 0 ? [id] : ids.slice(Math.min(from, to), Math.max(from, to) + 1)
    lastChosen.current = id
    setSelection((before) => new Set([...(before ?? []), ...range]))
  }, [])
  return { selection, setSelection, select, selectRange }
}
