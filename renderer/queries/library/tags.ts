import { queryOptions, useQuery, useQueryClient } from '@tanstack/react-query'
import { notes } from '../../../node-core/contract/api/library/notes.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import type { Output } from '../../../node-core/contract/method.ts'
import { listAll } from '../../all-items.ts'
import { useClient } from '../../app/client-context.tsx'
import type { Client } from '../../client.ts'
import { useWrite } from '../write.ts'
import { useFacets } from './facets.ts'
import type { Target } from './notes.ts'

export type Tag = Output<(typeof notes)['tags.add']>

const keyOf = (conversation: ConversationId) => ['tags', conversation] as const

/** The user's tags on a conversation, its messages and its units. */
export const tagsOptions = ({ call }: Client, conversation: ConversationId) =>
  queryOptions({
    queryKey: keyOf(conversation),
    meta: { shows: ['library'] },
    queryFn: ({ signal }) => listAll(call, notes['tags.list'], { target: conversation, within: true, limit: 200 }, signal),
  })

export const useTags = (conversation: ConversationId) => useQuery(tagsOptions(useClient(), conversation))

/** Tag suggestions, most frequent first. */
export const useTagNames = () => ({ data: useFacets().data?.tags.map(({ value }) => value) })

type TagChange = { targets: readonly Target[]; tag: string; on: boolean }

/** Optimistically adds or removes a tag. */
export function useSetTag(conversation: ConversationId, answered: (change: TagChange) => void) {
  const queries = useQueryClient()
  const queryKey = keyOf(conversation)
  return useWrite(
    async (call, { targets, tag, on }: TagChange) => {
      for (const target of targets) await call(notes[on ? 'tags.add' : 'tags.remove'], { target, tag })
    },
    {
      queue: 'tags',
      optimistic({ targets, tag, on }) {
        const before = queries.getQueryData<Tag[]>(queryKey)
        if (!before) return undefined
        void queries.cancelQueries({ queryKey })
        const others = before.filter((one) => one.tag !== tag || !targets.includes(one.target))
        queries.setQueryData<Tag[]>(queryKey, [...others, ...(on ? targets.map((target) => ({ target, tag, time: 0 })) : [])])
        return () => queries.setQueryData(queryKey, before)
      },
      answered: (_, change) => answered(change),
    },
  )
}
