import { conversations } from '../../../node-core/contract/api/library/conversations.ts'
import type { Output } from '../../../node-core/contract/method.ts'
import { useRead } from '../api.ts'

export type Facets = Output<(typeof conversations)['facets.get']>

/** Filter values with counts. Fetched only when `wanted`, because the node scans every conversation. */
export const useFacets = (wanted = true) => useRead(conversations['facets.get'], {}, { enabled: wanted })
