/** Gathers the facts about an own share that `decide` needs. Every way of reaching a share goes through here. */

import { withAllowance } from '../../../base/allowance.ts'
import { confirmedTime } from '../../../base/clock-check.ts'
import type { WaitReason } from '../../../contract/api/social/shares.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { takesPrivate } from '../../../contract/social/actor-kind.ts'
import { type ConsentAnswer, type Permissions, rolePermissions } from '../../../contract/social/policy.ts'
import type { PackageRef, StoredPost } from '../../../contract/social/post.ts'
import { scopedId } from '../../../crypto/scoped-id.ts'
import { isHeldFor } from '../../../network/delivery/index.ts'
import type { Roster } from '../../circles/index.ts'
import { readersPermissions } from '../rules/copy-limits.ts'
import { canonicalPolicy, decide, hasConsent, type ShareFacts, type Viewer } from '../rules/policy.ts'
import type { Progress } from '../rules/progress.ts'
import type { Snapshot, StoredShare } from '../rules/share-record.ts'
import { whyWithheld } from './check-before-leaving.ts'
import { awaitingMembers, blockExceptions, consentHistories, progresses, sentPages, shares, viewCounts } from './collections.ts'
import { awaitsConfirmation, heldBackup, isOnRestoreHold } from './restore-hold.ts'
import type { AccessServices, StoreServices } from './services.ts'

export interface Access {
  account: Did
  share: StoredShare
  progress: Progress
  facts: ShareFacts
  /** The audience's circles that the author may still share to. */
  rosters: Roster[]
  /** The people who were blocked when the share was made. Unless it is public, `facts` has them as exceptions. */
  madeDuringBlockOf: string[]
  /** Set if the share would not be sent even once it has consent and its date has come. */
  withheld?: WaitReason | undefined
  /** Its circles get nothing until the node has read its mail. */
  awaitsMembers?: boolean
  /** A share from a backup gets no new reader until the user confirms it. See `restore-hold.ts`. */
  isOnRestoreHold?: boolean
  /** In the order of `share.stakeholders`. */
  answers: (ConsentAnswer | null)[]
}

const noProgress: Progress = { revision: 0, edition: '', isPublic: false, circles: [], messages: [], asked: [] }

/** Identifies what stakeholders are asked to agree to. */
export const termsOf = ({ snapshot, askedPolicy, rule }: StoredShare): string =>
  scopedId('consent-terms', snapshot?.package.blob ?? '', JSON.stringify(canonicalPolicy(askedPolicy)), rule)

export const mayShareTo = (roster: Roster, who: string): boolean =>
  rolePermissions[roster.members.get(who)?.role ?? 'viewer'].includes('share')

/** Whether a share is out of a circle for good: it was removed from it, or belongs to an earlier membership of its author. */
export function hasLeft({ id, created, epochs }: StoredShare, roster: Roster, author: Did): boolean {
  const isEarlier = created < roster.joined && (epochs[roster.id] ?? Infinity) < (roster.members.get(author)?.since ?? 0)
  return isEarlier || roster.isRemoved(id)
}

/** Everyone to whom an author sends a circle's posts. */
export const readersOf = ({ members, invited }: Roster): string[] => [...members.keys(), ...invited.keys()]
export const isReader = ({ members, invited }: Roster, who: string): boolean => members.has(who) || invited.has(who)
/** Whether a post of this epoch is from before the reader's time. Only its author can then give it to them. */
export const predatesReader = ({ members, invited, history }: Roster, who: string, epoch: number): boolean =>
  !history && ((members.get(who) ?? invited.get(who))?.since ?? 0) > epoch

/** Error: `unavailable` while a revoked device's changes await review, unless the share is revoked or `forOwner` is set. */
export async function loadAccess(
  deps: AccessServices,
  account: Did,
  id: string,
  { forOwner = false } = {},
): Promise<Access | undefined> {
  const records = deps.context.records(account)
  // A partly rebuilt index may have the share, but not yet an objection or the view count.
  await (forOwner ? records.assertRebuilt() : records.assertIndexed({ despiteWaiting: true }))
  const share = await records.get(shares, id)
  // No waiting change can undo a revocation.
  if (!forOwner && (!share || share.snapshot) && (await records.isUndecided())) await records.assertIndexed()
  return share && (await accessOf(deps, account, share, await records.get(progresses, id)))
}

/** Error: `unavailable` until the restrictions of another computer's version are applied. */
export function requireApplied({ unapplied }: StoredShare): void {
  if (unapplied) throw new VivimError('unavailable', 'The share is being changed. Try again later.')
}

/** Whether a restored share is withheld from `who` (undefined: anonymous), because it had not reached them before the backup. */
export async function isHeldFrom(
  { context }: Pick<StoreServices, 'context'>,
  access: Access,
  who: string | undefined,
): Promise<boolean> {
  if (!access.isOnRestoreHold || who === access.account) return false
  if (who === undefined) return true
  const records = context.records(access.account)
  const pages = await records.all(sentPages, access.share.id)
  if (!pages.some(({ value }) => value.recipients.some(([id]) => id === who))) return true
  return await isHeldFor(records, await heldBackup({ context }, access.account), access.progress.messages, who)
}

/** The blocked people, whom a new share excludes permanently. */
export const blockedReaders = async ({ people }: Pick<StoreServices, 'people'>, account: Did): Promise<string[]> =>
  (await people.blocked(account)).filter(takesPrivate)

export async function accessOf(deps: AccessServices, account: Did, share: StoredShare, progress = noProgress): Promise<Access> {
  const records = deps.context.records(account)
  const { id, policy } = share
  const answers = await Promise.all(
    share.stakeholders.map(async (stakeholder) => {
      const last = (await records.get(consentHistories, `${id}/${stakeholder.id}`))?.answers.at(-1)
      // Consent lapses when the terms change. An objection stands until the stakeholder lifts it.
      return !last || (last.answer === 'granted' && last.terms !== termsOf(share)) ? null : last.answer
    }),
  )
  const noted = (await records.isEmpty(blockExceptions)) ? undefined : await records.get(blockExceptions, id)
  const blocked = progress.published === undefined ? await blockedReaders(deps, account) : []
  const madeDuringBlockOf = [...new Set([...(noted ?? []), ...blocked])]
  // A home node on an earlier release sends the share without waiting, and it must not be withdrawn again.
  const mayAwait = Object.keys(progress.scopes ?? {}).length === 0 && !(await records.isEmpty(awaitingMembers))
  const awaitsMembers = mayAwait && (await records.get(awaitingMembers, id)) !== undefined
  const confirmed = confirmedTime(deps.context.clock)
  const withheld = await whyWithheld(deps, account, share, progress)
  const isOnHold = await isOnRestoreHold(deps, account, share, progress)
  const mustWait = withheld || (isOnHold && progress.edition === '')
  const stage = hasConsent(share.rule, answers) ? (mustWait ? 'withheld' : 'published') : 'awaiting-consent'
  const rosters = await Promise.all(policy.circles.map((circle) => deps.circles.roster(account, circle)))
  return {
    account,
    share,
    answers,
    withheld,
    awaitsMembers,
    isOnRestoreHold: isOnHold,
    madeDuringBlockOf,
    progress,
    rosters: rosters.flatMap((roster) =>
      roster && mayShareTo(roster, account) && !hasLeft(share, roster, account) ? roster : [],
    ),
    facts: {
      policy: policy.public
        ? policy
        : { ...policy, except: [...policy.except, ...madeDuringBlockOf], permissions: readersPermissions(policy) },
      stage: share.snapshot ? (share.draft ? 'draft' : stage) : 'revoked',
      views: policy.maxViews === null ? 0 : ((await records.get(viewCounts, id)) ?? 0),
      // A clock in doubt may close a share early, but never opens one.
      now: (policy.starts ?? 0) > confirmed ? confirmed : deps.context.clock.now(),
    },
  }
}

export async function viewerOf(
  { people }: Pick<StoreServices, 'people'>,
  access: Access,
  id: string | undefined,
): Promise<Viewer> {
  if (id === undefined) return {}
  const viewer = knownViewer(access, id, await people.isBlocked(access.account, id))
  return access.awaitsMembers ? { ...viewer, memberships: [] } : viewer
}

export function knownViewer({ account, share, rosters }: Access, id: string, isBlocked: boolean): Viewer {
  const memberships = rosters.flatMap(({ id: circle, members, invited, phones, grants, history }) => {
    const phone = phones.get(id)
    // Neither a phone nor someone who was given the owner's earlier posts has another member's original.
    if (phone && share.holdsCopy) return []
    if (phone)
      return { circle, role: 'member' as const, joinedLater: !history && share.created < phone.since && phone.share !== share.id }
    const member = members.get(id) ?? invited.get(id)
    const epoch = share.epochs[circle] ?? 0
    const grant = grants.get(id)
    const isGranted =
      share.lateMembers?.some((who) => who === id) ||
      (grant !== undefined && share.created >= grant.from && epoch <= grant.lastEpoch)
    return member
      ? { circle, role: member.role, joinedLater: !history && member.since > epoch && (!isGranted || !!share.holdsCopy) }
      : []
  })
  return { id, memberships, isOwner: id === account, isBlocked }
}

/** The circle through which `who` gets a share. Null if they would get it without one. */
export const circleOf = ({ share: { policy }, rosters }: Access, who: string): string | null =>
  policy.public || policy.people.some((person) => person === who)
    ? null
    : (rosters.find((roster) => isReader(roster, who) || roster.phones.has(who))?.id ?? null)

/** Whether the send gate lets `who` fetch something new about a share that they may view. */
export async function passesGate({ delivery }: Pick<StoreServices, 'delivery'>, access: Access, who: string): Promise<boolean> {
  const circle = circleOf(access, who)
  return !circle || (await delivery.sendGate.verdict(access.account, circle, who)) === 'send'
}

/** For whatever does not use up a view: the notice of a limited post, and ciphertext without its key. */
export const ignoringViews = ({ facts }: Access): ShareFacts => ({ ...facts, views: 0 })

export function stateOf({
  facts: { stage, now },
  share: { policy },
}: Access): 'draft' | 'revoked' | 'expired' | 'pending' | 'scheduled' | 'active' {
  if (stage === 'draft' || stage === 'revoked') return stage
  if (now >= (policy.expires ?? Infinity)) return 'expired'
  if (stage === 'awaiting-consent') return 'pending'
  if (stage === 'withheld') return policy.starts === null ? 'pending' : 'scheduled'
  return now < (policy.starts ?? 0) ? 'scheduled' : 'active'
}

/** The stakeholders who are shown the content. An exception or a block outweighs being mentioned. */
export async function reviewersOf(
  { people }: Pick<StoreServices, 'people'>,
  access: Access,
): Promise<StoredShare['stakeholders']> {
  const { account, share } = access
  const reviewers: StoredShare['stakeholders'] = []
  if (['draft', 'revoked', 'expired'].includes(stateOf(access))) return reviewers
  // Once a quote is removed, its author has nothing to review, unless the share waits for their answer.
  const isQuoteGone = share.rule === 'author' && !share.snapshot?.content.quote
  for (const one of share.stakeholders.filter(({ reason }) => reason !== 'quoted' || !isQuoteGone))
    if (![...share.policy.except, ...access.madeDuringBlockOf].includes(one.id) && !(await people.isBlocked(account, one.id)))
      reviewers.push(one)
  return reviewers
}

/**
 * Whether recipients get the post as an excerpt of its package. Members pass a circle's post on, and then only the package proves
 * which highlight the author chose. Every release fetches and keeps the package of an excerpt.
 */
export const isSentAsExcerpt = ({ policy }: StoredShare, { truncated, highlight }: Snapshot): boolean =>
  truncated || (highlight?.chosen === true && policy.circles.length > 0)

/** The post as one recipient gets it. Under a view limit, only the author's copy has content and a key. */
export function postOf(
  { account, share, progress }: Access,
  snapshot: Snapshot,
  permissions: Permissions,
  forAuthor = false,
): StoredPost {
  const { id, key, policy, mentions } = share
  const { content, highlight, edits } = snapshot
  const truncated = isSentAsExcerpt(share, snapshot)
  const published = progress.published ?? share.created
  return {
    id,
    key,
    author: account,
    published,
    permissions,
    revision: progress.revision,
    audience: policy.public ? 'public' : 'direct',
    ...(snapshot.time > published && { updated: snapshot.time }),
    ...(policy.expires !== null && { expires: policy.expires }),
    ...(policy.maxViews === null || forAuthor
      ? {
          content,
          truncated,
          mentions,
          package: snapshot.package,
          ...(snapshot.extent?.units && { extent: snapshot.extent }),
          ...(highlight && (truncated || highlight.chosen) && { highlight }),
          ...(edits && { edits }),
          ...(content.quote && share.quoteExpires !== undefined && { quoteExpires: share.quoteExpires }),
        }
      : { limited: true, content: { units: [], attachments: [], ...(content.warning && { warning: content.warning }) } }),
  }
}

/** The part of a post that names its project, for someone who gets the post through `circle`. */
export const projectsFor = ({ share: { project } }: Access, circle: string | null | undefined): Pick<StoredPost, 'projects'> =>
  project && project.circle === circle && project.hashes.length > 0 ? { projects: project.hashes } : {}

/** Releases the package key to a person, or to a link holder, and counts the view. Every denial is `not-found`. */
export async function takeView(
  deps: AccessServices,
  account: Did,
  id: string,
  who: { id: string } | 'link',
): Promise<{ share: StoredShare; ref: PackageRef; views: number }> {
  async function check() {
    const access = await loadAccess(deps, account, id)
    if (!access?.share.snapshot || (who === 'link' && !access.share.policy.link)) throw new VivimError('not-found')
    const viewer = who === 'link' ? { hasLink: true } : await viewerOf(deps, access, who.id)
    if (!decide(access.facts, viewer, 'view').allowed) throw new VivimError('not-found')
    requireApplied(access.share)
    if (who !== 'link' && (await isHeldFrom(deps, access, who.id))) throw awaitsConfirmation()
    return { share: access.share, ref: access.share.snapshot.package, views: access.facts.views }
  }
  const granted = await check()
  if (granted.share.policy.maxViews === null) return granted
  // Updates run one at a time, so simultaneous viewers cannot share the last view.
  return withAllowance('control', () =>
    deps.context.records(account).update(async (batch) => {
      const counted = await check()
      batch.put(viewCounts, id, counted.views + 1)
      return counted
    }),
  )
}
