import { execFileSync } from 'node:child_process'
import { mkdir, rm, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { beforeEach, describe, expect, it } from 'vitest'
import { testFolder } from '../../../../tests/kit/cleanup.ts'
import { requires } from '../../../../tests/kit/requires.ts'
import type { ExportSource } from '../formats/format.ts'
import type { RandomAccess } from './access.ts'
import { memoryAccess } from './access.ts'
import { craftZip } from './archives/crafted-zip.ts'
import type { Spool } from './archives/spool.ts'
import { memorySpool } from './archives/spool.ts'
import type { SourceLimits } from './limits.ts'
import { defaultLimits } from './limits.ts'
import { fileAccess } from './local.ts'
import type { Input } from './source.ts'
import { openSource } from './source.ts'

const spool = memorySpool(64 * 1024 * 1024)
const open = (
  inputs: Input[],
  limits?: Partial<SourceLimits>,
  spooling: Spool = spool,
): Promise<ExportSource & AsyncDisposable> => openSource(inputs, spooling, { ...defaultLimits, ...limits })
const file = (name: string, content: Uint8Array | string): Input => ({
  kind: 'file',
  name,
  access: memoryAccess(Buffer.from(content)),
})
const pathsOf = (source: ExportSource): string[] => source.files.map(({ path }) => path)
const textOf = async (source: ExportSource, path: string): Promise<string> =>
  Buffer.from((await source.files.find((candidate) => candidate.path === path)?.bytes(1e6)) ?? []).toString()

const chatgpt = craftZip([
  { name: 'conversations.json', data: '[1]', deflate: true },
  { name: 'user.json', data: '{}' },
])

describe('opening files for an import', () => {
  it('lists the entries of a ZIP file even when it is named export.bin, and lists a JSON file as a single file', async () => {
    expect(pathsOf(await open([file('export.bin', chatgpt)]))).toEqual(['conversations.json', 'user.json'])
    const bare = await open([file('conversations.json', '[1]')])
    expect(pathsOf(bare)).toEqual(['conversations.json'])
    expect(bare.name).toBe('conversations.json')
  })

  it('prefixes the paths from several archives with each archive’s name, and numbers duplicate names', async () => {
    const source = await open([file('a.zip', chatgpt), file('a.zip', chatgpt), file('C:\\x\\chat.json', '{}')])
    expect(pathsOf(source)).toEqual([
      'a.zip!/conversations.json',
      'a.zip!/user.json',
      'a.zip (2)!/conversations.json',
      'a.zip (2)!/user.json',
      'chat.json',
    ])
    expect(source.name).toBe('a.zip and 2 more')
  })

  it.each([[false], [true]])(
    'lists and reads the files of an export ZIP nested in another ZIP (compressed: %s)',
    async (deflate) => {
      const outer = craftZip([
        { name: 'Conversations__abc-chatgpt-0001.zip', data: chatgpt, deflate },
        { name: 'README.txt', data: 'Your data' },
      ])
      await using source = await open([file('portal.zip', outer)])
      expect(pathsOf(source)).toEqual([
        'Conversations__abc-chatgpt-0001.zip!/conversations.json',
        'Conversations__abc-chatgpt-0001.zip!/user.json',
        'README.txt',
      ])
      expect(await textOf(source, 'Conversations__abc-chatgpt-0001.zip!/conversations.json')).toBe('[1]')
    },
  )

  it('lists a ZIP file that the user attached to a chat as one file, without unpacking it', async () => {
    const own = craftZip([{ name: '../x', data: 'y' }])
    const source = await open([
      file(
        'export.zip',
        craftZip([
          { name: 'conversations.json', data: '[]' },
          { name: 'file-abc-mine.zip', data: own },
        ]),
      ),
    ])
    expect(pathsOf(source)).toEqual(['conversations.json', 'file-abc-mine.zip'])
  })

  it.each([
    ['import-unsafe-name', craftZip([{ name: '../x', data: 'y' }])],
    ['import-encrypted', craftZip([{ name: 'x', data: 'y', flags: 1 }])],
    ['import-damaged', chatgpt.subarray(0, -5)],
  ])('fails with the error %s, naming the inner ZIP, when one of two ZIP files inside a ZIP is invalid', async (code, inner) => {
    const outer = craftZip([
      { name: 'a.zip', data: chatgpt },
      { name: 'b.zip', data: inner, deflate: true },
    ])
    await expect(open([file('portal.zip', outer)])).rejects.toMatchObject({
      code,
      detail: expect.stringContaining('portal.zip!/b.zip'),
    })
  })

  it('rejects nested ZIP files as a ZIP bomb when they are nested too deeply or have too many entries in total', async () => {
    let nested = chatgpt
    for (let level = 0; level < 3; level++) nested = craftZip([{ name: `level${level}.zip`, data: nested, deflate: true }])
    await expect(open([file('a.zip', nested)])).rejects.toMatchObject({ code: 'import-bomb' })
    expect(pathsOf(await open([file('a.zip', nested)], { depth: 3 }))).toEqual([
      'level2.zip!/level1.zip!/level0.zip!/conversations.json',
      'level2.zip!/level1.zip!/level0.zip!/user.json',
    ])
    await expect(open([file('a.zip', nested)], { depth: 3, entries: 4 })).rejects.toMatchObject({ code: 'import-bomb' })
  })

  it('rejects an empty file or ZIP, a RAR archive, and a non-ZIP file named .zip', async () => {
    await expect(open([file('a.json', '')])).rejects.toMatchObject({ code: 'import-empty' })
    await expect(open([file('a.zip', craftZip([]))])).rejects.toMatchObject({ code: 'import-empty' })
    await expect(open([file('a.zip', craftZip([{ name: 'dir/' }]))])).rejects.toMatchObject({ code: 'import-empty' })
    await expect(open([file('takeout.rar', Buffer.from([0x52, 0x61, 0x72, 0x21, 8]))])).rejects.toMatchObject({
      code: 'import-unknown-format',
    })
    await expect(open([file('a.zip', 'no archive')])).rejects.toMatchObject({ code: 'import-damaged' })
  })

  it('closes the input file and temporary files exactly once, both on disposal and when opening fails', async () => {
    const closed: string[] = []
    const watched = (name: string, access: RandomAccess): RandomAccess => ({
      ...access,
      close: async () => void closed.push(name),
    })
    const watchedSpool: Spool = {
      create: async () => {
        const inner = await spool.create()
        return {
          ...inner,
          finish: async () => watched('spool', await inner.finish()),
          discard: async () => void closed.push('discarded'),
        }
      },
    }
    const outer = (inner: Uint8Array): Input => {
      const bytes = craftZip([{ name: 'a.zip', data: inner, deflate: true }])
      return { kind: 'file', name: 'outer.zip', access: watched('outer', memoryAccess(bytes)) }
    }
    const source = await open([outer(chatgpt)], {}, watchedSpool)
    expect(closed).toEqual([])
    await source[Symbol.asyncDispose]()
    await source[Symbol.asyncDispose]()
    expect(closed.toSorted()).toEqual(['outer', 'spool'])
    closed.length = 0
    await expect(open([outer(chatgpt.subarray(0, -3))], {}, watchedSpool)).rejects.toMatchObject({ code: 'import-damaged' })
    expect(closed.toSorted()).toEqual(['outer', 'spool'])
    closed.length = 0
    await expect(
      open(
        [outer(Buffer.concat([chatgpt, Buffer.alloc(100)]))],
        {},
        { create: async () => ({ ...(await memorySpool(10).create()), discard: async () => void closed.push('discarded') }) },
      ),
    ).rejects.toMatchObject({ code: 'import-too-large' })
    expect(closed.toSorted()).toEqual(['discarded', 'outer'])
  })

  it('rejects with “cancelled” when its signal is already aborted', async () => {
    await expect(openSource([file('a.zip', chatgpt)], spool, defaultLimits, AbortSignal.abort())).rejects.toMatchObject({
      code: 'cancelled',
    })
  })
})

describe('opening a folder for an import', () => {
  let folder = ''
  beforeEach(() => {
    folder = testFolder()
  })
  const put = async (path: string, content: Uint8Array | string): Promise<void> => {
    await mkdir(join(folder, path, '..'), { recursive: true })
    await writeFile(join(folder, path), content)
  }
  const openFolder = (limits?: Partial<SourceLimits>): Promise<ExportSource & AsyncDisposable> =>
    open([{ kind: 'folder', path: folder }], limits)

  it('lists files sorted by path, skips .git and .DS_Store, and includes the contents of ZIP files', async () => {
    await put('manifest-1.json', '{}')
    await put('data-part-0.zip', chatgpt)
    await put('data-part-1.zip', chatgpt)
    await put('b/deep/x.json', '[2]')
    await put('.git/config', 'x')
    await put('.DS_Store', 'x')
    await put('.claude/projects/-home/.s.jsonl', '{}')
    await using source = await openFolder()
    expect(pathsOf(source)).toEqual([
      '.claude/projects/-home/.s.jsonl',
      'b/deep/x.json',
      'data-part-0.zip!/conversations.json',
      'data-part-0.zip!/user.json',
      'data-part-1.zip!/conversations.json',
      'data-part-1.zip!/user.json',
      'manifest-1.json',
    ])
    expect(await textOf(source, 'data-part-1.zip!/conversations.json')).toBe('[1]')
    expect(await textOf(source, 'b/deep/x.json')).toBe('[2]')
  })

  it('does not list symlinks, and refuses to read a file that was replaced by a symlink after listing', async (context) => {
    await requires(context, 'symlinks')
    await put('a.json', '[1]')
    await put('dir/b.json', '[2]')
    await symlink('/etc/passwd', join(folder, 'out.json'))
    await symlink('/etc', join(folder, 'outdir'))
    await using source = await openFolder()
    expect(pathsOf(source)).toEqual(['a.json', 'dir/b.json'])
    await rm(join(folder, 'dir'), { recursive: true })
    await symlink('/etc', join(folder, 'dir'))
    await writeFile(join(folder, 'a.json.new'), '')
    await rm(join(folder, 'a.json'))
    await symlink('/etc/hostname', join(folder, 'a.json'))
    await expect(textOf(source, 'a.json')).rejects.toMatchObject({ code: 'import-unsafe-name' })
    await expect(textOf(source, 'dir/b.json')).rejects.toMatchObject({
      code: expect.stringMatching(/import-unsafe-name|not-found/),
    })
  })

  it('throws import-damaged for a file that shrank after listing, and reads a file that grew only to its listed size', async () => {
    await put('a.json', '[1,2,3]')
    await put('b.jsonl', '{"a":1}\n')
    await using source = await openFolder()
    await put('a.json', '[1')
    await put('b.jsonl', '{"a":1}\n{"b":2}\n')
    await expect(textOf(source, 'a.json')).rejects.toMatchObject({
      code: 'import-damaged',
      detail: expect.stringContaining('“a.json”: it is truncated at byte 2'),
    })
    expect(await textOf(source, 'b.jsonl')).toBe('{"a":1}\n')
  })

  it('fails when the folder has more files than the configured limit', async () => {
    await put('a.json', '1')
    await put('b.json', '1')
    await expect(openFolder({ entries: 1 })).rejects.toMatchObject({ code: 'import-bomb' })
  })

  it('rejects an empty folder, a missing path, a file given as a folder, and a folder given as a file', async () => {
    await expect(openFolder()).rejects.toMatchObject({ code: 'import-empty' })
    await expect(open([{ kind: 'folder', path: join(folder, 'none') }])).rejects.toMatchObject({ code: 'not-found' })
    await expect(fileAccess(join(folder, 'none.json'))).rejects.toMatchObject({ code: 'not-found' })
    await expect(fileAccess(folder)).rejects.toMatchObject({ code: 'bad-request' })
    await put('a.json', '1')
    await expect(open([{ kind: 'folder', path: join(folder, 'a.json') }])).rejects.toMatchObject({ code: 'bad-request' })
  })

  it.skipIf(process.platform === 'win32')('rejects a named pipe with an error instead of blocking on it', async () => {
    execFileSync('mkfifo', [join(folder, 'pipe')])
    await expect(fileAccess(join(folder, 'pipe'))).rejects.toMatchObject({ code: 'bad-request' })
    await expect(openFolder()).rejects.toMatchObject({ code: 'import-empty' })
  })

  it('reads a byte range of a local file, and returns fewer bytes or none past its end', async () => {
    await put('a.json', '0123456789')
    const access = await fileAccess(join(folder, 'a.json'))
    expect(access.size).toBe(10)
    expect(Buffer.from(await access.read(3, 4)).toString()).toBe('3456')
    expect(Buffer.from(await access.read(8, 100)).toString()).toBe('89')
    expect(await access.read(20, 1)).toHaveLength(0)
    await access.close()
    await access.close()
  })
})
