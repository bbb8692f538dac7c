/** A token with the `upload` scope, which sends over HTTP. */
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import type { SocialNode } from './social-node.ts'

export async function uploaderOn(node: Pick<SocialNode, 'call' | 'url'>, name = 'Server') {
  const { id, token } = await node.call('tokens.create', { name, scopes: ['upload'] })
  return {
    id,
    token,
    async send(body: string | Uint8Array, query: Record<string, string> = {}) {
      const headers = { authorization: `Bearer ${token}` }
      const answer = await fetch(`${node.url}/api/v1/uploads?${new URLSearchParams(query)}`, { method: 'POST', headers, body })
      return { ...(await answer.json()), status: answer.status }
    },
    /** What it has brought, as the owner sees it. */
    brought: async () =>
      (await node.call('conversations.list', { limit: 200 })).items.filter(({ uploadedBy }) => uploadedBy?.id === id),
  }
}

export async function assistantReads(node: Pick<SocialNode, 'call'>, conversation: ConversationId): Promise<boolean> {
  const read = node.call('assistant.call', { name: 'test', tool: 'read_conversation', input: { conversation } })
  return await read.then(
    () => true,
    (error) => (error.code === 'not-found' ? false : Promise.reject(error)),
  )
}
