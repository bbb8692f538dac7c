/** Friends' replies to the shares of the open conversation, for showing beside the passages that they quote. */
// biome-ignore lint/style/noRestrictedImports: one query for each share, which the feed's topic reloads.
import { useQueries } from '@tanstack/react-query'
import { createContext, type ReactNode, use, useMemo } from 'react'
import { feed, type Reply } from '../../../node-core/contract/api/social/feed.ts'
import { shares } from '../../../node-core/contract/api/social/shares.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { quotableText } from '../../../node-core/text/passages.ts'
import { useClient } from '../../app/client-context.tsx'
import { keyOf, useRead } from '../../queries/api.ts'
import type { Unit } from '../../queries/library/units.ts'
import { readThread } from '../../queries/thread.ts'
import { useAfterText } from './after-text.ts'
import { isSourceOf } from './shared-text.ts'

/** A reply, and the text of its unit as that was shared. */
type Placed = readonly [reply: Reply, shared: string]
const Context = createContext<readonly Placed[]>([])
const MAX_SHARES = 10

const combine = (results: readonly { data?: Placed[] | undefined }[]): Placed[] => results.flatMap(({ data }) => data ?? [])

export function FriendsReplies({ conversation, children }: { conversation: ConversationId; children: ReactNode }) {
  // biome-ignore lint/plugin: for the reads below.
  const { call } = useClient()
  const found =
    useRead(shares['shares.of-conversations'], { conversations: [conversation] }, { enabled: useAfterText() }).data?.items ?? []
  const placed = useQueries({
    queries: found.slice(0, MAX_SHARES).map(({ id }) => ({
      queryKey: [...keyOf(feed['feed.thread']), 'passages', id],
      meta: { shows: feed['feed.thread'].shows },
      async queryFn({ signal }: { signal: AbortSignal }): Promise<Placed[]> {
        const { post, replies } = await readThread(call, id, signal)
        if (!replies.some(({ passage }) => passage)) return []
        const content = post.truncated ? (await call(shares['shares.get'], { share: id }, signal)).content : post.content
        return replies.flatMap((reply): Placed[] => {
          const unit = content?.units[reply.passage?.unit ?? -1]
          return unit ? [[reply, quotableText(unit)]] : []
        })
      },
    })),
    combine,
  })
  return <Context value={placed}>{children}</Context>
}

export function useRepliesTo(unit: Unit): Reply[] {
  const placed = use(Context)
  return useMemo(() => placed.flatMap(([reply, shared]) => (isSourceOf(quotableText(unit), shared) ? reply : [])), [placed, unit])
}
