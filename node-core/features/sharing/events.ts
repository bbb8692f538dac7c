/** Tells the features above sharing about posts that appear or are withdrawn. */
import type { Did } from '../../contract/ids.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import type { PostEvents, Withdrawal } from './types.ts'

export interface Announcer {
  post(account: Did, post: StoredPost): Promise<void>
  withdrawal(account: Did, withdrawal: Withdrawal): Promise<void>
}

export function createPostEvents(): PostEvents & { announce: Announcer } {
  const postListeners: Parameters<PostEvents['onPost']>[0][] = []
  const withdrawalListeners: Parameters<PostEvents['onWithdrawal']>[0][] = []
  return {
    onPost: (listener) => void postListeners.push(listener),
    onWithdrawal: (listener) => void withdrawalListeners.push(listener),
    announce: {
      async post(account, post) {
        for (const listener of postListeners) await listener(account, post)
      },
      async withdrawal(account, withdrawal) {
        for (const listener of withdrawalListeners) await listener(account, withdrawal)
      },
    },
  }
}
