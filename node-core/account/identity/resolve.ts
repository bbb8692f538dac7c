/** Resolves did:key locally and did:web over HTTPS. */

import { attempt } from '../../contract/attempt.ts'
import { didDocument, keyDocument, type ReadDocument } from '../../contract/did-document.ts'
import { VivimError } from '../../contract/errors.ts'
import { type Did, didPattern } from '../../contract/ids.ts'
import { publicKeyOf } from '../../crypto/ed25519.ts'
import type { Web } from '../../ports/web.ts'

const LIMIT = 64 * 1024
const host = /^[A-Za-z0-9](?:[A-Za-z0-9.-]{0,251}[A-Za-z0-9])?(?::[0-9]{1,5})?$/

/** The document URL for a did:web, or undefined if the DID is invalid. */
export function addressOfDidWeb(did: string): string | undefined {
  const [scheme, method, first, ...path] = did.split(':')
  if (scheme !== 'did' || method !== 'web' || !first || did.length > 2048) return undefined
  const parts = [first, ...path].map((part) => attempt(() => decodeURIComponent(part)))
  const [name, ...folders] = parts
  if (!name || !host.test(name) || folders.some((one) => !one || /^\.\.?$/.test(one))) return undefined
  const behind = folders.length === 0 ? '/.well-known' : folders.map((one) => `/${encodeURIComponent(one ?? '')}`).join('')
  return URL.parse(`https://${name}${behind}/did.json`)?.href
}

/**
 * Resolves a DID document. Errors: `bad-request` (not a valid did:key or did:web), `not-found` (no matching document),
 * network errors.
 */
export async function resolveDid(web: Web, did: string, signal: AbortSignal): Promise<ReadDocument> {
  if (didPattern.test(did)) {
    // Throws if the key is invalid or weak.
    publicKeyOf(did as Did)
    return didDocument.parse(keyDocument(did as Did))
  }
  const address = addressOfDidWeb(did)
  if (!address) throw new VivimError('bad-request', 'Expected an Ed25519 did:key or a did:web.')
  const { body } = await web.get(address, { accept: 'application/did+json, application/json', limit: LIMIT, signal })
  const read = didDocument.safeParse(attempt(() => JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(body))))
  // Reject a document that describes a different DID.
  if (!read.success || read.data.id !== did)
    throw new VivimError('not-found', 'The DID’s URL did not return a matching DID document.')
  return read.data
}
