import { useMutation, useQueryClient } from '@tanstack/react-query'
import { conversations } from '../../../node-core/contract/api/library/conversations.ts'
import type { ConversationId, MessageId } from '../../../node-core/contract/ids.ts'
import type { Output } from '../../../node-core/contract/method.ts'
import { useClient } from '../../app/client-context.tsx'
import { usePages, useReload } from '../api.ts'
import { serialScope } from './conversations.ts'

export type Conversation = Output<(typeof conversations)['conversations.get']>
export type OutlineEntry = Output<(typeof conversations)['conversations.outline']>['items'][number]
/** User overrides of imported values. Null reverts to the imported value. */
export interface ConversationEdit {
  readonly title?: string | null
  readonly archived?: boolean | null
  readonly starred?: boolean | null
}

const keyOf = (conversation: ConversationId) => ['conversations', 'one', conversation] as const

/** Optimistically updates title, star and archive state, rolling back on error. */
export function useEditConversation(conversation: ConversationId) {
  const { call } = useClient()
  const queries = useQueryClient()
  const key = keyOf(conversation)
  return useMutation({
    scope: serialScope,
    mutationFn: (edit: ConversationEdit) => call(conversations['conversations.edit'], { conversation, ...edit }),
    onMutate: async ({ title, archived, starred }) => {
      await queries.cancelQueries({ queryKey: key })
      const before = queries.getQueryData<Conversation>(key)
      if (before) {
        const shown: Conversation = {
          ...before,
          ...(typeof title === 'string' ? { title } : {}),
          ...(typeof archived === 'boolean' ? { archived } : {}),
          ...(typeof starred === 'boolean' ? { starred } : {}),
        }
        queries.setQueryData(key, shown)
      }
      return { before }
    },
    onError: (_error, _edit, context) => context?.before && queries.setQueryData(key, context.before),
    onSuccess: (after) => {
      queries.setQueryData(key, after)
      void queries.invalidateQueries({ queryKey: ['conversations'], predicate: ({ queryKey }) => queryKey[1] !== 'one' })
    },
  })
}

/** Deletes permanently. */
export function useDeleteConversation(conversation: ConversationId) {
  const { call } = useClient()
  const queries = useQueryClient()
  const reload = useReload('conversations', 'facets', 'search', 'status')
  return useMutation({
    scope: serialScope,
    mutationFn: () => call(conversations['conversations.delete'], { conversation }),
    onSuccess: () => {
      for (const resource of ['conversations', 'units', 'notes', 'tags', 'search'])
        queries.removeQueries({ queryKey: [resource], predicate: ({ queryHash }) => queryHash.includes(conversation) })
      void reload()
    },
  })
}

/** The questions and headings of one path. */
export const useOutline = (conversation: ConversationId, leaf: MessageId | undefined) =>
  usePages(conversations['conversations.outline'], { conversation, leaf })
