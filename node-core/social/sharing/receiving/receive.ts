/** Checks and decrypts other people's posts, and announces them. */
import type { z } from 'zod'
import { withAllowance } from '../../../base/allowance.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { StoredPost } from '../../../contract/social/post.ts'
import { openBox, parseJson, withoutFileUrls } from '../../../contract/social/share-package.ts'
import { isDid } from '../../../network/delivery/index.ts'
import type { Item } from '../../reconcile/index.ts'
import {
  groupPurpose,
  type PostProof,
  postDelete,
  postDirect,
  postGroup,
  postIdOf,
  postPublish,
  postUpdate,
  wirePost,
} from '../rules/messages.ts'
import { mayShareTo } from '../store/access.ts'
import { itemOf } from '../store/claims.ts'
import type { Downloads } from './downloads.ts'
import type { ReceivingServices } from './services.ts'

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

/** A message may carry the post's package, or an addition that rebuilds it. */
interface Carried {
  inline?: Uint8Array | undefined
  addition?: Uint8Array | undefined
}

export interface Receiver extends Pick<Downloads, 'isComplete' | 'keepPackage'> {
  store(account: Did, post: StoredPost, proofs?: readonly PostProof[], content?: Carried): Promise<void>
  withdraw(account: Did, author: string, key: string, revision: number, proofs?: readonly PostProof[]): Promise<void>
}

export function receivePosts(deps: ReceivingServices, downloads: Downloads): Receiver {
  const { delivery, circles, reconcile } = deps

  /** The claims about a post to note. A stranger's count only for a post that is or was stored, which bounds the ledger. */
  async function itemsOf(
    account: Did,
    author: string,
    key: string,
    proofs: readonly PostProof[],
    isStored: boolean,
  ): Promise<Item[]> {
    const items: Item[] = []
    for (const proof of isDid(author) ? proofs : []) {
      const { scope, state } = proof.claim
      const isCircle = scope !== 'public' && scope !== 'direct'
      const roster = isCircle ? await circles.roster(account, scope) : undefined
      const isMember = roster?.members.has(author) || roster?.unconfirmed.has(author)
      const isWelcome = isCircle ? isMember : isStored || (await deps.people.isTrusted(account, author))
      const item = itemOf(author, account, proof)
      // A fellow member's revocation may overtake its post, and this node may be the only one that can return it.
      const isExpected = async (): Promise<boolean> =>
        (await reconcile.find(account, item.scope, item.id)) !== undefined ||
        (scope === 'direct' && (await circles.rosters(account)).some(({ members }) => members.has(author)))
      if (proof.claim.key === key && (isWelcome || (state !== 'live' && (await isExpected())))) items.push(item)
    }
    return items
  }

  const store: Receiver['store'] = async (account, post, proofs = [], { inline, addition } = {}) => {
    // This node may be the only one that can return a private post to a restored author, who could otherwise never revoke it.
    const privateProofs = proofs.filter(({ claim }) => claim.scope !== 'public')
    for (const item of await itemsOf(account, post.author, post.key, privateProofs, post.circle !== undefined))
      await reconcile.noteAhead(account, item)
    await deps.announce.post(account, post)
    if (!isDid(post.author)) return
    // The feed may hold the post for approval, or have a newer revision.
    const stored = await deps.posts.find(account, post.id)
    const isStored = stored?.revision === post.revision
    if (stored && addition && post.package) await deps.additions.receive(account, post.id, post.package, addition)
    for (const item of await itemsOf(account, post.author, post.key, proofs, isStored)) reconcile.note(account, item)
    if (stored && !isStored && addition) await downloads.keep(account, stored)
    if (!isStored) return
    // The next addition needs this package, and this one needs the package that is kept until now.
    if (addition && (await downloads.rebuild(account, post))) return
    if (post.audience !== 'public') await downloads.updateKept(account, post.id)
    await downloads.keep(account, post, inline)
  }
  /** Also when it comes by reconciliation, it must not wait for room on the disk or in the quota. */
  const withdraw: Receiver['withdraw'] = (account, author, key, revision, proofs = []) =>
    withAllowance('protective', async () => {
      const id = postIdOf(author, key)
      const items = await itemsOf(account, author, key, proofs, false)
      for (const item of items) await reconcile.noteAhead(account, item)
      await deps.announce.withdrawal(account, { id, author, revision })
      for (const item of items) reconcile.note(account, item)
      if (!isDid(author)) return
      await downloads.updateKept(account, id)
      await deps.additions.forget(account, id)
    })

  delivery.on(postPublish, ({ account, from, body: { proofs, ...post } }) => store(account, receivedPost(from, post), proofs))
  delivery.on(postUpdate, ({ account, from, body: { proofs, addition, ...post } }) =>
    store(account, receivedPost(from, post), proofs, { addition }),
  )
  delivery.on(postDirect, async (message) => {
    const { account, from, body } = message
    const post = receivedPost(from, body.post)
    await store(account, { ...post, audience: 'direct' }, body.proofs, body)
    await downloads.confirmWithFiles(message, post)
  })

  delivery.on(postGroup, async (message) => {
    const { account, from } = message
    const { circle, sealed, proofs, inline, addition } = message.body
    const { key, roster } = await circles.keyForPost(message)
    if (!mayShareTo(roster, from)) throw new VivimError('not-found')
    const post = receivedPost(from, parseJson(wirePost, await openBox(key, groupPurpose(circle, from), sealed)))
    await store(account, { ...post, audience: 'circle', circle: { id: circle, name: roster.name } }, proofs, { inline, addition })
    await downloads.confirmWithFiles(message, post)
  })

  delivery.on(postDelete, ({ account, from, body }) => withdraw(account, from, body.key, body.revision, body.proofs))
  return { store, withdraw, isComplete: downloads.isComplete, keepPackage: downloads.keepPackage }
}
