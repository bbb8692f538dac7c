/** Asks for what the reader shows first. These are all reads, so nothing counts as opened. */
import { useQueryClient } from '@tanstack/react-query'
import { useCallback } from 'react'
import { conversationId } from '../../../node-core/contract/api/fields.ts'
import { useClient } from '../../app/client-context.tsx'
import { summaryOptions } from '../../queries/library/conversations.ts'
import { notesOptions } from '../../queries/library/notes.ts'
import { loadPages, pagesAround } from '../../queries/library/units.ts'
import { positionOf } from './transcript/positions.ts'
import { storedPositionOptions } from './transcript/stored-position.ts'
import { startOptions } from './transcript/use-start.ts'
import { placeIn } from './use-reader-url.ts'

/** Returns a function that takes an address. It ignores any that is not a conversation's, and leaves errors to the reader. */
export function usePrefetch(): (address: string) => void {
  const client = useClient()
  const queries = useQueryClient()
  return useCallback(
    (address) => {
      const [, id, search] = /^\/c\/([^/?#]+)\/?(?:\?([^#]*))?/.exec(address) ?? []
      const conversation = conversationId.safeParse(id).data
      if (!conversation) return
      const { leaf, unit } = placeIn(conversation, new URLSearchParams(search))
      const path = { conversation, leaf }
      const textAt = (place: { index?: number | null | undefined; leaf?: typeof leaf | null } | null | undefined) =>
        loadPages(queries, client, { conversation, leaf: place?.leaf ?? leaf }, pagesAround(place?.index ?? 0, place?.index ?? 0))
      const known = positionOf(path)
      void Promise.allSettled([
        // Most conversations open at their start, so that text does not wait for the stored position.
        unit ? queries.fetchQuery(startOptions(client, path, unit)).then(textAt) : textAt(known),
        queries.prefetchQuery(summaryOptions(client, conversation)),
        !unit && !leaf && !known && queries.fetchQuery(storedPositionOptions(client, conversation)).then(textAt),
        // The user's edits are notes, and replace parts of the text.
        queries.prefetchQuery(notesOptions(client, conversation)),
      ])
    },
    [client, queries],
  )
}
