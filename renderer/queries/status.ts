import { useQueryClient } from '@tanstack/react-query'
import { useEffect } from 'react'
import { accounts } from '../../node-core/contract/api/account.ts'
import type { Output } from '../../node-core/contract/method.ts'
import { useRead } from './api.ts'

export type Status = Output<(typeof accounts)['status.get']>

/** Node status and account totals. */
export function useStatus() {
  const status = useRead(accounts['status.get'], {})
  // Neither an integrity check nor content that arrives after its event emits a log event.
  const checking = status.data?.integrity.state === 'checking' || status.data?.account.incomplete === true
  useRead(accounts['status.get'], {}, { enabled: checking, watch: true })
  return status
}

/** Reloads the library's lists while its content arrives from another computer. */
export function useArrivingLibrary(): void {
  const queries = useQueryClient()
  const account = useStatus().data?.account
  const arrived = account?.incomplete ? account.conversations : undefined
  useEffect(() => {
    if (arrived === undefined) return
    // The clean-up also runs for the last change, which completes the library.
    return () => {
      for (const resource of ['conversations', 'facets']) void queries.invalidateQueries({ queryKey: [resource] })
    }
  }, [arrived, queries])
}
