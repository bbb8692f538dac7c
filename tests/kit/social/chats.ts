/** Chat helpers for a running node, which also record the MLS traffic that it receives. */
import { expect } from 'vitest'
import type { Did } from '../../../node-core/contract/ids.ts'
import type { MessageKind } from '../../../node-core/network/delivery/index.ts'
import { type Data, dataMessage, type Update, updateMessage } from '../../../node-core/social/messages/wire.ts'
import type { SocialNode } from '../nodes/social-node.ts'

export const soon = { timeout: 60_000, interval: 40 }
export type ChatNode = ReturnType<typeof withChats>

export function withChats(node: SocialNode) {
  const data: (Data & { from: Did })[] = []
  const updates: Update[] = []
  node.onStart(({ delivery }) => {
    delivery.on(dataMessage, ({ from, body }) => void data.push({ ...body, from: from as Did }))
    delivery.on(updateMessage, ({ body }) => void updates.push(body))
  })
  const messages = async (chat?: string) => (await node.call('chats.messages', { chat, limit: 200 })).items.reverse()
  /** Empty while the chat is unknown. */
  const texts = async (chat: string) => (await messages()).flatMap((one) => (one.chat === chat && !one.event ? [one.text] : []))
  return Object.assign(node, {
    captured: { data, updates },
    messages,
    texts,
    say: (chat: string, text: string) => node.call('chats.send', { chat, text }),
    sees: (chat: string, ...expected: string[]) => expect.poll(() => texts(chat), soon).toEqual(expected),
    seesLast: (chat: string, expected: string) => expect.poll(async () => (await texts(chat)).at(-1), soon).toBe(expected),
    /** Sends a wire message as it is, and returns the error with which it was refused. */
    async refusal<Body>(kind: MessageKind<Body>, body: Body, to: Did): Promise<string | null | undefined> {
      const failures = async () =>
        (await node.call('delivery.status', {})).items
          .filter(({ state }) => state === 'failed')
          .sort((a, b) => b.created - a.created)
      const before = (await failures()).length
      await node.context
        .records(node.did)
        .update((batch) => node.delivery.send(batch, node.did, kind, body, [to], { group: null }))
      await expect.poll(async () => (await failures()).length, soon).toBeGreaterThan(before)
      return (await failures())[0]?.error
    },
  })
}

export async function befriend(...nodes: ChatNode[]): Promise<void> {
  for (const one of nodes)
    for (const other of nodes) if (one !== other) await one.call('people.follow', { who: await other.invite() })
}
