/** Object integrity proofs (FEP-8b32, cryptosuite eddsa-jcs-2022). Linked Data signatures are never accepted. Pure. */
import type { KeyObject } from 'node:crypto'
import { base58 } from '@scure/base'
import canonicalize from 'canonicalize'
import { z } from 'zod'
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { sign, verify } from '../../../crypto/ed25519.ts'
import { isObject } from '../../../util/is-object.ts'
import type { Contact } from '../types.ts'
import { type Card, verifyCard } from './card.ts'
import { fromText, sha256, toText } from './encoding.ts'

/** A device key with the card that chains it to its account. */
export interface Signer {
  readonly card: Contact
  readonly key: KeyObject
}

const suite = { type: 'DataIntegrityProof', cryptosuite: 'eddsa-jcs-2022', proofPurpose: 'assertionMethod' } as const
const proofSchema = z.object({
  type: z.literal(suite.type),
  cryptosuite: z.literal(suite.cryptosuite),
  proofPurpose: z.literal(suite.proofPurpose),
  verificationMethod: z.string(),
  proofValue: z.string().regex(/^z[1-9A-HJ-NP-Za-km-z]{64,88}$/),
})
const MAX_PROOFS = 4

const contextOf = (document: object): object => ('@context' in document ? { '@context': document['@context'] } : {})
const signedBytes = (options: object, document: object): Uint8Array =>
  Buffer.concat([{ ...contextOf(document), ...options }, document].map((part) => sha256(canonicalize(part) ?? '')))

export function addProof<T extends object>(
  document: T,
  { card, key }: Signer,
  now: number,
  verificationMethod = `${card.device}#${card.device.slice('did:key:'.length)}`,
): T & { contactCard: string; proof: object } {
  const secured = { ...document, contactCard: toText(card.bytes) }
  // Verifiers that parse and rewrite the date keep it intact only in whole seconds.
  const options = {
    ...contextOf(document),
    ...suite,
    verificationMethod,
    created: `${new Date(now).toISOString().slice(0, 19)}Z`,
  }
  return { ...secured, proof: { ...options, proofValue: `z${base58.encode(sign(signedBytes(options, secured), key))}` } }
}

/** Whether the document has a valid proof by `key`. The caller checks who owns the key. */
export function verifyProof(document: object, key: Did): boolean {
  if (!('proof' in document)) return false
  const { proof, ...secured } = document
  return [proof]
    .flat()
    .slice(0, MAX_PROOFS)
    .some((one) => {
      if (!isObject(one) || !proofSchema.safeParse(one).success) return false
      const { proofValue, ...options } = one
      try {
        return verify(signedBytes(options, secured), base58.decode(String(proofValue).slice(1)), key)
      } catch {
        // Lone surrogates and infinite numbers have no canonical form.
        return false
      }
    })
}

/** Returns the card of the account that signed the document. Errors: `proof-invalid`, `record-expired`. */
export function verifyDocument(document: object, now: number): Card {
  if (!('contactCard' in document) || typeof document.contactCard !== 'string') throw new VivimError('proof-invalid')
  try {
    const card = verifyCard(fromText(document.contactCard), now)
    if (!verifyProof(document, card.device)) throw new VivimError('proof-invalid')
    return card
  } catch (cause) {
    throw isVivimError(cause, 'record-invalid') ? new VivimError('proof-invalid', cause.detail, { cause }) : cause
  }
}
