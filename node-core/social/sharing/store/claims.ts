/** Signs what an author says about a post, and notes such claims for reconciliation. */

import { hash } from 'node:crypto'
import { decode } from '@ipld/dag-cbor'
import type { z } from 'zod'
import { encodable } from '../../../base/records/index.ts'
import { DAY } from '../../../contract/durations.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { scopedId } from '../../../crypto/scoped-id.ts'
import { encode } from '../../../log/encoding/dag-cbor.ts'
import { compiled } from '../../../util/compiled.ts'
import { circleScope } from '../../circles/index.ts'
import { type Item, pairScope } from '../../reconcile/index.ts'
import { type Claim, type PostProof, postIdOf, postStatement, wirePost } from '../rules/messages.ts'
import { signedPost } from '../rules/signed-fields.ts'
import type { StoreServices } from './services.ts'

/** Public posts are reconciled for this many days. */
export const PUBLIC_DAYS = 30
export const dayOf = (time: number): number => Math.floor(time / DAY)

export const toBytes = (value: unknown): Uint8Array => encode(encodable(value))
/** Error: `package-invalid`. */
export function fromBytes<T>(schema: z.ZodType<T>, bytes: Uint8Array): T {
  try {
    return schema.parse(decode(bytes))
  } catch (cause) {
    throw new VivimError('package-invalid', undefined, { cause })
  }
}

/** Covers what is the same for all recipients of an edition. */
export const digestOf = (post: z.output<typeof wirePost>): string =>
  scopedId('post-digest', hash('sha256', toBytes(signedPost(compiled(wirePost).parse(post)))))

export const itemId = (post: string): string => `post ${post}`
/** The ledger's scope for a claim by `author`. `recipient` matters only for a direct one. */
export const scopeOf = ({ scope }: Pick<Claim, 'scope'>, author: string, recipient: string): string =>
  scope === 'public' ? `public ${author}` : scope === 'direct' ? pairScope('direct', author, recipient) : circleScope(scope)

export function itemOf(author: string, recipient: string, proof: PostProof): Item {
  const { key, version, state, scope, epoch } = proof.claim
  return {
    scope: scopeOf(proof.claim, author, recipient),
    id: itemId(postIdOf(author, key)),
    version,
    removed: state !== 'live',
    epoch,
    proof: toBytes(proof),
    expires: scope === 'public' ? (Math.min(epoch, 1e6) + PUBLIC_DAYS + 2) * DAY : undefined,
  }
}
export const noteProof = (
  { reconcile }: Pick<StoreServices, 'reconcile'>,
  account: Did,
  author: string,
  recipient: string,
  proof: PostProof,
): void => reconcile.note(account, itemOf(author, recipient, proof))

/** Signs each distinct claim once. */
export function createSigner({ delivery }: Pick<StoreServices, 'delivery'>, account: Did): (claim: Claim) => Promise<PostProof> {
  const proofs = new Map<string, PostProof>()
  return async (claim) => {
    const name = `${claim.scope} ${claim.state} ${claim.to}`
    const proof = proofs.get(name) ?? { claim, signed: await delivery.sign(account, postStatement, claim) }
    proofs.set(name, proof)
    return proof
  }
}
