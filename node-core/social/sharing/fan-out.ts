/** Compares who should have a share with who was sent it, and queues the difference. */

import type { RecordBatch, RecordReader } from '../../base/records/index.ts'
import { MAX_OUTSTANDING_LISTED, type ShareDelivery } from '../../contract/api/social/delivery.ts'
import type { Share } from '../../contract/api/social/shares.ts'
import { VivimError } from '../../contract/errors.ts'
import { actions, type Permissions } from '../../contract/social/policy.ts'
import { NONCE_BYTES, sealBox } from '../../contract/social/share-package.ts'
import { scopedId } from '../../crypto/scoped-id.ts'
import { isDid } from '../../network/delivery/index.ts'
import type { Roster } from '../circles/index.ts'
import { deliveryStateOf } from '../people/index.ts'
import { type Access, ignoringViews, knownViewer, postOf, stateOf } from './access.ts'
import { createSigner, dayOf, digestOf, itemOf } from './claims.ts'
import type { SharingDeps } from './deps.ts'
import {
  type Claim,
  groupPurpose,
  MAX_PROOFS,
  type PostProof,
  postDelete,
  postDirect,
  postGroup,
  postPublish,
  postUpdate,
  wirePost,
} from './messages.ts'
import { needsPackage, piecesOf, readBlob } from './packages.ts'
import { canonicalPolicy, permissionsOf } from './rules.ts'
import { type Progress, type Snapshot, type StoredShare, sentPages } from './store.ts'

/** Fits a record even if every recipient has the longest possible id. */
const RECIPIENTS_PER_PAGE = 100
const INLINE_PACKAGE_BYTES = 128 * 1024
/** Bounds what the copies of one package add to the log. */
const INLINE_BYTES_PER_SHARE = 2 * 1024 * 1024
const MAX_TRACKED_MESSAGES = 2000
const MAX_TRACKED_DELETIONS = 100

interface Recipient {
  id: string
  /** The circle through which the recipient gets the post, if any. */
  roster: Roster | undefined
  permissions: Permissions
  /** Recipients with the same variant get the same message. */
  variant: string
}

interface Sending extends Recipient {
  to: string[]
  isUpdate: boolean
  proofs: PostProof[]
  /** The largest package that may be part of the message. */
  inlineBytes: number
}

export const sentTo = async (records: RecordReader, share: string): Promise<Map<string, string>> =>
  new Map((await records.all(sentPages, share)).flatMap(({ value }) => value.recipients))

export const editionOf = ({ snapshot, policy }: StoredShare): string =>
  scopedId('edition', snapshot?.package.blob ?? '', JSON.stringify(canonicalPolicy(policy)))

export async function saveSent(batch: RecordBatch, share: string, sent: ReadonlyMap<string, string>): Promise<void> {
  for (const { key } of await batch.all(sentPages, share)) batch.delete(sentPages, key)
  addSent(batch, share, sent)
}

function addSent(batch: RecordBatch, share: string, sent: ReadonlyMap<string, string>): void {
  const entries = [...sent]
  for (let at = 0; at < entries.length; at += RECIPIENTS_PER_PAGE)
    batch.put(sentPages, `${share}/${at}`, { share, recipients: entries.slice(at, at + RECIPIENTS_PER_PAGE) })
}

export async function audienceOf(deps: SharingDeps, access: Access, sent: Iterable<string>): Promise<Recipient[]> {
  const { account, share, rosters } = access
  const candidates = new Set<string>(
    share.policy.public
      ? [...(await deps.people.followers(account)), ...share.mentions, ...sent]
      : [...share.policy.people, ...rosters.flatMap(({ members }) => [...members.keys()])],
  )
  candidates.delete(account)
  const audience: Recipient[] = []
  const blocked = new Set(candidates.size > 0 ? await deps.people.blocked(account) : [])
  const facts = ignoringViews(access)
  for (const id of candidates) {
    const permissions = permissionsOf(facts, knownViewer(access, id, blocked.has(id)))
    const roster = rosters.find(({ members }) => members.has(id))
    const variant = `${roster?.id ?? ''}:${actions.map((action) => Number(permissions[action])).join('')}`
    if (permissions.view) audience.push({ id, roster, permissions, variant })
  }
  return audience
}

/** Who has the share's current edition. People whom it was not queued for yet, for example on another node, are waiting. */
export async function deliveryOf(deps: SharingDeps, access: Access): Promise<ShareDelivery | null> {
  const { account, share, progress } = access
  if (stateOf(access) !== 'active' || progress.returned) return null
  const sent = await sentTo(deps.context.records(account), share.id)
  const outstanding = await deps.delivery.outstanding(account, progress.messages)
  const isCurrent = progress.edition === editionOf(share)
  const isSettled = isCurrent && share.policy.circles.length === 0
  const recipients = isSettled ? [...sent.keys()] : (await audienceOf(deps, access, sent.keys())).map(({ id }) => id)
  for (const id of recipients) if (!isCurrent || !sent.get(id)) outstanding.set(id, { state: 'waiting', error: null })
  const state = await deliveryStateOf(deps.people, account, recipients, outstanding)
  const received = recipients.filter((id) => !outstanding.has(id)).slice(0, MAX_OUTSTANDING_LISTED)
  return state && { ...state, received: await Promise.all(received.map((id) => deps.people.person(account, id))) }
}

/** Recipients yet to confirm a revocation. That includes everyone who still counts as sent to, until the home node has acted. */
export async function notToldOf(deps: SharingDeps, access: Access): Promise<Share['notTold']> {
  const { account, share, progress } = access
  if (stateOf(access) !== 'revoked') return undefined
  const sent = await sentTo(deps.context.records(account), share.id)
  const outstanding = await deps.delivery.outstanding(account, progress.deletions ?? [])
  const ids = [...new Set([...sent.keys(), ...outstanding.keys()])]
  if (ids.length === 0) return undefined
  const people = await Promise.all(ids.slice(0, MAX_OUTSTANDING_LISTED).map((id) => deps.people.person(account, id)))
  return { total: ids.length, people }
}

async function sendPost(
  deps: SharingDeps,
  batch: RecordBatch,
  access: Access,
  snapshot: Snapshot,
  { roster, permissions, to, isUpdate, proofs, inlineBytes }: Sending,
): Promise<string> {
  const { delivery } = deps
  const { account } = access
  const post = wirePost.parse(postOf(access, snapshot, permissions))
  const stream = access.share.id
  const answers = needsPackage(post) && post.package ? piecesOf(stream, post.package) : []
  if (post.audience === 'public')
    return delivery.send(batch, account, isUpdate ? postUpdate : postPublish, { ...post, proofs }, to, { answers })
  const fits = post.package && needsPackage(post) && post.package.size <= inlineBytes
  const inline = fits ? await readBlob(deps, account, snapshot.package.blob) : undefined
  const options = { stream, answers: inline ? [] : answers }
  if (!roster) return delivery.send(batch, account, postDirect, { post, proofs, ...(inline && { inline }) }, to, options)
  const { id: circle, epoch, version: epochNumber } = roster
  const key = epoch && (await deps.circles.epochKey(account, circle, epoch))
  if (!epoch || !key) throw new VivimError('unavailable', 'The circle’s key has not synced yet.')
  const sealed = await sealBox(
    key,
    groupPurpose(circle, account),
    Buffer.from(JSON.stringify(post)),
    deps.context.random(NONCE_BYTES),
  )
  return delivery.send(
    batch,
    account,
    postGroup,
    { circle, epoch, epochNumber, sealed, proofs, ...(inline && { inline }) },
    to,
    options,
  )
}

/**
 * The scopes in which others may pass the share on, each with its epoch. A forwarder knows only the member list, so a circle
 * is none of them if an exception, a view limit or a block narrows it.
 */
export async function scopesOf(deps: SharingDeps, access: Access, published: number): Promise<Record<string, number>> {
  const { account, share, rosters } = access
  const { policy } = share
  if (stateOf(access) !== 'active' || !policy.permissions.view) return {}
  if (policy.public) return { public: dayOf(published) }
  const scopes: Record<string, number> = {}
  if (policy.except.length > 0 || policy.maxViews !== null || rosters.length === 0) return scopes
  const blocked = await deps.people.blocked(account)
  for (const { id, members } of rosters) if (!blocked.some((who) => members.has(who))) scopes[id] = share.epochs[id] ?? 0
  return scopes
}

/** Returns the new progress. `revision` is used if anything is sent. */
export async function fanOut(deps: SharingDeps, batch: RecordBatch, access: Access, revision: number): Promise<Progress> {
  const { account, share, progress: before } = access
  const { policy, key } = share
  const snapshot = stateOf(access) === 'active' ? share.snapshot : undefined
  const published = before.published ?? access.facts.now
  const edition = snapshot ? editionOf(share) : ''
  const scopes = await scopesOf(deps, access, published)
  // A tombstone in a scope that the share returns to can be outdone only by a new version.
  const rescoped = before.scopes !== undefined && Object.keys(scopes).sort().join() !== Object.keys(before.scopes).sort().join()
  const edited = edition !== before.edition || rescoped
  const isFirst = before.published === undefined
  const sent = isFirst ? new Map<string, string>() : await sentTo(batch, share.id)
  if (edited && before.isPublic) for (const reader of await deps.readers.of(account, share.id)) sent.set(reader, '')
  const audience = snapshot ? await audienceOf(deps, access, sent.keys()) : []
  const staying = new Set(audience.map(({ id }) => id))
  const dropped = [...sent.keys()].filter((id) => !staying.has(id))
  if (edited) for (const id of sent.keys()) sent.set(id, '')
  // A circle without a current key waits: its member list may lack a removal.
  const due = audience.filter(({ id, variant, roster }) => sent.get(id) !== variant && (!roster || roster.epoch))
  if (!edited && dropped.length + due.length === 0) return before

  const isPublic = !!snapshot && policy.public && policy.permissions.view
  const staysPublic = isPublic && before.isPublic
  // Fediverse servers ignore an update to a post that they never got, so a public post's first message stays queued.
  const cancels = edited && !staysPublic
  if (cancels || dropped.length > 0)
    for (const message of before.messages) await deps.delivery.cancel(batch, message, cancels ? undefined : dropped)
  const version = edited ? revision : (before.version ?? before.revision)
  const progress: Progress = {
    ...before,
    revision,
    edition,
    isPublic,
    published,
    version,
    scopes,
    returned: edited ? undefined : before.returned,
    circles: snapshot ? policy.circles : [],
    messages: cancels ? [] : [...before.messages],
  }

  const sign = createSigner(deps, account)
  const recorded = new Set<PostProof>()
  async function prove(claim: Omit<Claim, 'key'>, recipients: readonly string[] = [account]): Promise<PostProof> {
    const proof = await sign({ ...claim, key })
    if (claim.scope === 'direct' || !recorded.has(proof))
      for (const id of recipients) deps.reconcile.record(batch, account, itemOf(account, id, proof))
    recorded.add(proof)
    return proof
  }
  const state = share.snapshot ? 'removed' : 'revoked'
  const ended: { proof: PostProof; covers(id: string): boolean }[] = []
  for (const [scope, epoch] of Object.entries(before.scopes ?? {})) {
    if (scope in scopes) continue
    const members = scope === 'public' ? undefined : ((await deps.circles.roster(account, scope))?.members ?? new Map())
    // One revision lower, so that it does not withdraw the new edition from those who stay.
    const proof = await prove({ scope, epoch, state, version: snapshot ? revision - 1 : revision })
    ended.push({ proof, covers: (id) => members?.has(id) ?? true })
  }
  /** Each person learns only of the circles that they are in. */
  const endedFor = (id: string): PostProof[] =>
    ended.flatMap(({ proof, covers }) => (covers(id) ? proof : [])).slice(0, MAX_PROOFS - 1)
  const endedKey = (id: string): string =>
    endedFor(id)
      .map(({ claim }) => claim.scope)
      .join()

  for (const [scopeList, to] of Map.groupBy(dropped, endedKey)) {
    const own = { scope: 'direct', epoch: 0, state, version: revision } as const
    const proofs = scopeList ? endedFor(to[0] ?? '') : before.isPublic ? [] : [await prove(own, to.filter(isDid))]
    const message = deps.delivery.send(batch, account, postDelete, { key, revision, proofs }, to)
    progress.deletions = [...(progress.deletions ?? []), message].slice(-MAX_TRACKED_DELETIONS)
  }
  const next = { ...access, progress }
  const live = snapshot && { digest: digestOf(postOf(next, snapshot, policy.permissions)), permissions: policy.permissions }
  const scopeFor = ({ roster }: Recipient): string => (isPublic ? 'public' : roster && roster.id in scopes ? roster.id : 'direct')
  for (const [scope, epoch] of Object.entries(edited ? scopes : {})) await prove({ scope, epoch, state: 'live', version, live })
  // A direct claim names its recipient, and recipients must not learn of each other, so each gets a message of their own.
  const groups = Map.groupBy(due, (one) =>
    scopeFor(one) === 'direct' ? one.id : `${one.variant} ${sent.has(one.id)} ${endedKey(one.id)}`,
  )
  const inlineBytes = Math.min(INLINE_PACKAGE_BYTES, INLINE_BYTES_PER_SHARE / groups.size)
  for (const group of groups.values()) {
    const [first] = group
    if (!first || !snapshot) continue
    const to = group.map(({ id }) => id)
    const scope = scopeFor(first)
    // Someone who was dropped and is back holds a tombstone that is later than the edition.
    const claim = {
      scope,
      epoch: scopes[scope] ?? 0,
      state: 'live',
      version: scope === 'direct' ? revision : version,
      live,
      ...(scope === 'direct' && isDid(first.id) && { to: first.id }),
    } as const
    const proofs = [await prove(claim, scope === 'direct' ? to : undefined), ...endedFor(first.id)]
    const isUpdate = staysPublic && sent.has(first.id)
    progress.messages.push(await sendPost(deps, batch, next, snapshot, { ...first, to, proofs, isUpdate, inlineBytes }))
  }
  progress.messages = progress.messages.slice(-MAX_TRACKED_MESSAGES)
  for (const id of dropped) sent.delete(id)
  for (const { id, variant } of due) sent.set(id, variant)
  await (isFirst ? addSent : saveSent)(batch, share.id, sent)
  return progress
}
