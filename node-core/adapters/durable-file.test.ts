import { open, readdir, readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { fileFolder } from '../../tests/kit/cleanup.ts'
import { diskError, makeFolder, replaceFile } from './durable-file.ts'

const root = fileFolder()

describe('durable file writes', () => {
  it('replace an existing file’s content and leave no temporary file', async () => {
    const folder = join(root, 'a', 'b')
    await makeFolder(folder)
    await makeFolder(folder)
    await replaceFile(join(folder, 'f'), Buffer.from('one'))
    await replaceFile(join(folder, 'f'), Buffer.from('two'))
    expect(await readFile(join(folder, 'f'), 'utf8')).toBe('two')
    expect(await readdir(folder)).toEqual(['f'])
  })

  it('throw and leave no temporary file when the target path is a non-empty directory', async () => {
    const folder = join(root, 'c')
    await makeFolder(join(folder, 'f', 'not empty'))
    await expect(replaceFile(join(folder, 'f'), Buffer.from('x'))).rejects.toThrow()
    expect((await stat(join(folder, 'f'))).isDirectory()).toBe(true)
    expect(await readdir(folder)).toEqual(['f'])
  })

  it('turn disk-full errors (ENOSPC, EDQUOT) into “storage-full”, and leave other errors unchanged', () => {
    for (const code of ['ENOSPC', 'EDQUOT'])
      expect(diskError(Object.assign(new Error(code), { code }))).toMatchObject({ code: 'storage-full' })
    const other = Object.assign(new Error('EIO'), { code: 'EIO' })
    expect(diskError(other)).toBe(other)
  })
})

describe.skipIf(process.platform === 'win32')('a folder whose flush fails', () => {
  async function failFlushes(code: string): Promise<void> {
    await using handle = await open(root)
    const files = Object.getPrototypeOf(handle)
    const { sync } = files
    const flush = vi.spyOn(files, 'sync').mockImplementation(async function (this: typeof handle) {
      if ((await this.stat()).isDirectory()) throw Object.assign(new Error(code), { code })
      await sync.call(this)
    })
    onTestFinished(() => flush.mockRestore())
  }

  it.each(['EINVAL', 'ENOTSUP'])('takes a file if its file system answers %s, as network folders do', async (code) => {
    await failFlushes(code)
    await makeFolder(join(root, code))
    await replaceFile(join(root, code, 'f'), Buffer.from('one'))
    expect(await readFile(join(root, code, 'f'), 'utf8')).toBe('one')
  })

  it('reports an error of the disk', async () => {
    await failFlushes('EIO')
    await expect(replaceFile(join(root, 'f'), Buffer.from('one'))).rejects.toMatchObject({ code: 'EIO' })
  })
})
