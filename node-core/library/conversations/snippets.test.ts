import * as fc from 'fast-check'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { opened } from '../../../tests/kit/store/exported.ts'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { MAX_SNIPPET_LENGTH } from '../../contract/api/library/snippets.ts'
import { toBase32 } from '../../contract/ids.ts'
import { everything } from '../../contract/owner-scope.ts'
import { exportHandlers } from '../export/export.ts'

let store: TestStore
beforeEach(async () => {
  store = await testStore()
})
afterEach(() => store[Symbol.asyncDispose]())

const textOf = async (conversation: string) => {
  const { items } = await store.call('conversations.messages', { conversation })
  return items.map(({ role, parts }) => ({ role, parts }))
}

describe('a chat that an assistant retold', () => {
  const save = (...texts: string[]) =>
    store.call('library.save-retold', {
      retoldBy: 'Claude',
      messages: texts.map((text, at) => ({ role: at % 2 ? 'assistant' : 'user', text })),
    })

  it('keeps its order and its mark after a rebuild', async () => {
    const texts = Array.from({ length: 12 }, (_, at) => `Line ${at}`)
    const { id: conversation } = await save(...texts)
    await store.rebuild()
    expect((await textOf(conversation)).map(({ parts }) => parts[0].text)).toEqual([expect.stringContaining('Retold'), ...texts])
    expect(await store.call('conversations.get', { conversation })).toMatchObject({ extra: { retoldBy: 'Claude' }, imports: [] })
    const { items } = await store.call('conversations.units', { conversation })
    expect(new Set(items.map(({ writtenBy }) => writtenBy))).toEqual(new Set(['model']))
  })

  it('is refused only above the length of a snippet, in any script', async () => {
    const full = Array.from({ length: 200 }, () => '語'.repeat(MAX_SNIPPET_LENGTH / 200))
    expect(await save(...full)).toMatchObject({ messages: 201 })
    await expect(save('x'.repeat(MAX_SNIPPET_LENGTH), 'x')).rejects.toMatchObject({ code: 'too-large' })
  })
})

describe('a text snippet that the user saves to the library', () => {
  it('is stored as a one-message conversation that can be searched, tagged, listed and deleted', async () => {
    const text = 'The shuttle needs **new bobbins** before Friday.\n'
    const kept = await store.call('library.capture', { text, title: 'Errands', tags: ['loom', 'shopping'] })
    expect(kept).toMatchObject({
      source: 'vivim',
      title: 'Errands',
      messages: 1,
      tags: ['loom', 'shopping'],
      created: store.clock.now(),
    })
    expect(await textOf(kept.id)).toEqual([{ role: 'user', parts: [{ type: 'text', text }] }])
    const found = await store.call('search.find', { q: 'bobbins' })
    expect(found.items.map(({ conversation }) => conversation?.id)).toEqual([kept.id])
    expect((await store.call('conversations.list', { tag: ['shopping'] })).items.map(({ id }) => id)).toEqual([kept.id])
    // It belongs to no import.
    expect(await store.call('conversations.get', { conversation: kept.id })).toMatchObject({ imports: [], kind: null })
    expect(await store.events()).toEqual([
      'account.created',
      'device.granted',
      'library.conversations-imported',
      'library.tagged',
      'library.tagged',
    ])
    await store.rebuild()
    expect(await store.call('conversations.list', {})).toMatchObject({ items: [{ ...kept, tags: kept.tags }] })
    await store.call('conversations.delete', { conversation: kept.id })
    expect((await store.call('search.find', { q: 'bobbins' })).total).toBe(0)
  })

  it('is not stored again when the request is repeated with the same idempotency key, even after the snippet is deleted', async () => {
    const key = toBase32(store.random(16))
    const first = await store.call('library.capture', { text: 'once', key })
    const events = await store.events()
    expect(await store.call('library.capture', { text: 'once', key })).toEqual(first)
    expect(await store.events()).toEqual(events)
    const other = await store.call('library.capture', { text: 'once' })
    expect(other.id).not.toBe(first.id)
    await store.call('conversations.delete', { conversation: first.id })
    await expect(store.call('library.capture', { text: 'once', key })).rejects.toMatchObject({ code: 'conflict' })
  })

  it('survives an export and re-import unchanged', async () => {
    const kept = await store.call('library.capture', { text: 'a *snippet*', title: 'Errands', tags: ['loom'] })
    await store.call('library.capture', { text: 'without a title' })
    const { library, accountOf, blobs, clock, account } = store
    const call = {
      caller: 'local' as const,
      account: account.did,
      capabilities: [],
      scope: everything,
      signal: new AbortController().signal,
    }
    const download = await exportHandlers({ library, accountOf, blobs, clock })['export.get']({}, call)
    const pieces = await Array.fromAsync(download.open(undefined, call.signal))
    const other = await testStore({ seed: 2 })
    const { report } = await other.run(await opened(Buffer.concat(pieces)))
    expect(report.conversations).toMatchObject({ imported: 2, unreadable: [] })
    const shape = async ({ call }: TestStore) =>
      (await call('conversations.list', {})).items.map(({ id: _, ...rest }) => JSON.stringify(rest)).sort()
    expect(await shape(other)).toEqual(await shape(store))
    // The exporting store already has it.
    expect((await store.run(await opened(Buffer.concat(pieces)))).report.conversations).toMatchObject({
      imported: 0,
      unchanged: 2,
    })
    expect(kept.title).toBe('Errands')
    await other[Symbol.asyncDispose]()
  })

  it('is rejected when its text is blank or longer than the maximum length', async () => {
    for (const input of [
      { text: '' },
      { text: ' \n\t' },
      { text: 'x'.repeat(MAX_SNIPPET_LENGTH + 1) },
      { text: 'a', key: 'short' },
    ])
      await expect(store.call('library.capture', input)).rejects.toMatchObject({ code: 'bad-request' })
    // It fits even at three bytes per character.
    expect(await store.call('library.capture', { text: '語'.repeat(MAX_SNIPPET_LENGTH) })).toMatchObject({ messages: 1 })
  })

  it('reads back with its text unchanged for arbitrary Unicode input', async () => {
    const any = fc.string({ unit: 'binary', minLength: 1, maxLength: 300 }).filter((text) => text.trim() !== '')
    await fc.assert(
      fc.property(any, fc.option(any, { nil: undefined }), async (text, title) => {
        const kept = await store.call('library.capture', { text, ...(title === undefined ? {} : { title }) })
        expect(await textOf(kept.id)).toEqual([{ role: 'user', parts: [{ type: 'text', text: text.toWellFormed() }] }])
      }),
      { numRuns: 20 },
    )
  })
})
