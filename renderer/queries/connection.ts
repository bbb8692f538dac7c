import { connection } from '../../node-core/contract/api/connection.ts'
import { useRead } from './api.ts'

/** The state of this node's own connection. Undefined for hosted users. The status in the header keeps it current. */
export const useConnection = () => useRead(connection['connection.get'], {}).data
