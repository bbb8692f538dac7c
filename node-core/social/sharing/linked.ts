/** An own share as the feature `links` sees it. */

import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { requireSavedAudience } from '../../contract/social/saved-copy.ts'
import { ignoringViews, loadAccess, requireApplied } from './access.ts'
import type { SharingDeps } from './deps.ts'
import type { OpenPackage } from './packages.ts'
import { requireOpenSources } from './prepare.ts'
import { awaitsCheck } from './restored-links.ts'
import { decide } from './rules.ts'
import { savedTextsIn } from './saved-copies.ts'
import type { LinkedShare } from './types.ts'

export async function linkedShareOf(
  deps: SharingDeps,
  open: OpenPackage,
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
    async requireShareable(call) {
      await requireOpenSources(deps, account, access.share)
      requireSavedAudience(await savedTextsIn(deps, call, snapshot?.source ?? {}), { link: true })
    },
    async contents() {
      if (!snapshot) throw new VivimError('not-found')
      requireApplied(access.share)
      return await open(account, { id, author: account }, snapshot.package)
    },
  }
}
