import { spawnSync } from 'node:child_process'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { testFolder } from '../../../tests/kit/cleanup.ts'
import type { ArchiveEntry } from '../../base/exporter.ts'
import { VivimError } from '../../contract/errors.ts'
import { memoryAccess } from '../imports/reading/access.ts'
import { openZip } from '../imports/reading/archives/zip.ts'
import { archiveOf } from './archive.ts'

const entry = (path: string, content: Uint8Array[], more: Partial<ArchiveEntry> = {}): ArchiveEntry => ({
  path,
  time: new Date(2026, 4, 1, 12, 30, 8).getTime(),
  compress: true,
  content: (async function* () {
    yield* content
  })(),
  ...more,
})
const from = async function* <T>(all: Iterable<T>): AsyncGenerator<T> {
  yield* all
}
async function bytesOf(stream: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const pieces: Uint8Array[] = []
  for await (const piece of stream) pieces.push(Buffer.from(piece))
  return Buffer.concat(pieces)
}

describe('writing a ZIP archive', () => {
  it('produces entries that read back with the same names and bytes, compressed or not', async () => {
    const content = fc.oneof(
      fc.uint8Array({ maxLength: 100 }),
      fc.integer({ min: 1, max: 200_000 }).map((n) => new Uint8Array(n).map((_, i) => (i * i) >> 7)),
    )
    const files = fc.uniqueArray(
      fc.record({ name: fc.uuid(), pieces: fc.array(content, { maxLength: 4 }), compress: fc.boolean() }),
      { selector: ({ name }) => name, maxLength: 5 },
    )
    await fc.assert(
      fc.property(files, async (all) => {
        const bytes = await bytesOf(
          archiveOf(from(all.map(({ name, pieces, compress }) => entry(`ü/${name}`, pieces, { compress })))),
        )
        const read = await openZip(memoryAccess(bytes), 'x')
        expect(read.map(({ path }) => path)).toEqual(all.map(({ name }) => `ü/${name}`))
        for (const [n, file] of read.entries())
          expect(Buffer.from(await file.bytes(2 ** 30))).toEqual(Buffer.concat(all[n]?.pieces ?? []))
      }),
      { numRuns: 40 },
    )
  })

  it('produces an archive that reads back with all 65,540 files, above the classic ZIP limit of 65,535', async () => {
    const bytes = await bytesOf(
      archiveOf(
        from(
          (function* () {
            for (let n = 0; n < 65_540; n++) yield entry(`f${n}`, [], { compress: false })
          })(),
        ),
      ),
    )
    const read = await openZip(memoryAccess(bytes), 'x')
    expect(read).toHaveLength(65_540)
    expect(read.at(-1)?.path).toBe('f65539')
  })

  it.skipIf(spawnSync('python3', ['--version']).status !== 0)(
    'produces a file that Python’s zipfile reads with the right names, sizes and dates',
    async () => {
      const folder = testFolder()
      const path = join(folder, 'a.zip')
      const large = new Uint8Array(700_000).fill(65)
      await writeFile(
        path,
        await bytesOf(
          archiveOf(
            from([
              entry('a.txt', [Buffer.from('hello')]),
              entry('b', [large]),
              entry('c', [large], { compress: false }),
              entry('d', [large], { size: 2 ** 33 }),
            ]),
          ),
        ),
      )
      const script =
        'import sys,zipfile; z=zipfile.ZipFile(sys.argv[1]); print(z.testzip(), [(i.filename, i.file_size, i.date_time) for i in z.infolist()])'
      const { stdout } = spawnSync('python3', ['-c', script, path], { encoding: 'utf8' })
      const when = '(2026, 5, 1, 12, 30, 8)'
      expect(stdout.trim()).toBe(
        `None [('a.txt', 5, ${when}), ('b', 700000, ${when}), ('c', 700000, ${when}), ('d', 700000, ${when})]`,
      )
    },
  )

  it('closes the current file’s stream and the iterator of files when the caller stops reading the archive', async () => {
    const seen: string[] = []
    const endless = async function* (): AsyncGenerator<Uint8Array> {
      try {
        for (;;) yield new Uint8Array(100_000)
      } finally {
        seen.push('closed')
      }
    }
    const entries = async function* (): AsyncGenerator<ArchiveEntry> {
      try {
        yield entry('a', [])
        seen.push('second')
        yield { ...entry('b', []), compress: false, content: endless() }
      } finally {
        seen.push('ended')
      }
    }
    const reading = archiveOf(entries())
    await reading.next()
    while (seen.length === 0) await reading.next()
    for (let n = 0; n < 3; n++) await reading.next()
    expect(seen).toEqual(['second'])
    await reading.return(undefined)
    expect(seen).toEqual(['second', 'closed', 'ended'])
  })

  it('rejects with the error thrown by an entry’s content stream, or with “cancelled” when aborted', async () => {
    const broken = async function* (): AsyncGenerator<Uint8Array> {
      yield new Uint8Array(400_000)
      throw new VivimError('storage-busy')
    }
    for (const compress of [true, false]) {
      await expect(bytesOf(archiveOf(from([{ ...entry('a', []), compress, content: broken() }])))).rejects.toMatchObject({
        code: 'storage-busy',
      })
    }
    await expect(bytesOf(archiveOf(from([entry('a', [])]), AbortSignal.abort()))).rejects.toMatchObject({ code: 'cancelled' })
  })
})
