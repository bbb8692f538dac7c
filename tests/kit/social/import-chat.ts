import { Readable } from 'node:stream'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { exportOf } from '../exports/share-samples.ts'
import type { SocialNode } from '../nodes/social-node.ts'

/** Imports prompts and answers in turn, under a title that no other conversation has. */
export async function importChat(node: SocialNode, title: string, messages: readonly string[]): Promise<ConversationId> {
  await node.client().upload('imports.upload', { name: 'chat.zip' }, Readable.from([await exportOf(title, messages)]))
  await node.node.idle()
  return (await node.call('conversations.list', {})).items.filter((item) => item.title === title)[0].id
}
