import { expect, it } from 'vitest'
import type { Did } from '../../contract/ids.ts'
import { applyChange, fromContent } from './changes.ts'
import type { StoredMessage } from './collections.ts'
import { content } from './wire.ts'

const [ada, bo] = ['did:key:ada', 'did:key:bo'] as [Did, Did]
const target: StoredMessage = { id: 'm', chat: 'c', from: ada, key: '', time: 1, text: 'First', files: [] }
const edit = (time: number, text: string): StoredMessage => ({ ...target, time, text, change: { kind: 'edit', target: 'm' } })
const deletion: StoredMessage = { ...target, time: 3, change: { kind: 'delete', target: 'm' } }

it('ignores an edit or deletion of a chat message when it comes from someone other than the author, or from another chat', () => {
  for (const change of [edit(2, 'Second'), deletion])
    for (const other of [{ from: bo }, { chat: 'other' }]) expect(applyChange(target, { ...change, ...other })).toBe(target)
})

it('shows a message’s latest edit, or shows it as deleted, whatever the order in which its edits and deletion arrive', () => {
  const edits = [edit(2, 'Second'), edit(4, 'Third')]
  for (const order of [edits, edits.toReversed()]) {
    expect(order.reduce(applyChange, target).text).toBe('Third')
    expect([deletion, ...order].reduce(applyChange, target)).toMatchObject({ text: '', deleted: true })
  }
})

it('reads a chat message as plain text when it carries an unknown kind of change, such as “pin”', () => {
  const plain = { key: 'k', time: 1, files: [], text: 'Pinned a message' }
  expect(fromContent(content.parse({ ...plain, body: '', change: { kind: 'pin' } }))).toEqual(plain)
})
