/** Reads the whole content and the files of any post: own, received, or waiting for the account's consent. */

import { LRUCache } from 'lru-cache'
import type { posts } from '../../../contract/api/social/posts.ts'
import { MINUTE } from '../../../contract/durations.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Handlers } from '../../../contract/method.ts'
import { requireOpenPosts } from '../../../contract/scope.ts'
import { type PackageRef, type StoredPost, withoutEndedQuote } from '../../../contract/social/post.ts'
import type { SharePackage } from '../../../contract/social/share-package.ts'
import { requestOrAsk } from '../../../network/delivery/index.ts'
import type { Offers } from '../../circles/index.ts'
import { postView } from '../rules/messages.ts'
import { type ReceivedRequest, shares } from '../store/collections.ts'
import { downloadOf, fileOf, needsPackage } from '../store/packages.ts'
import type { ReceivingServices } from './services.ts'

type Openable = Pick<StoredPost, 'id' | 'author' | 'content' | 'truncated' | 'limited' | 'package' | 'quoteExpires'>
export interface PostReader {
  /** A post's whole content and files, fetched from the author if necessary. */
  open(account: Did, post: StoredPost): Promise<Pick<SharePackage, 'content' | 'files' | 'highlight'>>
  handlers: Handlers<typeof posts>
}

export function createPostReader(deps: ReceivingServices, requests: Offers<ReceivedRequest>): PostReader {
  /** The key from a counted view is never stored. It stays in memory just long enough to load the files. */
  const viewing = new LRUCache<string, PackageRef>({ max: 100, ttl: 10 * MINUTE })

  async function find(account: Did, id: string, review: boolean | undefined): Promise<Openable> {
    if (review) {
      const request = await requests.get(account, id)
      if (!request) throw new VivimError('not-found')
      return { ...request, author: request.from }
    }
    const own = await deps.context.records(account).get(shares, id)
    if (own?.snapshot) return { ...own.snapshot, id, author: account }
    const post = own ? undefined : await deps.posts.find(account, id)
    if (!post || (post.expires ?? Infinity) <= deps.context.clock.now()) throw new VivimError('not-found')
    // A block refuses edits too, so this copy may show what its author has hidden since.
    if (await deps.people.isBlocked(account, post.author)) throw new VivimError('not-found')
    return post
  }

  async function open(account: Did, post: Openable): ReturnType<PostReader['open']> {
    if (post.limited) {
      const ref = await requestOrAsk(deps.delivery, account, post.author, postView, { id: post.id })
      viewing.set(`${account}/${post.id}`, ref)
      return deps.openPackage(account, post, ref)
    }
    return post.package && needsPackage(post)
      ? deps.openPackage(account, post, post.package)
      : { content: post.content, files: [] }
  }

  /** A post is mailed before its package, which may therefore be in unread mail. */
  async function awaitPackage(account: Did, { package: ref }: Openable): Promise<void> {
    if (ref && (await deps.context.blobs.size(account, ref.blob)) === undefined)
      await deps.delivery.repair.collectedOrTimeout(account)
  }

  return {
    open,
    handlers: {
      async 'posts.open'({ post: id, review }, { account, scope }) {
        const post = await find(account, id, review)
        await requireOpenPosts(scope, post.content.quote?.id)
        if (post.truncated) await awaitPackage(account, post)
        const { content } = post.truncated || post.limited ? await open(account, post) : post
        return withoutEndedQuote(content, post.quoteExpires, deps.context.clock.now())
      },
      async 'posts.file'({ post: id, index, review }, { account }) {
        const post = await find(account, id, review)
        const remote = post.content.attachments[index]
        if (remote?.url) {
          const { bytes, mime } = await deps.people.fetchMedia(account, remote.url)
          return downloadOf(bytes, mime, remote.name)
        }
        await awaitPackage(account, post)
        const ref = post.limited ? viewing.get(`${account}/${id}`) : post.package
        const file = ref && fileOf(await deps.openPackage(account, post, ref), index)
        if (!file) throw new VivimError('not-found')
        return file
      },
    },
  }
}
