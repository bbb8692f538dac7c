import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { isVivimError } from '../contract/errors.ts'
import { boundaryOf, parseMultipart } from './multipart.ts'

async function* cut(bytes: Uint8Array, lengths: readonly number[]): AsyncGenerator<Uint8Array> {
  let at = 0
  for (let n = 0; at < bytes.length; n++) {
    const length = lengths[n % lengths.length] ?? bytes.length
    yield bytes.subarray(at, at + length)
    at += length
  }
}
async function read(body: string | Uint8Array, { pieces = [7], wanted = () => true as boolean, boundary = 'b' } = {}) {
  const found: [string, string][] = []
  for await (const { name, bytes } of parseMultipart(cut(Buffer.from(body), pieces), boundary)) {
    if (!wanted()) continue
    const all = await Array.fromAsync(bytes)
    found.push([name, Buffer.concat(all).toString('latin1')])
  }
  return found
}
const part = (name: string, content: string) =>
  `--b\r\nContent-Disposition: form-data; name="files"; filename="${name}"\r\n\r\n${content}\r\n`

describe('multipart file uploads', () => {
  it('are parsed into the original file names and contents, wherever the body is split into chunks', async () => {
    const name = fc
      .string({ unit: 'grapheme', minLength: 1, maxLength: 20 })
      .filter((one) => !/%(22|0D|0A)|\\/.test(one) && one.isWellFormed())
    const content = fc.oneof(
      fc.uint8Array({ maxLength: 300 }),
      fc.constantFrom('\r\n', '\r\n--', '--', '\r\n-----', '').map((text) => Buffer.from(text)),
    )
    await fc.assert(
      fc.property(
        fc.array(fc.tuple(name, content), { minLength: 1, maxLength: 5 }),
        fc.array(fc.integer({ min: 1, max: 90 }), { minLength: 1, maxLength: 4 }),
        async (files, pieces) => {
          const form = new FormData()
          for (const [path, bytes] of files) form.append('files', new Blob([Uint8Array.from(bytes)]), path)
          const sent = new Response(form)
          const boundary = boundaryOf(sent.headers.get('content-type') ?? '')
          const found = await read(await sent.bytes(), { pieces, boundary: boundary ?? '' })
          expect(found).toEqual(files.map(([path, bytes]) => [path, Buffer.from(bytes).toString('latin1')]))
        },
      ),
      { seed: 1, numRuns: 300 },
    )
  })

  it('with thousands of small files are read without buffering the whole body', async () => {
    let sent = 0
    async function* body() {
      for (; sent < 3000; sent++) yield Buffer.from(part(`f${sent}`, 'x'.repeat(1000)))
      yield Buffer.from('--b--\r\n')
    }
    let received = 0
    for await (const { name } of parseMultipart(body(), 'b')) {
      expect(name).toBe(`f${received++}`)
      expect(sent - received).toBeLessThan(500)
      await new Promise(setImmediate)
    }
    expect(received).toBe(3000)
  })

  it('still yield the later files when the caller skips a file or reads only part of a file', async () => {
    const body = `${part('a/1', 'one')}${part('a/2', 'two\r\n--c')}${part('a/3', '')}--b--\r\n`
    let turn = 0
    expect(await read(body, { wanted: () => turn++ % 2 === 1 })).toEqual([['a/2', 'two\r\n--c']])
    const names = []
    for await (const { name, bytes } of parseMultipart(cut(Buffer.from(body), [5]), 'b')) {
      names.push(name)
      for await (const _ of bytes) break
    }
    expect(names).toEqual(['a/1', 'a/2', 'a/3'])
  })

  it.each([
    ['an empty body', ''],
    ['a body that does not start with a boundary', 'x--b\r\n'],
    ['a body without a closing boundary', part('a', 'x')],
    ['a truncated file', '--b\r\nContent-Disposition: form-data; name="f"; filename="a"\r\n\r\nx'],
    ['a truncated part header', '--b\r\nContent-Disp'],
    ['a field that is not a file', '--b\r\nContent-Disposition: form-data; name="f"\r\n\r\nx\r\n--b--'],
    ['a part without a header', '--b\r\n\r\nx\r\n--b--'],
    ['a boundary with extra characters', '--bb\r\n'],
    ['an oversized part header', `--b\r\nContent-Disposition: form-data; filename="${'x'.repeat(17_000)}"\r\n\r\n`],
  ])('are rejected with “bad-request” for the malformed input “%s”', async (_what, body) => {
    for (const pieces of [[1], [40_000]])
      await expect(read(body, { pieces })).rejects.toSatisfy((error) => isVivimError(error, 'bad-request'))
  })

  it.each([
    ['multipart/form-data; boundary=abc', 'abc'],
    ['multipart/form-data; charset=utf-8; boundary="a b"', 'a b'],
    ['Multipart/Form-Data;boundary=a;x=y', 'a'],
    ['multipart/mixed; boundary=a', undefined],
    ['multipart/form-data', undefined],
    [`multipart/form-data; boundary=${'a'.repeat(71)}`, undefined],
    ['application/zip', undefined],
  ])('with the Content-Type %s have the boundary %s (undefined if the type is not valid form data)', (type, boundary) => {
    expect(boundaryOf(type)).toBe(boundary)
  })
})
