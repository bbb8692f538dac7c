import { base32nopad } from '@scure/base'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  type ConversationId,
  entityPattern,
  fromBase32,
  messageIdOf,
  messagePattern,
  splitMessageId,
  splitUnitId,
  toBase32,
  unitIdOf,
  unitPattern,
} from './ids.ts'

const entity = fc.uint8Array({ minLength: 16, maxLength: 16 })
const inside = fc.uint8Array({ minLength: 8, maxLength: 8 })

describe('conversation, message and content block ids', () => {
  it('can be decoded back to the values that they were built from', async () => {
    await fc.assert(
      fc.property(entity, inside, fc.nat(9_999_999), (conversation, message, index) => {
        const id = toBase32(conversation) as ConversationId
        const messageId = messageIdOf(id, message)
        const unitId = unitIdOf(messageId, index)
        expect(id).toMatch(entityPattern)
        expect(messageId).toMatch(messagePattern)
        expect(unitId).toMatch(unitPattern)
        expect(fromBase32(id)).toEqual(conversation)
        expect(splitMessageId(messageId)).toEqual({ conversation: id, message })
        expect(splitUnitId(unitId)).toEqual({ conversation: id, message: messageId, index })
      }),
    )
  })

  it('decode and re-encode to the same string if they match the id pattern, and fail to decode otherwise', async () => {
    const letters = fc.string({ unit: fc.constantFrom(...'abcdefghijklmnopqrstuvwxyz234567'), minLength: 26, maxLength: 26 })
    await fc.assert(
      fc.property(letters, (text) => {
        if (entityPattern.test(text)) expect(toBase32(fromBase32(text))).toBe(text)
        else expect(() => fromBase32(text)).toThrow()
      }),
    )
    expect('b'.repeat(26)).not.toMatch(entityPattern)
  })
})

it('toBase32 returns the same text as a reference base32 library for random bytes of varying length', async () => {
  await fc.assert(
    fc.property(fc.oneof(fc.uint8Array({ maxLength: 40 }), fc.uint8Array({ minLength: 700, maxLength: 710 })), (bytes) => {
      expect(toBase32(bytes)).toBe(base32nopad.encode(bytes).toLowerCase())
    }),
  )
})
