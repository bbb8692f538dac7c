/** Creates and changes the account's shares. What is sent, and when, is up to the publisher. */

import { isDeepStrictEqual } from 'node:util'
import type { RecordBatch } from '../../../base/records/index.ts'
import { requireNamesRead } from '../../../contract/api/models.ts'
import type { PolicyInput, ShareSource } from '../../../contract/api/social/shares.ts'
import { ignoreErrors, VivimError } from '../../../contract/errors.ts'
import { type Did, toBase32 } from '../../../contract/ids.ts'
import { chosenRange } from '../../../contract/social/highlight.ts'
import type { ConsentRule, Policy } from '../../../contract/social/policy.ts'
import type { PostContent } from '../../../contract/social/post.ts'
import { madeIn } from '../../../contract/social/post-made.ts'
import type { SharePackage } from '../../../contract/social/share-package.ts'
import { extentOf } from '../../../contract/social/turns.ts'
import { isDid } from '../../../network/delivery/index.ts'
import type { Query } from '../../../ports/storage.ts'
import {
  changesContent,
  fingerprintOf,
  type Prepared,
  prepare,
  prepareEdit,
  requireOpenSources,
  wholeOf,
} from '../content/prepare.ts'
import { type AccountCall, requireShareable } from '../content/select.ts'
import { excerptOf } from '../rules/excerpt.ts'
import { chooseHighlight } from '../rules/highlight.ts'
import { postIdOf } from '../rules/messages.ts'
import { requireAudienceChange } from '../rules/one-audience.ts'
import { hasAudience, isWithin, mergePolicies, ownerOnly } from '../rules/policy.ts'
import type { Snapshot, StoredShare } from '../rules/share-record.ts'
import { withEdit } from '../rules/unit-edits.ts'
import { settleOrDefer } from '../sending/await-member-list.ts'
import { markDue, publishNew } from '../sending/publisher.ts'
import { type Access, blockedReaders, loadAccess, requireApplied } from '../store/access.ts'
import { closedSourcesOf, leavesLater } from '../store/check-before-leaving.ts'
import { asRevoked, awaitingMembers, blockExceptions, editsOf, shares } from '../store/collections.ts'
import { needsPackage, newKey, smallPackage, storePackage } from '../store/packages.ts'
import { awaitsCheck } from '../store/restore-hold.ts'
import type { AccessServices } from '../store/services.ts'
import { quoteEndOf, removeWiderQuotes } from './quotes.ts'
import { circleEpochs, findStakeholders, resolvePolicy } from './resolve-audience.ts'
import { limitToOriginals } from './saved-copies.ts'
import type { EditingServices } from './services.ts'
import { choicesOf, prepareAgain } from './share-again.ts'

const MAX_DRAFTS = 200

export interface ShareChange extends ShareSource {
  policy?: PolicyInput | undefined
  rule?: ConsentRule | undefined
  digest?: string | undefined
  guestReplies?: boolean | undefined
  /** The share that a new one repeats. */
  from?: string | undefined
  draft: boolean
  /** An invite leads to the share, so its policy need not name anyone yet. */
  hasInvite?: boolean
}

/** `queries` must be committed with the snapshot. */
export interface TakenSnapshot {
  snapshot: Snapshot
  queries?: Query[]
}

async function takeSnapshot(
  deps: EditingServices,
  call: AccountCall,
  share: StoredShare,
  given: ShareSource,
  isPreviewed: boolean,
): Promise<TakenSnapshot> {
  if (share.snapshot && !changesContent(given)) return { snapshot: share.snapshot }
  // Only the update of a conversation reads a snapshot's finds.
  const prepared = share.snapshot
    ? await prepareEdit(deps, call, given, share, isPreviewed)
    : await prepare(deps, call, given, undefined, { textsOnly: !given.items?.length })
  return snapshotOf(deps, call.account, share, prepared, given)
}

/** Stores prepared content as a package. See `excerptOf` for `unitBytes`. */
export async function snapshotOf(
  deps: Pick<EditingServices, 'context' | 'openPackage' | 'people' | 'unchanged'>,
  account: Did,
  { id, created, snapshot: old }: StoredShare,
  prepared: Prepared & { earlier?: Pick<SharePackage, 'content' | 'highlight'> },
  given: ShareSource,
  unitBytes?: number,
): Promise<TakenSnapshot> {
  const { content, bodies, digest, source, selection, redactions, uncertain, nameModel } = prepared
  requireNamesRead({ nameModel })
  if (content.units.length + content.attachments.length === 0 && !content.comment)
    throw new VivimError('bad-request', 'There is nothing to share.')
  await deps.unchanged.note(account, id, prepared)
  // Without the earlier text, readers drop the quotations of it.
  const before = old && (await wholeOf(deps, account, id, old).catch(ignoreErrors()))
  const highlight = chooseHighlight(prepared, given, before ?? prepared.earlier)
  const range = chosenRange(highlight)
  if (old?.digest === digest && isDeepStrictEqual(range, before?.highlight)) return { snapshot: { ...old, source, selection } }
  const profile = await deps.people.profileOf(account)
  const author = profile && { name: profile.name, handle: profile.handle }
  const contents = { highlight: range, content, files: bodies, author, published: created }
  const made = madeIn(content)
  const excerpt = excerptOf(content, unitBytes)
  const { ref, queries } = needsPackage(excerpt)
    ? { ref: await storePackage(deps, account, id, contents), queries: [] }
    : await smallPackage(deps, account, id, contents)
  const time = Math.max(deps.context.clock.now(), (old?.time ?? 0) + 1)
  const edits = old && before && withEdit(editsOf(old), time, before.content.units, content.units)
  const finds = [...redactions, ...uncertain].map(fingerprintOf)
  return {
    snapshot: {
      time,
      source,
      selection,
      digest,
      ...excerpt,
      package: ref,
      extent: { ...extentOf(content.units), ...(made.length > 0 && { made }) },
      highlight,
      edits,
      finds,
    },
    queries,
  }
}

async function partiesOf(
  deps: Pick<EditingServices, 'people'>,
  account: Did,
  source: ShareSource,
  content: PostContent,
  rule: ConsentRule,
  old: StoredShare,
): Promise<Pick<StoredShare, 'stakeholders' | 'mentions'>> {
  const found = await findStakeholders(deps, account, source, content)
  const unreachable = found.find(({ reachable }) => !reachable)
  if (unreachable && rule !== 'author')
    throw new VivimError(
      'conflict',
      `${unreachable.who} has no reachable VIVIM node and cannot consent. Redact that person instead.`,
    )
  const stakeholders = found.flatMap(({ person, reason }) => (person && isDid(person.id) ? { id: person.id, reason } : []))
  // A failed look-up may be an earlier stakeholder whose node is offline. Their objection must not vanish.
  const unconfirmed = found.some(({ person }) => !person) ? old.stakeholders.filter(({ reason }) => reason === 'mentioned') : []
  return {
    stakeholders: [...stakeholders, ...unconfirmed.filter(({ id }) => !stakeholders.some((one) => one.id === id))],
    mentions: found.flatMap(({ person, reason }) => (person && reason !== 'co-owner' ? person.id : [])),
  }
}

function blankShare(deps: Pick<EditingServices, 'context'>, account: Did): StoredShare {
  const key = toBase32(deps.context.random(16))
  return {
    id: postIdOf(account, key),
    key,
    created: deps.context.clock.now(),
    draft: true,
    linkKey: newKey(deps),
    policy: ownerOnly,
    askedPolicy: ownerOnly,
    epochs: {},
    rule: 'author',
    stakeholders: [],
    mentions: [],
  }
}

async function checkSendable(
  deps: Pick<EditingServices, 'context' | 'people'>,
  account: Did,
  policy: Policy,
  hasInvite: boolean,
): Promise<void> {
  await deps.people.requireProfile(account)
  if (!hasInvite && !hasAudience(policy))
    throw new VivimError('bad-request', 'Choose an audience: the public, a circle, a person or a link.')
  if ((policy.expires ?? Infinity) <= deps.context.clock.now())
    throw new VivimError('bad-request', 'The expiry time is in the past.')
}

/**
 * Creates a share, or changes `existing`. `taken` is its new content, if the caller has stored that already. `published` is
 * set if nothing is left for the publisher to do.
 */
export async function saveShare(
  deps: EditingServices,
  call: AccountCall,
  change: ShareChange,
  existing?: StoredShare,
  taken?: TakenSnapshot,
): Promise<{ id: string; published?: Access | undefined }> {
  const { account } = call
  const { policy: givenPolicy, rule: givenRule, digest, draft, hasInvite = false, guestReplies, from, ...source } = change
  const records = deps.context.records(account)
  const old = existing ?? blankShare(deps, account)
  const { id } = old
  requireApplied(old)
  if (!existing && draft && (await records.count(shares, 'draft')) >= MAX_DRAFTS)
    throw new VivimError('too-large', `There are ${MAX_DRAFTS} drafts. Send or discard some.`)
  const model = from === undefined ? undefined : await editableShare(deps, account, from)
  const chosen = model ? choicesOf(model, deps.context.clock.now()) : old
  const policy = await resolvePolicy(deps, account, chosen.policy, model ? { public: false, ...givenPolicy } : givenPolicy)
  requireAudienceChange(old.policy, policy, draft ? 'draft' : old.draft ? 'sending' : 'sent')
  // A sent share of a private or deleted conversation can be narrowed, but reaches nobody new.
  // An update is checked again, because preparing it takes a while.
  if (old.draft) await requireShareable(deps.library, call, (taken ?? old).snapshot?.source.items)
  else if (hasInvite || taken || !isWithin(policy, old.policy))
    await requireOpenSources(deps, account, { ...old, snapshot: (taken ?? old).snapshot })
  if (old.draft && !draft) await checkSendable(deps, account, policy, hasInvite)
  // The epoch decides which new members get the share. An invite can be used at once, so its share is not deferred.
  const awaitsMembers =
    !draft && (await settleOrDefer(deps, account, { id, isUnsent: old.draft && !hasInvite, circles: policy.circles }))
  const epochs = await circleEpochs(deps, account, policy, old.draft ? {} : old.epochs)
  const { snapshot, queries = [] } =
    taken ??
    (model
      ? await snapshotOf(deps, account, old, await prepareAgain(deps, call, source, model), source)
      : await takeSnapshot(deps, call, old, source, Boolean(digest)))
  if (digest && digest !== snapshot.digest)
    throw new VivimError('conflict', 'The content differs from the preview. Preview it again.')
  const rule =
    givenRule ?? (source.stakeholders?.length && !old.snapshot?.source.stakeholders?.length ? 'unanimous' : chosen.rule)
  const sameTerms = !old.draft && snapshot.digest === old.snapshot?.digest && rule === old.rule
  const owner = deps.context.accountOf(account)
  const project = draft ? undefined : await deps.projectLinks.forShare(owner, snapshot.source.items ?? [], policy.circles)
  const wanted: StoredShare = {
    ...old,
    ...(project && { project: project.link }),
    // Sending a draft from a backup is a new decision, which a restore's hold does not concern.
    ...(old.draft && !draft && (await awaitsCheck(deps, account, old)) && { created: deps.context.clock.now() }),
    draft,
    policy,
    epochs,
    snapshot,
    quoteExpires: await quoteEndOf(deps, account, snapshot.content, old),
    rule,
    askedPolicy: sameTerms && isWithin(policy, old.askedPolicy) ? old.askedPolicy : policy,
    // Turning a link off and on again must not revive the old link.
    linkKey: old.policy.link ? old.linkKey : newKey(deps),
    ...(policy.link && { guestReplies: guestReplies ?? (!old.policy.link || old.guestReplies === true) }),
  }
  // A draft's mentions are not looked up: the look-up itself would send text to a host that the draft's writer chose.
  if (!draft && (!sameTerms || source.stakeholders)) {
    const { content } = await wholeOf(deps, account, id, snapshot)
    Object.assign(wanted, await partiesOf(deps, account, snapshot.source, content, rule, old))
  }
  const share = await limitToOriginals(deps, call, wanted, old, hasInvite)
  if (existing && leavesLater(share) && (await closedSourcesOf(deps, account, share)).hasDeleted) share.keptAfterDeletion = true
  await removeWiderQuotes(deps, account, old, policy)
  const blocked = old.draft && !draft ? await blockedReaders(deps, account) : []
  function store(batch: RecordBatch): void {
    for (const query of queries) batch.execute(query)
    batch[existing ? 'put' : 'add'](shares, id, share)
    if (blocked.length > 0) batch.put(blockExceptions, id, blocked)
    if (awaitsMembers) batch.put(awaitingMembers, id, deps.context.clock.now())
    project?.note(batch)
  }
  const isNewPost = !existing && !draft && (await deps.delivery.isHome(account))
  const outcome = isNewPost ? await publishNew(deps, account, share, store, awaitsMembers) : undefined
  if (outcome) return { id, published: outcome.isDone ? outcome.access : undefined }
  await records.update(async (batch) => {
    if (!isDeepStrictEqual(await batch.get(shares, id), existing))
      throw new VivimError('conflict', 'The share was changed meanwhile.')
    store(batch)
    if (!draft) markDue(deps, batch, id)
  })
  return { id }
}

/** A share with the restrictions of other computers applied. Errors: `not-found`, and `conflict` once revoked. */
export async function editableShare(
  deps: AccessServices & Pick<EditingServices, 'applyRestrictions'>,
  account: Did,
  id: string,
): Promise<StoredShare> {
  await deps.applyRestrictions(account, id)
  const access = await loadAccess(deps, account, id)
  if (!access) throw new VivimError('not-found')
  if (!access.share.snapshot) throw new VivimError('conflict', 'The share was revoked.')
  return access.share
}

/** The share's record stays, so that the revocation wins over a concurrent edit. */
export const revokeShare = (deps: Pick<EditingServices, 'context'>, account: Did, id: string): Promise<void> =>
  deps.context.records(account).update(async (batch) => {
    const share = await batch.get(shares, id)
    if (!share) throw new VivimError('not-found')
    if (share.draft) return batch.delete(shares, id)
    batch.put(shares, id, asRevoked(share))
    markDue(deps, batch, id)
  })

/** Ends a share's public page and link. Its content and its private audiences stay. */
export const removeFromWeb = (deps: Pick<EditingServices, 'context' | 'people'>, account: Did, id: string): Promise<void> =>
  deps.context.records(account).update(async (batch) => {
    const share = await batch.get(shares, id)
    if (!share) throw new VivimError('not-found')
    const offWeb = await resolvePolicy(deps, account, share.policy, { public: false, link: false })
    batch.put(shares, id, { ...share, policy: mergePolicies(share.policy, offWeb) })
    markDue(deps, batch, id)
  })
