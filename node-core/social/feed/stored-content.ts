import { ignoreErrors } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { PostContent, StoredPost } from '../../contract/social/post.ts'
import type { FeedDeps } from './deps.ts'

/** A post's whole content, or undefined while its package is not stored here. Downloads nothing, and uses up no counted view. */
export async function storedContent(
  { context, sharing }: Pick<FeedDeps, 'context' | 'sharing'>,
  account: Did,
  post: StoredPost,
): Promise<PostContent | undefined> {
  if (!post.truncated || post.limited || !post.package) return post.content
  if ((await context.blobs.size(account, post.package.blob)) !== post.package.size) return undefined
  return ((await sharing.open(account, post).catch(ignoreErrors())) ?? post).content
}
