import { overview } from '../../node-core/contract/api/overview.ts'
import { useRead } from './api.ts'

/** The node at a glance. The query uses `watch`, because the node announces no change when a connection opens or closes. */
export const useOverview = () => useRead(overview['overview.get'], {}, { watch: true })
