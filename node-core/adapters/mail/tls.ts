/** Verified TLS connections to a relay, on the protocol's own port or else on 443. */
import { once } from 'node:events'
import { isIP } from 'node:net'
import { connect, type TLSSocket } from 'node:tls'
import { isVivimError } from '../../contract/errors.ts'
import { failureOf, MailError } from '../../ports/mail.ts'
import { PROXY_DELAY_MS, type Route, withDeadline } from '../web/connections.ts'

export interface TlsDeps {
  /** The address guard. */
  route(host: string): Promise<Route>
  /** Trusted CA certificates as PEM, instead of the usual ones. */
  authorities?: string | undefined
}
export type Connect = (host: string, protocol: keyof typeof PORTS, signal: AbortSignal) => Promise<TLSSocket>

const PORTS = { imap: 993, smtp: 465 } as const
/** A relay chooses the protocol on this port by ALPN. */
const SHARED_PORT = 443
const CONNECT_TIMEOUT_MS = 10_000

export function createConnect({ route, authorities }: TlsDeps): Connect {
  /** The port that worked last, so that a firewall which drops packets costs its timeout only once. */
  const working = new Map<string, number>()

  const open = (host: string, port: number, alpn: string, way: Route, outer: AbortSignal): Promise<TLSSocket> =>
    withDeadline(CONNECT_TIMEOUT_MS + (way.proxied ? PROXY_DELAY_MS : 0), outer, async (signal) => {
      const socket = await way.dial({ host, port, addresses: way.addresses }, signal)
      const secure = connect({
        socket,
        host,
        ca: authorities,
        servername: isIP(host) ? undefined : host,
        rejectUnauthorized: true,
        ...(port === SHARED_PORT && { ALPNProtocols: [alpn] }),
      })
      // The protocol's library adds its own listener only a moment later.
      secure.on('error', () => {})
      try {
        await once(secure, 'secureConnect', { signal })
        return secure
      } catch (cause) {
        secure.destroy()
        if (!secure.authorizationError) throw cause
        const isSelfSigned = isIP(host) && String(secure.authorizationError) === 'DEPTH_ZERO_SELF_SIGNED_CERT'
        throw new MailError(isSelfSigned ? 'self-signed' : 'certificate', cause)
      }
    })

  return async (host, protocol, signal) => {
    const way = await route(host).catch((cause: unknown) => {
      throw new MailError(isVivimError(cause, 'forbidden') ? 'forbidden' : 'unreachable', cause)
    })
    const name = `${protocol} ${host}`
    let failure: MailError | undefined
    for (const port of new Set([working.get(name) ?? PORTS[protocol], PORTS[protocol], SHARED_PORT])) {
      try {
        signal.throwIfAborted()
        const socket = await open(host, port, protocol, way, signal)
        working.set(name, port)
        return socket
      } catch (cause) {
        if (failureOf(cause) === 'self-signed') throw cause
        if (failure?.reason !== 'certificate') failure = cause instanceof MailError ? cause : new MailError('unreachable', cause)
      }
    }
    throw failure
  }
}
