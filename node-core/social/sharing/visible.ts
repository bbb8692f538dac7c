/** An own share as one person gets it. */
import type { Did } from '../../contract/ids.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import { loadAccess, postOf, viewerOf } from './access.ts'
import type { SharingDeps } from './deps.ts'
import { permissionsOf } from './rules.ts'

/** An own share as `actor` (undefined: anonymous) gets it, if they may view it. */
export async function visiblePost(deps: SharingDeps, account: Did, id: string, actor?: string): Promise<StoredPost | undefined> {
  const access = await loadAccess(deps, account, id)
  if (!access?.share.snapshot) return undefined
  const permissions = permissionsOf(access.facts, await viewerOf(deps, access, actor))
  return permissions.view ? postOf(access, access.share.snapshot, permissions) : undefined
}
