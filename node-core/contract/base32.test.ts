import { base32nopad } from '@scure/base'
import fc from 'fast-check'
import { expect, it } from 'vitest'
import { toBase32 } from './ids.ts'

it('writes the same base32 as the library, at any length', () => {
  fc.assert(
    fc.property(fc.oneof(fc.uint8Array({ maxLength: 40 }), fc.uint8Array({ minLength: 700, maxLength: 710 })), (bytes) => {
      expect(toBase32(bytes)).toBe(base32nopad.encode(bytes).toLowerCase())
    }),
  )
})
