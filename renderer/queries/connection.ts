import { connection } from '../../node-core/contract/api/connection.ts'
import { useRead } from './api.ts'

/** The state of this node's own connection. Undefined for hosted users. The status in the header keeps it current. */
export const useConnection = () => useRead(connection['connection.get'], {}).data

/** What holds up outgoing messages on this node's side, if anything. A web address that is down holds up none. */
export function useOwnTrouble(enabled = true) {
  const trouble = useRead(connection['connection.get'], {}, { enabled }).data?.trouble
  return enabled && trouble && trouble !== 'address-down' ? trouble : undefined
}
