/** Removes a quote from the account's shares when its source is withdrawn, narrowed, or no longer has the quoted text. */
import { isDeepStrictEqual } from 'node:util'
import { withAllowance } from '../../base/allowance.ts'
import { widensQuote } from '../../contract/api/social/shares.ts'
import type { Did } from '../../contract/ids.ts'
import type { Policy } from '../../contract/social/policy.ts'
import { type StoredPost, textOf } from '../../contract/social/post.ts'
import { digestOf } from './content/compose.ts'
import { excerptOf } from './content/excerpt.ts'
import type { SharingDeps } from './deps.ts'
import type { Announcer } from './events.ts'
import { type OpenPackage, storePackage } from './packages.ts'
import { markDue } from './publisher.ts'
import { editsOf, quoteGroup, type StoredShare, shares } from './store.ts'

/** The quote was redacted and cut, so only its pieces can be compared. */
function stillHas({ content }: StoredPost, quoted: string): boolean {
  const text = `${content.warning ?? ''}\n${textOf(content)}`
  return quoted.split(/\[redacted[ a-z\d]*\]|…$/).every((piece) => text.includes(piece))
}

async function removeQuote(deps: SharingDeps, open: OpenPackage, account: Did, share: StoredShare): Promise<void> {
  const { context } = deps
  const { id, snapshot: old } = share
  if (!old) return
  const whole = await open(account, { id, author: account }, old.package)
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
    batch.put(shares, id, { ...share, snapshot })
    if (!share.draft) markDue(deps, batch, id)
    return undefined
  })
  if (current && current.snapshot?.source.quote === old.source.quote) await removeQuote(deps, open, account, current)
}

/** Whether someone who is in the audience of `before` may be outside that of `after`. */
const losesReaders = (before: Policy, after: Policy): boolean =>
  !after.public &&
  (widensQuote(after, { ...before, link: before.link && !after.link }) || after.except.some((id) => !before.except.includes(id)))

/** Call before an own share gets `policy`. If that narrows it, removes the account's quotes of it that reach further. */
export async function removeWiderQuotes(
  deps: SharingDeps,
  open: OpenPackage,
  account: Did,
  source: StoredShare,
  policy: Policy,
): Promise<void> {
  if (source.draft || !losesReaders(source.policy, policy)) return
  for (const { value } of await deps.context.records(account).all(shares))
    if (value.snapshot?.content.quote?.id === source.id && (value.policy.link || losesReaders(value.policy, policy)))
      await withAllowance('protective', () => removeQuote(deps, open, account, value))
}

/** Wraps `announce`. A quote goes before its source does, so a crash in between is repaired when the change is repeated. */
export function withQuoteRemoval(deps: SharingDeps, open: OpenPackage): Announcer {
  const { announce, context } = deps

  async function removeQuotes(account: Did, source: StoredPost, isStale: (quoted: string) => boolean): Promise<void> {
    const records = context.records(account)
    // Version 0.1.0 did not group shares by their quote. Reading them all is affordable only for the rarer sources.
    const candidates =
      source.author === account || source.audience !== 'public'
        ? await records.all(shares)
        : [...(await records.all(shares, quoteGroup(source.id))), ...(await records.all(shares, 'draft'))]
    for (const { value } of candidates) {
      const quote = value.snapshot?.content.quote
      if (quote?.id === source.id && isStale(quote.text))
        await withAllowance('protective', () => removeQuote(deps, open, account, value))
    }
  }

  return {
    ...announce,
    async post(account, post) {
      const before = await deps.posts.find(account, post.id)
      if (before && before.revision < post.revision) {
        const isHidden = before.audience === 'public' && post.audience !== 'public'
        const isForbidden = post.author !== account && before.permissions.quote && !post.permissions.quote
        if (isHidden || isForbidden || !isDeepStrictEqual(before.content, post.content))
          await removeQuotes(account, post, (quoted) => isHidden || isForbidden || !stillHas(post, quoted))
      }
      await announce.post(account, post)
    },
    async withdrawal(account, withdrawal) {
      const before = (await deps.posts.get(account, withdrawal.id))?.post
      if (before?.author === withdrawal.author && before.revision <= withdrawal.revision)
        await removeQuotes(account, before, () => true)
      await announce.withdrawal(account, withdrawal)
    },
  }
}
