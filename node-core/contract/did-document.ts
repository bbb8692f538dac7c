/** Builds and parses DID documents (W3C DID Core, did:web, did:key). Keys are Ed25519 in Multikey form. */
import { z } from 'zod'
import { type Did, didPattern } from './ids.ts'

export interface DidDocument {
  '@context': string[]
  'id': string
  'alsoKnownAs'?: string[]
  'verificationMethod': { id: string; type: 'Multikey'; controller: string; publicKeyMultibase: string }[]
  'authentication': string[]
  'assertionMethod': string[]
  'service'?: { id: string; type: 'VivimNode'; serviceEndpoint: string }[]
}

const contexts = ['https://www.w3.org/ns/did/v1', 'https://w3id.org/security/multikey/v1']
const multibaseOf = (did: Did): string => did.slice('did:key:'.length)

function documentOf(id: string, key: Did, fragment: string, others: string[]): DidDocument {
  const method = `${id}#${fragment}`
  return {
    '@context': contexts,
    id,
    ...(others.length > 0 ? { alsoKnownAs: others } : {}),
    'verificationMethod': [{ id: method, type: 'Multikey', controller: id, publicKeyMultibase: multibaseOf(key) }],
    'authentication': [method],
    'assertionMethod': [method],
  }
}

/** Derives a did:key's document from the DID itself. */
export const keyDocument = (did: Did): DidDocument => documentOf(did, did, multibaseOf(did), [])

/** The did:web for a host (`example.org`, `example.org:8443`) and path. */
export const didWebOf = (host: string, ...path: string[]): string =>
  ['did:web', encodeURIComponent(host), ...path.map(encodeURIComponent)].join(':')

/**
 * The did:web document for a did:key subject. `key` is its current signing key, if rotated; `url` is the node's public URL,
 * if any.
 */
export function webDocument(
  host: string,
  did: Did,
  { path = [], key = did, url }: { path?: readonly string[]; key?: Did; url?: string | undefined } = {},
): DidDocument {
  const id = didWebOf(host, ...path)
  const document = documentOf(id, key, 'key', [did])
  return url === undefined ? document : { ...document, service: [{ id: `${id}#node`, type: 'VivimNode', serviceEndpoint: url }] }
}

/** The fields read from remote documents. Others are dropped. */
export const didDocument = z.object({
  id: z.string().max(2048),
  alsoKnownAs: z.array(z.string().max(2048)).max(100).default([]),
  verificationMethod: z
    .array(
      z.object({
        id: z.string().max(2048),
        controller: z.string().max(2048),
        publicKeyMultibase: z.string().max(200).optional(),
      }),
    )
    .max(100)
    .default([]),
  assertionMethod: z.array(z.unknown()).max(100).default([]),
  authentication: z.array(z.unknown()).max(100).default([]),
})
export type ReadDocument = z.infer<typeof didDocument>

/** A document's Ed25519 keys for a purpose, as did:key. Keys with another controller are ignored. */
export function keysIn(document: ReadDocument, purpose: 'assertionMethod' | 'authentication'): Did[] {
  const named = new Set(document[purpose].filter((one) => typeof one === 'string'))
  const inFull = (id: string): string => (id.startsWith('#') ? document.id + id : id)
  return document.verificationMethod
    .filter(({ id, controller }) => controller === document.id && (named.has(id) || named.has(inFull(id))))
    .map(({ publicKeyMultibase }) => `did:key:${publicKeyMultibase}`)
    .filter((did): did is Did => didPattern.test(did))
}
