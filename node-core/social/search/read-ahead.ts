/**
 * While the node is idle, finds the credentials in the posts that assistants can search, the newest first. Does nothing until an
 * assistant has access.
 */
import type { ContextWith, FeatureHooks } from '../../base/feature.ts'
import { createIdleWork } from '../../base/idle-work.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { AssistantLimits } from '../../library/sessions/index.ts'
import type { Posts } from './find-posts.ts'

export interface WorkAhead {
  isAllowed(): boolean
  assistants: Pick<AssistantLimits, 'list' | 'onAdd'>
}

export function readPostsAhead(
  context: ContextWith<'accounts' | 'scheduler' | 'storage'>,
  { index, texts }: Posts,
  { isAllowed, assistants }: WorkAhead,
): FeatureHooks {
  const work = createIdleWork(context, 'reading posts ahead', isAllowed, async function* ({ did }) {
    if ((await assistants.list(did)).length === 0) return
    const { documents } = await index.select(did, { closed: new Set(), reusable: true })
    for (const post of documents.filter(({ circle }) => circle).sort((a, b) => b.time - a.time))
      yield await texts.credentialsIn(did, post).catch(ignoreErrors())
  })
  index.onPosts((account) => work.wake(context.accountOf(account).id))
  assistants.onAdd((account, isNew) => isNew && work.wake(account))
  return work.hooks
}
