/** Names a conversation's other posts after one of them was changed or revoked. */
import type { Share } from '../../../contract/api/social/shares.ts'
import { ignoreErrors } from '../../../contract/errors.ts'
import type { ConversationId } from '../../../contract/ids.ts'
import type { NodeClient } from '../../client/client.ts'
import type { Context } from '../context.ts'
import { oneLine } from '../format.ts'

export function audienceOf({ circles, people, policy, noRecipients }: Share): string {
  const names = [...circles, ...people.filter((one) => !policy.except.includes(one.id))].map(({ name }) => name)
  const readers = [...(policy.public ? ['everyone'] : names), ...(policy.link ? ['a link'] : [])]
  return oneLine(readers.join(', ')) || (noRecipients === 'invited' ? 'someone you invited' : 'nobody')
}

/** Call before a revocation, which erases the share's list of conversations. */
export async function otherPostLines({ terminal, signal }: Context, node: NodeClient, share: string): Promise<string[]> {
  const own = terminal.json ? undefined : await node.call('shares.get', { share }, signal).catch(ignoreErrors('not-found'))
  const conversations = [...new Set(own?.source.items?.map((item) => item.slice(0, 26) as ConversationId))]
  if (conversations.length === 0 || own?.state === 'draft') return []
  const others = (await node.call('shares.of-conversations', { conversations }, signal)).items.filter(({ id }) => id !== share)
  if (others.length === 0) return []
  return ['These posts of the same conversation are unchanged:', ...others.map((one) => `  ${one.id}  for ${audienceOf(one)}`)]
}
