/** Asks for what the reader shows first. These are all reads, so nothing counts as opened. */
import type { QueryClient } from '@tanstack/react-query'
import { conversationId } from '../../../node-core/contract/api/fields.ts'
import { sessions } from '../../../node-core/contract/api/library/sessions.ts'
import type { MessageId } from '../../../node-core/contract/ids.ts'
import { isAgentSession } from '../../../node-core/contract/library/agent-sources.ts'
import type { Client } from '../../client.ts'
import { parseAhead } from '../../components/content/markdown/parsed.ts'
import { readOptions } from '../../queries/api.ts'
import { summaryOptions } from '../../queries/library/conversations.ts'
import { notesOptions } from '../../queries/library/notes.ts'
import { tagsOptions } from '../../queries/library/tags.ts'
import { loadPages, pagesAround } from '../../queries/library/units.ts'
import { positionOf } from './transcript/positions.ts'
import { storedPositionOptions } from './transcript/stored-position.ts'
import { startOptions } from './transcript/use-start.ts'
import { placeIn } from './use-reader-url.ts'

type Place = { readonly index?: number | null | undefined; readonly leaf?: MessageId | null | undefined } | null | undefined
const screenful = 16

/** Ignores any address that is not a conversation's, and leaves errors for the reader to show. */
export function prefetch(queries: QueryClient, client: Client, address: string): void {
  const [, id, search] = /^\/c\/([^/?#]+)\/?(?:\?([^#]*))?/.exec(address) ?? []
  const conversation = conversationId.safeParse(id).data
  if (!conversation) return
  const { leaf, unit } = placeIn(conversation, new URLSearchParams(search))
  const path = { conversation, leaf }
  const known = positionOf(path)
  const textAt = async (place: Place): Promise<void> => {
    const index = Math.max(0, place?.index ?? 0)
    const pages = await loadPages(queries, client, { conversation, leaf: place?.leaf ?? leaf }, pagesAround(index, index))
    const from = index - (pages[0]?.offset ?? 0)
    parseAhead(pages.flatMap(({ items }) => items).slice(from, from + screenful))
  }
  // A session's head has its summary, which would otherwise push the text down when it arrives.
  const head = async (): Promise<void> => {
    if (!isAgentSession((await queries.fetchQuery(summaryOptions(client, conversation))).source)) return
    void queries.prefetchQuery(readOptions(client, sessions['conversations.summary'], { conversation }))
    void queries.prefetchQuery(readOptions(client, sessions['conversations.work'], { conversation }))
  }
  void Promise.allSettled([
    // Most conversations open at their start, so that text does not wait for the stored position.
    unit ? queries.fetchQuery(startOptions(client, path, unit)).then(textAt) : textAt(known),
    head(),
    !unit && !leaf && !known && queries.fetchQuery(storedPositionOptions(client, conversation)).then((at) => at && textAt(at)),
    // Notes and tags take room in the text, and the user's edits are notes too.
    queries.prefetchQuery(notesOptions(client, conversation)),
    queries.prefetchQuery(tagsOptions(client, conversation)),
  ])
}
