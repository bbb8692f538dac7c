import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import * as Y from 'yjs'
import { toBase32 } from '../contract/ids.ts'
import { firstClient, initialNoteUpdates, initialTextUpdate } from './initial-update.ts'
import { isTextUpdate, textName } from './yjs-update.ts'

const client = fc.nat(0xffff_ffff)
const note = fc.uint8Array({ minLength: 16, maxLength: 16 }).map(toBase32)
const text = fc.oneof(
  fc.string({ unit: 'binary', minLength: 1, maxLength: 300 }),
  // longer than a part of an event, in one to three bytes a character
  fc
    .tuple(fc.constantFrom('a', 'é', '語', '\ud83d\udd25'), fc.nat(3))
    .map(([one, odd]) => 'x'.repeat(odd) + one.repeat(99_000 / one.length)),
)
function textOf(updates: readonly Uint8Array[]): string {
  const doc = new Y.Doc()
  for (const update of updates) Y.applyUpdate(doc, update)
  return doc.getText(textName).toString()
}

describe('a text’s initial Yjs update', () => {
  it('has the same bytes that Yjs encodes for a new document with that text and client id', async () => {
    await fc.assert(
      fc.property(client, fc.string({ unit: 'binary', maxLength: 300 }), (who, words) => {
        const doc = new Y.Doc()
        doc.clientID = who
        doc.getText(textName).insert(0, words)
        expect(initialTextUpdate(who, words)).toEqual(Y.encodeStateAsUpdate(doc))
      }),
    )
  })

  it('does not duplicate a note’s text when two devices create the same note and their updates merge in any order', async () => {
    await fc.assert(
      fc.property(
        note,
        text,
        fc.iterator(fc.nat(), { minLength: Infinity }),
        fc.string({ maxLength: 20 }),
        (id, words, chance, more) => {
          const [one, other] = [initialNoteUpdates(id, words), initialNoteUpdates(id, words)]
          for (const update of one) expect(isTextUpdate(update)).toBe(true)
          const whole = words.toWellFormed()
          // One of the two has been edited since.
          const doc = new Y.Doc()
          for (const update of one) Y.applyUpdate(doc, update)
          doc.getText(textName).insert(whole.length, more)
          const all = [...one, Y.encodeStateAsUpdate(doc), ...other]
          const shuffled = all.map((update) => ({ update, at: chance.next().value })).sort((a, b) => a.at - b.at)
          expect(textOf(shuffled.map(({ update }) => update))).toBe(whole + more)
          expect(textOf([Y.mergeUpdates(shuffled.map(({ update }) => update))])).toBe(whole + more)
        },
      ),
      { numRuns: 50 },
    )
  })

  it('gets a different Yjs client id when the text or the note id differs', async () => {
    await fc.assert(
      fc.property(note, note, (id, other) => {
        expect(firstClient(id, 'a')).not.toBe(firstClient(id, 'ab'))
        if (id !== other) expect(firstClient(id, 'a')).not.toBe(firstClient(other, 'a'))
      }),
    )
  })
})
