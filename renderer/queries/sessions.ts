import { useMutation, useQueryClient } from '@tanstack/react-query'
import { auth } from '../../node-core/contract/api/auth.ts'
import { isVivimError } from '../../node-core/contract/errors.ts'
import type { Capability, Output, SessionId } from '../../node-core/contract/method.ts'
import { useClient } from '../app/client-context.tsx'
import { useRead } from './api.ts'

type SessionList = Output<(typeof auth)['sessions.list']>
export type SessionEntry = SessionList['items'][number]

export const useSessions = () => useRead(auth['sessions.list'], {}, { watch: true })

/** Ends sessions, ignoring those that have already ended. */
export function useEndSessions() {
  const { call } = useClient()
  const queries = useQueryClient()
  return useMutation({
    mutationFn: async (sessions: readonly SessionId[]) => {
      for (const session of sessions) {
        try {
          await call(auth['sessions.end'], { session })
        } catch (error) {
          if (!isVivimError(error, 'not-found')) throw error
        }
        queries.setQueriesData<SessionList>(
          { queryKey: ['sessions'] },
          (list) => list && { items: list.items.filter(({ id }) => id !== session) },
        )
      }
    },
    onSettled: () => queries.invalidateQueries({ queryKey: ['sessions'] }),
  })
}

/** Creates a sign-in link, as a path and fragment relative to the node's address. */
export function useCreateLink() {
  const { call } = useClient()
  return useMutation({
    mutationFn: (capabilities: Capability[]) => call(auth['links.create'], { capabilities }),
    // The link is a credential, so do not cache it after the dialog closes.
    gcTime: 0,
  })
}
