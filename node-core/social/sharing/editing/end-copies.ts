/** Keeps a sent post within the originals whose saved copies it holds. Once an original ends, its text leaves the post. */

import { isDeepStrictEqual } from 'node:util'
import { withAllowance } from '../../../base/allowance.ts'
import { createCache } from '../../../base/cache/index.ts'
import type { ShareSource } from '../../../contract/api/social/shares.ts'
import { ignoreErrors } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { everything } from '../../../contract/owner-scope.ts'
import type { StoredPost } from '../../../contract/social/post.ts'
import { checksFor } from '../content/check.ts'
import { recompose } from '../content/compose.ts'
import { prepare } from '../content/prepare.ts'
import { type AccountCall, conversationOf } from '../content/select.ts'
import { commonContents } from '../rules/merge-contents.ts'
import type { Snapshot, StoredShare } from '../rules/share-record.ts'
import { typedChoices } from '../rules/titles-follow-text.ts'
import { markDue } from '../sending/publisher.ts'
import { asRevoked, progresses, shares } from '../store/collections.ts'
import type { Announcer } from '../store/post-events.ts'
import { noteLostText } from './lost-text.ts'
import { snapshotOf, type TakenSnapshot } from './save-share.ts'
import { type Copy, copiesInShare, mayHaveCopy, withinOriginals } from './saved-copies.ts'
import type { EditingServices } from './services.ts'

function choicesWithout(snapshot: Snapshot, ended: readonly Copy[]): ShareSource {
  const { items = [], headings, quote, ...rest } = typedChoices(snapshot)
  const stays = (item: string): boolean => !ended.some(({ conversation }) => conversation === conversationOf(item))
  const parts = headings?.map((one) => ({ ...one, items: one.items.filter(stays) })).filter((one) => one.items.length > 0)
  const keepsQuote = quote !== undefined && !ended.some(({ isQuoted }) => isQuoted)
  return { ...rest, items: items.filter(stays), ...(parts && { headings: parts }), ...(keepsQuote && { quote }) }
}

/**
 * A stored unit does not name its conversation. So this keeps the units that the other conversations still yield, and adds
 * nothing. Undefined if nothing is left.
 */
async function snapshotWithout(
  deps: EditingServices,
  call: AccountCall,
  share: StoredShare,
  old: Snapshot,
  ended: readonly Copy[],
): Promise<TakenSnapshot | undefined> {
  const source = choicesWithout(old, ended)
  const stored = await deps.openPackage(call.account, { id: share.id, author: call.account }, old.package)
  const material = { quote: source.quote ? stored.content.quote : undefined, ...(await checksFor(deps, call)) }
  const rest = await prepare(deps, call, source, { ...old, source }, { until: old.selection.lasts }).catch(
    ignoreErrors('not-found', 'private-conversation', 'too-large'),
  )
  const other = rest ? { content: rest.content, files: rest.bodies } : { content: { units: [], attachments: [] }, files: [] }
  const composed = await recompose(commonContents(stored, other), material, source)
  const { units, attachments, comment, title } = composed.content
  if (units.length + attachments.length === 0 && !comment) return undefined
  // Without the hash, a later edit cannot load text from the conversations unnoticed.
  const selection = { ...old.selection, hash: '', title: title && rest?.selection.title }
  const parts = { shared: units.length, total: units.length }
  return await snapshotOf(deps, call.account, share, { ...composed, selection, omitted: 0, parts }, {})
}

export function createCopyEnding(deps: EditingServices, signal: AbortSignal) {
  const { context } = deps
  const callFor = (account: Did): AccountCall => ({ account, caller: 'local', scope: everything, capabilities: ['read'], signal })
  const checked = createCache<true>(context, {
    name: 'sharing.copies-checked',
    source: 'none',
    subject: 'none',
    time: () => 0,
    limits: () => ({ items: 1, bytes: Infinity }),
  })

  async function limit(account: Did, id: string): Promise<void> {
    const records = context.records(account)
    const share = await records.get(shares, id)
    if (!share?.snapshot || share.draft || share.policy.circles.length === 0 || !(await mayHaveCopy(deps, account))) return
    const call = callFor(account)
    const copies = await copiesInShare(deps, call, share.snapshot.source)
    const ended = copies.filter(({ original }) => original === 'ended')
    const taken =
      ended.length > 0 ? await snapshotWithout(deps, call, share, share.snapshot, ended) : { snapshot: share.snapshot }
    const next = taken
      ? withinOriginals({ ...share, snapshot: taken.snapshot }, copies)
      : { ...asRevoked(share), revokedTitle: undefined }
    if (isDeepStrictEqual(next, share)) return
    const isStored = await records.update(async (batch) => {
      if (!isDeepStrictEqual(await batch.get(shares, id), share)) return false
      for (const query of taken?.queries ?? []) batch.execute(query)
      batch.put(shares, id, next)
      return true
    })
    if (!isStored) return await limit(account, id)
    if (ended.length > 0) await noteLostText(deps, account, next, 'copy-ended')
  }

  /** Asks the publisher to look at the posts to circles that `fits` picks. Scheduled posts are looked at when they leave. */
  async function mark(account: Did, fits: (share: StoredShare) => Promise<boolean>, group?: 'circle'): Promise<void> {
    const records = context.records(account)
    const ids: string[] = []
    for (const { key, value } of await records.all(progresses, group)) {
      const share = value.edition ? await records.get(shares, key) : undefined
      if (share?.snapshot && (await fits(share))) ids.push(key)
    }
    if (ids.length === 0) return
    await withAllowance('protective', () =>
      records.update((batch) => {
        for (const id of ids) markDue(deps, batch, id)
      }),
    )
  }
  const copiesOf = (account: Did, { snapshot }: StoredShare): Promise<Copy[]> =>
    copiesInShare(deps, callFor(account), snapshot?.source ?? {})

  async function originalChanged(account: Did, post: Pick<StoredPost, 'id' | 'author'>): Promise<void> {
    if (post.author === account || !(await mayHaveCopy(deps, account, post))) return
    await mark(account, async (share) => (await copiesOf(account, share)).some(({ author }) => author === post.author), 'circle')
  }

  return {
    /** Call on the home node, before the share is sent. */
    limit,
    /** Sends a post again, once, if release 0.10.0 let it be copied despite an exception or a block, or did not limit a copy in it. */
    async limitStored(account: Did): Promise<void> {
      const records = context.records(account)
      // Shares may still come by sync to a computer that has none.
      if ((await records.isEmpty(shares)) || !(await checked.isEmpty(account))) return
      const hasCopies = await mayHaveCopy(deps, account)
      const hasBlocks = (await deps.people.blocked(account)).length > 0
      await mark(account, async (share) => {
        const { except, circles } = share.policy
        return (
          except.length > 0 || (hasBlocks && circles.length > 0) || (hasCopies && (await copiesOf(account, share)).length > 0)
        )
      })
      await checked.put(account, '', true).catch(ignoreErrors('storage-full', 'quota-exceeded'))
    },
    /** A change is delivered again after a crash, so marking after the feed has stored it loses nothing. */
    watch: (announce: Announcer): Announcer => ({
      ...announce,
      post: (account, post) => announce.post(account, post).then(() => originalChanged(account, post)),
      withdrawal: (account, post) => announce.withdrawal(account, post).then(() => originalChanged(account, post)),
    }),
  }
}
