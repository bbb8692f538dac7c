import { serialize } from 'node:v8'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { decodeStored, encodeStored } from './stored-value.ts'

const reopened = (value: unknown) => decodeStored(encodeStored(value))
const sample = {
  text: 'Größe',
  missing: undefined,
  epoch: 2n ** 70n,
  keys: new Map([[1, Uint8Array.of(1, 2)]]),
  seen: new Set([null, 1.5]),
  sealed: Buffer.of(3),
}

it('returns any supported value as it was stored', async () => {
  const anything = fc.anything({
    withBigInt: true,
    withMap: true,
    withSet: true,
    stringUnit: fc.constantFrom(...'aß😀\0\ufeff\ud83d'),
    maxDepth: 3,
  })
  // Only the sign of zero is lost.
  const hasNegativeZero = (value: unknown) => /-0\b(?!\.)/.test(fc.stringify(value))
  await fc.assert(
    fc.property(
      anything.filter((value) => !hasNegativeZero(value)),
      (value) => void expect(reopened(value)).toEqual(value),
    ),
    { numRuns: 50 },
  )
})

it.each([
  ['half of a surrogate pair', `${'a'.repeat(300)}\ud83d`],
  ['a leading byte order mark', `\ufeff${'a'.repeat(300)}`],
  ['the key __proto__', JSON.parse('{"__proto__":{"admin":true},"b":1}')],
  ['a date', new Date(1_700_000_000_123)],
  ['deep nesting', Array.from({ length: 200 }).reduce((inner) => [inner], [])],
])('keeps %s', (_, value) => {
  expect(reopened(value)).toStrictEqual(value)
})

it('keeps the order of keys', () => {
  expect(Object.keys(reopened(sample) as object)).toEqual(Object.keys(sample))
})

it('writes and reads the recorded bytes of format 1', () => {
  const recorded =
    '0186a474657874a74772c3b6c39f65a76d697373696e67c70000a565706f6368c7160131313830353931363230373137343131333033343234a46b657973c70703919201c4020102a47365656ec70b0492c0cb3ff8000000000000a67365616c6564d40203'
  expect(Buffer.from(encodeStored(sample)).toString('hex')).toBe(recorded)
  expect(decodeStored(Buffer.from(recorded, 'hex'))).toStrictEqual(sample)
})

it.each([15, 16])('reads V8’s format %i without changing the row', (version) => {
  const row = serialize(sample).fill(version, 1, 2)
  expect(decodeStored(row)).toStrictEqual(sample)
  expect(row[1]).toBe(version)
})

it.each([[[2, 0xc0]], [[0xff, 17, 0x30]], [[]]])('refuses the unknown format of %j', (bytes) => {
  expect(() => decodeStored(Uint8Array.from(bytes))).toThrow(expect.objectContaining({ code: 'store-too-new' }))
})

it.each([new Float32Array(1), /a/, () => {}])('refuses to store %o, which would come back changed', (value) => {
  expect(() => encodeStored({ value })).toThrow()
})
