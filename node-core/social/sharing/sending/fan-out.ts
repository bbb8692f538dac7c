/** Gathers what `planFanOut` needs, and carries out its plan: signs the claims and queues the messages. */

import type { RecordBatch } from '../../../base/records/index.ts'
import { MINUTE } from '../../../contract/durations.ts'
import { isDid } from '../../../network/delivery/index.ts'
import { isNewEdition, type PlannedClaim, planFanOut, type Situation, type Target } from '../rules/fan-out-plan.ts'
import { type PostProof, postDelete } from '../rules/messages.ts'
import type { Progress } from '../rules/progress.ts'
import type { Snapshot } from '../rules/share-record.ts'
import { type Access, postOf, predatesReader, readersOf, stateOf } from '../store/access.ts'
import { createSigner, digestOf, itemOf } from '../store/claims.ts'
import { blockExceptions } from '../store/collections.ts'
import { outgoingSnapshot } from '../store/post-for-reader.ts'
import { addSent, audienceOf, editionOf, liveEditionOf, saveSent, scopesOf, sentTo } from '../store/recipients.ts'
import { sendPost } from './send-post.ts'
import type { SendingServices } from './services.ts'

const INLINE_PACKAGE_BYTES = 128 * 1024
/** Bounds what the copies of one package add to the log. */
const INLINE_BYTES_PER_SHARE = 2 * 1024 * 1024
const MAX_TRACKED_MESSAGES = 2000
const MAX_TRACKED_DELETIONS = 100
/** Those who cannot use additions get a growing post at most this often. */
const WHOLE_POST_INTERVAL = 10 * MINUTE

export const wholePostDue = ({ wholePost }: Progress): number => (wholePost?.sent ?? 0) + WHOLE_POST_INTERVAL

export async function situationOf(
  deps: SendingServices,
  batch: RecordBatch,
  access: Access,
  revision: number,
): Promise<Situation> {
  const { account, share, progress: before } = access
  const isLive = stateOf(access) === 'active'
  const target: Target = {
    edition: liveEditionOf(access),
    isPublic: isLive && share.policy.public && share.policy.permissions.view,
    isRevoked: !share.snapshot,
    scopes: await scopesOf(deps, access, before.published ?? access.facts.now),
  }
  const sent = before.published === undefined ? new Map<string, string>() : await sentTo(batch, share.id)
  if (before.isPublic && isNewEdition(before, target))
    for (const reader of await deps.readers.of(account, share.id)) sent.set(reader, '')
  const formerCircles = new Map<string, ReadonlySet<string>>()
  for (const [scope, epoch] of Object.entries(before.scopes ?? {})) {
    const roster = scope === 'public' || scope in target.scopes ? undefined : await deps.circles.roster(account, scope)
    if (roster) formerCircles.set(scope, new Set(readersOf(roster).filter((who) => !predatesReader(roster, who, epoch))))
  }
  const allowed = isLive ? await audienceOf(deps, access, sent.keys()) : []
  const audience = access.isOnRestoreHold ? allowed.filter(({ id }) => sent.has(id)) : allowed
  // The backup does not know who got the share later, and they must hear of its withdrawal too.
  if (access.isOnRestoreHold && !isLive && before.edition) {
    const followers = before.isPublic ? await deps.people.followers(account) : []
    for (const who of [...followers, ...formerCircles.values().flatMap((members) => members.keys())])
      if (who !== account) sent.set(who, '')
  }
  const base = isLive ? share.snapshot?.extends?.base : undefined
  const isExtension = base !== undefined && editionOf(share, base) === before.edition
  const needWholePost = new Set(base ? [...sent.keys()].filter((id) => !isDid(id)) : [])
  // Anything but more turns, such as a redaction or a stricter policy, goes to everyone at once.
  const mayWait = isExtension || (before.wholePost?.isDue && !isNewEdition(before, target))
  const postponesWholePost = !!mayWait && access.facts.now < wholePostDue(before)
  return { ...target, before, revision, sent, formerCircles, audience, isExtension, needWholePost, postponesWholePost }
}

/** Signs claims and keeps them for reconciliation. A direct claim is kept once for each of its recipients. */
export function createProver(
  deps: Pick<SendingServices, 'delivery' | 'reconcile'>,
  batch: RecordBatch,
  access: Access,
  snapshot: Snapshot | undefined,
) {
  const { account, share } = access
  const { key, policy } = share
  const { permissions } = policy
  const sign = createSigner(deps, account)
  const kept = new Set<PostProof>()
  const live = snapshot && { digest: digestOf(postOf(access, snapshot, permissions)), permissions }
  return async (claims: readonly PlannedClaim[], to: readonly string[] = []): Promise<PostProof[]> => {
    const proofs: PostProof[] = []
    for (const claim of claims) {
      const proof = await sign({ ...claim, key, ...(claim.state === 'live' && { live }) })
      const holders = claim.scope === 'direct' ? to : kept.has(proof) ? [] : [account]
      for (const id of holders) deps.reconcile.record(batch, account, itemOf(account, id, proof))
      kept.add(proof)
      proofs.push(proof)
    }
    return proofs
  }
}

/** Returns the new progress. `revision` is used if anything is sent. */
export async function fanOut(deps: SendingServices, batch: RecordBatch, access: Access, revision: number): Promise<Progress> {
  const { account, share, progress: before } = access
  const situation = await situationOf(deps, batch, access, revision)
  const plan = planFanOut(situation)
  if (!plan) return before

  const { cancel } = plan
  if (cancel === 'all' || cancel.length > 0)
    for (const message of before.messages) await deps.delivery.cancel(batch, message, cancel === 'all' ? undefined : cancel)
  const { edition, isPublic, scopes } = situation
  const progress: Progress = {
    ...before,
    revision,
    edition,
    isPublic,
    published: before.published ?? access.facts.now,
    version: plan.version,
    scopes,
    returned: plan.isNewEdition ? undefined : before.returned,
    circles: edition ? share.policy.circles : [],
    messages: cancel === 'all' ? [] : [...before.messages],
  }
  const withdrawn = new Set([...(before.withdrawnFrom ?? []), ...plan.deletions.flatMap(({ to }) => to)])
  const blocked = withdrawn.size > 0 ? (await deps.people.blocked(account)).filter((who) => withdrawn.has(who)) : []
  progress.withdrawnFrom = edition && blocked.length > 0 ? blocked : undefined
  if (before.published === undefined && access.madeDuringBlockOf.length > 0)
    batch.put(blockExceptions, share.id, access.madeDuringBlockOf)
  if (situation.needWholePost.size === 0) delete progress.wholePost
  else if (situation.postponesWholePost) progress.wholePost = { sent: before.wholePost?.sent ?? 0, isDue: true }
  else progress.wholePost = { sent: access.facts.now, isDue: false }
  const next = { ...access, progress }
  const snapshot = await outgoingSnapshot(deps, next)
  const prove = createProver(deps, batch, next, snapshot)
  await prove(plan.claims)
  for (const { to, claims } of plan.deletions) {
    const body = { key: share.key, revision, proofs: await prove(claims, to.filter(isDid)) }
    const message = deps.delivery.send(batch, account, postDelete, body, to)
    progress.deletions = [...(progress.deletions ?? []), message].slice(-MAX_TRACKED_DELETIONS)
  }
  const inlineBytes = Math.min(INLINE_PACKAGE_BYTES, INLINE_BYTES_PER_SHARE / plan.posts.length)
  for (const { claims, ...post } of plan.posts) {
    const sending = { ...post, proofs: await prove(claims, post.to), inlineBytes }
    if (snapshot) progress.messages.push(await sendPost(deps, batch, next, snapshot, sending))
  }
  const newReaders =
    isPublic || before.published === undefined ? [] : [...plan.sent.keys()].filter((id) => !situation.sent.has(id))
  if (newReaders.length > 0) await deps.announce.newReaders(batch, account, share.id, newReaders)
  progress.messages = progress.messages.slice(-MAX_TRACKED_MESSAGES)
  await (before.published === undefined ? addSent : saveSent)(batch, share.id, plan.sent)
  return progress
}
