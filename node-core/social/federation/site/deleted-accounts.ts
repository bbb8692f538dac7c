/** A deleted account's actor and objects answer 410, which other servers take as proof of the deletion. */
import { isVivimError } from '../../../contract/errors.ts'
import { isDid } from '../../../network/delivery/index.ts'
import { wasDeleted } from '../account-deletion.ts'
import type { BridgeDeps } from '../deps.ts'
import type { Endpoint, Site } from './routes.ts'

export function withDeletedAccounts({ context, delivery }: BridgeDeps, site: Site): Site {
  const wrap =
    (endpoint: Endpoint): Endpoint =>
    (request) =>
      endpoint(request).catch(async (error: unknown) => {
        const { did } = request.params
        const isGone = did && isVivimError(error, 'not-found') && (await wasDeleted(context, did))
        // The same recovery phrase may have signed up again.
        if (!isGone || (isDid(did) && (await delivery.isHome(did)))) throw error
        return { status: 410, headers: {} }
      })
  return Object.fromEntries(Object.entries(site).map(([name, endpoint]) => [name, wrap(endpoint)])) as Site
}
