/** Fetches a post's package when the post arrives, and tries again until its author or another member can be reached. */

import { withAllowance } from '../../base/allowance.ts'
import { createCache } from '../../base/cache/index.ts'
import type { FeatureHooks } from '../../base/feature.ts'
import { backoff } from '../../contract/backoff.ts'
import { isVivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { PackageRef, StoredPost } from '../../contract/social/post.ts'
import { MAX_MAILED_FILE_BYTES } from '../../network/delivery/index.ts'
import { createLock } from '../../util/lock.ts'
import type { SharingDeps } from './deps.ts'
import { needsPackage, type OpenPackage } from './packages.ts'
import { keptPackages } from './store.ts'

/** Further packages wait for the next retry. */
const MAX_PREFETCHES = 100
const RETRY_DELAYS = { first: 5000, most: 30 * 60_000 }
const awaitedLimits = { items: 2000, bytes: Infinity, age: 30 * 86_400_000 }

export type Downloads = ReturnType<typeof createDownloads>

export function createDownloads(deps: SharingDeps, open: OpenPackage, signal: AbortSignal) {
  const { context } = deps
  const tasks = context.scheduler.scope('fetching a share', signal)
  const prefetching = createLock()
  const awaited = createCache<{ id: string; author: string }>(context, {
    name: 'sharing.download',
    time: () => context.clock.now(),
    limits: () => awaitedLimits,
  })
  /** By account: the authors whose packages are awaited. */
  const authors = new Map<Did, Set<string>>()
  let waiting = 0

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
        await open(account, post, ref, inline)
        // A public post is only cached, so its package is not kept in the log.
        if (post.audience !== 'public') await updateKept(account, post.id, ref)
      })
      return true
    } catch (error) {
      if (!isVivimError(error) && !signal.aborted) context.failed('fetching a share')(error)
      return !signal.aborted && !(isVivimError(error) && error.retryable)
    }
  }

  async function retry(account: Did, failures: number): Promise<void> {
    if (!context.accounts().some(({ did }) => did === account)) return
    const offline = new Set<string>()
    for (const { id, author } of (await awaited.list(account, { limit: awaitedLimits.items })).items) {
      if (offline.has(author)) continue
      if (await attempt(account, await deps.posts.find(account, id))) await awaited.delete(account, id)
      else offline.add(author)
    }
    authors.set(account, offline)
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
    if (waiting >= MAX_PREFETCHES) return retryLater(account, 1)
    tasks.run(`${account} ${post.id}`, async () => {
      waiting++
      const isDone = await prefetching(() => attempt(account, post)).finally(() => waiting--)
      if (isDone) return await awaited.delete(account, post.id)
      authors.set(account, new Set(authors.get(account)).add(post.author))
      retryLater(account, 1)
    })
  }

  deps.delivery.onContact((account, who) => {
    if (authors.get(account)?.delete(who)) tasks.run(account, () => retry(account, 1))
  })
  const task: FeatureHooks = {
    start() {
      for (const { did } of context.accounts()) retryLater(did, 1)
    },
    stop: tasks.stop,
  }
  return {
    task,
    keep,
    /** Builds and keeps the post's package from its additions, without the network. False if that is not possible. */
    async rebuild(account: Did, post: StoredPost): Promise<boolean> {
      const bytes = post.package && (await deps.additions.rebuild(account, post.id, post.package))
      return !!bytes && (await attempt(account, post, bytes))
    },
    updateKept,
    keepPackage: (account: Did, post: StoredPost): void => tasks.run(`keep ${account} ${post.id}`, () => keep(account, post)),
    releasePackage: (account: Did, id: string): Promise<void> =>
      context.records(account).update((batch) => batch.delete(keptPackages, id)),
  }
}
