/** The API methods of delivery. */

import type { ContextWith, Feature } from '../../base/feature.ts'
import type { delivery as methods } from '../../contract/api/social/delivery.ts'
import { type DiagnoseDeps, diagnose } from './diagnose.ts'
import type { Domains } from './domains.ts'
import type { Identities } from './identities.ts'
import type { Maintenance } from './maintenance.ts'
import type { Outbox } from './outbound/outbox.ts'
import { queueStatus } from './outbound/status.ts'
import type { PeerClocks } from './peer-clocks.ts'
import type { createRevocationNotices } from './revocation-notices.ts'
import type { Bridge } from './types.ts'

interface HandlerDeps extends DiagnoseDeps {
  bridges: readonly Bridge[]
  clocks: PeerClocks
  domains: Domains
  identities: Identities
  maintenance: Maintenance
  notices: ReturnType<typeof createRevocationNotices>
  outbox: Outbox
}

export function deliveryHandlers(
  context: ContextWith<'accountOf' | 'clock' | 'config' | 'reader' | 'records'>,
  { bridges, clocks, domains, identities, maintenance, notices, outbox, ...network }: HandlerDeps,
): Feature<typeof methods>['handlers'] {
  return {
    ...domains.handlers,
    'delivery.diagnose': ({ host }, { signal }) => diagnose(context, network, host, signal),
    'delivery.status': async (_input, { account }) => ({
      home: await identities.describeHome(account),
      enabled: network.enabled(),
      publicUrl: network.publicUrl() ?? null,
      clock: clocks.problem(),
      ...((await notices.hasRevocationNotice(account)) && { revoked: true as const }),
      ...(await queueStatus(context, outbox.queue, account)),
    }),
    async 'delivery.retry'(_input, { account }) {
      await outbox.queue.retry(account, true, 0)
      for (const bridge of bridges) await bridge.retry?.(account)
      return {}
    },
    async 'delivery.set-home'(_input, { account }) {
      await maintenance.becomeHome(account)
      return identities.describeHome(account)
    },
  }
}
