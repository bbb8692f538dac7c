/** Creates and changes the account's shares. What is sent, and when, is up to the publisher. */

import { isDeepStrictEqual } from 'node:util'
import type { RecordBatch } from '../../base/records/index.ts'
import { requireNamesRead } from '../../contract/api/models.ts'
import type { Redaction, SharePreview } from '../../contract/api/social/share-preview.ts'
import type { PolicyInput, ShareSource } from '../../contract/api/social/shares.ts'
import { ignoreErrors, isVivimError, VivimError } from '../../contract/errors.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import { closedPosts } from '../../contract/scope.ts'
import type { ConsentRule, Policy } from '../../contract/social/policy.ts'
import type { PostContent } from '../../contract/social/post.ts'
import { extentOf } from '../../contract/social/turns.ts'
import { scopedId } from '../../crypto/scoped-id.ts'
import { isDid } from '../../network/delivery/index.ts'
import type { Query } from '../../ports/storage.ts'
import type { Access } from './access.ts'
import { circleEpochs, findStakeholders, hasAudience, ownerOnly, resolvePolicy } from './audience.ts'
import { checksFor } from './content/check.ts'
import { type Composed, compose, recompose } from './content/compose.ts'
import { creditedPost } from './content/credit.ts'
import { excerptOf, quotedText } from './content/excerpt.ts'
import { countNotUnderstood, notUnderstoodIn } from './content/not-understood.ts'
import { ownTitle } from './content/own-words.ts'
import { type AccountCall, requireShareable, selectUnits, type Unit } from './content/select.ts'
import { summaryUnits } from './content/summary.ts'
import type { SharingDeps } from './deps.ts'
import { postIdOf } from './messages.ts'
import { needsPackage, newKey, type OpenPackage, readBlob, smallPackage, storePackage } from './packages.ts'
import { markDue, publishNew } from './publisher.ts'
import { removeWiderQuotes } from './quotes.ts'
import { isWithin } from './rules.ts'
import { asRevoked, editsOf, type Snapshot, type StoredShare, shares } from './store.ts'
import { withEdit } from './unit-edits.ts'
import { hidesPersonal } from './words.ts'

const MAX_DRAFTS = 200

export interface ShareChange extends ShareSource {
  policy?: PolicyInput | undefined
  rule?: ConsentRule | undefined
  digest?: string | undefined
  draft: boolean
  /** An invite leads to the share, so its policy need not name anyone yet. */
  hasInvite?: boolean
}

/** How long to wait for the name model is a choice for one request, so it is no change and is never stored. */
const definedFields = ({ nameModel: _wait, ...source }: ShareSource): ShareSource =>
  Object.fromEntries(Object.entries(source).filter(([, value]) => value !== undefined))

const hashOf = (units: readonly Unit[]): string =>
  scopedId('selection', ...units.map(({ id, text, file }) => `${id} ${file?.blob} ${text}`))

/** A person's find keeps its id when a surname turns up later, so the spellings count too. */
export const fingerprintOf = ({ id, text, forms = [] }: Redaction): string =>
  scopedId('find', id, ...[text, ...forms].sort()).slice(0, 12)

async function quoteOf(deps: SharingDeps, { account, scope }: AccountCall, id: string): Promise<PostContent['quote']> {
  const post = await deps.posts.find(account, id)
  if (!post || (await closedPosts(scope)).has(id)) throw new VivimError('not-found', 'The quoted post is gone.')
  if (post.author !== account && !post.permissions.quote) throw new VivimError('forbidden', 'The author does not allow quoting.')
  return {
    id,
    author: post.author,
    text: quotedText(post.content),
    ...(post.url && { url: post.url }),
  }
}

/** Those who are known to have a quoted post, unless it is public. */
export async function privateQuoteOf(deps: SharingDeps, account: Did, id: string): Promise<SharePreview['privateQuote']> {
  const policy = (await deps.context.records(account).get(shares, id))?.policy
  if (policy) return policy.public ? undefined : { circles: policy.circles, people: policy.people }
  const post = await deps.posts.find(account, id)
  return post?.audience === 'public'
    ? undefined
    : { circles: post?.circle ? [post.circle.id] : [], people: post ? [post.author] : [] }
}

/**
 * Builds the content for `given`, or for an edit of `old`. An edit keeps the same units unless it selects again.
 * With `keepsTitle`, even that ignores a new title of the conversation.
 */
export async function prepare(
  deps: SharingDeps,
  call: AccountCall,
  given: ShareSource,
  old?: Snapshot,
  { textsOnly = false, keepsTitle = false } = {},
): Promise<
  Composed & Pick<Snapshot, 'source' | 'selection'> & Pick<SharePreview, 'omitted' | 'parts' | 'steps' | 'notUnderstood'>
> {
  const source = { ...old?.source, ...definedFields(given) }
  const credited = old || source.quote ? undefined : await creditedPost(deps, call, source.items?.[0])
  if (credited) source.quote = credited
  // The setting is copied, so that turning it off later reveals nothing in an edit.
  if (!old && source.items?.length && (await hidesPersonal(deps, call.account))) source.hidePersonal ??= true
  const selectsAgain = given.items || given.omit || given.leaf || given.include || given.toolOutput !== undefined
  const pinned = selectsAgain ? undefined : old?.selection
  const after = old?.selection.pastEnd ? old.selection.end : undefined
  await deps.repairSessions(call.account, source.items)
  const selected = await selectUnits(deps.library, call, source, after)
  const notUnderstood = await notUnderstoodIn(deps.library, call, source)
  const units = selected.units.slice(0, pinned?.count)
  const hash = hashOf(units)
  if (pinned && pinned.hash !== hash) throw new VivimError('conflict', 'The conversation has changed. Select the content again.')
  const { title } = (keepsTitle ? old?.selection : pinned) ?? selected
  const quote = source.quote === old?.source.quote || !source.quote ? old?.content.quote : await quoteOf(deps, call, source.quote)
  const shared = selected.shared.slice(0, units.length).flat()
  // An edit must not add sub-agents' steps that the share did not have.
  const steps = hashOf(selected.steps.slice(0, units.length).flat())
  const withSteps = !pinned || pinned.steps === steps
  const checks = await checksFor(deps, call, given.nameModel)
  const composed = await compose(
    {
      units: withSteps ? units.flatMap((_, at) => [...(selected.shared[at] ?? []), ...(selected.steps[at] ?? [])]) : shared,
      summary: source.summary ? await summaryUnits(deps.library, call, source, shared, checks.words) : [],
      title: title && ownTitle(title, [...units, ...selected.removed], shared),
      quote,
      stepsNotShared: pinned ? old?.content.stepsNotShared : selected.agentCalls.notShared || undefined,
      ...checks,
      textsOnly,
      readBlob: (id) => readBlob(deps, call.account, id),
    },
    source,
  )
  const attached = composed.content.attachments.length
  const count = new Set(shared.flatMap(({ id, file }) => (file ? [] : id))).size + attached
  return {
    ...composed,
    selection: {
      count: units.length,
      hash,
      title,
      ...(withSteps && { steps }),
      end: pinned?.end ?? selected.end,
      pastEnd: (after && selected.end === after) || undefined,
      notUnderstood: pinned ? pinned.notUnderstood : countNotUnderstood(notUnderstood) || undefined,
    },
    notUnderstood,
    omitted: selected.omitted,
    steps: selected.agentCalls.total || undefined,
    parts: { shared: count, total: Math.max(count, selected.total) },
  }
}

/** The fields of an edit that need no conversation. */
const textFields = new Set([
  'redact',
  'accept',
  'keep',
  'hidePersonal',
  'hideSecrets',
  'region',
  'title',
  'comment',
  'warning',
  'stakeholders',
])

/** Like `prepare`. If the conversation has changed or is gone, an edit of the text works on the content that was shared. */
async function prepareEdit(
  deps: SharingDeps,
  open: OpenPackage,
  call: AccountCall,
  given: ShareSource,
  share: StoredShare | undefined,
): ReturnType<typeof prepare> {
  const old = share?.snapshot
  try {
    return await prepare(deps, call, given, old)
  } catch (error) {
    const isTextEdit = Object.entries(definedFields(given)).every(
      ([name, value]) => textFields.has(name) || isDeepStrictEqual(value, old?.source[name as keyof ShareSource]),
    )
    if (!old || !isTextEdit || !isVivimError(error, 'conflict', 'not-found', 'private-conversation')) throw error
    const source = { ...old.source, ...definedFields(given) }
    const stored = await open(call.account, { id: share.id, author: call.account }, old.package)
    const composed = await recompose(
      stored,
      { quote: stored.content.quote, ...(await checksFor(deps, call, given.nameModel)) },
      source,
    )
    const count = composed.content.units.length
    return { ...composed, selection: old.selection, omitted: 0, parts: { shared: count, total: count } }
  }
}

/** Without content changes, an edit keeps the stored snapshot, even if its conversation has changed or is gone. */
export async function previewOf(
  deps: SharingDeps,
  open: OpenPackage,
  call: AccountCall,
  given: ShareSource,
  share: StoredShare | undefined,
): Promise<Omit<SharePreview, 'stakeholders'> & { source: ShareSource }> {
  const old = share?.snapshot
  if (!old || Object.keys(definedFields(given)).length > 0) return prepareEdit(deps, open, call, given, share)
  // Only a rebuild can list the redactions, because the snapshot does not hold the redacted text.
  const rebuilt = await prepare(deps, call, given, old).catch(
    ignoreErrors('not-found', 'conflict', 'private-conversation', 'too-large'),
  )
  if (rebuilt?.digest === old.digest) return rebuilt
  const { content } = old.truncated ? await open(call.account, { id: share.id, author: call.account }, old.package) : old
  const parts = { shared: content.units.length, total: content.units.length }
  return {
    content,
    digest: old.digest,
    source: old.source,
    redactions: [],
    uncertain: [],
    otherWords: [],
    files: [],
    omitted: 0,
    parts,
  }
}

/** `queries` must be committed with the snapshot. */
interface TakenSnapshot {
  snapshot: Snapshot
  queries?: Query[]
}

async function takeSnapshot(
  deps: SharingDeps,
  open: OpenPackage,
  call: AccountCall,
  share: StoredShare,
  given: ShareSource,
): Promise<TakenSnapshot> {
  if (share.snapshot && Object.keys(definedFields(given)).length === 0) return { snapshot: share.snapshot }
  // Only the update of a conversation reads a snapshot's finds.
  const prepared = share.snapshot
    ? await prepareEdit(deps, open, call, given, share)
    : await prepare(deps, call, given, undefined, { textsOnly: !given.items?.length })
  return snapshotOf(deps, open, call.account, share, prepared)
}

/** Stores prepared content as a package. See `excerptOf` for `unitBytes`. */
export async function snapshotOf(
  deps: SharingDeps,
  open: OpenPackage,
  account: Did,
  { id, created, snapshot: old }: StoredShare,
  { content, bodies, digest, source, selection, redactions, uncertain, nameModel }: Awaited<ReturnType<typeof prepare>>,
  unitBytes?: number,
): Promise<TakenSnapshot> {
  requireNamesRead({ nameModel })
  if (content.units.length + content.attachments.length === 0 && !content.comment)
    throw new VivimError('bad-request', 'There is nothing to share.')
  if (old?.digest === digest) return { snapshot: { ...old, source, selection } }
  const profile = await deps.people.profileOf(account)
  const author = profile && { name: profile.name, handle: profile.handle }
  const contents = { content, files: bodies, author, published: created }
  const excerpt = excerptOf(content, unitBytes)
  const { ref, queries } = needsPackage(excerpt)
    ? { ref: await storePackage(deps, account, id, contents), queries: [] }
    : await smallPackage(deps, account, id, contents)
  const time = Math.max(deps.context.clock.now(), (old?.time ?? 0) + 1)
  // Without the earlier text, readers drop the quotations of it.
  const before = old?.truncated ? await open(account, { id, author: account }, old.package).catch(ignoreErrors()) : old
  const edits = old && before && withEdit(editsOf(old), time, before.content.units, content.units)
  const finds = [...redactions, ...uncertain].map(fingerprintOf)
  return {
    snapshot: { time, source, selection, digest, ...excerpt, package: ref, extent: extentOf(content.units), edits, finds },
    queries,
  }
}

async function partiesOf(
  deps: SharingDeps,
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

function blankShare(deps: SharingDeps, account: Did): StoredShare {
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

async function checkSendable(deps: SharingDeps, account: Did, policy: Policy, hasInvite: boolean): Promise<void> {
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
  deps: SharingDeps,
  open: OpenPackage,
  call: AccountCall,
  change: ShareChange,
  existing?: StoredShare,
  taken?: TakenSnapshot,
): Promise<{ id: string; published?: Access | undefined }> {
  const { account } = call
  const { policy: givenPolicy, rule: givenRule, digest, draft, hasInvite = false, ...source } = change
  const records = deps.context.records(account)
  const old = existing ?? blankShare(deps, account)
  const { id } = old
  if (!existing && draft && (await records.count(shares, 'draft')) >= MAX_DRAFTS)
    throw new VivimError('too-large', `There are ${MAX_DRAFTS} drafts. Send or discard some.`)
  const policy = await resolvePolicy(deps, account, old.policy, givenPolicy)
  // An existing share of a private conversation can be narrowed, but reaches nobody new.
  if (old.draft || hasInvite || !isWithin(policy, old.policy))
    await requireShareable(deps.library, call, old.snapshot?.source.items)
  if (old.draft && !draft) await checkSendable(deps, account, policy, hasInvite)
  // The epoch decides which new members get the share.
  if (!draft) await deps.delivery.sendGate.settled(account, policy.circles, { isUserWaiting: true })
  const epochs = await circleEpochs(deps, account, policy, old.draft ? {} : old.epochs)
  const { snapshot, queries = [] } = taken ?? (await takeSnapshot(deps, open, call, old, source))
  if (digest && digest !== snapshot.digest)
    throw new VivimError('conflict', 'The content differs from the preview. Preview it again.')
  const rule = givenRule ?? (source.stakeholders?.length && !old.snapshot?.source.stakeholders?.length ? 'unanimous' : old.rule)
  const sameTerms = !old.draft && snapshot.digest === old.snapshot?.digest && rule === old.rule
  const owner = deps.context.accountOf(account)
  const project = draft ? undefined : await deps.projectLinks.forShare(owner, snapshot.source.items ?? [], policy.circles)
  const share: StoredShare = {
    ...old,
    ...(project && { project: project.link }),
    draft,
    policy,
    epochs,
    snapshot,
    rule,
    askedPolicy: sameTerms && isWithin(policy, old.askedPolicy) ? old.askedPolicy : policy,
    // Turning a link off and on again must not revive the old link.
    linkKey: old.policy.link ? old.linkKey : newKey(deps),
  }
  // A draft's mentions are not looked up: the look-up itself would send text to a host that the draft's writer chose.
  if (!draft && (!sameTerms || source.stakeholders)) {
    const { content } = snapshot.truncated ? await open(account, { id, author: account }, snapshot.package) : snapshot
    Object.assign(share, await partiesOf(deps, account, snapshot.source, content, rule, old))
  }
  await removeWiderQuotes(deps, open, account, old, policy)
  function store(batch: RecordBatch): void {
    for (const query of queries) batch.execute(query)
    batch[existing ? 'put' : 'add'](shares, id, share)
    project?.note(batch)
  }
  const isNewPost = !existing && !draft && (await deps.delivery.isHome(account))
  const outcome = isNewPost ? await publishNew(deps, account, share, store) : undefined
  if (outcome) return { id, published: outcome.isDone ? outcome.access : undefined }
  await records.update(async (batch) => {
    if (!isDeepStrictEqual(await batch.get(shares, id), existing))
      throw new VivimError('conflict', 'The share was changed meanwhile.')
    store(batch)
    if (!draft) markDue(deps, batch, id)
  })
  return { id }
}

/** The share's record stays, so that the revocation wins over a concurrent edit. */
export const revokeShare = (deps: SharingDeps, account: Did, id: string): Promise<void> =>
  deps.context.records(account).update(async (batch) => {
    const share = await batch.get(shares, id)
    if (!share) throw new VivimError('not-found')
    if (share.draft) return batch.delete(shares, id)
    batch.put(shares, id, asRevoked(share))
    markDue(deps, batch, id)
  })
