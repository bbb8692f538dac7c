/** Checks that a public URL reaches this node by fetching its DID document over the internet. */
import { isIP } from 'node:net'
import { didWebOf } from '../../contract/did-document.ts'
import { isVivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Web } from '../../ports/web.ts'
import { resolveDid } from './resolve.ts'

/**
 * Returns `unknown` for private addresses, which are not contacted, `other` if a different node responds, and `silent`
 * without a valid response.
 */
export async function probePublicUrl(
  web: Web,
  url: string,
  instance: Did,
  signal: AbortSignal,
): Promise<'here' | 'other' | 'silent' | 'unknown'> {
  const { protocol, hostname, host } = new URL(url)
  if (protocol !== 'https:' || isIP(hostname.replace(/^\[(.*)\]$/, '$1')) || hostname.endsWith('.local')) return 'unknown'
  try {
    const { alsoKnownAs } = await resolveDid(web, didWebOf(host), signal)
    return alsoKnownAs.includes(instance) ? 'here' : 'other'
  } catch (error) {
    // The name resolves to a private address.
    return isVivimError(error, 'forbidden') ? 'unknown' : 'silent'
  }
}
