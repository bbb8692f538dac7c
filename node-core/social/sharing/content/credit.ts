/** A share of a continued conversation credits the post that it came from, by quoting it. */
import { textAt } from '../../../contract/capture.ts'
import { ignoreErrors } from '../../../contract/errors.ts'
import type { ConversationId } from '../../../contract/ids.ts'
import { decoded } from '../../../contract/method.ts'
import type { AccountCall } from './select.ts'
import type { ContentServices } from './services.ts'

const MAX_STEPS = 8

/** Naming a post that may not be quoted would reveal it to people outside its audience, so that gets no credit. */
export async function creditedPost(
  { library, posts }: Pick<ContentServices, 'library' | 'posts'>,
  call: AccountCall,
  item: string | undefined,
): Promise<string | undefined> {
  let id = item?.slice(0, 26)
  for (let step = 0; id && step < MAX_STEPS; step++) {
    const found = await library['conversations.get']({ conversation: id as ConversationId }, call).catch(
      ignoreErrors('not-found'),
    )
    const extra = found && decoded(found).extra
    const saved = step > 0 && textAt(extra, 'savedFrom', 'post')
    if (saved) {
      const post = await posts.find(call.account, saved)
      return post?.audience === 'public' && post.permissions.quote ? saved : undefined
    }
    id = textAt(extra, 'continuedFrom')
  }
  return undefined
}
