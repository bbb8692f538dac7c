import { accounts } from '../../node-core/contract/api/account.ts'
import type { Output } from '../../node-core/contract/method.ts'
import { useRead } from './api.ts'

export type Status = Output<(typeof accounts)['status.get']>

/** Node status and account totals. */
export function useStatus() {
  const status = useRead(accounts['status.get'], {})
  // An integrity check emits no log event.
  const checking = status.data?.integrity.state === 'checking'
  useRead(accounts['status.get'], {}, { enabled: checking, watch: true })
  return status
}
