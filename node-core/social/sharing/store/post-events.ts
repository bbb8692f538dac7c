/** Tells the features above sharing about posts that appear or are withdrawn. */

import type { RecordBatch } from '../../../base/records/index.ts'
import type { Share } from '../../../contract/api/social/shares.ts'
import type { Did } from '../../../contract/ids.ts'
import type { StoredPost } from '../../../contract/social/post.ts'
import type { ActorId } from '../../../network/delivery/index.ts'

/** Revisions up to `revision` are withdrawn. A higher revision may bring the post back. */
export interface Withdrawal {
  id: string
  author: ActorId
  revision: number
}

/** Apart from those that are given a batch, listeners run outside record batches, at least once, and not in the order of revisions. */
export interface PostEvents {
  /** Calls `listener` with each own post, and with each received one once it is verified and decrypted. */
  onPost(listener: (account: Did, post: StoredPost) => Promise<unknown>): void
  /** Offers a new own post inside the batch that publishes it. Unless `listener` returns true, `onPost` follows. */
  onNewPost(listener: (batch: RecordBatch, account: Did, post: StoredPost) => Promise<boolean>): void
  /** Calls `listener` inside the batch that sends an existing private post to people who did not have it. */
  onNewReaders(listener: (batch: RecordBatch, account: Did, id: string, readers: readonly ActorId[]) => Promise<void>): void
  onWithdrawal(listener: (account: Did, withdrawal: Withdrawal) => Promise<void>): void
  /** Lets `listener` complete an own share as the API returns it. */
  onView(listener: (account: Did, share: Share) => Promise<Share>): void
  /** Calls `listener` at the end of `revokeAll`, while the account is still open. */
  onRevokeAll(listener: (account: Did) => Promise<void>): void
}

export interface Announcer {
  post(account: Did, post: StoredPost): Promise<void>
  /** Returns false if the post must still be announced with `post`. */
  newPost(batch: RecordBatch, account: Did, post: StoredPost): Promise<boolean>
  newReaders(batch: RecordBatch, account: Did, id: string, readers: readonly string[]): Promise<void>
  withdrawal(account: Did, withdrawal: Withdrawal): Promise<void>
  view(account: Did, share: Share): Promise<Share>
  revokedAll(account: Did): Promise<void>
}

export function createPostEvents(): PostEvents & { announce: Announcer } {
  const postListeners: Parameters<PostEvents['onPost']>[0][] = []
  const withdrawalListeners: Parameters<PostEvents['onWithdrawal']>[0][] = []
  const newPostListeners: Parameters<PostEvents['onNewPost']>[0][] = []
  const readerListeners: Parameters<PostEvents['onNewReaders']>[0][] = []
  const viewListeners: Parameters<PostEvents['onView']>[0][] = []
  const revokeListeners: Parameters<PostEvents['onRevokeAll']>[0][] = []
  return {
    onView: (listener) => void viewListeners.push(listener),
    onRevokeAll: (listener) => void revokeListeners.push(listener),
    onNewReaders: (listener) => void readerListeners.push(listener),
    onNewPost: (listener) => void newPostListeners.push(listener),
    onPost: (listener) => void postListeners.push(listener),
    onWithdrawal: (listener) => void withdrawalListeners.push(listener),
    announce: {
      async view(account, share) {
        let view = share
        for (const listener of viewListeners) view = await listener(account, view)
        return view
      },
      async revokedAll(account) {
        for (const listener of revokeListeners) await listener(account)
      },
      async post(account, post) {
        for (const listener of postListeners) await listener(account, post)
      },
      async newPost(batch, account, post) {
        const taken = await Promise.all(newPostListeners.map((listener) => listener(batch, account, post)))
        return taken.every(Boolean)
      },
      async newReaders(batch, account, id, readers) {
        for (const listener of readerListeners) await listener(batch, account, id, readers)
      },
      async withdrawal(account, withdrawal) {
        for (const listener of withdrawalListeners) await listener(account, withdrawal)
      },
    },
  }
}
