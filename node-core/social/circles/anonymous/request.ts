/**
 * The request that carries an anonymous post. Every member of an epoch produces the same fields, apart from the text and
 * random values. The box under the epoch key keeps outsiders from making the owner verify proofs.
 */
import { decode, encode } from '@ipld/dag-cbor'
import { z } from 'zod'
import { did } from '../../../contract/api/fields.ts'
import { anonymousText } from '../../../contract/api/social/anonymous-posts.ts'
import { VivimError } from '../../../contract/errors.ts'
import { circleId } from '../../../contract/social/policy.ts'
import { openBox, sealBox } from '../../../contract/social/share-package.ts'
import { scopedId } from '../../../crypto/scoped-id.ts'
import { can, type Member, type StoredCircle } from '../rules.ts'
import { bytesUpTo } from './store.ts'

/** With fewer, the owner or the other member could name the author. */
export const MIN_POSSIBLE_AUTHORS = 3
export const possibleAuthors = ({ members }: StoredCircle): Member[] => members.filter((member) => can(member, 'share'))

const request = z.object({ owner: did, circle: circleId, box: bytesUpTo(16_384) })
const submission = z.object({ salt: circleId, text: anonymousText, proof: bytesUpTo(512) })
export type Submission = z.output<typeof submission>

/** The scope of a credential. A change of members starts a new epoch, which voids every earlier credential. */
export const scopeOf = (circle: string, epoch: string): string => `vivim/v1/circle-member/${circle}/${epoch}`
/** The subject of a proof. The salt gives two posts with the same text different ids. */
export const subjectOf = ({ salt, text }: Omit<Submission, 'proof'>): string => `${salt}\n${text}`
export const postIdOf = (circle: string, post: Omit<Submission, 'proof'>): string =>
  scopedId('anonymous-post', circle, subjectOf(post))
const purposeOf = (circle: string): string => `anonymous-post/${circle}`

function parse<T>(schema: z.ZodType<T>, bytes: Uint8Array): T {
  try {
    return schema.parse(decode(bytes))
  } catch (cause) {
    throw new VivimError('proof-invalid', undefined, { cause })
  }
}

export async function sealRequest(
  { id, owner }: Pick<StoredCircle, 'id' | 'owner'>,
  epochKey: string,
  post: Submission,
  nonce: Uint8Array,
): Promise<Uint8Array> {
  return encode({ owner, circle: id, box: await sealBox(epochKey, purposeOf(id), encode(post), nonce) })
}

/** Error, also from `open`: `proof-invalid`. */
export function parseRequest(bytes: Uint8Array) {
  const { owner, circle, box } = parse(request, bytes)
  const open = async (epochKey: string): Promise<Submission> =>
    parse(submission, await openBox(epochKey, purposeOf(circle), box).catch(() => new Uint8Array()))
  return { owner, circle, open }
}
