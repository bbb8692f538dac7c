/**
 * Establishes that an activity comes from its actor. Keys are read from the actor's own document, so a `keyId` is compared
 * but never fetched. Linked Data signatures count for nothing.
 */
import type { KeyObject } from 'node:crypto'
import { isVivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { didOf } from '../../../crypto/ed25519.ts'
import { verifyProof } from '../../delivery/index.ts'
import type { BridgeDeps } from '../deps.ts'
import { RECHECK_MS, type RemoteActor } from '../remote/actors.ts'
import { badSignature, readSignature, type Signature, type SignedRequest } from '../remote/signatures.ts'
import { type Document, documentsOf, idOf, sameOrigin, timeOf, webUrl } from '../vocabulary.ts'

/** Shorter than the time for which activity ids are remembered, so that a forwarded activity cannot be replayed. */
const MAX_PROOF_AGE_MS = 24 * 3_600_000

/** Accepts the actor's HTTP signature or, on a forwarded activity, its FEP-8b32 proof. Error: `signature-invalid`. */
export async function authenticate(
  deps: BridgeDeps,
  account: Did,
  id: string,
  request: SignedRequest,
  activity: Document,
): Promise<RemoteActor> {
  const now = deps.context.clock.now()
  const proof = documentsOf(activity['proof']).find(({ verificationMethod, created }) => {
    const method = idOf(verificationMethod)
    return method && sameOrigin(method, id) && now - (timeOf(created, now) ?? 0) < MAX_PROOF_AGE_MS
  })
  let signature: Signature | undefined
  try {
    signature = await readSignature(request, now)
    const { keyId } = signature
    if (!keyId.startsWith('acct:') && !(webUrl(keyId) && sameOrigin(keyId, id))) throw badSignature('The key is not the actor’s.')
  } catch (error) {
    if (!proof) throw error
  }

  // A Linked Data signature is added after the proof, which therefore does not cover it.
  const { signature: _ignored, ...secured } = activity
  // The second round picks up a rotated key.
  for (const maxAge of [undefined, RECHECK_MS]) {
    const actor = await deps.actors.get(account, id, maxAge).catch((error: unknown) => {
      throw isVivimError(error) && error.code !== 'too-many-requests'
        ? badSignature('The actor could not be fetched.', error)
        : error
    })
    const key = signature && keyOf(actor, signature.keyId)
    if (key && signature?.madeBy(key)) return actor
    const proofKey = actor.keys.get(idOf(proof?.['verificationMethod']) ?? '')
    if (proofKey?.asymmetricKeyType === 'ed25519' && verifyProof({ ...secured, proof }, didOf(proofKey))) return actor
  }
  throw badSignature('No key of the actor made this signature.')
}

/** Older servers name the account rather than its key. */
function keyOf({ id, keys, profile }: RemoteActor, keyId: string): KeyObject | undefined {
  return (
    keys.get(keyId) ??
    (keyId === id || keyId === `acct:${profile.handle}@${new URL(id).host}` ? keys.values().next().value : undefined)
  )
}
