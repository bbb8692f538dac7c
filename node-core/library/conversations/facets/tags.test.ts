import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { type TestStore, testStore } from '../../../../tests/kit/store/store.ts'
import { type Conversation, MAX_TAG_LENGTH } from '../../../contract/content.ts'
import { distinctTags, foldedTag } from './taggings.ts'

const conversation = (key: string, tags: string[] = []): Conversation => ({
  source: 'chatgpt',
  key,
  tags,
  messages: [{ id: 'm', parent: null, role: 'user', parts: [{ type: 'text', text: 'words' }] }],
})
async function filled(...given: Conversation[]): Promise<{ store: TestStore; ids: ReturnType<TestStore['idOf']>[] }> {
  const store = await testStore()
  await store.import(given)
  return { store, ids: given.map((one) => store.idOf(one)) }
}

describe('a tag', () => {
  it('does not get an earlier timestamp when it is added again after the system clock was set back', async () => {
    const { store, ids } = await filled(conversation('a'))
    await using _ = store
    store.clock.advance(1)
    const added = await store.call('tags.add', { target: ids[0], tag: 'fruit' })
    expect((await store.call('tags.list', { target: ids[0] })).items).toEqual([added])
    // The log's clock never goes back, even if the system clock does.
    store.clock.advance(-60_000)
    const again = await store.call('tags.add', { target: ids[0], tag: 'fruit' })
    expect(again.time).toBeGreaterThanOrEqual(added.time)
    expect((await store.call('tags.list', {})).items).toEqual([again])
  })

  it('whose stored name was erased is left out of the tag list, and is listed again once it is added again', async () => {
    const { store, ids } = await filled(conversation('a'))
    await using _ = store
    for (const tag of ['fruit', 'bread']) await store.call('tags.add', { target: ids[0], tag })
    const [named] = await store.reader.all<{ digest: Uint8Array }>(
      'SELECT k.digest FROM tagging t JOIN chunk k ON k.id = t.chunk',
    )
    const parts = [{ conversation: new Uint8Array(16), incarnation: 0, chunks: named ? [named.digest] : [] }]
    await store.writer.append(store.account.id, [{ type: 'library.conversation-deleted', parts }])
    expect((await store.call('tags.list', {})).items).toHaveLength(1)
    expect((await store.call('conversations.list', {})).items).toHaveLength(1)
    for (const tag of ['Fruit', 'Bread']) await store.call('tags.add', { target: ids[0], tag })
    expect((await store.call('tags.list', {})).items.map(({ tag }) => tag).sort()).toEqual(['Bread', 'Fruit'])
  })

  it('cannot have a name longer than the event format allows', async () => {
    const { store, ids } = await filled(conversation('a'))
    await using _ = store
    const add = (tag: string) => store.call('tags.add', { target: ids[0], tag })
    expect(await add('x'.repeat(MAX_TAG_LENGTH))).toMatchObject({ tag: 'x'.repeat(MAX_TAG_LENGTH) })
    await expect(add('x'.repeat(MAX_TAG_LENGTH + 1))).rejects.toMatchObject({ code: 'bad-request' })
    await expect(add('  ')).rejects.toMatchObject({ code: 'bad-request' })
  })

  it('matches regardless of letter case, and is shown with the spelling that was added last', async () => {
    const { store, ids } = await filled(conversation('a'), conversation('b', ['bread', 'Rye']))
    await using _ = store
    const [a, b] = ids
    for (const tag of ['Bread', 'BREAD', 'Cafe\u0301']) await store.call('tags.add', { target: a, tag })
    const tagsOf = async (id: typeof a) => (await store.call('conversations.get', { conversation: id })).tags
    expect(await tagsOf(a)).toEqual(['BREAD', 'Cafe\u0301'])
    await store.call('tags.add', { target: b, tag: 'rye' })
    expect(await tagsOf(b)).toEqual(['bread', 'rye'])

    const listed = async (tag: string) => (await store.call('conversations.list', { tag: [tag] })).items.map(({ id }) => id)
    for (const tag of ['bread', 'Bread', 'bReAD']) {
      expect((await listed(tag)).sort()).toEqual([a, b].sort())
      expect((await store.call('tags.list', { tag })).items.map((one) => one.tag)).toEqual(['BREAD'])
      expect((await store.call('tags.list', { tag, target: a })).items).toHaveLength(1)
      expect((await store.call('search.find', { q: 'words', tag: [tag] })).items).toHaveLength(2)
    }
    expect(await listed('CAFÉ')).toEqual([a])
    expect((await store.call('facets.get', {})).tags).toEqual([
      { value: 'BREAD', count: 2 },
      { value: 'Cafe\u0301', count: 1 },
      { value: 'Rye', count: 1 },
    ])

    await store.call('tags.remove', { target: a, tag: 'bread' })
    expect(await tagsOf(a)).toEqual(['Cafe\u0301'])
    await store.rebuild()
    expect(await tagsOf(a)).toEqual(['Cafe\u0301'])
    expect(await listed('BREAD')).toEqual([b])
  })

  it('appears once in a deduplicated tag list when several names differ only in letter case, for random names', async () => {
    await fc.assert(
      fc.property(fc.array(fc.string({ unit: 'grapheme', maxLength: 3 }), { maxLength: 8 }), (tags) => {
        const kept = distinctTags(tags)
        expect(new Set(kept.map(foldedTag)).size).toBe(kept.length)
        expect(new Set(kept.map(foldedTag))).toEqual(new Set(tags.map(foldedTag)))
        for (const tag of tags) expect(foldedTag(foldedTag(tag))).toBe(foldedTag(tag))
      }),
    )
  })
})
