/** The selection bar below search results. Share takes the ticked messages, and every other action their conversations. */
import { useState } from 'react'
import { isPlainSearch } from '../../../node-core/contract/api/library/saved-searches.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import type { filterInput } from '../../components/filters/filters.ts'
import type { PartSelection } from '../../components/social/parts/selection-bar.tsx'
import type { Hit } from '../../queries/library/search.ts'
import BulkBar, { type Chosen } from '../library/bulk-bar.tsx'

/** The id of a message begins with that of its conversation. */
const conversationOf = (item: string): ConversationId => item.split('-')[0] as ConversationId

interface Props {
  selection: PartSelection
  q: string
  filters: ReturnType<typeof filterInput>
  hits: readonly Hit[]
  startsWithAll: boolean
  done(): void
}

export default function SearchSelection({ selection: { parts, change }, q, filters, hits, startsWithAll, done }: Props) {
  const [counted, setCounted] = useState<ReadonlyMap<string, Chosen>>(new Map())
  const titles = new Map(hits.map(({ conversation }) => [conversation?.id, conversation?.title]))
  const ids = new Set(parts.flat().map(conversationOf))
  return (
    <BulkBar
      isWide
      selected={[...ids].map((id) => ({ id, title: titles.get(id), ...counted.get(id) }))}
      parts={parts}
      change={(chosen) => {
        setCounted(new Map(chosen.map((one) => [one.id, one])))
        change(chosen.map(({ id }) => [id]))
      }}
      all={q ? { q, ...filters } : undefined}
      startsWithAll={startsWithAll}
      plainSearch={isPlainSearch({ q }) && Object.keys(filters).length === 0 ? q : undefined}
      done={done}
    />
  )
}
