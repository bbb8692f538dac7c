// biome-ignore lint/style/noRestrictedImports: combines several requests.
import { useQuery } from '@tanstack/react-query'
import { MAX_STARRED_PARTS, stars } from '../../../node-core/contract/api/library/bookmarks.ts'
import type { ConversationId, MessageId, UnitId } from '../../../node-core/contract/ids.ts'
import { listAll } from '../../all-items.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { useWrite } from '../../queries/write.ts'
import { useAfterText } from './after-text.ts'
import { useAnnounce } from './announce.tsx'

type PartId = MessageId | UnitId
export interface Stars {
  has(part: PartId): boolean
  /** Stars the parts as one passage. If all of them have a star, removes those stars instead. */
  toggle(parts: readonly PartId[]): void
}

/** For each starred part, the first part of its passage. */
const byPart = (all: readonly { target: PartId; rest: PartId[] }[]): ReadonlyMap<PartId, PartId> =>
  new Map(all.flatMap(({ target, rest }) => [target, ...rest].map((part) => [part, target] as const)))

/** A conversation's starred passages. While the node is unreachable, it shows none. */
export function useStars(conversation: ConversationId): Stars {
  const text = useText()
  // biome-ignore lint/plugin: for the read below.
  const { call } = useClient()
  const announce = useAnnounce()
  const { data } = useQuery({
    queryKey: ['stars', conversation],
    meta: { shows: ['library'] },
    queryFn: ({ signal }) => listAll(call, stars['stars.list'], { conversation, limit: 200 }, signal),
    select: byPart,
    enabled: useAfterText(),
  })
  const has = (part: PartId): boolean => data?.has(part) === true
  const change = useWrite(
    async (call, { parts, isStarred }: { parts: readonly PartId[]; isStarred: boolean }) => {
      const [first, ...rest] = new Set(parts)
      if (!first) return
      if (isStarred)
        for (const target of new Set(parts.flatMap((part) => data?.get(part) ?? [])))
          await call(stars['stars.remove'], { target })
      else await call(stars['stars.add'], { target: first, rest: rest.slice(0, MAX_STARRED_PARTS) })
    },
    { done: (_, { isStarred }) => announce(text(isStarred ? 'library.told.unstarred' : 'reader.starred')) },
  )
  return { has, toggle: (parts) => void (parts.length > 0 && change.run({ parts, isStarred: parts.every(has) })) }
}
