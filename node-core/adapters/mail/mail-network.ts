/** The mail adapter. Each library takes several megabytes of memory, so it loads at its first use. */
import type { MailNetwork } from '../../ports/mail.ts'
import { createConnect, type TlsDeps } from './tls.ts'

export function createMailNetwork(deps: TlsDeps): MailNetwork {
  const connect = createConnect(deps)
  return {
    openInbox: async (...call) => (await import('./imap.ts')).openInbox(connect, ...call),
    openSubmission: async (...call) => (await import('./smtp.ts')).openSubmission(connect, ...call),
    encrypt: async (...call) => (await import('./openpgp.ts')).encrypt(...call),
    decrypt: async (...call) => (await import('./openpgp.ts')).decrypt(...call),
    allowsDirect: (host) =>
      deps.route(host).then(
        ({ proxied }) => !proxied,
        () => false,
      ),
  }
}
