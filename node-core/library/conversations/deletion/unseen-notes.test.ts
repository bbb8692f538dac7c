import { expect, it } from 'vitest'
import { eventsOf } from '../../../../tests/kit/store/replica.ts'
import { type TestStore, testStore } from '../../../../tests/kit/store/store.ts'
import { compactNotes } from '../../notes/index.ts'
import { leftoverTombstones } from './leftover.ts'

const send = async (from: TestStore, to: TestStore) => to.writer.accept(1, await eventsOf(from), 'any')
const tidy = async ({ writer, reader, keys }: TestStore) => writer.append(1, await leftoverTombstones(reader, 1, keys))

it.each([false, true])(
  'erases a deleted conversation’s notes on sync, except a note that another node added meanwhile (history compacted: %s)',
  async (compacted) => {
    await using deleting = await testStore()
    const conversation = { source: 'chatgpt', key: 'a' } as const
    await deleting.import([
      { ...conversation, messages: [{ id: 'm', parent: null, role: 'user', parts: [{ type: 'text', text: 'medlar' }] }] },
    ])
    const target = deleting.idOf(conversation)
    const seen = await deleting.call('notes.create', { target, text: 'quince' })
    await using writing = await testStore({ replicaOf: deleting, seed: 'writing' })
    await deleting.call('conversations.delete', { conversation: target })

    await writing.call('notes.update', { note: seen.id, text: 'quince jam' })
    const [unit] = (await writing.call('conversations.units', { conversation: target })).items
    await writing.call('units.edit', { unit: unit?.id, text: 'medlar jelly' })
    const unseen = await writing.call('notes.create', { target, text: 'walnut' })
    const deps = { reader: writing.reader, keysOf: writing.keyring.keysOf, append: writing.writer.append }
    if (compacted) await compactNotes(deps, 1, 0, Number.MAX_SAFE_INTEGER, 1)
    await send(writing, deleting)
    await tidy(deleting)
    await writing.call('notes.update', { note: unseen.id, text: 'walnut bread' })
    for (let round = 0; round < 2; round++) {
      await send(writing, deleting)
      await send(deleting, writing)
      for (const node of [deleting, writing]) await tidy(node)
    }

    await writing.rebuild()
    for (const node of [deleting, writing]) {
      expect((await node.call('notes.list', {})).items).toMatchObject([{ target: null, text: 'walnut bread' }])
      expect(await leftoverTombstones(node.reader, 1, node.keys)).toEqual([])
    }
  },
)
