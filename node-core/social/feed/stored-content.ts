import { ignoreErrors } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { PostContent, StoredPost } from '../../contract/social/post.ts'
import type { SharePackage } from '../../contract/social/share-package.ts'
import type { FeedDeps } from './deps.ts'

type Deps = Pick<FeedDeps, 'context' | 'sharing'>

/** Undefined while the package is not stored here. Downloads nothing, and uses up no counted view. */
export async function storedPackage(
  { context, sharing }: Deps,
  account: Did,
  post: StoredPost,
): Promise<Pick<SharePackage, 'content' | 'highlight'> | undefined> {
  if (post.limited || !post.package || (await context.blobs.size(account, post.package.blob)) !== post.package.size)
    return undefined
  return (await sharing.open(account, post).catch(ignoreErrors())) ?? { content: post.content }
}

/** A post's whole content, or undefined while its package is not stored here. */
export async function storedContent(deps: Deps, account: Did, post: StoredPost): Promise<PostContent | undefined> {
  if (!post.truncated || post.limited || !post.package) return post.content
  return (await storedPackage(deps, account, post))?.content
}
