import type { FindOutdatedShares } from '../../../contract/api/library/imports.ts'
import type { Did } from '../../../contract/ids.ts'
import type { FindSession } from '../../../library/sessions/index.ts'
import type { Tunnel } from '../../../network/tunnel/index.ts'
import type { ProjectLinks } from '../../projects/index.ts'
import type { Unchanged } from '../content/last-compared.ts'
import type { ContentServices } from '../content/services.ts'
import type { SendingServices } from '../sending/services.ts'

/**
 * Applies another computer's restrictions to a share. After a failure, the share stays held and is listed as a problem. Without
 * `id`, retries the shares that waited for a file.
 */
export type ApplyRestrictions = (account: Did, id?: string) => Promise<void>

/** The services that carry out the user's changes to shares. */
export interface EditingServices extends ContentServices, SendingServices {
  applyRestrictions: ApplyRestrictions
  unchanged: Unchanged
  findSession: FindSession
  projectLinks: ProjectLinks
  tunnel: Pick<Tunnel, 'links'>
  onImportReport(find: FindOutdatedShares): void
}
