import type { SocialHit } from '../../../node-core/contract/api/library/search.ts'
import { profilePath } from '../../components/social/person.tsx'

/** Where a post, reply, chat message or person opens. */
export function socialAddressOf({ id, post, chat }: SocialHit): string {
  if (chat) return `/messages/${chat}#${id}`
  if (!post) return profilePath(id)
  return `/post/${encodeURIComponent(post)}${post === id ? '' : `#${id}`}`
}
