import { accounts } from '../../node-core/contract/api/account.ts'
import { useRead } from './api.ts'

/** The account that is signed in. */
export const useAccount = () => useRead(accounts['account.get'], {})
