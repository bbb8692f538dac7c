import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { encode } from '../../../log/encoding/dag-cbor.ts'
import { decode } from '../../../log/encoding/dag-cbor-read.ts'
import { StoredMessages } from './stored-messages.ts'

const chunkOf = (body: object): Uint8Array => encode([new Uint8Array(16), [{ key: 'messages' }, body]])

it('decodes the same stored message whether it is read alone by index or as part of the conversation’s whole list', async () => {
  await fc.assert(
    fc.property(fc.array(fc.jsonValue(), { maxLength: 30, size: 'max' }), fc.jsonValue(), (values, extra) => {
      const messages = [...values, 'x'.repeat(70_000), 2 ** 40, new Uint8Array(300)]
      const stored = new StoredMessages(chunkOf({ extra: { messages: extra }, orders: [], messages }))
      const expected = decode<unknown[]>(encode(messages))
      for (const index of [2, messages.length, ...messages.keys()]) expect(stored.at(index)).toEqual(expected[index])
    }),
    { seed: 1, numRuns: 50 },
  )
})

it('throws when a conversation’s stored bytes have no “messages” field or are truncated', () => {
  expect(() => new StoredMessages(chunkOf({ orders: [] }))).toThrow(expect.objectContaining({ code: 'event-schema' }))
  expect(() => new StoredMessages(chunkOf({ messages: [[1, 2]] }).subarray(0, -1)).at(0)).toThrow(
    expect.objectContaining({ code: 'event-chunks' }),
  )
})
