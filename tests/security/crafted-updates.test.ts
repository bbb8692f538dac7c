/** Updates of a text that were made to hurt: none is taken in, none reaches the part that would grow or throw on it. */
import { describe, expect, it } from 'vitest'
import * as Y from 'yjs'
import { testStore } from '../kit/store/store.ts'
import { otherDevice } from '../kit/sync/other-device.ts'

const number = (value: number): number[] => (value < 128 ? [value] : [(value % 128) | 128, ...number(Math.floor(value / 128))])
const named = [1, 4, ...Buffer.from('note')]
const of = (write: (doc: Y.Doc) => void): Uint8Array => {
  const doc = new Y.Doc()
  write(doc)
  return Y.encodeStateAsUpdate(doc)
}
const crafted: Readonly<Record<string, Uint8Array>> = {
  'that claims more writers than it can hold': new Uint8Array(number(2 ** 40)),
  'that claims more runs than it can hold': new Uint8Array([1, ...number(2 ** 40), 1, 0]),
  'that claims a longer text than it holds': new Uint8Array([1, 1, 1, 0, 4, ...named, ...number(2 ** 31)]),
  'with an unterminated number': new Uint8Array(1000).fill(255),
  'with a deleted run that overflows the document’s clock': new Uint8Array([1, 1, 1, 0, 1, ...named, ...number(2 ** 32), 0]),
  'with a gap that overflows the document’s clock': new Uint8Array([1, 1, 1, 0, 10, ...number(2 ** 32), 0]),
  'with a deletion that overflows the document’s clock': new Uint8Array([0, 1, 1, 1, ...number(2 ** 31), ...number(2 ** 31)]),
  'with a run positioned after itself': new Uint8Array([1, 1, 1, 0, 0x84, 1, 0, 1, 97, 0]),
  'with a run positioned before itself': new Uint8Array([1, 1, 1, 0, 0x44, 1, 7, 1, 97, 0]),
  'that names a writer twice': new Uint8Array([2, 1, 1, 0, 4, ...named, 1, 97, 1, 1, 1, 0x84, 1, 0, 1, 97, 0]),
  'with text that is not UTF-8': new Uint8Array([1, 1, 1, 0, 4, ...named, 1, 0xff, 0]),
  'with more writers than the limit': of((doc) => {
    for (let client = 1; client < 600; client++) {
      doc.clientID = client
      doc.getText('note').insert(0, 'a')
    }
  }),
  'that contains a map instead of text': of((doc) => void doc.getMap('note').set('a', 'x'.repeat(1000))),
  'that contains subdocuments': of((doc) => void doc.getArray('note').push([new Y.Doc()])),
  'that contains nested types': of((doc) => {
    let inside = doc.getMap('note')
    for (let depth = 0; depth < 1000; depth++) inside = inside.set('a', new Y.Map())
  }),
}

describe('validation of Yjs note updates from another device', () => {
  it.each(Object.entries(crafted))(
    'rejects a malformed update (case: %s), but stores a valid update from the same batch',
    async (_, update) => {
      const store = await testStore()
      const other = await otherDevice(store, 1)
      const note = new Uint8Array(16).fill(3)
      const good = other.make('library.note-written', [
        { note, target: null, update: of((doc) => doc.getText('note').insert(0, 'good')) },
      ])
      const bad = other.make('library.note-written', [{ note, target: null, update }])
      const outcomes = await store.writer.accept(store.account.id, [other.grant, good, bad], 'any')
      expect(outcomes.map(({ code }) => code)).toEqual([undefined, undefined, 'event-schema'])
      expect((await store.call('notes.list', {})).items.map(({ text }) => text)).toEqual(['good'])
    },
  )
})
