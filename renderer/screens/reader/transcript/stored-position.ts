/** The reading position that the node keeps. Reading does not depend on it, so failures are not shown. */
// biome-ignore lint/style/noRestrictedImports: the request has a time limit.
import { queryOptions, useQuery, useQueryClient } from '@tanstack/react-query'
import { useCallback, useEffect, useRef } from 'react'
import type { z } from 'zod'
import { positions } from '../../../../node-core/contract/api/library/bookmarks.ts'
import type { ConversationId } from '../../../../node-core/contract/ids.ts'
import { useClient } from '../../../app/client-context.tsx'
import { useOfflineState } from '../../../app/offline-context.tsx'
import type { Client } from '../../../client.ts'
import { withTimeout } from '../../../offline/timeout.ts'
import type { UnitPath } from '../../../queries/library/units.ts'
import { useWrite } from '../../../queries/write.ts'
import { useAfterText } from '../after-text.ts'
import type { StorePlace } from './use-scroll-position.ts'

const set = positions['positions.set']
/** A request to a sleeping computer hangs. After this many milliseconds, the conversation opens at its start. */
const patienceMs = 4000

/** A prefetched position is used for this long. Another device may read on meanwhile. */
const freshMs = 30_000

export const storedPositionOptions = ({ call }: Client, conversation: ConversationId) =>
  queryOptions({
    queryKey: ['snapshot', 'position', conversation],
    meta: { shows: [] },
    queryFn: ({ signal }) =>
      withTimeout(patienceMs, signal, (limited) => call(positions['positions.get'], { conversation }, limited)).then(
        ({ position }) => position,
        () => null,
      ),
    gcTime: freshMs,
  })

/** Undefined while it loads, and null if there is none or it is not `wanted`. */
export function useStoredPosition(conversation: ConversationId, wanted: boolean) {
  const queries = useQueryClient()
  const { data } = useQuery({ ...storedPositionOptions(useClient(), conversation), enabled: wanted })
  // Reading outdates it.
  useEffect(() => () => queries.removeQueries({ queryKey: ['snapshot', 'position', conversation] }), [queries, conversation])
  return wanted ? data : null
}

/** Also tells the node that the conversation was opened. */
export function useStorePosition({ conversation, leaf }: UnitPath): StorePlace {
  const queries = useQueryClient()
  const isAway = useRef(false)
  isAway.current = useOfflineState().figures?.away === true
  const { run } = useWrite(set, {
    background: true,
    answered: () => ['positions', 'visits'].map((resource) => queries.invalidateQueries({ queryKey: [resource] })),
  })
  const store = useCallback((position: z.input<typeof set.input>) => void (isAway.current || run(position)), [run])
  const isAfterText = useAfterText()
  useEffect(() => {
    if (isAfterText) store({ conversation })
  }, [isAfterText, store, conversation])
  return useCallback((place) => store({ conversation, leaf, ...place }), [store, conversation, leaf])
}
