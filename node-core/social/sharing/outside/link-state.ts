/** An own share as the feature `links` sees it. */

import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { requireSavedAudience } from '../../../contract/social/saved-copy.ts'
import type { SharePackage } from '../../../contract/social/share-package.ts'
import { requireOpenSources } from '../content/prepare.ts'
import type { AccountCall } from '../content/select.ts'
import { savedTextsIn } from '../editing/saved-copies.ts'
import { decide } from '../rules/policy.ts'
import { ignoringViews, loadAccess, requireApplied } from '../store/access.ts'
import { conversationsIn } from '../store/collections.ts'
import { awaitsCheck } from '../store/restore-hold.ts'
import type { OutsideServices } from './services.ts'

/** The facts that decide whether an own share's link opens. */
export interface LinkedShare {
  /** Whether someone with the link may read it now, apart from a view limit. */
  readonly isOpen: boolean
  readonly takesReplies: boolean
  readonly maySave: boolean
  readonly hasViewLimit: boolean
  readonly expires: number | null
  readonly conversations: string[]
  /** Grows with each change of the content. */
  readonly edition: number
  /** Changes when the link is turned off and on again. */
  readonly linkKey: string
  /** Whether its link on the node's own address is closed after a restore. */
  awaitsCheck(): Promise<boolean>
  /** Fails if the share must not get new readers. Errors: `private-conversation`, `not-found` and `saved-copy`. */
  requireShareable(call: AccountCall): Promise<unknown>
  /** Error: `not-found` once revoked. */
  contents(): Promise<SharePackage>
}

export async function linkedShareOf(
  deps: OutsideServices,
  account: Did,
  id: string,
  options?: { forOwner: boolean },
): Promise<LinkedShare | undefined> {
  const access = await loadAccess(deps, account, id, options)
  if (!access) return undefined
  const { policy, snapshot, linkKey, guestReplies, unapplied } = access.share
  return {
    isOpen: policy.link && !unapplied && decide(ignoringViews(access), { hasLink: true }, 'view').allowed,
    takesReplies: guestReplies === true && policy.permissions.comment,
    maySave: policy.permissions.save && policy.maxViews === null,
    hasViewLimit: policy.maxViews !== null,
    expires: policy.expires,
    awaitsCheck: () => awaitsCheck(deps, account, access.share),
    edition: snapshot?.time ?? Infinity,
    linkKey,
    conversations: conversationsIn(access.share) ?? [],
    async requireShareable(call) {
      await requireOpenSources(deps, account, access.share)
      requireSavedAudience(await savedTextsIn(deps, call, snapshot?.source ?? {}), { link: true })
    },
    async contents() {
      if (!snapshot) throw new VivimError('not-found')
      requireApplied(access.share)
      return await deps.openPackage(account, { id, author: account }, snapshot.package)
    },
  }
}
