import { useQuery } from '@tanstack/react-query'
import { accounts } from '../../node-core/contract/api/account.ts'
import type { Output } from '../../node-core/contract/method.ts'
import { useClient } from '../app/client-context.tsx'

export type Status = Output<(typeof accounts)['status.get']>

/** Node status and account totals. */
export function useStatus() {
  const { call } = useClient()
  return useQuery({
    queryKey: ['status'],
    queryFn: ({ signal }) => call(accounts['status.get'], {}, signal),
    // Poll during an integrity check, which emits no log event.
    refetchInterval: ({ state }) => (state.data?.integrity.state === 'checking' ? 2000 : false),
  })
}
