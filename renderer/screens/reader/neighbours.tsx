import { useQueryClient } from '@tanstack/react-query'
import { ChevronDown, ChevronUp } from 'lucide-react'
import { type Ref, useEffect, useEffectEvent, useImperativeHandle } from 'react'
import { useLocation } from 'wouter'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { usePreference } from '../../app/preferences-context.tsx'
import { narrowWindow } from '../../app/shell/sidebar-context.ts'
import { IconButton } from '../../components/button.tsx'
import { useMedia } from '../../components/hooks/use-media.ts'
import { isForPage } from '../../components/hooks/use-window-key.ts'
import { useList } from '../library/list.tsx'
import { useOriginPage } from '../library/list-head.tsx'
import { useAfterText } from './after-text.ts'
import { prefetch } from './prefetch.ts'

/** The entries before and after the open conversation in its list. */
function useNeighbours(open: ConversationId) {
  const { entries = [], hasMore, error, loadMore } = useList()
  const at = entries.findIndex(({ id }) => id === open)
  const needsMore = hasMore && !error && at >= 0 && at + 2 >= entries.length
  useEffect(() => {
    if (needsMore) void loadMore()
  }, [needsMore, loadMore])
  return at < 0 ? undefined : { previous: entries[at - 1]?.href, next: entries[at + 1]?.href }
}

/** Opens the previous conversation on “[” or Alt ↑, and the next on “]” or Alt ↓, also while one is still loading. It prefetches the next. */
export function NeighbourKeys({ open }: { open: ConversationId }) {
  const [, go] = useLocation()
  const neighbours = useNeighbours(open)
  const client = useClient()
  const queries = useQueryClient()
  const next = useAfterText() ? neighbours?.next : undefined
  useEffect(() => {
    if (next) prefetch(queries, client, next)
  }, [next, queries, client])
  const press = useEffectEvent((event: KeyboardEvent) => {
    // Some keyboards type brackets with AltGr or Option.
    const isBracket = !event.metaKey && (!event.ctrlKey || event.altKey)
    const is = (bracket: string, arrow: string) => (isBracket && event.key === bracket) || (event.altKey && event.key === arrow)
    const to = is('[', 'ArrowUp') ? neighbours?.previous : is(']', 'ArrowDown') && neighbours?.next
    if (!to || !isForPage(event)) return
    event.preventDefault()
    go(to)
  })
  useEffect(() => {
    const abort = new AbortController()
    window.addEventListener('keydown', (event) => press(event), { signal: abort.signal })
    return () => abort.abort()
  }, [])
  return null
}

export function NeighbourButtons({ open }: { open: ConversationId }) {
  const text = useText()
  const [, go] = useLocation()
  const { previous, next } = useNeighbours(open) ?? {}
  if (!previous && !next) return null
  return (
    <>
      <IconButton
        label={text('reader.previous')}
        aria-keyshortcuts="["
        disabled={!previous}
        onClick={() => previous && go(previous)}
      >
        <ChevronUp size={16} aria-hidden />
      </IconButton>
      <IconButton label={text('reader.next')} aria-keyshortcuts="]" disabled={!next} onClick={() => next && go(next)}>
        <ChevronDown size={16} aria-hidden />
      </IconButton>
    </>
  )
}

/** Gives `ref` the way back: to the project or search, or else to the list's row. As a component, it keeps the list's changes from rendering the text. */
export function BackToList({ ref }: { ref: Ref<() => void> }) {
  const { origin, handle } = useList()
  const { go } = useOriginPage()
  const [{ sidebarFolded }] = usePreference()
  const isBeside = !useMedia(narrowWindow) && !sidebarFolded && !origin
  useImperativeHandle(ref, () => () => (isBeside && handle.current ? handle.current.enter() : go()))
  return null
}
