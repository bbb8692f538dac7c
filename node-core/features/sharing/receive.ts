/** Checks and decrypts other people's posts, and announces them. */
import type { z } from 'zod'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { PackageRef, StoredPost } from '../../contract/post.ts'
import { openBox, parseJson, withoutFileUrls } from '../../contract/share-package.ts'
import { isDid } from '../../network/delivery/index.ts'
import { createLock } from '../../util/lock.ts'
import { withAllowance } from '../allowance.ts'
import { mayShareTo } from './access.ts'
import type { SharingDeps } from './deps.ts'
import { groupPurpose, postDelete, postDirect, postGroup, postIdOf, postPublish, postUpdate, wirePost } from './messages.ts'
import { needsPackage, type OpenPackage } from './packages.ts'
import { keptPackages } from './store.ts'
import type { Sharing } from './types.ts'

/** Further packages are fetched when the user opens them. */
const MAX_PREFETCHES = 100

/** The circle badge is earned by decrypting with the circle's key, never by the sender's claim. */
export function receivedPost(from: string, { url, ...wire }: z.output<typeof wirePost>): StoredPost {
  const post: StoredPost = {
    ...wire,
    id: postIdOf(from, wire.key),
    author: from,
    audience: wire.audience === 'public' ? 'public' : 'direct',
  }
  return isDid(from) ? { ...post, content: withoutFileUrls(post.content) } : { ...post, ...(url && { url }) }
}

interface Receiver extends Pick<Sharing, 'keepPackage' | 'releasePackage'> {
  downloadsDone(): Promise<void>
}

export function receivePosts(deps: SharingDeps, open: OpenPackage, signal: AbortSignal): Receiver {
  const { delivery, circles } = deps
  const prefetching = createLock()
  let waiting = 0

  /** Keeps `ref`, or else the package kept before, but only if the stored post still names it. */
  const updateKept = (account: Did, id: string, ref?: PackageRef): Promise<void> =>
    deps.context.records(account).update(async (batch) => {
      const kept = await batch.get(keptPackages, id)
      const current = (await deps.posts.find(account, id))?.package?.blob
      if (kept === current) return
      if (ref && ref.blob === current) batch.put(keptPackages, id, ref.blob)
      else batch.delete(keptPackages, id)
    })

  async function keep(account: Did, post: StoredPost, ref: PackageRef, inline?: Uint8Array): Promise<void> {
    try {
      signal.throwIfAborted()
      await withAllowance('content', async () => {
        await open(account, post, ref, inline)
        await updateKept(account, post.id, ref)
      })
    } catch (error) {
      // Opening the post tries again, and shows the user the error.
      if (!isVivimError(error) && !signal.aborted) deps.context.failed('fetching a share')(error)
    }
  }

  async function storePrivate(account: Did, post: StoredPost, inline: Uint8Array | undefined): Promise<void> {
    await deps.announce.post(account, post)
    // The feed may hold the post for approval, or have a newer revision.
    if (!isDid(post.author) || (await deps.posts.find(account, post.id))?.revision !== post.revision) return
    await updateKept(account, post.id)
    if (inline && post.package && needsPackage(post)) await keep(account, post, post.package, inline)
    else keepPackage(account, post)
  }

  function keepPackage(account: Did, post: StoredPost): void {
    const ref = post.package
    if (ref && needsPackage(post) && waiting < MAX_PREFETCHES) {
      waiting++
      void prefetching(() => keep(account, post, ref)).finally(() => waiting--)
    }
  }

  for (const kind of [postPublish, postUpdate])
    delivery.on(kind, ({ account, from, body }) => deps.announce.post(account, receivedPost(from, body)))
  delivery.on(postDirect, ({ account, from, body }) =>
    storePrivate(account, { ...receivedPost(from, body.post), audience: 'direct' }, body.inline),
  )

  delivery.on(postGroup, async ({ account, from, body: { circle, epoch, epochNumber, sealed, inline } }) => {
    const joining = await circles.isJoining(account, circle)
    const roster = await circles.roster(account, circle)
    const key = await circles.epochKey(account, circle, epoch)
    const since = roster?.members.get(account)?.since ?? (joining ? 0 : Infinity)
    if (epochNumber < since) throw new VivimError('not-found')
    // A member's post can overtake the owner's update. The sender retries.
    if (!roster || !key || epochNumber > roster.version) throw new VivimError('unavailable')
    if (!mayShareTo(roster, from)) throw new VivimError('not-found')
    const post = receivedPost(from, parseJson(wirePost, await openBox(key, groupPurpose(circle, from), sealed)))
    await storePrivate(account, { ...post, audience: 'circle', circle: { id: circle, name: roster.name } }, inline)
  })

  delivery.on(postDelete, async ({ account, from, body: { key, revision } }) => {
    const id = postIdOf(from, key)
    await deps.announce.withdrawal(account, { id, author: from, revision })
    if (isDid(from)) await updateKept(account, id)
  })
  return {
    keepPackage,
    releasePackage: (account, id) => deps.context.records(account).update((batch) => batch.delete(keptPackages, id)),
    downloadsDone: prefetching.idle,
  }
}
