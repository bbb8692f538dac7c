/** Queues one message with a post, for recipients who get the same copy. */

import type { RecordBatch } from '../../../base/records/index.ts'
import { VivimError } from '../../../contract/errors.ts'
import { NONCE_BYTES, sealBox } from '../../../contract/social/share-package.ts'
import { MAX_MAILED_FILE_BYTES } from '../../../network/delivery/index.ts'
import type { PlannedPost } from '../rules/fan-out-plan.ts'
import {
  groupPurpose,
  type PostProof,
  piecesOf,
  postDirect,
  postGroup,
  postPublish,
  postUpdate,
  wirePost,
} from '../rules/messages.ts'
import type { Snapshot } from '../rules/share-record.ts'
import { type Access, circleOf, postOf, projectsFor } from '../store/access.ts'
import { needsPackage, readBlob } from '../store/packages.ts'
import type { SendingServices } from './services.ts'

interface Sending extends Omit<PlannedPost, 'claims'> {
  proofs: PostProof[]
  /** The largest package that may be part of the message. */
  inlineBytes: number
}

/** Returns the message's id. */
export async function sendPost(
  deps: Pick<SendingServices, 'circles' | 'context' | 'delivery'>,
  batch: RecordBatch,
  access: Access,
  snapshot: Snapshot,
  { roster, permissions, to, isUpdate, hasBase, proofs, inlineBytes }: Sending,
): Promise<string> {
  const { delivery } = deps
  const { account } = access
  const post = wirePost.parse({ ...postOf(access, snapshot, permissions), ...projectsFor(access, roster?.id) })
  const stream = access.share.id
  const added = hasBase && post.package ? snapshot.extends?.addition : undefined
  const addition = added && (await readBlob(deps, account, added))
  const carriesAddition = addition && addition.length <= inlineBytes
  // Followers fetch a large public package only when they open it.
  const isWanted = needsPackage(post) && (post.audience !== 'public' || snapshot.package.size <= MAX_MAILED_FILE_BYTES)
  const answers = isWanted && !carriesAddition && post.package ? piecesOf(stream, post.package) : []
  if (post.audience === 'public' && carriesAddition)
    return delivery.send(batch, account, postUpdate, { ...post, proofs, addition }, to)
  if (post.audience === 'public')
    return delivery.send(batch, account, isUpdate ? postUpdate : postPublish, { ...post, proofs }, to, { answers })
  const fits = !carriesAddition && post.package && needsPackage(post) && post.package.size <= inlineBytes
  const inline = fits ? await readBlob(deps, account, snapshot.package.blob) : undefined
  const carried = carriesAddition ? { addition } : inline && { inline }
  const options = { stream, answers: inline ? [] : answers }
  // A circle's member on Delta Chat gets a direct copy too.
  const group = (who: string): string | null => circleOf(access, who)
  if (!roster) return delivery.send(batch, account, postDirect, { post, proofs, ...carried }, to, { ...options, group })
  const { id: circle, epoch, version: epochNumber } = roster
  const key = epoch && (await deps.circles.epochKey(account, circle, epoch))
  if (!epoch || !key) throw new VivimError('unavailable', 'The circle’s key has not synced yet.')
  const sealed = await sealBox(
    key,
    groupPurpose(circle, account),
    Buffer.from(JSON.stringify(post)),
    deps.context.random(NONCE_BYTES),
  )
  return delivery.send(batch, account, postGroup, { circle, epoch, epochNumber, sealed, proofs, ...carried }, to, {
    ...options,
    group: circle,
  })
}
