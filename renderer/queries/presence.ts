import { useQuery } from '@tanstack/react-query'
import { type Presence, presence } from '../../node-core/contract/api/social/presence.ts'
import { type Did, didPattern } from '../../node-core/contract/ids.ts'
import { useClient } from '../app/client-context.tsx'

/** Undefined for a Fediverse account. The realtime stream keeps the query current. */
export function usePresence(id: string): Presence | undefined {
  const { call } = useClient()
  return useQuery({
    queryKey: ['presence', id],
    meta: { shows: [] },
    queryFn: ({ signal }) => call(presence['presence.get'], { did: id as Did }, signal),
    enabled: didPattern.test(id),
  }).data
}
