/// <reference path="./bbs-signatures.d.ts" />
/**
 * Membership credentials: BBS signatures (an IRTF draft) over a holder's name. A proof shows that its maker holds a
 * credential for a scope. It reveals neither the name nor the signature, so even the issuer cannot link it to a holder.
 * Each operation blocks the thread for tens of milliseconds.
 */

export interface IssuerKey {
  readonly secretKey: Uint8Array
  readonly publicKey: Uint8Array
}
export interface Credential {
  readonly publicKey: Uint8Array
  readonly signature: Uint8Array
}

/** Three points and five scalars. A longer proof would claim more hidden messages, and cost more to check. */
const PROOF_BYTES = 3 * 48 + 5 * 32
const ciphersuite = 'BLS12-381-SHA-256'
const library = () => import('@digitalbazaar/bbs-signatures')
const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text)
const signed = (scope: string, holder: string) => ({ ciphersuite, header: utf8(scope), messages: [utf8(holder)] })

export const issuerKeyOf = async (seed: Uint8Array): Promise<IssuerKey> =>
  (await library()).generateKeyPair({ ciphersuite, seed })

export const issueCredential = async (key: IssuerKey, scope: string, holder: string): Promise<Credential> => ({
  publicKey: key.publicKey,
  signature: await (await library()).sign({ ...key, ...signed(scope, holder) }),
})

export const verifyCredential = async (credential: Credential, scope: string, holder: string): Promise<boolean> =>
  (await library()).verifySignature({ ...credential, ...signed(scope, holder) }).catch(() => false)

/** The proof is valid only together with `subject`. */
export const proveMembership = async (
  credential: Credential,
  scope: string,
  holder: string,
  subject: string,
): Promise<Uint8Array> =>
  (await library()).deriveProof({
    ...credential,
    ...signed(scope, holder),
    presentationHeader: utf8(subject),
    disclosedMessageIndexes: [],
  })

export async function verifyMembership(
  publicKey: Uint8Array,
  scope: string,
  subject: string,
  proof: Uint8Array,
): Promise<boolean> {
  if (proof.length !== PROOF_BYTES) return false
  const claim = { ciphersuite, publicKey, proof, header: utf8(scope), presentationHeader: utf8(subject) }
  return (await library()).verifyProof({ ...claim, disclosedMessages: [], disclosedMessageIndexes: [] }).catch(() => false)
}
