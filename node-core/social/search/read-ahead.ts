/** Finds the credentials in the posts that assistants can search while the node is idle, the newest first. */
import type { ContextWith, FeatureHooks } from '../../base/feature.ts'
import { createIdleWork } from '../../base/idle-work.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { Posts } from './find-posts.ts'

export function readPostsAhead(
  context: ContextWith<'accounts' | 'scheduler' | 'storage'>,
  { index, texts }: Posts,
  mayRun: () => boolean,
): FeatureHooks {
  const work = createIdleWork(context, 'reading posts ahead', mayRun, async function* ({ did }) {
    const { documents } = await index.select(did, { closed: new Set(), reusable: true })
    for (const post of documents.filter(({ circle }) => circle).sort((a, b) => b.time - a.time))
      yield await texts.credentialsIn(did, post).catch(ignoreErrors())
  })
  index.onPosts((account) => work.wake(context.accountOf(account).id))
  return work.hooks
}
