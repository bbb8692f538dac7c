/** A change of many conversations that is cut off. A copy of the store's files at a commit is what a kill would leave. */
import { cpSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { systemClock } from '../../../node-core/adapters/clock.ts'
import { testFolder } from '../../kit/cleanup.ts'
import { chat, importChats } from '../../kit/exports/subjects.ts'
import { inlineWriter } from '../../kit/nodes/inline-writer.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'

/** More than one transaction takes. */
const CHATS = 260

it.each([
  ['conversations.delete-many', {}, {}],
  ['conversations.tag', { tag: 'old' }, { q: 'roses -tag:old' }],
] as const)('leaves each conversation changed or untouched when %s is cut off', async (method, input, untouched) => {
  const [folder, copies] = [testFolder(), [] as string[]]
  let isWatching = false
  function copyStore(): void {
    if (!isWatching) return
    const copy = join(folder, String(copies.length))
    cpSync(node.data, copy, { recursive: true, filter: (path) => !statSync(path).isSocket() && !path.endsWith('-shm') })
    copies.push(copy)
  }
  await using node = await socialNode({ startWriter: inlineWriter(systemClock, copyStore) })
  await importChats(
    node,
    Array.from({ length: CHATS }, (_, n) => chat(`Chat ${n}`, 'About roses')),
  )
  const conversations = (await node.call('conversations.select', {})).items.map(({ id }) => id)
  isWatching = true
  await node.call(method, { conversations, ...input })
  isWatching = false

  const counts = new Set<number>()
  for (const store of copies) {
    await using restarted = await socialNode({
      store,
      keychain: async () => node.keychain,
      startWriter: inlineWriter(systemClock),
    })
    const { items } = await restarted.call('conversations.select', untouched)
    counts.add(items.length)
    expect(new Set((await restarted.call('conversations.select', { q: 'roses -tag:old' })).items)).toEqual(new Set(items))
    for (const { id: conversation } of items)
      expect((await restarted.call('conversations.messages', { conversation })).items).toHaveLength(2)
    expect((await restarted.call(method, { conversations, ...input })).changed).toHaveLength(items.length)
    expect(restarted.errors).toEqual([])
  }
  expect([...counts]).toEqual([CHATS, 10, 0])
})
