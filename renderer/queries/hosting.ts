import { hosting } from '../../node-core/contract/api/hosting.ts'
import { useRead } from './api.ts'

export const useRole = () => useRead(hosting['hosting.role'], {})

/** Whether the node's own settings are closed to this account. False until that is known. */
export const useIsHostedUser = (): boolean => useRole().data?.role === 'user'
