/** An own share as one person gets it. */
import type { Did } from '../../../contract/ids.ts'
import type { StoredPost } from '../../../contract/social/post.ts'
import { isDid } from '../../../network/delivery/index.ts'
import { permissionsOf } from '../rules/policy.ts'
import type { Snapshot } from '../rules/share-record.ts'
import { type Access, circleOf, isHeldFrom, loadAccess, postOf, projectsFor, viewerOf } from './access.ts'
import { editionOf } from './recipients.ts'
import { awaitsConfirmation } from './restore-hold.ts'
import type { AccessServices, StoreServices } from './services.ts'

/**
 * What other nodes get. A returned share goes out as it was published, even while this node lacks its files. Its version stays the same
 * when they arrive, so nothing would replace an excerpt.
 */
export async function outgoingSnapshot(
  deps: Pick<StoreServices, 'incomplete'>,
  { account, share, progress }: Access,
): Promise<Snapshot | undefined> {
  const snapshot = share.unapplied ? undefined : share.snapshot
  if (!snapshot || !progress.returned || progress.edition !== editionOf(share)) return snapshot
  return (await deps.incomplete.get(account, snapshot.package.blob))?.whole ?? snapshot
}

/** An own share as `actor` (undefined: anonymous) gets it, if they may view it. Error: `unavailable` during a restore's hold, unless `skipsHeld`. */
export async function visiblePost(
  deps: AccessServices & Pick<StoreServices, 'incomplete'>,
  account: Did,
  id: string,
  actor?: string,
  { skipsHeld = false } = {},
): Promise<StoredPost | undefined> {
  const access = await loadAccess(deps, account, id)
  if (!access || access.share.unapplied) return undefined
  const snapshot = actor && isDid(actor) ? await outgoingSnapshot(deps, access) : access.share.snapshot
  if (!snapshot) return undefined
  const permissions = permissionsOf(access.facts, await viewerOf(deps, access, actor))
  if (!permissions.view) return undefined
  if (await isHeldFrom(deps, access, actor)) return skipsHeld ? undefined : Promise.reject(awaitsConfirmation())
  return { ...postOf(access, snapshot, permissions), ...projectsFor(access, actor && circleOf(access, actor)) }
}
