import type { RefreshTopic } from '../../contract/api/social/notifications.ts'
import type { Did } from '../../contract/ids.ts'
import type { PubSub } from '../../ports/pubsub.ts'

/** Tells an account's open screens to reload a topic. */
export const publishRefresh = (pubsub: PubSub, account: Did, topic: RefreshTopic): void =>
  pubsub.publish(`refresh/${account}`, topic)
