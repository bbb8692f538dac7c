/** Takes back the shares, edits and revocations that the account made after its backup, as recipients return them. */
import type { z } from 'zod'
import type { RecordBatch } from '../../../base/records/index.ts'
import { isVivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Policy } from '../../../contract/social/policy.ts'
import { isDid } from '../../../network/delivery/index.ts'
import { rightsOf } from '../rules/fan-out-plan.ts'
import { type Claim, type PostProof, postDelete, postIdOf, type wirePost } from '../rules/messages.ts'
import { canonicalPolicy, ownerOnly } from '../rules/policy.ts'
import type { Progress } from '../rules/progress.ts'
import type { Snapshot, StoredShare } from '../rules/share-record.ts'
import { markDue, type Publish, showInOwnFeed } from '../sending/publisher.ts'
import { accessOf, loadAccess } from '../store/access.ts'
import { asRevoked, progresses, shares } from '../store/collections.ts'
import { needsPackage, newKey, storePackage } from '../store/packages.ts'
import { audienceOf, editionOf, saveSent, scopesOf, sentTo } from '../store/recipients.ts'
import type { ReturnedFiles } from './recover-files.ts'
import type { ReceivingServices } from './services.ts'

type WirePost = z.output<typeof wirePost>
/** The claim is verified as the account's own and, if live and direct, as addressed to `from`. `post` comes with a live one. */
export type TakeBack = (account: Did, from: Did, proof: PostProof, post: WirePost | undefined) => Promise<void>

function widened(policy: Policy, scope: string, from: Did): Policy {
  if (scope === 'public') return { ...policy, public: true, circles: [], people: [] }
  const added = scope === 'direct' ? { people: [...policy.people, from] } : { circles: [...policy.circles, scope] }
  // The claim is later than the backup, so a share that was public then is no longer.
  return { ...policy, ...added, public: false }
}

export function createTakeBack(deps: ReceivingServices, publish: Publish, files: ReturnedFiles): TakeBack {
  const { records } = deps.context

  const blank = (id: string, key: string, created: number): StoredShare => ({
    id,
    key,
    created,
    draft: false,
    linkKey: newKey(deps),
    policy: ownerOnly,
    askedPolicy: ownerOnly,
    epochs: {},
    rule: 'author',
    stakeholders: [],
    mentions: [],
  })

  /** Until its package arrives, a share has only its excerpt, so that it can at least be seen and revoked. */
  async function snapshotOf(account: Did, from: Did, id: string, post: WirePost): Promise<Snapshot | undefined> {
    if (!post.package) return undefined
    // An edit or a merge takes these from the source, and would otherwise drop them.
    const source = { comment: post.content.comment, warning: post.content.warning }
    const common = { time: post.updated ?? post.published, source, selection: { count: 0, hash: '' }, digest: '' }
    const whole = { ...common, content: post.content, truncated: post.truncated ?? false, package: post.package }
    try {
      if (needsPackage(post)) {
        await deps.openPackage(account, { id, author: from }, post.package)
        return whole
      }
    } catch (error) {
      if (!isVivimError(error)) throw error
    }
    const content = { ...post.content, attachments: [] }
    const ref = await storePackage(deps, account, id, { content, files: [], published: post.published })
    if (needsPackage(post)) await files.add(account, { id, from, whole, excerpt: ref.blob })
    return { ...common, content, truncated: false, package: ref }
  }

  async function narrowed(account: Did, { policy }: StoredShare, scope: string, from: Did): Promise<Policy> {
    if (scope === 'public') return { ...policy, public: false }
    if (scope !== 'direct') return { ...policy, circles: policy.circles.filter((id) => id !== scope) }
    const rosters = await Promise.all(policy.circles.map((id) => deps.circles.roster(account, id)))
    const except = rosters.some((roster) => roster?.members.has(from)) ? [...policy.except, from] : policy.except
    return { ...policy, except, people: policy.people.filter((id) => id !== from) }
  }

  /** Stores the share as if this node had sent the edition, so that nothing is sent again. */
  async function adopt(
    account: Did,
    from: Did,
    share: StoredShare,
    { version }: Claim,
    post: WirePost,
    batch: RecordBatch,
  ): Promise<void> {
    const before = await batch.get(progresses, share.id)
    // The backup's version may still be queued. Those who lack the post get the later version by catching up.
    for (const message of before && !before.returned ? before.messages : []) await deps.delivery.cancel(batch, message)
    const { policy } = share
    const rosters = (await Promise.all(policy.circles.map((id) => deps.circles.roster(account, id)))).flatMap((one) => one ?? [])
    const progress: Progress = {
      ...before,
      published: post.published,
      revision: Math.max(version, before?.revision ?? 0),
      version,
      returned: true,
      edition: editionOf(share),
      isPublic: policy.public,
      circles: policy.circles,
      messages: [],
      asked: before?.asked ?? [],
    }
    const facts = { policy, stage: 'published', views: 0, now: deps.context.clock.now() } as const
    const access = { account, share, progress, rosters, facts, answers: [], madeDuringBlockOf: [] }
    const sent = await sentTo(batch, share.id)
    for (const one of await audienceOf(deps, access, sent.keys())) sent.set(one.id, rightsOf(one))
    // Those who have answered without returning it never got it.
    const members = before?.returned ? [] : rosters.flatMap((roster) => [...roster.members.keys()].filter(isDid))
    batch.afterCommit(() => {
      for (const who of members) if (who !== from) deps.reconcile.requestIfAnswered(account, who)
    })
    batch.put(shares, share.id, share)
    batch.put(progresses, share.id, { ...progress, scopes: await scopesOf(deps, access, post.published) })
    await saveSent(batch, share.id, sent)
  }

  /**
   * Takes a circle or the public out of a share's audience, without a new edition. Some of those people may have been sent a later
   * edition directly, as after adding an exception. The deletion keeps its original revision, so they keep that copy and return it.
   */
  async function leaveScope(
    batch: RecordBatch,
    account: Did,
    share: StoredShare,
    before: Progress,
    proof: PostProof,
  ): Promise<void> {
    const { key, scope, version } = proof.claim
    const { [scope]: _left, ...scopes } = before.scopes ?? {}
    const progress: Progress = {
      ...before,
      scopes,
      revision: Math.max(version, before.revision),
      returned: true,
      edition: editionOf(share),
      isPublic: share.policy.public,
      circles: share.policy.circles,
    }
    const sent = await sentTo(batch, share.id)
    const audience = await audienceOf(deps, await accessOf(deps, account, share, progress), sent.keys())
    const staying = new Map(audience.filter(({ id }) => sent.has(id)).map((one) => [one.id, rightsOf(one)]))
    const readers = scope === 'public' ? await deps.readers.of(account, share.id) : []
    const dropped = [...sent.keys(), ...readers].filter((id) => !staying.has(id))
    for (const message of before.messages) await deps.delivery.cancel(batch, message, dropped)
    deps.delivery.send(batch, account, postDelete, { key, revision: version, proofs: [proof] }, dropped)
    batch.put(progresses, share.id, progress)
    await saveSent(batch, share.id, staying)
  }

  /** Makes the publisher send `from` a deletion, later than the copy that they hold. */
  async function withdrawFrom(batch: RecordBatch, share: StoredShare, from: Did, claim: Claim): Promise<void> {
    const before = await batch.get(progresses, share.id)
    const revision = Math.max(claim.version, before?.revision ?? 0)
    const scopes =
      claim.state === 'live' && claim.scope !== 'direct' ? { ...before?.scopes, [claim.scope]: claim.epoch } : before?.scopes
    const progress = { isPublic: false, circles: [], messages: [], asked: [], published: share.created, ...before }
    batch.put(shares, share.id, asRevoked(share))
    batch.put(progresses, share.id, { ...progress, revision, scopes, edition: before?.edition || 'returned' })
    if (claim.state === 'live') await saveSent(batch, share.id, (await sentTo(batch, share.id)).set(from, ''))
    markDue(deps, batch, share.id)
  }

  return async (account, from, proof, post) => {
    const { claim } = proof
    const backup = deps.reconcile.restoredFrom(account)
    const { key, scope, version, state, live } = claim
    const id = postIdOf(account, key)
    // A revocation is final. For anything else, the account's own records are the truth up to its backup.
    if (state !== 'revoked' && (backup === undefined || version <= backup)) return
    const snapshot = post && state === 'live' ? await snapshotOf(account, from, id, post) : undefined
    await records(account).update(async (batch) => {
      const known = await batch.get(shares, id)
      const progress = await batch.get(progresses, id)
      const { version: knownVersion = 0, returned } = progress ?? {}
      const share = known ?? blank(id, key, post?.published ?? version)
      const isRevoked = known !== undefined && !known.snapshot
      if (state === 'revoked') return isRevoked ? undefined : await withdrawFrom(batch, share, from, claim)
      if (state === 'removed') {
        if (!known?.snapshot || (knownVersion > version && !returned)) return
        const smaller = { ...known, policy: canonicalPolicy(await narrowed(account, known, scope, from)) }
        batch.put(shares, id, smaller)
        if (progress?.scopes?.[scope] !== undefined && progress.edition === editionOf(known))
          await leaveScope(batch, account, smaller, progress, proof)
        return markDue(deps, batch, id)
      }
      // A post with a view limit has no content to take back.
      if (isRevoked || (!snapshot && !known)) return await withdrawFrom(batch, share, from, claim)
      if (!snapshot || !post || !live || version < knownVersion || (version === knownVersion && !returned)) return
      // The backup's audience may be wider than that of new content, so only those who return it stay.
      const isSame = version === knownVersion || known?.snapshot?.package.blob === post.package?.blob
      const audience = widened(isSame ? share.policy : { ...ownerOnly, except: share.policy.except }, scope, from)
      const policy = canonicalPolicy({ ...audience, permissions: live.permissions, expires: post.expires ?? null })
      const epochs = scope === 'public' || scope === 'direct' ? share.epochs : { ...share.epochs, [scope]: claim.epoch }
      const taken = { ...share, policy, askedPolicy: policy, epochs, draft: false, mentions: post.mentions ?? [] }
      await adopt(account, from, { ...taken, snapshot: (isSame && known?.snapshot) || snapshot }, claim, post, batch)
    })
    await publish(account)
    const access = await loadAccess(deps, account, id)
    if (access) await showInOwnFeed(deps, access)
  }
}
