/**
 * Passes posts on when contacts catch up. An author gives whatever the asker may view. Anyone else gives a post only with its author's
 * signature: to a member of the circle that it names, or back to the author.
 */

import { z } from 'zod'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { circleId } from '../../../contract/social/policy.ts'
import type { StoredPost } from '../../../contract/social/post.ts'
import { claimedSigner, encodeRequest, MAX_MAILED_FILE_BYTES } from '../../../network/delivery/index.ts'
import { circleScope } from '../../circles/index.ts'
import { type Item, pairScope } from '../../reconcile/index.ts'
import { type PostProof, piecesOf, postDelete, postIdOf, postProof, postStatement, wirePost } from '../rules/messages.ts'
import { permissionsInRole } from '../rules/policy.ts'
import { markDue } from '../sending/publisher.ts'
import { isSentAsExcerpt, mayShareTo } from '../store/access.ts'
import { firstSharedEpoch, isShared } from '../store/circle-readers.ts'
import { createSigner, dayOf, digestOf, fromBytes, itemId, noteProof, PUBLIC_DAYS, scopeOf, toBytes } from '../store/claims.ts'
import { keptPackages, progresses, shares } from '../store/collections.ts'
import { needsPackage } from '../store/packages.ts'
import { visiblePost } from '../store/post-for-reader.ts'
import { saveSent, sentTo } from '../store/recipients.ts'
import { type Receiver, receivedPost } from './receive.ts'
import type { TakeBack } from './recover-shares.ts'
import type { ReceivingServices } from './services.ts'

/** `circle` is the circle through which a post that only its author may send was shared. */
const passedOn = z.object({ proof: postProof, post: wirePost.optional(), circle: circleId.optional() })

const postIn = ({ id }: Item): string => id.slice(itemId('').length)

export function reconcilePosts(deps: ReceivingServices, receiver: Receiver, takeBack: TakeBack): void {
  const { delivery, circles, people, reconcile, context } = deps

  async function scopes(account: Did, peer: Did, use: 'give' | 'take'): Promise<Map<string, number>> {
    const shared = new Map<string, number>()
    for (const roster of await circles.rosters(account))
      if (use === 'give' ? isShared(roster, peer) : roster.members.has(peer))
        shared.set(circleScope(roster.id), firstSharedEpoch(roster, account, peer))
    shared.set(pairScope('direct', account, peer), 0)
    const firstDay = dayOf(context.clock.now()) - PUBLIC_DAYS
    if (await people.isFollower(account, peer)) shared.set(`public ${account}`, firstDay)
    if (await people.isFollowing(account, peer)) shared.set(`public ${peer}`, firstDay)
    return shared
  }

  /** An own post that came back after a restore may have a new package, so its claim is signed again. */
  async function proofFor(account: Did, post: StoredPost, proof: PostProof): Promise<PostProof | undefined> {
    const { claim } = proof
    const digest = digestOf(post)
    if (digest === claim.live?.digest) return proof
    const progress = await context.records(account).get(progresses, post.id)
    if (!claim.live || !progress?.returned || progress.version !== claim.version) return undefined
    return await createSigner(deps, account)({ ...claim, live: { ...claim.live, digest } })
  }

  /** Catching up cannot bring a stranger's post, so one that `peer` refused during a block is sent again once they ask. */
  async function sendAgainIfRefused(account: Did, peer: Did, id: string): Promise<void> {
    const records = context.records(account)
    const { states } = await delivery.recipients(account, (await records.get(progresses, id))?.messages ?? [])
    if (states.get(peer)?.error !== 'forbidden') return
    await records.update(async (batch) => {
      const sent = await sentTo(batch, id)
      if (!sent.get(peer)) return
      await saveSent(batch, id, sent.set(peer, ''))
      markDue(deps, batch, id)
    })
  }

  async function provide(account: Did, peer: Did, item: Item): Promise<Uint8Array | undefined> {
    if (!item.proof) return undefined
    const proof = fromBytes(postProof, item.proof)
    if (item.removed) return toBytes({ proof })
    const id = postIn(item)
    const own = await context.records(account).get(shares, id)
    const post = own ? await visiblePost(deps, account, id, peer, { skipsHeld: true }) : await deps.posts.find(account, id)
    const matching = post && (await proofFor(account, post, proof))
    if (!matching) return undefined
    // A post that waits for the member list must not leave this way either.
    const through = own && (await circles.roster(account, proof.claim.scope))
    const mustWait = through && (!through.epoch || (await delivery.sendGate.isHeld(account, through.id)))
    if (mustWait && !(await sentTo(context.records(account), id)).get(peer)) return undefined
    if (own && proof.claim.scope === 'direct') await sendAgainIfRefused(account, peer, id)
    const rosters = own && proof.claim.scope === 'direct' ? await circles.rosters(account) : []
    const addressed = rosters.filter((roster) => own?.policy.circles.includes(roster.id))
    const circle = addressed.find(({ members }) => members.has(peer))?.id
    // An invited person would store it as a direct post, without having accepted.
    if (!circle && !own?.policy.people.includes(peer) && addressed.some(({ invited }) => invited.has(peer))) return undefined
    return toBytes({ proof: matching, post: wirePost.parse(post), circle })
  }

  /** Error: `proof-invalid`. */
  async function accept(account: Did, peer: Did, scope: string, body: Uint8Array): Promise<void> {
    const { proof: given, post, circle } = fromBytes(passedOn, body)
    // An author vouches for its own posts by sending them, even if the device that signed them has since been revoked.
    const isOwn = claimedSigner(given.signed) === peer
    const { from: author, body: claim } = isOwn
      ? { from: peer, body: given.claim }
      : await delivery.verify(account, postStatement, given.signed)
    const proof = { claim, signed: given.signed }
    const recipient = author === account ? peer : account
    const isIntact = claim.state !== 'live' || (post?.key === claim.key && digestOf(post) === claim.live?.digest)
    if (!isIntact || scopeOf(claim, author, recipient) !== scope) throw new VivimError('proof-invalid')
    if (author === account) {
      // Holding a copy does not make anyone a recipient. Claims by earlier builds name nobody.
      if (claim.state === 'live' && claim.scope === 'direct' && claim.to !== peer) {
        if (claim.to) throw new VivimError('proof-invalid')
        return
      }
      await takeBack(account, peer, proof, post)
      return noteProof(deps, account, author, recipient, proof)
    }
    if (!post || !claim.live || claim.state !== 'live')
      return await receiver.withdraw(account, author, claim.key, claim.version, [proof])

    const isCircleScope = claim.scope !== 'public' && claim.scope !== 'direct'
    const roster = await circles.roster(account, isCircleScope ? claim.scope : (circle ?? ''))
    const role = roster && mayShareTo(roster, author) ? roster.members.get(account)?.role : undefined
    if (isCircleScope && (!roster || !role || claim.epoch < firstSharedEpoch(roster, account, account))) return
    // A stranger's share waits for approval when it is sent, and must not return once declined.
    if (!role && !(await people.isTrusted(account, author))) return
    const stored = await deps.posts.find(account, postIdOf(author, claim.key))
    // A crash may have come between storing the post and fetching its files.
    if (stored?.revision === claim.version && !(await receiver.isComplete(account, stored))) receiver.keepPackage(account, stored)
    if ((stored?.revision ?? -1) >= claim.version || (await people.isBlocked(account, author)))
      return noteProof(deps, account, author, account, proof)
    const audience = claim.scope === 'public' ? 'public' : 'direct'
    const permissions = role && isCircleScope ? permissionsInRole(claim.live.permissions, role) : post.permissions
    // The signature does not cover the highlight's copy. Without one, the feed takes the highlight from the package.
    const highlight = isOwn ? post.highlight : undefined
    const received = receivedPost(author, { ...post, highlight, audience, permissions, revision: claim.version })
    const badge = roster && role && ({ audience: 'circle', circle: { id: roster.id, name: roster.name } } as const)
    await receiver.store(account, { ...received, ...badge }, [proof])
  }

  reconcile.addKind({
    scopes,
    provide,
    accept,
    authorOf: ({ proof }) => proof && claimedSigner(fromBytes(postProof, proof).signed),
    async fileOf(account, item) {
      const { get } = context.records(account)
      const id = postIn(item)
      const share = await get(shares, id)
      const own = share?.snapshot && { ...share.snapshot, truncated: isSentAsExcerpt(share, share.snapshot) }
      const received = own ? undefined : await deps.posts.find(account, id)
      const post = own ?? received
      if (item.removed || !post?.package || !needsPackage(post)) return []
      // Its pieces may have come in the same visit as the question, and are put together here.
      if (received && !(await receiver.isComplete(account, received))) return []
      const isPublic = item.scope.startsWith('public ')
      // Followers fetch a large public package only when they open it, and a view limit needs a request for each view.
      const isWanted = own
        ? share.policy.maxViews === null && (!isPublic || post.package.size <= MAX_MAILED_FILE_BYTES)
        : (await get(keptPackages, id)) === post.package.blob
      return isWanted ? piecesOf(id, post.package).map(encodeRequest) : []
    },
    async isStored(account, item) {
      const post = await deps.posts.find(account, postIn(item))
      if (item.removed) return !post || post.revision >= item.version
      return !!post && post.revision >= item.version && (await receiver.isComplete(account, post))
    },
    itemIn: async (_, { type, stream }) =>
      stream && type?.startsWith('post.') ? { id: itemId(stream), removed: type === postDelete.type } : undefined,
  })
}
