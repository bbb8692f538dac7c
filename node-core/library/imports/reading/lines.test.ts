import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { importReason } from '../../../contract/library/import-reasons.ts'
import { collect } from './collect.ts'
import { exportFile, memoryFile } from './export-file.ts'
import { lines } from './lines.ts'

describe('reading a text file line by line', () => {
  it('yields every non-blank line, however the input is split into chunks', async () => {
    const line = fc.string({ unit: 'grapheme', maxLength: 30 }).map((text) => text.replace(/[\r\n\0\ufeff]/g, ''))
    await fc.assert(
      fc.property(
        fc.array(line, { minLength: 1 }),
        fc.boolean(),
        fc.boolean(),
        fc.integer({ min: 1, max: 20 }),
        async (texts, crlf, ends, size) => {
          const end = crlf ? '\r\n' : '\n'
          const bytes = Buffer.from(`${texts.join(end)}${ends ? end : ''}`)
          fc.pre(bytes.length > 0)
          const file = exportFile('a.jsonl', bytes.length, async function* () {
            for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size)
          })
          const expected = texts.map((text, index) => ({ number: index + 1, text })).filter(({ text }) => text.trim() !== '')
          expect(await collect(lines(file))).toEqual(expected)
        },
      ),
      { numRuns: 200 },
    )
  })

  it('yields an entry-large error for a line over the size limit, then reads the next line', async () => {
    const file = memoryFile('a.jsonl', `{"a":1}\n${'x'.repeat(500)}\n{"b":2}`)
    expect(await collect(lines(file, { limit: 100 }))).toEqual([
      { number: 1, text: '{"a":1}' },
      { number: 2, error: importReason('entry-large', { size: 500, limit: 100 }) },
      { number: 3, text: '{"b":2}' },
    ])
  })

  it('yields an error with the byte offset for a line with invalid UTF-8, and still yields the other lines', async () => {
    const bytes = Buffer.concat([Buffer.from('\ufeffa\nb'), Buffer.from([0xe2, 0x82, 0x0a]), Buffer.from('c \ufffd')])
    expect(await collect(lines(memoryFile('a.jsonl', bytes)))).toEqual([
      { number: 1, text: 'a' },
      { number: 2, error: importReason('not-utf8', { byte: 6 }) },
      { number: 3, text: 'c \ufffd' },
    ])
  })

  it('yields a replacement character when the file ends in the middle of a UTF-8 sequence', async () => {
    const cut = Buffer.from('{"a":"€').subarray(0, -1)
    expect(await collect(lines(memoryFile('a.jsonl', cut)))).toEqual([{ number: 1, text: '{"a":"\ufffd' }])
    expect(await collect(lines(memoryFile('a.jsonl', Buffer.concat([Buffer.of(0xff), cut]))))).toEqual([
      { number: 1, error: importReason('not-utf8', { byte: 0 }) },
    ])
  })

  it('throws for a file that is empty, contains a NUL byte or is UTF-16', async () => {
    await expect(collect(lines(memoryFile('a.jsonl', '')))).rejects.toMatchObject({ code: 'import-empty' })
    await expect(collect(lines(memoryFile('a.jsonl', 'ab\0')))).rejects.toMatchObject({ code: 'import-damaged' })
    await expect(collect(lines(memoryFile('a.jsonl', Buffer.from('\ufeffab', 'utf16le'))))).rejects.toThrow('UTF-16')
  })
})
