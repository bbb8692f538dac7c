import { decode, encode as reference } from '@ipld/dag-cbor'
import * as fc from 'fast-check'
import { CID } from 'multiformats/cid'
import { describe, expect, it } from 'vitest'
import { anyValue } from '../../../tests/kit/store/arbitrary-cbor.ts'
import { cidOf, digestOf } from './cid.ts'
import { encode } from './dag-cbor.ts'

const value = anyValue()

describe('DAG-CBOR encoding', () => {
  it('encodes the same bytes as the reference implementation', async () => {
    await fc.assert(
      fc.property(value, (any) => {
        expect(Buffer.from(encode(any)).toString('hex')).toBe(Buffer.from(reference(any)).toString('hex'))
      }),
    )
  })

  it('encodes a CID link to the same bytes as the reference implementation', () => {
    const link = cidOf(digestOf(Uint8Array.of(1)))
    const bytes = encode({ before: [1, 'two'], prev: link })
    expect(bytes).toEqual(reference({ before: [1, 'two'], prev: link }))
    expect(CID.asCID((decode(bytes) as { prev: unknown }).prev)?.equals(link)).toBe(true)
  })

  it.each([[undefined], [Number.NaN], [Number.POSITIVE_INFINITY], [{ a: undefined }], [Symbol('x')]])(
    'throws for the unsupported value %s, and still produces the right bytes for the next valid value',
    (bad) => {
      expect(() => encode(bad)).toThrow()
      expect(encode([1])).toEqual(Uint8Array.of(0x81, 1))
    },
  )

  it('matches the reference implementation for an 800 kB value, and for a small value after it', () => {
    const large = { text: 'é'.repeat(400_000), more: Array.from({ length: 1000 }, (_, n) => n) }
    expect(Buffer.compare(encode(large), reference(large))).toBe(0)
    expect(encode('after')).toEqual(reference('after'))
  })
})
