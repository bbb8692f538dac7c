import { encode, decode as reference } from '@ipld/dag-cbor'
import * as fc from 'fast-check'
import { CID } from 'multiformats/cid'
import { describe, expect, it } from 'vitest'
import { anyText, anyValue } from '../../../tests/kit/store/arbitrary-cbor.ts'
import { cidOf, digestOf } from './cid.ts'
import { decode } from './dag-cbor-read.ts'

const byteOrderMark = '\ufeff'
const value = anyValue(anyText.filter((one) => !one.startsWith(byteOrderMark)))
const outcome = (work: () => unknown): unknown => {
  try {
    return { value: work() }
  } catch (error) {
    return { message: (error as Error).message }
  }
}

describe('reading DAG-CBOR', () => {
  it('decodes the same values as the reference implementation', async () => {
    await fc.assert(
      fc.property(value, (any) => {
        const bytes = encode(any)
        expect(decode(bytes)).toEqual(reference(bytes))
      }),
    )
  })

  it('accepts or rejects damaged bytes as the reference implementation does', async () => {
    await fc.assert(
      fc.property(value, fc.nat(), fc.nat(255), fc.nat(), (any, place, byte, cut) => {
        const bytes = encode([any])
        bytes[place % bytes.length] = byte
        const damaged = bytes.subarray(0, bytes.length - (cut % 3))
        // the reference drops a byte order mark
        fc.pre(!Buffer.from(damaged).includes(byteOrderMark))
        expect(outcome(() => decode(damaged))).toEqual(outcome(() => reference(damaged)))
      }),
      { numRuns: 2000 },
    )
  })

  it.each([
    ['a non-minimal number encoding', '1805'],
    ['an indefinite-length array', '9f01ff'],
    ['a number as a key', 'a10102'],
    ['a duplicate key', 'a2616101616102'],
    ['a duplicate key out of order', 'a3616201616102616203'],
    ['a half-precision float', 'f93c00'],
    ['NaN', 'fb7ff8000000000000'],
    ['an undefined value', 'f7'],
    ['trailing bytes', '0000'],
    ['too few bytes', '5818aa'],
    ['more entries than bytes', '9affffffff00'],
    ['empty input', ''],
  ])('returns the same value or error as the reference implementation for the edge case “%s”', (_, hex) => {
    const bytes = Buffer.from(hex, 'hex')
    expect(outcome(() => decode(bytes))).toEqual(outcome(() => reference(bytes)))
    expect(decode(Uint8Array.of(0x81, 1))).toEqual([1])
  })

  it('returns a CID link equal to the one that was encoded', () => {
    const link = cidOf(digestOf(Uint8Array.of(1)))
    expect(CID.asCID(decode<{ prev: unknown }>(encode({ prev: link })).prev)?.equals(link)).toBe(true)
  })

  it('decodes a “__proto__” key as an own property, without changing the object’s prototype', () => {
    const read = decode<object>(encode(JSON.parse('{"__proto__": {"a": 1}}')))
    expect(Object.getPrototypeOf(read)).toBe(Object.prototype)
    expect(Object.hasOwn(read, '__proto__')).toBe(true)
  })

  it('keeps a byte order mark at the start of a decoded string', () => {
    expect(decode(encode(`${byteOrderMark}text`))).toBe(`${byteOrderMark}text`)
  })
})
