import { type RefObject, useEffect } from 'react'
import type { ConversationId } from '../../../../node-core/contract/ids.ts'
import { useList } from '../../library/list.tsx'
import { rangesMatching } from '../highlight.ts'
import { searchedPattern } from './find.ts'

const name = 'searched'

/** Highlights the words of the search that the conversation was opened from. */
export function SearchedWords({ open, scroller }: { open: ConversationId; scroller: RefObject<HTMLElement | null> }) {
  const { origin, entries } = useList()
  const entry = origin?.kind === 'search' ? entries?.find(({ id }) => id === open) : undefined
  const source = entry && origin?.kind === 'search' ? searchedPattern(origin.input.q, entry.matched ?? []) : undefined
  useSearchedWords(scroller, source)
  return null
}

/** `source` is a pattern from `searchedPattern`. */
export function useSearchedWords(
  scroller: RefObject<HTMLElement | null>,
  source: string | undefined,
  within = 'h1, [data-unit]',
): void {
  useEffect(() => {
    const box = scroller.current
    if (!box || !source || !('highlights' in CSS)) return
    const paint = () => {
      const ranges = [...box.querySelectorAll(within)].flatMap((part) => rangesMatching(part, source))
      const highlight = new Highlight()
      for (const range of ranges) highlight.add(range)
      CSS.highlights.set(name, highlight)
    }
    const watch = new MutationObserver(paint)
    watch.observe(box, { childList: true, subtree: true, characterData: true })
    paint()
    box.toggleAttribute('data-searched', true)
    return () => {
      box.removeAttribute('data-searched')
      watch.disconnect()
      CSS.highlights.delete(name)
    }
  }, [scroller, source, within])
}
