import { useMutation, useQueryClient } from '@tanstack/react-query'
import { auth } from '../../node-core/contract/api/auth.ts'
import { isVivimError } from '../../node-core/contract/errors.ts'
import type { Output, SessionId } from '../../node-core/contract/method.ts'
import { useClient } from '../app/client-context.tsx'
import { useRead, useWrite } from './api.ts'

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

/** Creates a sign-in link, relative to the node's address. It is a credential, so it is not cached after the dialog closes. */
export const useCreateLink = () => useWrite(auth['links.create'], { gcTime: 0 })
