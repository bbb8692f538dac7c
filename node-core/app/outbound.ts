/** Chooses the HTTP client and the DNS resolver for traffic to other people's servers. */
import { systemResolver, txtLookup } from '../adapters/web/dns.ts'
import { createGuardedWeb, type GuardedDeps } from '../adapters/web/guarded.ts'
import type { Config } from '../config.ts'
import type { DeliveryDeps } from '../network/delivery/delivery.ts'
import type { TxtLookup } from '../ports/web.ts'

export type OutboundAdapters = Partial<Pick<GuardedDeps, 'names' | 'dial' | 'authorities'> & { txt: TxtLookup }>

export const createOutbound = (
  config: Config,
  localUrl: () => string | null,
  { txt = txtLookup(), ...web }: OutboundAdapters = {},
): DeliveryDeps => ({
  txt,
  localUrl,
  createClient: (permit) =>
    createGuardedWeb({
      names: systemResolver,
      loopback: config.allowLoopbackPeers,
      userAgent: `VIVIM/${config.version}`,
      permit,
      ...web,
    }),
})
