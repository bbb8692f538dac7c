/**
 * Establishes that an activity comes from its actor. Keys are read from the actor's own document, so a `keyId` is compared
 * but never fetched. Linked Data signatures count for nothing.
 */

import type { KeyObject } from 'node:crypto'
import { DAY } from '../../../contract/durations.ts'
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { didOf } from '../../../crypto/ed25519.ts'
import { verifyProof } from '../../../network/delivery/index.ts'
import type { BridgeDeps } from '../deps.ts'
import { RECHECK_MS, type RemoteActor } from '../remote/actors.ts'
import { isOutage } from '../remote/client.ts'
import { badSignature, readSignature, type Signature, type SignedRequest } from '../remote/signatures.ts'
import { type Document, documentsOf, idOf, sameOrigin, sameUrl, timeOf, webUrl } from '../vocabulary.ts'

/** Shorter than the time for which activity ids are remembered, so that a forwarded activity cannot be replayed. */
const MAX_PROOF_AGE_MS = DAY

export interface Signer {
  readonly actor: RemoteActor
  /** When the activity was signed, by the sender's clock. */
  readonly signed: number
}

/** Accepts the actor's HTTP signature or, on a forwarded activity, its FEP-8b32 proof. Errors: `signature-invalid`, `sender-unavailable`. */
export async function authenticate(
  deps: BridgeDeps,
  account: Did,
  id: string,
  request: SignedRequest,
  activity: Document,
): Promise<Signer> {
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
      if (!isVivimError(error) || error.code === 'too-many-requests') throw error
      // Senders take a 401 as final, and try again after a 503.
      if (isOutage(error)) throw new VivimError('sender-unavailable', undefined, { cause: error })
      throw badSignature('The actor could not be fetched.', error)
    })
    const key = signature && keyOf(actor, signature.keyId)
    if (key && signature?.madeBy(key)) return { actor, signed: signature.time }
    const proofKey = actor.keys.get(idOf(proof?.['verificationMethod']) ?? '')
    if (proofKey?.asymmetricKeyType === 'ed25519' && verifyProof({ ...secured, proof }, didOf(proofKey)))
      return { actor, signed: timeOf(proof?.['created'], now) ?? 0 }
  }
  throw badSignature('No key of the actor made this signature.')
}

/** The actor that a request claims as its signer. Nothing is verified yet. */
export async function signerOf(deps: BridgeDeps, request: SignedRequest): Promise<string | undefined> {
  const signature = await readSignature(request, deps.context.clock.now()).catch(() => undefined)
  const owner = webUrl(signature?.keyId)?.replace(/#.*|\/(?:main-key|publickey)$/, '')
  return owner && deps.delivery.allowsHost(new URL(owner).host) ? owner : undefined
}

/** Older servers name the account rather than its key. */
function keyOf({ id, keys, profile }: RemoteActor, keyId: string): KeyObject | undefined {
  return (
    [...keys].find(([name]) => sameUrl(keyId, name))?.[1] ??
    (keyId === id || keyId === `acct:${profile.handle}@${new URL(id).host}` ? keys.values().next().value : undefined)
  )
}
