/** Verified TLS connections to a relay, on the protocol's own port or else on 443. */
import { once } from 'node:events'
import { isIP } from 'node:net'
import { connect, type TLSSocket } from 'node:tls'
import { isVivimError } from '../../contract/errors.ts'
import { isFailure, type NetworkCause } from '../../contract/network-cause.ts'
import { failureOf, MailError } from '../../ports/mail.ts'
import { PROXY_DELAY_MS, type Route, withDeadline } from '../web/connections.ts'
import { NetworkError } from '../web/network-error.ts'
import { createRoots, hasUnknownIssuer, issuerOf, noteIssuer, type RootSet, type RootSources } from '../web/roots.ts'

export interface TlsDeps extends RootSources {
  /** The address guard. */
  route(host: string, port?: number): Promise<Route>
}
export type Connect = (host: string, protocol: keyof typeof PORTS, signal: AbortSignal) => Promise<TLSSocket>

const PORTS = { imap: 993, smtp: 465 } as const
/** A relay chooses the protocol on this port by ALPN. */
const SHARED_PORT = 443
const CONNECT_TIMEOUT_MS = 10_000

const causeIn = (error: unknown): NetworkCause | undefined =>
  error instanceof NetworkError ? error.reason : error instanceof MailError ? causeIn(error.cause) : undefined

export function createConnect(deps: TlsDeps): Connect & { causeOf(host: string): NetworkCause | undefined } {
  const roots = createRoots(deps)
  /** The port that worked last, so that a firewall which drops packets costs its timeout only once. */
  const working = new Map<string, number>()
  /** What the network did to the last connection of each protocol and host. */
  const causes = new Map<string, NetworkCause | undefined>()

  const open = (host: string, port: number, alpn: string, way: Route, set: RootSet, outer: AbortSignal): Promise<TLSSocket> =>
    withDeadline(CONNECT_TIMEOUT_MS + (way.proxied ? PROXY_DELAY_MS : 0), outer, async (signal) => {
      const socket = await way.dial({ host, port, addresses: way.addresses }, signal)
      const secure = connect({
        socket,
        host,
        secureContext: roots(set),
        servername: isIP(host) ? undefined : host,
        rejectUnauthorized: true,
        ...(port === SHARED_PORT && { ALPNProtocols: [alpn] }),
      })
      noteIssuer(secure)
      // The protocol's library adds its own listener only a moment later.
      secure.on('error', () => {})
      try {
        await once(secure, 'secureConnect', { signal })
        return secure
      } catch (cause) {
        secure.destroy()
        if (!secure.authorizationError) throw cause
        if (isIP(host) && String(secure.authorizationError) === 'DEPTH_ZERO_SELF_SIGNED_CERT')
          throw new MailError('self-signed', cause)
        const issuer = hasUnknownIssuer(secure) && new NetworkError({ kind: 'unknown-issuer', name: issuerOf(secure) }, cause)
        throw new MailError('certificate', issuer || cause)
      }
    })

  async function openWithAnyRoots(host: string, port: number, alpn: string, way: Route, signal: AbortSignal) {
    try {
      const socket = await open(host, port, alpn, way, way.roots === 'bundled' ? 'bundled' : 'default', signal)
      return { socket, cause: way.cause }
    } catch (error) {
      if (way.roots !== 'system' || causeIn(error)?.kind !== 'unknown-issuer') throw error
      const socket = await open(host, port, alpn, way, 'system', signal)
      return { socket, cause: { kind: 'inspected', name: issuerOf(socket) } as const }
    }
  }

  const connectTo: Connect = async (host, protocol, signal) => {
    const name = `${protocol} ${host}`
    let failure: MailError | undefined
    for (const port of new Set([working.get(name) ?? PORTS[protocol], PORTS[protocol], SHARED_PORT])) {
      const way = await deps.route(host, port).catch((cause: unknown) => {
        causes.set(name, causeIn(cause))
        throw new MailError(isVivimError(cause, 'forbidden') ? 'forbidden' : 'unreachable', cause)
      })
      try {
        signal.throwIfAborted()
        const { socket, cause } = await openWithAnyRoots(host, port, protocol, way, signal)
        working.set(name, port)
        causes.set(name, cause)
        return socket
      } catch (cause) {
        if (failure?.reason === 'certificate') continue
        failure = cause instanceof MailError ? cause : new MailError('unreachable', cause)
        causes.set(name, causeIn(failure) ?? way.cause)
        if (failureOf(cause) === 'self-signed') break
      }
    }
    throw failure
  }

  function causeOf(host: string): NetworkCause | undefined {
    const [collecting, sending] = [causes.get(`imap ${host}`), causes.get(`smtp ${host}`)]
    return isFailure(sending) && !isFailure(collecting) ? sending : collecting
  }
  return Object.assign(connectTo, { causeOf })
}
