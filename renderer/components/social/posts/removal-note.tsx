import type { FeedItem } from '../../../../node-core/contract/api/social/feed.ts'
import { useText } from '../../../app/language/language.tsx'
import { Notice } from '../../notice.tsx'

/** Tells the writer of a post or a reply who removed it from its circle. */
export function RemovalNote({ removal }: { removal: FeedItem['removal'] }) {
  const text = useText()
  if (!removal) return null
  const { by, reason } = removal
  return (
    <Notice kind="warning">
      <p>
        {text('moderation.own', { name: by.name })} {reason && text('moderation.reason', { reason })}
      </p>
    </Notice>
  )
}
