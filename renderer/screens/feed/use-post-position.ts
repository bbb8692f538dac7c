import { useCallback } from 'react'
import { feed } from '../../../node-core/contract/api/social/feed.ts'
import { useIsAway } from '../../app/offline-context.tsx'
import type { Thread } from '../../queries/thread.ts'
import { useWrite } from '../../queries/write.ts'
import { type Position, positionOf } from '../reader/transcript/positions.ts'
import type { StorePlace } from '../reader/transcript/use-scroll-position.ts'

/** The node keeps a post's reading position, and this page does while the node is away. Reading does not depend on it, so failures are not shown. */
export function usePostPosition({ post: { id }, position }: Thread): {
  kept: Position | undefined
  store: StorePlace | undefined
} {
  const { run } = useWrite(feed['feed.set-position'], { background: true })
  const store = useCallback<StorePlace>((place) => void run({ id, ...place }), [run, id])
  const stored = position && { ...position, total: 0 }
  return useIsAway() ? { kept: positionOf({ shared: id, units: [] }) ?? stored, store: undefined } : { kept: stored, store }
}
