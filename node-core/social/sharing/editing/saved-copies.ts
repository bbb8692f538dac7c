/** Keeps text that was saved from someone else's private post within that post's audience. */
import { z } from 'zod'
import { withAllowance } from '../../../base/allowance.ts'
import { defineCollection, type RecordBatch } from '../../../base/records/index.ts'
import { ignoreErrors } from '../../../contract/errors.ts'
import type { ConversationId, Did } from '../../../contract/ids.ts'
import { decoded } from '../../../contract/method.ts'
import { everything } from '../../../contract/owner-scope.ts'
import type { StoredPost } from '../../../contract/social/post.ts'
import { requireSavedAudience, type SavedText } from '../../../contract/social/saved-copy.ts'
import type { AccountCall } from '../content/select.ts'
import { isWithin } from '../rules/policy.ts'
import type { Snapshot, StoredShare } from '../rules/share-record.ts'
import { isReader } from '../store/access.ts'
import { shares } from '../store/collections.ts'
import type { EditingServices } from './services.ts'

const audience = z.object({ author: z.string(), circle: z.object({ id: z.string(), name: z.string() }).optional() })
type SavedAudience = z.output<typeof audience>
/** A saved copy's `extra.savedFrom`. Releases up to 0.9.0 did not record `circle`. */
const savedFrom = audience.extend({ post: z.string(), audience: z.string() })

const distinct = (all: readonly SavedAudience[]): SavedAudience[] => [
  ...new Map(all.map((one) => [`${one.author} ${one.circle?.id}`, one])).values(),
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

export function noteSavedCopy(batch: RecordBatch, account: Did, copy: ConversationId, post: StoredPost): void {
  const { author, circle } = post
  if (author !== account && post.audience !== 'public') batch.put(savedAudiences, copy, [{ author, circle }])
}

/** A copy that an earlier release saved, or that came in an export, has no record. */
async function ownAudiences(
  deps: Pick<EditingServices, 'context' | 'library' | 'posts'>,
  call: AccountCall,
  id: string,
): Promise<SavedAudience[]> {
  const { account } = call
  const recorded = await deps.context.records(account).get(savedAudiences, id)
  if (recorded) return recorded
  // The limit also holds for a caller who may read a continuation but not its original.
  const found = await deps.library['conversations.get'](
    { conversation: id as ConversationId },
    { ...call, scope: everything },
  ).catch(ignoreErrors('not-found'))
  const saved = found && savedFrom.safeParse(decoded(found).extra?.['savedFrom']).data
  if (!saved || saved.author === account || saved.audience === 'public') return []
  const isOfCircle = saved.audience === 'circle'
  const circle = saved.circle ?? (isOfCircle ? (await deps.posts.get(account, saved.post))?.post.circle : undefined)
  return [{ author: saved.author, circle }]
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

/** The saved texts in a share. A quote of an own post repeats that post's text. */
export async function savedTextsIn(
  deps: EditingServices,
  call: AccountCall,
  { items = [], quote }: Pick<Snapshot['source'], 'items' | 'quote'>,
): Promise<SavedText[]> {
  const quoted = quote ? await deps.context.records(call.account).get(shares, quote) : undefined
  const conversationsOf = (some: readonly string[] = []) => new Set(some.map((item) => item.slice(0, 26) as ConversationId))
  const own = conversationsOf(items)
  const all = own.union(conversationsOf(quoted?.snapshot?.source.items))
  const texts: SavedText[] = []
  for (const conversation of all)
    for (const { author, circle } of await audiencesOf(deps, call, conversation))
      texts.push({
        conversation,
        author: await deps.people.person(call.account, author),
        circle,
        ...(!own.has(conversation) && { quoted: true }),
      })
  return texts
}

/**
 * Checks a share that is about to replace `old`. A share from an earlier release can always be narrowed, so only what is new is
 * checked. Error: `saved-copy`.
 */
export async function requireSavedAudiences(
  deps: EditingServices,
  call: AccountCall,
  share: StoredShare,
  old: StoredShare,
  hasInvite: boolean,
): Promise<void> {
  const { policy, stakeholders, snapshot } = share
  if (share.draft || !snapshot) return
  const asked = stakeholders.filter(({ id }) => !old.stakeholders.some((one) => one.id === id))
  const isWider = old.draft || hasInvite || asked.length > 0 || !isWithin(policy, old.policy)
  const before = isWider ? {} : (old.snapshot?.source ?? {})
  const { items, quote } = snapshot.source
  const saved = await savedTextsIn(deps, call, {
    items: items?.filter((item) => !before.items?.includes(item)),
    quote: quote === before.quote ? undefined : quote,
  })
  if (saved.length === 0) return
  // A stakeholder gets the content to review, and an invite works for whoever holds it.
  const rosters = await Promise.all(policy.circles.map((id) => deps.circles.roster(call.account, id)))
  const outsiders = stakeholders.flatMap(({ id }) => (rosters.some((roster) => roster && isReader(roster, id)) ? [] : id))
  requireSavedAudience(saved, { ...policy, link: policy.link || hasInvite, people: [...policy.people, ...outsiders] })
}
