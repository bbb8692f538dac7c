/**
 * Acts on changed shares. Only the home node does, after merging: a wider policy from an offline device sends nothing that a
 * concurrent stricter one forbids.
 */

import { withAllowance } from '../../../base/allowance.ts'
import { confirmedTime } from '../../../base/clock-check.ts'
import type { RecordBatch } from '../../../base/records/index.ts'
import { HOUR } from '../../../contract/durations.ts'
import { type Did, toBase32 } from '../../../contract/ids.ts'
import type { StoredPost } from '../../../contract/social/post.ts'
import { createLocks } from '../../../util/lock.ts'
import { consentAsk, consentCancel, piecesOf } from '../rules/messages.ts'
import type { Progress } from '../rules/progress.ts'
import type { StoredShare } from '../rules/share-record.ts'
import { type Access, accessOf, loadAccess, postOf, projectsFor, reviewersOf, stateOf, termsOf } from '../store/access.ts'
import { datedChanges, dueShares, progresses, seenEpochs, shares } from '../store/collections.ts'
import { needsPackage } from '../store/packages.ts'
import { liveEditionOf } from '../store/recipients.ts'
import type { AccessServices } from '../store/services.ts'
import { markBlockChanges, markQuotesOfBlocked } from './blocks.ts'
import { fanOut, wholePostDue } from './fan-out.ts'
import type { SendingServices } from './services.ts'
import { noteWaiting, waitingOf } from './withheld-list.ts'

const RETRY_DELAY = 60_000
/** How often a date that waits for another clock is looked at. */
const DOUBT_DELAY = 5000

/** Brings everything due up to date, if this is the home node. Returns when the next share is due. */
export type Publish = (account: Did) => Promise<number>

/** Asks the home node to look at a share. Each request has its own record, so one from another device is never overwritten. */
export function markDue({ context: { random } }: Pick<SendingServices, 'context'>, batch: RecordBatch, share: string): void {
  batch.put(dueShares, toBase32(random(16)), { share, at: 0 })
}

async function askStakeholders(
  deps: Pick<SendingServices, 'delivery' | 'people'>,
  batch: RecordBatch,
  access: Access,
  revision: number,
): Promise<Progress['asked']> {
  const { delivery } = deps
  const { account, share, progress } = access
  const { key, rule, snapshot, askedPolicy } = share
  if (share.stakeholders.length + progress.asked.length === 0) return []
  const terms = termsOf(share)
  const expires = share.policy.expires ?? undefined
  // An earlier end does not change the terms, but the stakeholders' nodes must hear of it.
  const sentTerms = expires ? `${terms} ${expires}` : terms
  const reviewers = await reviewersOf(deps, access)
  const asked: Progress['asked'] = []
  for (const earlier of progress.asked) {
    const stays = reviewers.some(({ id }) => id === earlier.id)
    if (stays && earlier.terms === sentTerms) asked.push(earlier)
    else await delivery.cancel(batch, earlier.message)
    if (!stays) delivery.send(batch, account, consentCancel, { key, revision }, [earlier.id])
  }
  const audience = {
    public: askedPolicy.public,
    link: askedPolicy.link,
    circles: askedPolicy.circles.length,
    people: askedPolicy.people.length,
  }
  for (const { id, reason } of reviewers) {
    if (!snapshot || asked.some((earlier) => earlier.id === id)) continue
    const { content, highlight, truncated } = snapshot
    const body = {
      key,
      terms,
      revision,
      reason,
      rule,
      audience,
      content,
      truncated,
      package: snapshot.package,
      expires,
      quoteExpires: share.quoteExpires,
      ...(highlight?.chosen && { highlight }),
    }
    const answers = needsPackage(snapshot) ? piecesOf(share.id, snapshot.package) : []
    asked.push({ id, terms: sentTerms, message: delivery.send(batch, account, consentAsk, body, [id], { answers }) })
  }
  return asked
}

/** Undefined unless the share is live. */
function ownPost(access: Access): StoredPost | undefined {
  const { policy, snapshot } = access.share
  if (!snapshot || stateOf(access) !== 'active') return undefined
  const post = postOf(access, snapshot, policy.permissions, true)
  if (policy.circles.length > 0) post.audience = 'circle'
  else if (policy.link && !policy.public && policy.people.length === 0) post.audience = 'link'
  const [roster] = access.rosters
  return { ...post, ...projectsFor(access, roster?.id), ...(roster && { circle: { id: roster.id, name: roster.name } }) }
}

export async function showInOwnFeed({ announce }: Pick<SendingServices, 'announce'>, access: Access): Promise<void> {
  const { account, share, progress } = access
  if (progress.published === undefined) return
  const post = ownPost(access)
  if (post) await announce.post(account, post)
  else await announce.withdrawal(account, { id: share.id, author: account, revision: progress.revision })
}

/** Queues whatever the share's state calls for, and returns the share with its new progress. */
async function advance(deps: SendingServices, batch: RecordBatch, found: Access): Promise<Access> {
  const revision = Math.max(found.facts.now, found.progress.revision + 1)
  const progress = { ...(await fanOut(deps, batch, found, revision)), asked: await askStakeholders(deps, batch, found, revision) }
  return JSON.stringify(progress) === JSON.stringify(found.progress) ? found : { ...found, progress: { ...progress, revision } }
}

/**
 * Cancels the share's queued messages, which may show what another computer hid. The edition `mixed` matches no real one, so the
 * share is sent again later.
 */
async function hold({ delivery }: Pick<SendingServices, 'delivery'>, batch: RecordBatch, found: Access): Promise<Access> {
  const { progress } = found
  if (progress.messages.length === 0) return found
  for (const message of progress.messages) await delivery.cancel(batch, message)
  return { ...found, progress: { ...progress, edition: 'mixed', messages: [] } }
}
const isHeld = (access: Access): boolean => access.share.unapplied !== undefined && stateOf(access) !== 'expired'

/** The time of the share's next scheduled change of state. */
function nextChange({ share: { snapshot, policy, quoteExpires = 0 }, facts, progress }: Access): number {
  const times = [policy.starts ?? 0, policy.expires ?? 0, quoteExpires, progress.wholePost?.isDue ? wholePostDue(progress) : 0]
  return snapshot ? Math.min(...times.filter((time) => time > facts.now)) : Infinity
}

/**
 * On the home node, stores a new share, queues its messages and adds it to the own feed in one commit, which other new shares
 * may join. No other device knows the share yet, so there is nothing to merge. Undefined, with nothing stored, if the share
 * cannot be sent now.
 */
export async function publishNew(
  deps: SendingServices,
  account: Did,
  share: StoredShare,
  store: (batch: RecordBatch) => void,
  awaitsMembers: boolean,
): Promise<{ access: Access; isDone: boolean } | undefined> {
  const { id } = share
  let isPrepared = false
  async function prepare(batch: RecordBatch) {
    store(batch)
    const found = { ...(await accessOf(deps, account, share)), awaitsMembers }
    const holds = await Promise.all(share.policy.circles.map((circle) => deps.delivery.sendGate.isHeld(account, circle)))
    const access = await advance(deps, batch, found)
    if (access !== found) batch.add(progresses, id, access.progress)
    const post = ownPost(access)
    const isDone = !access.withheld && (!post || (await deps.announce.newPost(batch, account, post)))
    const at = nextChange(access)
    // A short hold can end before the publisher's next run, which would then see no reason to send the share.
    if (!isDone || holds.includes(true)) markDue(deps, batch, id)
    else if (at < Infinity) batch.add(dueShares, id, { share: id, at })
    isPrepared = true
    return { access, isDone }
  }
  try {
    return await deps.context.records(account).update(prepare, { subject: id })
  } catch (error) {
    if (isPrepared) throw error
    // The publisher meets the same error, logs it and retries.
    return undefined
  }
}

/** On another node, the own feed shows a change at once. The home node's later revision replaces it. */
async function showUnpublished(deps: AccessServices & Pick<SendingServices, 'announce'>, account: Did): Promise<void> {
  for (const { value } of (await deps.context.records(account).list(dueShares, { ascending: true, limit: 200 })).items) {
    const access = value.at === 0 ? await loadAccess(deps, account, value.share) : undefined
    if (!access || (access.progress.published === undefined && stateOf(access) === 'scheduled')) continue
    const published = access.progress.published ?? access.share.created
    await showInOwnFeed(deps, { ...access, progress: { ...access.progress, published } })
  }
}

/** Changes that shares need before anything is sent: those of the account in general, or with `id`, those of one share. */
export type BeforeSending = (account: Did, id?: string) => Promise<void>

export function createPublisher(deps: SendingServices, beforeSending: BeforeSending): Publish {
  const { clock } = deps.context

  /** Returns the next time at which the share's state changes without user action. */
  async function reconcile(account: Did, id: string): Promise<number> {
    await beforeSending(account, id)
    const access = await deps.context.records(account).update(async (batch) => {
      const loaded = await loadAccess(deps, account, id)
      // A withdrawal cannot be undone, so it waits for the confirmed time too.
      const found = loaded && { ...loaded, facts: { ...loaded.facts, now: confirmedTime(clock) } }
      const advanced = found && (await (isHeld(found) ? hold : advance)(deps, batch, found))
      if (advanced && advanced !== found) batch.put(progresses, id, advanced.progress)
      await noteWaiting(batch, id, found)
      return advanced
    })
    if (access && isHeld(access)) return confirmedTime(clock) + RETRY_DELAY
    if (access) await showInOwnFeed(deps, access)
    // The feed needs the readers, to take back the author's replies.
    if (access && !access.progress.isPublic) await deps.readers.forget(account, id)
    return access ? nextChange(access) : Infinity
  }

  async function markChangedCircles(account: Did): Promise<void> {
    const records = deps.context.records(account)
    const current = new Map<string, string>()
    for (const { id, epoch, version, removing, phones } of await deps.circles.rosters(account)) {
      const key = epoch && !(await deps.delivery.sendGate.isHeld(account, id)) ? epoch : `awaiting ${version}`
      current.set(id, [key, ...removing, ...[...phones.values()].map(({ who, since }) => who + since)].join())
    }
    const seen = new Map((await records.all(seenEpochs)).map(({ key, value }) => [key, value]))
    const changed = new Set([...current.keys(), ...seen.keys()].filter((id) => current.get(id) !== seen.get(id)))
    if (changed.size === 0) return
    await records.update(async (batch) => {
      for (const { key, value } of await batch.all(progresses, 'circle'))
        if (value.circles.some((id) => changed.has(id))) markDue(deps, batch, key)
      for (const id of changed) {
        const epoch = current.get(id)
        if (epoch === undefined) batch.delete(seenEpochs, id)
        else batch.put(seenEpochs, id, epoch)
      }
    })
  }

  /** Once a clock that was ahead is corrected, what it published is withdrawn, and what it withdrew is sent again. */
  async function markMisdated(account: Did): Promise<void> {
    const records = deps.context.records(account)
    const isAhead = ({ value }: { value: number }): boolean => value > clock.now() + HOUR
    if (!(await records.list(datedChanges, { limit: 1 })).items.some(isAhead)) return
    await records.update(async (batch) => {
      for (const { key } of (await batch.all(datedChanges)).filter(isAhead)) {
        batch.delete(datedChanges, key)
        markDue(deps, batch, key)
      }
    })
  }

  /** Two computers that were both the home node have each acted on their own change, but neither on the merged share. */
  async function markMerged(account: Did): Promise<void> {
    const records = deps.context.records(account)
    const sentByTwo = await records.concurrent(progresses)
    for (const id of new Set([...sentByTwo, ...(await records.concurrent(shares))])) {
      const access = await loadAccess(deps, account, id)
      if (!access || (!sentByTwo.includes(id) && !access.share.unapplied && access.progress.edition === liveEditionOf(access)))
        continue
      await records.update(async (batch) => {
        const progress = await batch.get(progresses, id)
        if (progress) batch.put(progresses, id, progress)
        markDue(deps, batch, id)
      })
    }
  }

  /** While a revoked device's changes wait for the user, only revocations are carried out. The rest stays due. */
  async function withdrawOnly(account: Did): Promise<number> {
    const records = deps.context.records(account)
    for (const { key, value } of (await deps.delivery.isHome(account)) ? await records.all(dueShares) : []) {
      const share = await records.get(shares, value.share)
      if (!share || share.snapshot) continue
      await reconcile(account, share.id)
      await records.update((batch) => batch.delete(dueShares, key))
    }
    return Infinity
  }

  async function publish(account: Did): Promise<number> {
    if (await deps.context.records(account).isUndecided()) return await withdrawOnly(account)
    if (!(await deps.delivery.isHome(account))) return await showUnpublished(deps, account).then(() => Infinity)
    await beforeSending(account)
    await markChangedCircles(account)
    for (const mark of [markBlockChanges, markQuotesOfBlocked]) await mark(deps, account, (batch, id) => markDue(deps, batch, id))
    await markMisdated(account)
    const records = deps.context.records(account)
    for (const id of (await waitingOf(deps, account)).released) await records.update((batch) => markDue(deps, batch, id))
    // Only sync brings concurrent versions. Looking once after each sync also keeps a share that fails from being marked in a loop.
    await records.cached([], 'merged shares', () => markMerged(account))
    for (;;) {
      const [due] = (await records.list(dueShares, { ascending: true, limit: 1 })).items
      if (!due || due.value.at > clock.now()) return due?.value.at ?? Infinity
      if (due.value.at > confirmedTime(clock)) {
        deps.delivery.compareClock(account)
        return clock.now() + DOUBT_DELAY
      }
      const { share } = due.value
      // One failing share must not hold up the revocation of another.
      const at = await reconcile(account, share).catch((error: unknown) => {
        deps.context.failed('publishing a share')(error)
        return confirmedTime(clock) + RETRY_DELAY
      })
      await records.update((batch) => {
        batch.delete(dueShares, due.key)
        if (due.value.at > 0) batch.put(datedChanges, share, clock.now())
        if (at < Infinity) batch.put(dueShares, share, { share, at })
        else batch.delete(dueShares, share)
      })
    }
  }

  // A stored share was within the quota, and its withdrawal must never wait for room.
  const exclusive = createLocks()
  return (account) => exclusive(account, () => withAllowance('protective', () => publish(account)))
}
