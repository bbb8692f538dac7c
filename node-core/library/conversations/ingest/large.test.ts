import { hash } from 'node:crypto'
import { expect, it } from 'vitest'
import { testStore } from '../../../../tests/kit/store/store.ts'
import type { Conversation } from '../../../contract/content.ts'
import { encodeConversation } from './encode.ts'

const conversationOf = (length: number, more: Partial<Conversation> = {}): Conversation => ({
  source: 'chatgpt',
  key: 'long',
  messages: Array.from({ length }, (_, at) => ({
    id: `m${at}`,
    parent: at > 0 ? `m${at - 1}` : null,
    role: 'user',
    parts: [{ type: 'text', text: `w${at} ${'.'.repeat(300)}` }],
  })),
  ...more,
})

it.each([
  [0, undefined],
  [1000, 5],
  [2001, undefined],
])('computes the same content hash as released versions for a conversation of %i messages', async (length, asOf) => {
  const encoded = await encodeConversation(conversationOf(length, asOf ? { asOf, title: 'Long' } : {}), async () => 'none')
  const pairs = encoded.messages.map(({ entry }) => [entry.id, entry.hash])
  const json = JSON.stringify([encoded.fields, encoded.blobs, pairs, ...(asOf ? [asOf] : [])])
  expect(Buffer.from(encoded.fingerprint).toString('hex')).toBe(hash('sha256', json))
})

it('imports a conversation of 16,000 messages, and can read and find its last message', {
  timeout: 60_000,
}, async () => {
  await using store = await testStore()
  const long = conversationOf(16_000)
  await store.import([long])
  const conversation = store.idOf(long)
  const [page, detail, found] = await Promise.all([
    store.call('conversations.units', { conversation, at: 15_999 }),
    store.call('conversations.get', { conversation }),
    store.call('search.find', { q: '"w15999"' }),
  ])
  expect(page.items).toMatchObject([{ id: found.items[0]?.unit, text: expect.stringMatching(/^w15999 /) }])
  expect(detail.leaves).toMatchObject([{ messages: 16_000 }])
})
