/** The mail adapter. Each library takes several megabytes of memory, so it loads at its first use. */
import { setTimeout } from 'node:timers/promises'
import type { MailNetwork } from '../../ports/mail.ts'
import { createConnect, type TlsDeps } from './tls.ts'

let openPgp: typeof import('./openpgp.ts') | undefined

/** Loading blocks the thread, so Node's web streams, which the library needs, load in an earlier turn of the event loop. */
async function loadOpenPgp(): Promise<typeof import('./openpgp.ts')> {
  if (openPgp) return openPgp
  await import('node:stream/web')
  await setTimeout()
  openPgp = await import('./openpgp.ts')
  return openPgp
}

interface MailDeps extends TlsDeps {
  /** The address guard for traffic that never uses a forward proxy. Defaults to `route`. */
  directRoute?: TlsDeps['route']
}

export function createMailNetwork(deps: MailDeps): MailNetwork {
  const connect = createConnect(deps)
  const { directRoute = deps.route } = deps
  // Only a host that was dialled as a relay has a cause.
  const isRelay = (host: string): boolean => connect.causeOf(host) !== undefined
  return {
    openInbox: async (...call) => (await import('./imap.ts')).openInbox(connect, ...call),
    openSubmission: async (...call) => (await import('./smtp.ts')).openSubmission(connect, ...call),
    encrypt: async (...call) => (await loadOpenPgp()).encrypt(...call),
    decrypt: async (...call) => (await loadOpenPgp()).decrypt(...call),
    causeOf: connect.causeOf,
    allowsDirect: (host) =>
      directRoute(host).then(
        ({ proxied, isBlind }) => !proxied && (!isBlind || isRelay(host)),
        () => false,
      ),
  }
}
