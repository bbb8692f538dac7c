/** Removes a quote from the account's shares when its source is withdrawn, narrowed, or no longer has the quoted text. */

import { isDeepStrictEqual } from 'node:util'
import { withAllowance } from '../../../base/allowance.ts'
import { createCache } from '../../../base/cache/index.ts'
import { confirmedTime } from '../../../base/clock-check.ts'
import { widensQuote } from '../../../contract/api/social/shares.ts'
import { ignoreErrors } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Policy } from '../../../contract/social/policy.ts'
import { type PostContent, type StoredPost, textOf } from '../../../contract/social/post.ts'
import { digestOf } from '../content/compose.ts'
import { excerptOf } from '../rules/excerpt.ts'
import type { StoredShare } from '../rules/share-record.ts'
import { markDue } from '../sending/publisher.ts'
import { editsOf, quoteGroup, shares } from '../store/collections.ts'
import { storePackage } from '../store/packages.ts'
import type { Announcer } from '../store/post-events.ts'
import type { EditingServices } from './services.ts'

/** The quote was redacted and cut, so only its pieces can be compared. */
function stillHas({ content }: StoredPost, quoted: string): boolean {
  const text = `${content.warning ?? ''}\n${textOf(content)}`
  return quoted.split(/\[redacted[ a-z\d]*\]|…$/).every((piece) => text.includes(piece))
}

const removeQuote = (deps: Pick<EditingServices, 'context' | 'openPackage'>, account: Did, share: StoredShare): Promise<void> =>
  withAllowance('protective', () => storeWithoutQuote(deps, account, share))

async function storeWithoutQuote(
  deps: Pick<EditingServices, 'context' | 'openPackage'>,
  account: Did,
  share: StoredShare,
): Promise<void> {
  const { context } = deps
  const { id, snapshot: old } = share
  if (!old) return
  const whole = await deps.openPackage(account, { id, author: account }, old.package)
  const { quote: _quote, ...content } = whole.content
  const { quote: _id, ...source } = old.source
  const snapshot = {
    ...old,
    ...excerptOf(content),
    source,
    extends: undefined,
    edits: editsOf(old),
    time: Math.max(context.clock.now(), old.time + 1),
    digest: digestOf(JSON.stringify(content), whole.files),
    package: await storePackage(deps, account, id, { ...whole, content }),
  }
  const current = await context.records(account).update(async (batch) => {
    const stored = await batch.get(shares, id)
    if (!isDeepStrictEqual(stored, share)) return stored
    batch.put(shares, id, { ...share, snapshot, quoteExpires: undefined })
    if (!share.draft) markDue(deps, batch, id)
    return undefined
  })
  if (current && current.snapshot?.source.quote === old.source.quote) await removeQuote(deps, account, current)
}

/** Whether someone who is in the audience of `before` may be outside that of `after`. */
const losesReaders = (before: Policy, after: Policy): boolean =>
  !after.public &&
  (widensQuote(after, { ...before, link: before.link && !after.link }) || after.except.some((id) => !before.except.includes(id)))

/** The shares and drafts that quote a post. */
async function quotesOf(
  deps: Pick<EditingServices, 'context'>,
  account: Did,
  { id, author }: { id: string; author: string },
): Promise<StoredShare[]> {
  const records = deps.context.records(account)
  return [...(await records.all(shares, quoteGroup(id))), ...(await records.all(shares, 'draft'))]
    .map(({ value }) => value)
    .filter(({ snapshot }) => snapshot?.content.quote?.id === id && snapshot.content.quote.author === author)
}

/** Call before an own share gets `policy`. If that narrows it, removes the account's quotes of it that reach further. */
export async function removeWiderQuotes(
  deps: Pick<EditingServices, 'context' | 'openPackage'>,
  account: Did,
  source: StoredShare,
  policy: Policy,
): Promise<void> {
  if (source.draft || !losesReaders(source.policy, policy)) return
  for (const share of await quotesOf(deps, account, { id: source.id, author: account }))
    if (share.policy.link || losesReaders(share.policy, policy)) await removeQuote(deps, account, share)
}

/** Removes a share's quote if the quoted post has expired, or if its author is blocked, whose corrections would be refused. */
export async function endQuote(
  deps: Pick<EditingServices, 'context' | 'openPackage' | 'people'>,
  account: Did,
  id: string,
): Promise<void> {
  const share = await deps.context.records(account).get(shares, id)
  const quote = share?.snapshot?.content.quote
  if (!share || !quote) return
  const hasExpired = (share.quoteExpires ?? Infinity) <= confirmedTime(deps.context.clock)
  if (hasExpired || (await deps.people.isBlocked(account, quote.author))) await removeQuote(deps, account, share)
}

/** When the quote in `content` ends. It keeps the earliest date that its post has had, because readers were told that one. */
export async function quoteEndOf(
  { posts }: Pick<EditingServices, 'posts'>,
  account: Did,
  { quote }: PostContent,
  old: StoredShare,
): Promise<number | undefined> {
  if (!quote) return undefined
  const known = old.snapshot?.content.quote?.id === quote.id ? old.quoteExpires : undefined
  const end = Math.min(known ?? Infinity, (await posts.get(account, quote.id))?.post.expires ?? Infinity)
  return end < Infinity ? end : undefined
}

/** Stores a share again, with the end of its quote, and in the group of the quoted post. */
const storeAgain = (deps: Pick<EditingServices, 'context'>, account: Did, id: string, end: number | undefined): Promise<void> =>
  withAllowance('protective', () =>
    deps.context.records(account).update(async (batch) => {
      const share = await batch.get(shares, id)
      if (!share?.snapshot?.content.quote) return
      batch.put(shares, id, { ...share, quoteExpires: end })
      if (end !== undefined && !share.draft) markDue(deps, batch, id)
    }),
  )

/** Version 0.1.0 did not group shares by their quote, and releases up to 0.9.0 gave quotes no end. Each computer repairs both once. */
export function createRegrouping(deps: Pick<EditingServices, 'context' | 'posts'>): (account: Did) => Promise<void> {
  const { context } = deps
  const finished = createCache<true>(context, {
    name: 'sharing.regrouped',
    source: 'none',
    subject: 'none',
    time: () => 0,
    limits: () => ({ items: 1, bytes: Infinity }),
  })
  return async (account) => {
    const records = context.records(account)
    // Shares may still come by sync to a computer that has none.
    if ((await records.isEmpty(shares)) || !(await finished.isEmpty(account))) return
    await records.assertRebuilt()
    for (const { value: share } of await records.all(shares)) {
      const { content } = share.snapshot ?? {}
      if (!content?.quote) continue
      const end = await quoteEndOf(deps, account, content, share)
      const isGrouped =
        share.draft || (await records.all(shares, quoteGroup(content.quote.id))).some(({ key }) => key === share.id)
      if (!isGrouped || end !== share.quoteExpires) await storeAgain(deps, account, share.id, end)
    }
    await finished.put(account, '', true).catch(ignoreErrors('storage-full', 'quota-exceeded'))
  }
}

/**
 * Wraps `announce`. A quote goes before its source does, so a crash in between is repaired when the change is repeated. The
 * account's own copy of the source may be gone already: expired, evicted or removed by the user.
 */
export function withQuoteRemoval(
  deps: Pick<EditingServices, 'announce' | 'context' | 'openPackage' | 'posts'>,
  regroup: (account: Did) => Promise<void>,
): Announcer {
  const { announce } = deps
  const allQuotesOf = (account: Did, post: { id: string; author: string }): Promise<StoredShare[]> =>
    regroup(account).then(() => quotesOf(deps, account, post))

  async function applyRevision(account: Did, post: StoredPost, before: StoredPost | undefined): Promise<void> {
    const isHidden = before?.audience === 'public' && post.audience !== 'public'
    const isForbidden = post.author !== account && before?.permissions.quote !== false && !post.permissions.quote
    const isEdited = before ? !isDeepStrictEqual(before.content, post.content) : post.updated !== undefined
    const { expires = Infinity } = post
    if (!isHidden && !isForbidden && !isEdited && expires >= (before?.expires ?? Infinity)) return
    for (const share of await allQuotesOf(account, post)) {
      const quoted = share.snapshot?.content.quote?.text ?? ''
      if (isHidden || isForbidden || (isEdited && !stillHas(post, quoted))) await removeQuote(deps, account, share)
      else if (expires < (share.quoteExpires ?? Infinity)) await storeAgain(deps, account, share.id, expires)
    }
  }

  return {
    ...announce,
    async post(account, post) {
      const before = await deps.posts.find(account, post.id)
      if (!before || before.revision < post.revision) await applyRevision(account, post, before)
      await announce.post(account, post)
    },
    async withdrawal(account, withdrawal) {
      const before = (await deps.posts.get(account, withdrawal.id))?.post
      if (!before || before.revision <= withdrawal.revision)
        for (const share of await allQuotesOf(account, withdrawal)) await removeQuote(deps, account, share)
      await announce.withdrawal(account, withdrawal)
    },
  }
}
