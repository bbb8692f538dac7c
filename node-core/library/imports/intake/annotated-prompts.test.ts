import { expect, it } from 'vitest'
import { testStore } from '../../../../tests/kit/store/store.ts'
import type { Conversation } from '../../../contract/content.ts'
import { type ConversationId, toBase32 } from '../../../contract/ids.ts'
import { conversationIdFor } from '../../conversations/ids.ts'
import { separateInjected } from '../formats/shared/injected.ts'

const ids = ['noted', 'tagged', 'plain']
const asReleased = (): Conversation => ({
  source: 'claude-code',
  key: 'one',
  messages: ids.map((id, index) => ({
    id,
    parent: ids[index - 1] ?? null,
    role: 'user',
    parts: ['<ide_opened_file>diary.md</ide_opened_file>', `First ${id}`, `Second ${id}`].map((text) => ({ type: 'text', text })),
  })),
})

it('leaves the block ids of a noted or tagged prompt unchanged when a re-import splits off text that an IDE inserted', async () => {
  await using store = await testStore()
  await store.import([asReleased()])
  const conversation = toBase32(conversationIdFor(store.account.did, 'claude-code', 'one')) as ConversationId
  const units = async () => (await store.call('conversations.units', { conversation })).items
  const [noted, tagged] = (await units()).filter(({ text }) => text.startsWith('First'))
  if (!noted || !tagged) throw new Error('The prompts were not imported.')
  await store.call('notes.create', { target: noted.id, text: 'A note' })
  await store.call('tags.add', { target: tagged.id, tag: 'keep' })
  for (let round = 0; round < 2; round++) {
    await store.import([separateInjected(asReleased())])
    const after = await units()
    expect([noted, tagged].map(({ id }) => after.find((unit) => unit.id === id)?.text)).toEqual(['First noted', 'First tagged'])
    expect(after.slice(6).map(({ text }) => text)).toEqual(['First plain', 'Second plain'])
  }
})
