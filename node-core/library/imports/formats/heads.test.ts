import { describe, expect, it } from 'vitest'
import { candidates, lineShapes, shapeOf } from './heads.ts'

describe('summarizing the structure of a JSON file', () => {
  it('maps each key path, such as “[].chat.n”, to the first value found at that path', () => {
    const shape = shapeOf('[{"id":"a","chat":{"n":12,"history":{"ok":true}}},{"id":"b"}]')
    expect([...shape]).toEqual([
      ['[].id', 'a'],
      ['[].chat', ''],
      ['[].chat.n', '12'],
      ['[].chat.history', ''],
      ['[].chat.history.ok', 'true'],
    ])
  })
  it('does not list a key that appears only as JSON-like text inside a string value', () => {
    expect([...shapeOf('{"text":"{\\"mapping\\": 1, \\\\","n":1}').keys()]).toEqual(['text', 'n'])
  })
  it('never returns a key that the full document lacks, wherever the text is truncated', () => {
    const whole = '{"a":[{"b":"c d","e":{"f":null}}],"g":-1.5e3}'
    const keys = [...shapeOf(whole).keys()]
    for (let end = 0; end <= whole.length; end++) {
      for (const key of shapeOf(whole.slice(0, end)).keys()) expect(keys).toContain(key)
    }
    expect(keys).toEqual(['a', 'a[].b', 'a[].e', 'a[].e.f', 'g'])
  })
  it('returns an empty summary instead of overflowing the stack for 100,000 nested arrays', () => {
    expect(shapeOf('['.repeat(100_000)).size).toBe(0)
  })
  it('still returns the “type” field of a JSONL file’s last line when that line is cut off', () => {
    expect(lineShapes('{"type":"a"}\nnoise\n{"type":"b","text":"cu').map((shape) => shape.get('type'))).toEqual(['a', 'b'])
  })
})

describe('choosing the files to inspect for format detection', () => {
  const file = (path: string) => ({
    path,
    size: 0,
    head: async () => new Uint8Array(),
    bytes: async () => new Uint8Array(),
    async *stream() {},
  })
  it('selects a lone file whatever its name, but among several files only those with the expected extension', () => {
    expect(candidates({ name: 'x', files: [file('download')] }, '.json')).toHaveLength(1)
    const files = [file('a.JSON'), file('b.txt'), file('__MACOSX/._a.json'), file('._c.json')]
    expect(candidates({ name: 'x', files }, '.json').map(({ path }) => path)).toEqual(['a.JSON'])
  })
})
