/** Whether a node's public address leads to it, asked as anybody would: by its DID document, over the public internet. */
import { isIP } from 'node:net'
import { didWebOf } from '../../contract/did-document.ts'
import { isVivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Web } from '../../ports/web.ts'
import { resolveDid } from './resolve.ts'

/**
 * `unknown` where the address is of a home network, which is not asked; `other` where somebody else answers. Errors: none; what
 * does not answer as a node does is `silent`.
 */
export async function leadsHere(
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
    // a name of a home network: its address is not on the public internet
    return isVivimError(error, 'forbidden') ? 'unknown' : 'silent'
  }
}
