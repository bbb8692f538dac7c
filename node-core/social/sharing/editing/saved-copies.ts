/** Finds the text in a share that was saved from someone else's private post, and keeps it within that post's audience. */

import { z } from 'zod'
import { withAllowance } from '../../../base/allowance.ts'
import { defineCollection, type RecordBatch } from '../../../base/records/index.ts'
import { count } from '../../../contract/api/fields.ts'
import { ignoreErrors } from '../../../contract/errors.ts'
import type { ConversationId, Did } from '../../../contract/ids.ts'
import { decoded } from '../../../contract/method.ts'
import { everything } from '../../../contract/owner-scope.ts'
import type { PostContent, StoredPost } from '../../../contract/social/post.ts'
import { requireSavedAudience, type SavedText } from '../../../contract/social/saved-copy.ts'
import { circleScope } from '../../circles/index.ts'
import { pairScope } from '../../reconcile/index.ts'
import type { AccountCall } from '../content/select.ts'
import { copiedTextOf, type OriginalTerms, withinOriginal } from '../rules/copy-limits.ts'
import { postProof } from '../rules/messages.ts'
import { isWithin } from '../rules/policy.ts'
import type { Snapshot, StoredShare } from '../rules/share-record.ts'
import { isReader, predatesReader } from '../store/access.ts'
import { fromBytes, itemId } from '../store/claims.ts'
import { shares } from '../store/collections.ts'
import type { EditingServices } from './services.ts'

type CopyServices = Pick<
  EditingServices,
  'context' | 'library' | 'openPackage' | 'people' | 'posts' | 'projectLinks' | 'reconcile'
>

const copiedText = z.object({ units: count, files: count, hash: z.string() })
/** Release 0.10.0 recorded neither `post` nor `text`. */
const audience = z.object({
  author: z.string(),
  circle: z.object({ id: z.string(), name: z.string() }).optional(),
  post: z.string().optional(),
  text: copiedText.optional(),
})
type SavedAudience = z.output<typeof audience>
/** A saved copy's `extra.savedFrom`. Releases up to 0.9.0 did not record `circle`. */
const savedFrom = audience.extend({ post: z.string(), audience: z.string() })

const distinct = (all: readonly SavedAudience[]): SavedAudience[] => [
  ...new Map(all.map((one) => [[one.author, one.circle?.id, one.post, one.text?.hash].join(), one])).values(),
]

/** By conversation. The record outlives the conversation, whose continuations still hold the text. */
const savedAudiences = defineCollection<SavedAudience[]>({
  name: 'sharing.saved-audience',
  source: 'none',
  subject: 'none',
  schema: z.array(audience),
  merge: (older, newer) => distinct([...older, ...newer]),
  repeated: 'merged',
})

export function noteSavedCopy(
  batch: RecordBatch,
  account: Did,
  copy: ConversationId,
  post: StoredPost,
  content: PostContent,
): void {
  const { id, author, circle } = post
  if (author !== account && post.audience !== 'public')
    batch.put(savedAudiences, copy, [{ author, circle, post: id, text: copiedTextOf(content) }])
}

/** Whether the account may have a copy of a circle's post. Without `post`, of any such post. */
export async function mayHaveCopy(
  { context }: Pick<EditingServices, 'context'>,
  account: Did,
  post?: Pick<StoredPost, 'id' | 'author'>,
): Promise<boolean> {
  const records = context.records(account)
  const all = await records.cached([savedAudiences], 'from circles', async () =>
    (await records.all(savedAudiences)).flatMap(({ value }) => value.filter(({ circle }) => circle)),
  )
  return all.some((one) => !post || (one.author === post.author && (one.post ?? post.id) === post.id))
}

/** A copy that an earlier release saved, or that came in an export, has no record or an incomplete one. */
async function ownAudiences(
  deps: Pick<EditingServices, 'context' | 'library' | 'posts'>,
  call: AccountCall,
  id: string,
): Promise<SavedAudience[]> {
  const { account } = call
  const recorded = await deps.context.records(account).get(savedAudiences, id)
  if (recorded?.every(({ post }) => post)) return recorded
  // The limit also holds for a caller who may read a continuation but not its original.
  const found = await deps.library['conversations.get'](
    { conversation: id as ConversationId },
    { ...call, scope: everything },
  ).catch(ignoreErrors('not-found'))
  const saved = found && savedFrom.safeParse(decoded(found).extra?.['savedFrom']).data
  if (recorded) return recorded.map((one) => (one.author === saved?.author ? { post: saved.post, ...one } : one))
  if (!saved || saved.author === account || saved.audience === 'public') return []
  const isOfCircle = saved.audience === 'circle'
  const circle = saved.circle ?? (isOfCircle ? (await deps.posts.get(account, saved.post))?.post.circle : undefined)
  return [{ author: saved.author, circle, post: saved.post }]
}

/** The audiences of a conversation and of all that it copies. */
async function audiencesOf(
  deps: Pick<EditingServices, 'context' | 'library' | 'posts' | 'projectLinks'>,
  call: AccountCall,
  conversation: string,
): Promise<SavedAudience[]> {
  const originals = await deps.projectLinks.originalsOf(deps.context.accountOf(call.account), conversation)
  return distinct((await Promise.all([conversation, ...originals].map((id) => ownAudiences(deps, call, id)))).flat())
}

/** Call before a conversation is deleted, because its links to its originals go with it. */
export async function keepSavedAudiences(
  deps: Pick<EditingServices, 'context' | 'library' | 'posts' | 'projectLinks'>,
  call: AccountCall,
  id: ConversationId,
): Promise<void> {
  const found = await audiencesOf(deps, call, id)
  if (found.length > 0)
    await withAllowance('protective', () =>
      deps.context.records(call.account).update((batch) => batch.put(savedAudiences, id, found)),
    )
}

/** `ended` needs evidence, because it takes the copy's text out of posts. Without any, the original is `unknown`. */
type Standing = OriginalTerms | 'ended' | 'unknown'

/** An original stands while its author offers the copied text to the whole circle, and lets the members save it. */
async function standingOf(
  deps: CopyServices,
  account: Did,
  { author, circle, post: id, text }: SavedAudience,
): Promise<Standing> {
  if (!id || !circle) return 'unknown'
  // A blocked author's corrections would be refused.
  if (await deps.people.isBlocked(account, author)) return 'ended'
  const post = await deps.posts.find(account, id)
  if (!post && (await deps.posts.isHidden(account, id))) return 'unknown'
  if (!post?.permissions.save) return 'ended'
  const claim = await deps.reconcile.find(account, circleScope(circle.id), itemId(id))
  const live = claim?.proof && !claim.removed && fromBytes(postProof, claim.proof).claim.live
  if (!live)
    return claim?.removed || (await deps.reconcile.find(account, pairScope('direct', author, account), itemId(id)))
      ? 'ended'
      : 'unknown'
  if (post.updated !== undefined) {
    const whole =
      text &&
      (post.truncated && post.package
        ? await deps.openPackage(account, post, post.package, undefined, true).catch(ignoreErrors())
        : post)
    if (!text || !whole) return 'unknown'
    if (copiedTextOf(whole.content, text).hash !== text.hash) return 'ended'
  }
  return { circle: circle.id, epoch: claim.epoch, permissions: live.permissions, expires: post.expires }
}

export interface Copy extends Pick<SavedAudience, 'author' | 'circle'> {
  conversation: ConversationId
  /** The text comes in with a quote of an own post, which repeats that post's text. */
  isQuoted: boolean
  original: Standing
}

/** The saved copies in a share, also behind forks, continuations and snippets. */
export async function copiesInShare(
  deps: CopyServices,
  call: AccountCall,
  { items = [], quote }: Pick<Snapshot['source'], 'items' | 'quote'>,
): Promise<Copy[]> {
  const quoted = quote ? await deps.context.records(call.account).get(shares, quote) : undefined
  const conversationsOf = (some: readonly string[] = []) => new Set(some.map((item) => item.slice(0, 26) as ConversationId))
  const own = conversationsOf(items)
  const copies: Copy[] = []
  for (const conversation of own.union(conversationsOf(quoted?.snapshot?.source.items)))
    for (const saved of await audiencesOf(deps, call, conversation)) {
      const { author, circle } = saved
      copies.push({
        conversation,
        author,
        circle,
        isQuoted: !own.has(conversation),
        original: await standingOf(deps, call.account, saved),
      })
    }
  return copies
}

/** The user is not told why a copy cannot go to its circle, because that would reveal the original's exceptions. */
const described = ({ people }: Pick<EditingServices, 'people'>, account: Did, copies: readonly Copy[]): Promise<SavedText[]> =>
  Promise.all(
    copies.map(async ({ conversation, author, circle, isQuoted, original }) => ({
      conversation,
      author: await people.person(account, author),
      circle: typeof original === 'object' ? circle : undefined,
      ...(isQuoted && { quoted: true }),
    })),
  )

export const savedTextsIn = async (
  deps: CopyServices,
  call: AccountCall,
  source: Pick<Snapshot['source'], 'items' | 'quote'>,
): Promise<SavedText[]> => await described(deps, call.account, await copiesInShare(deps, call, source))

/** The share within the terms of the originals that stand in its circles. */
export const withinOriginals = (share: StoredShare, copies: readonly Copy[]): StoredShare =>
  copies
    .flatMap(({ original }) => (typeof original === 'object' && share.policy.circles.includes(original.circle) ? original : []))
    .reduce(withinOriginal, share)

/**
 * Returns a share that is about to replace `old`, within the terms of its originals. A share from an earlier release can always
 * be narrowed, so only what is new is refused. Error: `saved-copy`.
 */
export async function limitToOriginals(
  deps: CopyServices & Pick<EditingServices, 'circles'>,
  call: AccountCall,
  given: StoredShare,
  old: StoredShare,
  hasInvite: boolean,
): Promise<StoredShare> {
  if (given.draft || !given.snapshot) return given
  const { items = [], quote } = given.snapshot.source
  const copies = await copiesInShare(deps, call, { items, quote })
  if (copies.length === 0) return given
  const share = withinOriginals(given, copies)
  const { policy, stakeholders, epochs } = share
  const asked = stakeholders.filter(({ id }) => !old.stakeholders.some((one) => one.id === id))
  const isWider = old.draft || hasInvite || asked.length > 0 || !isWithin(policy, old.policy)
  const before = isWider ? {} : (old.snapshot?.source ?? {})
  const added = items.filter((item) => !before.items?.includes(item))
  const fresh = copies.filter(({ conversation, isQuoted }) =>
    isQuoted ? quote !== before.quote : added.some((item) => item.startsWith(conversation)),
  )
  // A stakeholder gets the content to review, and an invite works for whoever holds it.
  const rosters = await Promise.all(policy.circles.map((id) => deps.circles.roster(call.account, id)))
  const outsiders = stakeholders.flatMap(({ id }) =>
    rosters.some((roster) => roster && isReader(roster, id) && !predatesReader(roster, id, epochs[roster.id] ?? 0)) ? [] : id,
  )
  const audience = { ...policy, link: policy.link || hasInvite, people: [...policy.people, ...outsiders] }
  requireSavedAudience(await described(deps, call.account, fresh), audience)
  return share
}
