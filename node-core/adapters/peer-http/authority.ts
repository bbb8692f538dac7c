/** Discovers a peer's certificate authority. LAN nodes use their own CA, which is not in the system trust store. */
import { X509Certificate } from 'node:crypto'
import { isIP } from 'node:net'
import { connect, type DetailedPeerCertificate } from 'node:tls'
import { VivimError } from '../../contract/errors.ts'
import type { PeerAuthority } from '../../ports/peer-transport.ts'

/** TLS handshake timeout, in milliseconds. */
const HANDSHAKE_TIMEOUT_MS = 15_000
/** Maximum certificate chain length. */
const MAX_CHAIN_LENGTH = 10

/**
 * TLS options that trust only `authority` (DER). A node's own CA certifies no other node, so any of its names identifies the
 * peer. Asking for "localhost" selects the certificate without IP addresses, which Electron's BoringSSL requires.
 */
export function trustOnly(origin: string, authority: Uint8Array | undefined): { ca?: string; servername?: string } {
  if (!authority) return {}
  const root = new X509Certificate(authority)
  const byAddress = isIP(new URL(origin).hostname.replace(/^\[(.*)\]$/, '$1')) !== 0
  return { ca: root.toString(), ...(byAddress && root.subject.startsWith('CN=VIVIM ') && { servername: 'localhost' }) }
}

/** OpenSSL and Node error codes for an untrusted chain or a host name mismatch. */
const certificateErrorCodes =
  /^(UNABLE_TO_|DEPTH_ZERO_SELF_SIGNED_CERT|SELF_SIGNED_CERT_IN_CHAIN|CERT_|ERR_TLS_CERT_ALTNAME_INVALID|INVALID_CA|HOSTNAME_MISMATCH|PERMITTED_VIOLATION|EXCLUDED_VIOLATION)/

/** Maps a connection failure to a `VivimError`. */
export function connectionError(cause: unknown, signal: AbortSignal): VivimError {
  if (signal.aborted) return new VivimError('cancelled', 'The other node cannot be reached.', { cause })
  const code = cause instanceof Error && 'code' in cause && typeof cause.code === 'string' ? cause.code : ''
  return certificateErrorCodes.test(code)
    ? new VivimError('certificate-unknown', certificateErrorDetail(code), { cause })
    : new VivimError('unavailable', 'The other node cannot be reached.', { cause })
}

function certificateErrorDetail(code: string): string {
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID' || code === 'HOSTNAME_MISMATCH')
    return 'The certificate is not valid for this address.'
  if (code === 'CERT_HAS_EXPIRED') return 'The certificate has expired.'
  if (code === 'CERT_NOT_YET_VALID') return 'The certificate is not valid yet. Check the clocks on both machines.'
  return 'The certificate was issued by an untrusted authority.'
}

/** Implements {@link Peers.authorityAt}. */
export async function authorityAt(origin: string, signal: AbortSignal): Promise<PeerAuthority | undefined> {
  const url = new URL(origin)
  if (url.protocol !== 'https:') return undefined
  const host = url.hostname.replace(/^\[(.*)\]$/, '$1')
  const time = AbortSignal.any([signal, AbortSignal.timeout(HANDSHAKE_TIMEOUT_MS)])
  return await new Promise((resolve, reject) => {
    const failed = (cause: unknown): void => {
      socket.destroy()
      reject(cause instanceof VivimError ? cause : connectionError(cause, signal))
    }
    // Verification is off because no data is sent. The certificate is only shown to the user for approval.
    const options = { host, port: Number(url.port || 443), rejectUnauthorized: false, signal: time }
    const socket = connect({ ...options, ...(isIP(host) ? {} : { servername: host }) })
    socket.on('error', failed)
    socket.once('secureConnect', () => {
      if (socket.authorized) {
        socket.destroy()
        return resolve(undefined)
      }
      const root = rootOf(socket.getPeerCertificate(true))
      const why = socket.authorizationError
      if (!root)
        return failed(
          new VivimError(
            'certificate-unknown',
            'The node did not send its root certificate. Install it on this machine and try again.',
            { cause: why },
          ),
        )
      socket.destroy()
      resolve({ certificate: new Uint8Array(root.raw), fingerprint: root.fingerprint256 })
    })
  })
}

/** The chain's self-signed root, if present. */
function rootOf(shown: DetailedPeerCertificate): X509Certificate | undefined {
  let at: DetailedPeerCertificate | undefined = shown
  for (let n = 0; n < MAX_CHAIN_LENGTH && at?.raw; n++) {
    const certificate = new X509Certificate(at.raw)
    if (certificate.checkIssued(certificate) && certificate.verify(certificate.publicKey)) return certificate
    at = at.issuerCertificate
  }
  return undefined
}
