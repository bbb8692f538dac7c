import { posts } from '../../../../node-core/contract/api/social/posts.ts'
import type { CardSource } from '../../../../node-core/contract/social/card.ts'
import { useClient } from '../../../app/client-context.tsx'
import type { LoadFile } from '../posts/post-body.tsx'

export interface ShareProps {
  id: string
  post: CardSource
  /** The post is the version in a consent request, and not one of the user's own. */
  review?: true | undefined
}

export function useShareFiles({ id, review }: ShareProps): LoadFile {
  const { download } = useClient()
  return async (index) => (await download(posts['posts.file'], { post: id, index, review })).blob()
}
