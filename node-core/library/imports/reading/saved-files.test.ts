import { buffer } from 'node:stream/consumers'
import { constants, gzipSync, zstdCompressSync } from 'node:zlib'
import * as fc from 'fast-check'
import { pack } from 'tar-stream'
import { expect, it } from 'vitest'
import { memoryAccess } from './access.ts'
import { decompressed } from './archives/compressed.ts'
import { memorySpool } from './archives/spool.ts'
import { parseWrittenTime } from './dates.ts'
import { decodeSource } from './encoding.ts'
import { exportFile } from './export-file.ts'
import { Budget, defaultLimits } from './limits.ts'
import { openSource } from './source.ts'

function tar(...headers: { name: string; type?: 'symlink'; linkname?: string }[]): Promise<Buffer> {
  const archive = pack()
  for (const header of headers) archive.entry(header, header.type ? '' : 'café €5')
  archive.finalize()
  return buffer(archive)
}
async function read(name: string, bytes: Uint8Array, limits = {}): Promise<string[]> {
  await using source = await openSource([{ kind: 'file', name, access: memoryAccess(bytes) }], memorySpool(1e6), {
    entries: 9,
    unpacked: 1e6,
    ratio: 200,
    ratioFloor: 1e4,
    depth: 2,
    ...limits,
  })
  return await Promise.all((await decodeSource(source)).files.map(async (file) => `${file.path}: ${await buffer(file.stream())}`))
}
const plain = await tar({ name: './a.md' })
const zstd = zstdCompressSync('café €5')

it.each([
  ['a.tar', plain],
  ['a.tgz', gzipSync(plain)],
  ['a.tar.zst', zstdCompressSync(plain)],
  ['a.md.zst', zstd],
  ['a.md', Buffer.from('\ufeffcafé €5', 'utf16le')],
  ['a.md', Buffer.from('café €5', 'utf16le').swap16()],
  ['a.md', Buffer.from('café \x805', 'latin1')],
])('reads the original text from the archived, compressed or non-UTF-8 file %s (case %#)', async (name, bytes) =>
  expect(await read(name, bytes)).toEqual(['a.md: café €5']),
)

it.each([
  ['a path that leaves the archive', 'unsafe-name', await tar({ name: '../a' }), {}],
  ['too many entries', 'bomb', await tar({ name: 'a' }, { name: 'b' }), { entries: 2 }],
  ['too many bytes', 'bomb', gzipSync(plain), { unpacked: 1000 }],
  ['an excessive compression ratio', 'bomb', zstdCompressSync(Buffer.alloc(5e5)), {}],
  ['a truncated tar', 'damaged', plain.subarray(0, 515), {}],
  ['a truncated zstd', 'damaged', zstd.subarray(0, -2), {}],
  ['a truncated second zstd frame', 'damaged', Buffer.concat([zstd, zstd.subarray(0, -2)]), {}],
  ['other data after a zstd frame', 'damaged', Buffer.concat([zstd, Buffer.from('more text')]), {}],
])('rejects a tar, gzip or zstd file that has the defect “%s”', (_, code, bytes, limits) =>
  expect(read('a', bytes, limits)).rejects.toMatchObject({ code: `import-${code}` }),
)

it('skips a symbolic link in a tar archive and reads the regular file', async () => {
  const files = await read('a', await tar({ name: 'link', type: 'symlink', linkname: 'b' }, { name: 'b' }))
  expect(files).toEqual([expect.stringMatching(/^b: /)])
})

it('decompresses every frame of a multi-frame zstd file, at any input chunk size', async () => {
  const text = fc.oneof(
    fc.string(),
    fc.nat(300_000).map((length) => 'a'.repeat(length)),
  )
  const frame = fc.record({ text, skippable: fc.boolean(), checksum: fc.boolean(), sized: fc.boolean() })
  const property = fc.property(
    fc.array(frame, { minLength: 1, maxLength: 5 }),
    fc.integer({ min: 1, max: 99 }),
    async (frames, size) => {
      const bytes = Buffer.concat(
        frames.map(({ text, skippable, checksum, sized }) => {
          if (skippable) return Buffer.from('5a2a4d180400000028b52ffd', 'hex')
          const params = { [constants.ZSTD_c_checksumFlag]: Number(checksum), [constants.ZSTD_c_contentSizeFlag]: Number(sized) }
          return zstdCompressSync(text, { params })
        }),
      )
      const file = exportFile('a.zst', bytes.length, async function* () {
        for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size)
      })
      const result = await decompressed(file, new Budget(defaultLimits))
      expect(String(await buffer(result.stream()))).toBe(frames.map(({ text, skippable }) => (skippable ? '' : text)).join(''))
    },
  )
  await fc.assert(property, { numRuns: 60 })
})

it.each(
  'en en-GB de fr fr-CA es pt ca it nl pl cs hr hu ro fi da sv tr el ru uk bg ar-EG he hi bn th vi id ms ja ko zh zh-TW'.split(
    ' ',
  ),
)('parses a date and time formatted for the locale %s back to the same instant', async (locale) => {
  const format = new Intl.DateTimeFormat(locale, { dateStyle: 'medium', timeStyle: 'medium', timeZone: 'UTC' })
  await fc.assert(
    fc.property(fc.noBias(fc.integer({ min: 1.6e9, max: 1.9e9 })), (seconds) => {
      const written = `${format.format(seconds * 1000)} UTC`
      expect(parseWrittenTime(written)?.time, written).toBe(seconds * 1000)
    }),
    { seed: 1, numRuns: 60 },
  )
})
