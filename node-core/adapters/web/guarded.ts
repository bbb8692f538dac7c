/**
 * SSRF-safe HTTP client for untrusted URLs.
 * Invariants: HTTPS to public addresses only. Every resolved address is checked and the connection is pinned to one, which
 * prevents DNS rebinding. Redirects are rechecked, limited and cannot loop. Responses have size and time limits.
 */
import { lookup } from 'node:dns/promises'
import { request } from 'node:https'
import { isIP } from 'node:net'
import { VivimError } from '../../contract/errors.ts'
import type { DnsResolver, Web, WebResponse } from '../../ports/web.ts'
import { isPublicAddress } from './addresses.ts'

export interface GuardedDeps {
  names: DnsResolver
  /** Address policy. Defaults to public addresses; tests override it for local servers. */
  allows?: (address: string) => boolean
  /** Trusted CA certificates, as PEM. */
  authorities?: string
  /** Total timeout in milliseconds, including redirects. */
  time?: number
}
const REDIRECTS = 5
const TIMEOUT_MS = 10_000
const redirectStatuses = new Set([301, 302, 303, 307, 308])

/** The system DNS resolver. */
export const systemResolver: DnsResolver = {
  addressesOf: async (host) => (await lookup(host, { all: true })).map(({ address }) => address),
}

export function createGuardedWeb({ names, allows = isPublicAddress, authorities, time = TIMEOUT_MS }: GuardedDeps): Web {
  /** Picks the address to connect to. Rejects the host if any of its addresses is disallowed. */
  async function addressOf(url: URL): Promise<string> {
    const host = url.hostname.replace(/^\[(.*)\]$/, '$1')
    const addresses = isIP(host)
      ? [host]
      : await names.addressesOf(host).catch((cause: unknown) => {
          throw new VivimError('unavailable', 'The host name could not be resolved.', { cause })
        })
    const [first] = addresses
    if (first === undefined) throw new VivimError('unavailable', 'The host name could not be resolved.')
    if (!addresses.every(allows)) throw new VivimError('forbidden', 'That address is not on the public internet.')
    return first
  }

  function once(url: URL, address: string, accept: string, limit: number, signal: AbortSignal) {
    return new Promise<{ body: Uint8Array } | { location: string }>((resolve, reject) => {
      const fail = (cause: unknown) =>
        reject(cause instanceof VivimError ? cause : new VivimError('unavailable', 'The host is not responding.', { cause }))
      const asking = request(
        url,
        {
          agent: false,
          signal,
          headers: { accept },
          lookup: (_host, options, found) => {
            const family = isIP(address)
            if (options.all) found(null, [{ address, family }])
            else found(null, address, family)
          },
          ...(authorities === undefined ? {} : { ca: authorities }),
        },
        (answer) => {
          const { statusCode = 0, headers } = answer
          answer.on('error', fail)
          const refuse = (error: VivimError) => {
            answer.destroy()
            fail(error)
          }
          if (redirectStatuses.has(statusCode)) {
            answer.destroy()
            if (headers.location === undefined) fail(new VivimError('not-found'))
            else resolve({ location: headers.location })
            return
          }
          if (statusCode !== 200) return refuse(new VivimError('not-found', `The server returned HTTP ${statusCode}.`))
          const pieces: Uint8Array[] = []
          let size = 0
          answer.on('data', (piece: Uint8Array) => {
            size += piece.length
            if (size > limit) refuse(new VivimError('too-large', 'The response is too large.'))
            else pieces.push(piece)
          })
          answer.on('end', () => resolve({ body: Buffer.concat(pieces) }))
        },
      )
      asking.on('error', fail)
      asking.end()
    })
  }

  return {
    async get(text, { accept, limit, signal }): Promise<WebResponse> {
      const whole = AbortSignal.any([signal, AbortSignal.timeout(time)])
      const seen = new Set<string>()
      for (let url = parseHttpsUrl(text); seen.size <= REDIRECTS; ) {
        if (seen.has(url.href)) break
        seen.add(url.href)
        const answer = await once(url, await addressOf(url), accept, limit, whole)
        if ('body' in answer) return { url: url.href, body: answer.body }
        url = parseHttpsUrl(answer.location, url)
      }
      throw new VivimError('unavailable', 'Too many redirects.')
    },
  }
}

/** Parses an HTTPS URL that has no credentials. Error: `bad-request`. */
function parseHttpsUrl(text: string, base?: URL): URL {
  const url = URL.parse(text, base?.href)
  if (url?.protocol !== 'https:' || url.username !== '' || url.password !== '')
    throw new VivimError('bad-request', 'Only HTTPS URLs without credentials are supported.')
  url.hash = ''
  return url
}
