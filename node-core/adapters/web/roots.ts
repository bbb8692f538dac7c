/**
 * The root certificates for outgoing TLS. Reading the system's store blocks the thread, so a connection first tries Node's
 * default roots, and the system's only after a certificate from an unknown issuer.
 */
import { createSecureContext, getCACertificates, rootCertificates, type SecureContext, type TLSSocket } from 'node:tls'

/** `bundled`: the public authorities that ship with Node. `default` adds NODE_EXTRA_CA_CERTS, and `system` the system's store. */
export type RootSet = 'bundled' | 'default' | 'system'
export type Roots = (set: RootSet) => SecureContext

export interface RootSources {
  /** Trusted CA certificates as PEM, instead of the bundled and the default ones. */
  authorities?: string | undefined
  /** Replaces the system's store. */
  systemRoots?: (() => readonly string[]) | undefined
}

export function createRoots({ authorities, systemRoots = () => getCACertificates('system') }: RootSources): Roots {
  const lists = {
    bundled: () => authorities ?? [...rootCertificates],
    default: () => authorities,
    system: () => [...new Set([...(authorities ? [authorities] : getCACertificates('default')), ...systemRoots()])],
  }
  const contexts: Partial<Record<RootSet, SecureContext>> = {}
  return (set) => {
    contexts[set] ??= createSecureContext({ ca: lists[set]() })
    return contexts[set]
  }
}

const UNKNOWN_ISSUER = new Set([
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
])
const MAX_ISSUER_LENGTH = 80
const issuers = new WeakMap<object, string>()

/** Call it before the handshake. A socket that refuses a certificate is destroyed, and can then no longer be asked for it. */
export function noteIssuer(socket: TLSSocket): void {
  socket.prependOnceListener('secure', () => {
    const { CN, O } = socket.getPeerCertificate()?.issuer ?? {}
    // The server chose this text, and it is printed in terminals.
    const name = String(CN ?? O ?? '?').replace(/[\p{C}\u2028\u2029]/gu, '')
    issuers.set(socket, name.slice(0, MAX_ISSUER_LENGTH).toWellFormed())
  })
}

export const issuerOf = (socket: object): string => issuers.get(socket) ?? '?'

/** Whether the handshake failed because no trusted root leads to the certificate. */
export const hasUnknownIssuer = (socket: object): boolean =>
  'authorizationError' in socket && UNKNOWN_ISSUER.has(String(socket.authorizationError))
