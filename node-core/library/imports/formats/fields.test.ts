import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { copyUnmapped, isBlank, micros, objects, refOf, time, unmappedFields } from './fields.ts'

describe('timestamp parsing', () => {
  const expected = Date.UTC(2023, 10, 14, 22, 13, 20)
  it.each([
    1700000000,
    1700000000.0004,
    1700000000000,
    1700000000000000,
    '1700000000',
    '1700000000.0',
    '2023-11-14T22:13:20Z',
    '2023-11-14T22:13:20.000Z',
    '2023-11-14T23:13:20+01:00',
    '2023-11-14T22:13:20',
    '2023-11-14 22:13:20',
  ])('converts the timestamp %s to Unix time in milliseconds', (value) => expect(time(value)).toBe(expected))
  it('returns 1700000000123 ms for a timestamp given in fractional seconds as 1700000000.123', () =>
    expect(time(1700000000.123)).toBe(expected + 123))
  it.each([null, undefined, '', 'yesterday', 0, Number.NaN, 1e300, '99999999999999999999999999', true, {}])(
    'returns undefined for the invalid timestamp %s',
    (value) => {
      expect(time(value)).toBeUndefined()
    },
  )
})

describe('the sub-millisecond part of a parsed timestamp', () => {
  it('gives the exact original time when added to the parsed milliseconds, for numeric and string timestamps', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1e15, max: 4e15 }), (moment) => {
        const iso = `${new Date(Math.floor(moment / 1000)).toISOString().slice(0, -1)}${String(moment % 1000).padStart(3, '0')}Z`
        const written = [moment / 1e6, `${Math.floor(moment / 1e6)}.${String(moment % 1e6).padStart(6, '0')}`, moment, iso]
        for (const one of written) expect((time(one) ?? 0) * 1000 + (micros(one) ?? 0)).toBe(moment)
      }),
    )
  })
  it('is undefined for whole milliseconds, and 456.789 µs for a time that ends in .123456789 seconds', () => {
    for (const one of [1700000000, 1700000000.123, '2023-11-14T22:13:20.120Z', '2023-11-14T22:13:20.123000+01:00', null, 'x', 0])
      expect(micros(one)).toBeUndefined()
    expect(micros('2023-11-14T22:13:20.123456789Z')).toBe(456.789)
  })
})

describe('collecting an imported record’s unrecognized fields', () => {
  it('returns every field that is not in a given set of known names, except null and empty fields', () => {
    const source = { id: 1, a: null, b: '', c: [], d: {}, e: false, f: 0, g: [null] }
    expect(unmappedFields(source, new Set(['id']))).toEqual({ e: false, f: 0, g: [null] })
    expect(unmappedFields({ id: 1 }, new Set(['id']))).toBeUndefined()
    expect(copyUnmapped({ x: 1 }, { y: 2 }, new Set())).toEqual({ x: 1, y: 2 })
  })
  it('treats null and empty strings, arrays and objects as blank, but not 0, false or a space', () =>
    expect([null, '', [], {}, 0, false, ' '].map(isBlank)).toEqual([true, true, true, true, false, false, false]))
})

describe('filtering a list for objects', () => {
  it('drops null, numbers, strings and arrays, and returns only the plain objects', () =>
    expect(objects([null, 1, 'a', [1], { b: 2 }])).toEqual([{ b: 2 }]))
})

describe('the label that identifies a conversation in an import report', () => {
  it('consists of the file name, 1-based position and title, as in a.json #17 “T”, with a long title shortened', () => {
    expect(refOf('a.json', 16, 'T')).toBe('a.json #17 “T”')
    expect(refOf('a.json', 0)).toBe('a.json #1')
    expect(refOf('a.json', 0, 'x'.repeat(200)).length).toBeLessThan(100)
  })
})
