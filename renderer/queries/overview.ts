import { overview } from '../../node-core/contract/api/overview.ts'
import { useRead } from './api.ts'

/** The node at a glance. Connections come and go without a notice, so it is watched. */
export const useOverview = () => useRead(overview['overview.get'], {}, { watch: true })
