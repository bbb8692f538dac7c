/**
 * Fetches a post's package when the post arrives, and tries again until its author or another member can be reached. A post is
 * mailed before its package, so each attempt first waits for unread mail.
 */

import { withAllowance } from '../../../base/allowance.ts'
import { createCache } from '../../../base/cache/index.ts'
import type { FeatureHooks } from '../../../base/feature.ts'
import { backoff } from '../../../contract/backoff.ts'
import { MINUTE, relayRetention } from '../../../contract/durations.ts'
import { isVivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { PackageRef, StoredPost } from '../../../contract/social/post.ts'
import { encodeRequest, type Incoming, MAX_MAILED_FILE_BYTES } from '../../../network/delivery/index.ts'
import { createLock } from '../../../util/lock.ts'
import { circleScope } from '../../circles/index.ts'
import type { AwaitedFile } from '../../reconcile/index.ts'
import { piecesOf, postPiece } from '../rules/messages.ts'
import { keptPackages } from '../store/collections.ts'
import { needsPackage } from '../store/packages.ts'
import type { ReceivingServices } from './services.ts'

/** Further packages wait for the next retry. */
const MAX_PREFETCHES = 100
const RETRY_DELAYS = { first: 5000, most: 30 * MINUTE }
const RETRY_AFTER_CONTACT_MS = 500
const awaitedLimits = { items: 2000, bytes: Infinity, age: relayRetention.address }

const filesName = (post: StoredPost): string => `package ${post.id} ${post.package?.blob}`

export type Downloads = ReturnType<typeof createDownloads>

export function createDownloads(deps: ReceivingServices, signal: AbortSignal) {
  const { context } = deps
  const tasks = context.scheduler.scope('fetching a share', signal)
  const prefetching = createLock()
  const awaited = createCache<{ id: string; author: string }>(context, {
    name: 'sharing.download',
    source: 'none',
    subject: 'none',
    time: () => context.clock.now(),
    limits: () => awaitedLimits,
  })
  /** By account: who may have the packages that are awaited. */
  const suppliers = new Map<Did, Set<string>>()
  let waiting = 0
  const collected = (account: Did): Promise<boolean> => deps.delivery.repair.collected(account, tasks.signal)

  /** Keeps `ref`, or else the package kept before, but only if the stored post still names it. */
  const updateKept = (account: Did, id: string, ref?: PackageRef): Promise<void> =>
    context.records(account).update(async (batch) => {
      const kept = await batch.get(keptPackages, id)
      const current = (await deps.posts.find(account, id))?.package?.blob
      if (kept === current) return
      if (ref && ref.blob === current) batch.put(keptPackages, id, ref.blob)
      else batch.delete(keptPackages, id)
    })

  /** Returns false if a later attempt may work. After a final error, opening the post tries again and shows it. */
  async function attempt(account: Did, post: StoredPost | undefined, inline?: Uint8Array): Promise<boolean> {
    if (!post?.package || !needsPackage(post)) return true
    const ref = post.package
    try {
      signal.throwIfAborted()
      await withAllowance('content', async () => {
        await deps.openPackage(account, post, ref, inline, true)
        // A public post is only cached, so its package is not kept in the log.
        if (post.audience !== 'public') await updateKept(account, post.id, ref)
      })
      await deps.delivery.repair.releaseReceipts(account, filesName(post))
      return true
    } catch (error) {
      if (!isVivimError(error) && !signal.aborted) context.failed('fetching a share')(error)
      return !signal.aborted && !(isVivimError(error) && error.retryable)
    }
  }

  async function suppliersOf(account: Did, { author, circle }: StoredPost): Promise<string[]> {
    const roster = circle && (await deps.circles.roster(account, circle.id))
    return [...new Set([author, ...(roster?.members.keys() ?? [])])]
  }
  async function watch(account: Did, post: StoredPost): Promise<void> {
    const added = await suppliersOf(account, post)
    suppliers.set(account, new Set([...(suppliers.get(account) ?? []), ...added]))
  }
  /** Whether someone has mailed all pieces of the post's package. */
  async function hasArrived(account: Did, post: StoredPost): Promise<boolean> {
    const bodies = post.package ? piecesOf(post.id, post.package).map(({ body }) => body) : []
    for (const who of await suppliersOf(account, post))
      if (await deps.delivery.hasReplies(account, who, postPiece, bodies)) return true
    return false
  }
  /** Whether the post needs nothing more. A public post's files are only cached, so they do not count. */
  async function isComplete(account: Did, post: StoredPost): Promise<boolean> {
    if (!post.package || !needsPackage(post) || post.audience === 'public') return true
    const isKept = async (): Promise<boolean> =>
      (await context.records(account).get(keptPackages, post.id)) === post.package?.blob
    return (await isKept()) || ((await hasArrived(account, post)) && (await attempt(account, post)) && (await isKept()))
  }

  async function retry(account: Did, failures: number): Promise<void> {
    if (!context.accounts().some(({ did }) => did === account)) return
    suppliers.delete(account)
    const { items } = await awaited.list(account, { limit: awaitedLimits.items })
    if (items.length > 0) await collected(account)
    const offline = new Set<string>()
    for (const { id, author } of items) {
      const post = await deps.posts.find(account, id)
      if (post) await watch(account, post)
      if (post && offline.has(author) && !(await hasArrived(account, post))) continue
      if (await attempt(account, post)) await awaited.delete(account, id)
      else offline.add(author)
    }
    if (offline.size === 0) return
    await awaited.trim(account)
    retryLater(account, failures + 1)
  }
  const retryLater = (account: Did, failures: number): void =>
    tasks.later(account, backoff(RETRY_DELAYS, failures), () => retry(account, failures))

  async function keep(account: Did, post: StoredPost, inline?: Uint8Array): Promise<void> {
    const ref = post.package
    if (!ref || !needsPackage(post) || (inline && (await attempt(account, post, inline)))) return
    if (post.audience === 'public' && (ref.size > MAX_MAILED_FILE_BYTES || post.content.attachments.length === 0)) return
    await awaited.put(account, post.id, { id: post.id, author: post.author })
    await watch(account, post)
    if (waiting >= MAX_PREFETCHES) return retryLater(account, 1)
    tasks.run(`${account} ${post.id}`, async () => {
      waiting++
      const isDone = await collected(account)
        .then(() => prefetching(() => attempt(account, post)))
        .finally(() => waiting--)
      if (isDone) return await awaited.delete(account, post.id)
      retryLater(account, 1)
    })
  }

  deps.delivery.onContact((account, who) => {
    if (suppliers.get(account)?.has(who)) tasks.soon(account, RETRY_AFTER_CONTACT_MS, () => retry(account, 1))
  })
  deps.reconcile.addFiles(async (account) => {
    const files: AwaitedFile[] = []
    for (const { id, author } of (await awaited.list(account, { limit: MAX_PREFETCHES })).items) {
      const post = await deps.posts.find(account, id)
      if (post?.package)
        files.push({
          author,
          scope: post.circle && circleScope(post.circle.id),
          pieces: piecesOf(id, post.package).map(encodeRequest),
        })
    }
    return files
  })
  const task: FeatureHooks = {
    start() {
      for (const { did } of context.accounts()) tasks.soon(did, RETRY_AFTER_CONTACT_MS, () => retry(did, 1))
    },
    stop: tasks.stop,
  }
  return {
    task,
    keep,
    isComplete,
    /** A post counts as delivered only with its files. One that waits for approval, or is outdated, has none to fetch. */
    confirmWithFiles: (message: Incoming<unknown>, post: StoredPost): Promise<void> =>
      deps.delivery.repair.holdReceipt(message, filesName(post), async () => {
        const stored = needsPackage(post) ? await deps.posts.find(message.account, post.id) : undefined
        return !stored || stored.package?.blob !== post.package?.blob || (await isComplete(message.account, stored))
      }),
    /** Builds and keeps the post's package from its additions, without the network. False if that is not possible. */
    async rebuild(account: Did, post: StoredPost): Promise<boolean> {
      const bytes = post.package && (await deps.additions.rebuild(account, post.id, post.package))
      return !!bytes && (await attempt(account, post, bytes))
    },
    updateKept,
    keepPackage: (account: Did, post: StoredPost): void => tasks.run(`keep ${account} ${post.id}`, () => keep(account, post)),
    async releasePackage(account: Did, id: string): Promise<void> {
      await context.records(account).update((batch) => batch.delete(keptPackages, id))
      await deps.additions.forget(account, id)
    },
  }
}
