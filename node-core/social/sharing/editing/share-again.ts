/** “Share again”: a new post with the content and choices of an earlier one, for another audience. */
import type { ShareSource } from '../../../contract/api/social/shares.ts'
import { VivimError } from '../../../contract/errors.ts'
import { requireOpenPosts } from '../../../contract/scope.ts'
import type { SharePackage } from '../../../contract/social/share-package.ts'
import { type Prepared, prepareEdit, requireOpenSources, wholeOf } from '../content/prepare.ts'
import type { AccountCall } from '../content/select.ts'
import type { StoredShare } from '../rules/share-record.ts'
import { conversationsIn } from '../store/collections.ts'
import type { EditingServices } from './services.ts'

/** The choices of `model` that a new share starts with. Dates that have passed are left out. */
export function choicesOf({ policy, rule }: StoredShare, now: number): Pick<StoredShare, 'policy' | 'rule'> {
  const ifAhead = (time: number | null): number | null => (time !== null && time > now ? time : null)
  return {
    rule,
    policy: { ...policy, link: false, circles: [], people: [], starts: ifAhead(policy.starts), expires: ifAhead(policy.expires) },
  }
}

/**
 * The content of `model` with the changes in `given`. Messages that were written since stay out, and what the post hides stays hidden.
 * Errors: `conflict`, `not-found` and `private-conversation`.
 */
export async function prepareAgain(
  deps: EditingServices,
  call: AccountCall,
  given: ShareSource,
  model: StoredShare,
): Promise<Prepared & { earlier: Pick<SharePackage, 'content' | 'highlight'> }> {
  const { id, snapshot } = model
  // Without its conversations, nothing tells whether the text is private or someone else's.
  if (!snapshot || !conversationsIn(model))
    throw new VivimError(
      'conflict',
      'This post came back after a restore, without its conversation. Share the conversation instead.',
    )
  await requireOpenPosts(call.scope, snapshot.content.quote?.id)
  await requireOpenSources(deps, call.account, model)
  return { ...(await prepareEdit(deps, call, given, model)), earlier: await wholeOf(deps, call.account, id, snapshot) }
}
