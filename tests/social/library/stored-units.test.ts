/** A conversation that was stored with its tags, quotations and cards unread, and whose units something names. */
import { expect, it } from 'vitest'
import { z } from 'zod'
import { createRecords, defineCollection, lastWriter } from '../../../node-core/base/records/index.ts'
import type { Conversation, Message } from '../../../node-core/contract/content.ts'
import { starred } from '../../../node-core/library/bookmarks/index.ts'
import { completeResults } from '../../../node-core/library/imports/results/index.ts'
import { shares } from '../../../node-core/social/sharing/store/collections.ts'
import { forTest } from '../../kit/cleanup.ts'
import { testStore } from '../../kit/store/store.ts'

const answer = [
  'Gladly.',
  '<antThinking>It stands alone.</antThinking>',
  '<antArtifact identifier="a" type="text/markdown" title="Shed">\nRain drums on the tin.',
  'The key is under the pot.',
  'Wind shakes the door.\n</antArtifact>',
  'Shall I add a verse?',
].join('\n\n')
const messages: Message[] = [
  {
    id: 'q',
    parent: null,
    role: 'user',
    parts: [{ type: 'text', text: 'Why so?' }],
    extra: { metadata: { targeted_reply: 'Mulch' } },
  },
  { id: 'a', parent: 'q', role: 'assistant', parts: [{ type: 'text', text: answer }] },
]
const asReleased = (): Conversation => ({ source: 'chatgpt', key: 'k', messages: structuredClone(messages) })

it.for([
  ['a star', 'Why so', 1],
  ['a star', 'Shall I add', 1],
  ['a star', 'under the pot', 0],
  ['a share’s omission', 'under the pot', 0],
] as const)('keeps %s on “%s”', async ([holder, words, documents]) => {
  const store = forTest(await testStore())
  await store.import([asReleased()])
  const [{ id: conversation }] = (await store.call('conversations.list', {})).items
  const units = async () => (await store.call('conversations.units', { conversation })).items
  const [{ id: target, text }] = (await units()).filter((unit) => unit.text.includes(words))
  const { reader, keys, writer } = store.intakeParts(store.random(16))
  const records = createRecords({
    reader,
    account: store.account.id,
    keys: () => keys,
    append: (...args) => writer.append(...args),
  })
  const choices = defineCollection({
    name: shares.name,
    source: 'none',
    subject: 'none',
    merge: lastWriter,
    schema: z.unknown(),
    repeated: 'bookkeeping',
  })
  await records.update((batch) =>
    holder === 'a star'
      ? batch.put(starred, target, { target, rest: [], time: 1 })
      : batch.put(choices, 'one', { snapshot: { source: { items: [conversation], omit: [target] } } }),
  )
  for (let round = 0; round < 2; round++) {
    const fresh = asReleased()
    completeResults(fresh)
    await store.import([fresh])
    const after = await units()
    expect(after.find(({ id }) => id === target)?.text.trim()).toBe(text.trim())
    expect(after.filter(({ kind }) => kind === 'artifact')).toHaveLength(documents)
    expect(after.filter((unit) => /stands alone|<ant/.test(unit.text)).map(({ kind }) => kind)).toEqual(['reasoning'])
    expect(after.map((unit) => unit.text).join()).toMatch(/Mulch.*Rain drums.*Wind shakes/s)
  }
})
