import { mkdir, readdir, readFile, rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { ZipFile } from 'yazl'
import { testFolder } from '../../../tests/kit/cleanup.ts'
import { createExtensionFolder } from './extension-folder.ts'

/** A VIVIM of this version, whose extension has a script named after the version. */
async function installed(home: string, version: string) {
  const page = testFolder()
  const zip = new ZipFile()
  zip.addBuffer(Buffer.from(JSON.stringify({ name: 'VIVIM', version })), 'manifest.json')
  zip.addBuffer(Buffer.from('script'), `${version}.js`)
  zip.end()
  await writeFile(join(page, 'vivim-extension.zip'), zip.outputStream)
  return { page, ...createExtensionFolder({ home, page, version }) }
}
const filesIn = async (home: string) => (await readdir(home, { recursive: true })).map((path) => path.replace('\\', '/')).sort()
const extension = (version: string) => ['VIVIM extension', `VIVIM extension/${version}.js`, 'VIVIM extension/manifest.json']

it('replaces the whole folder after an update', async () => {
  const home = testFolder()
  expect(await (await installed(home, '0.9.0')).write()).toBe(join(home, 'VIVIM extension'))
  await (await installed(home, '0.10.0')).update()
  expect(await filesIn(home)).toEqual(extension('0.10.0'))
})

it('makes no folder for a user who has not asked for one', async () => {
  const home = testFolder()
  await (await installed(home, '0.9.0')).update()
  expect(await filesIn(home)).toEqual([])
})

it('keeps the extension of a newer VIVIM on the same computer', async () => {
  const home = testFolder()
  await (await installed(home, '0.10.0')).write()
  const older = await installed(home, '0.9.0')
  await Promise.all([older.update(), older.write()])
  expect(await filesIn(home)).toEqual(extension('0.10.0'))
})

it('finishes a replacement that stopped between its two renames', async () => {
  const home = testFolder()
  await rename(await (await installed(home, '0.9.0')).write(), join(home, '.VIVIM extension.old'))
  await (await installed(home, '0.10.0')).update()
  expect(await filesIn(home)).toEqual(extension('0.10.0'))
})

it('keeps the working version if the new one cannot be unpacked', async () => {
  const home = testFolder()
  await (await installed(home, '0.9.0')).write()
  const newer = await installed(home, '0.10.0')
  await writeFile(join(newer.page, 'vivim-extension.zip'), 'damaged')
  await expect(newer.update()).rejects.toThrow()
  expect(await filesIn(home)).toEqual(extension('0.9.0'))
})

it('refuses to replace a folder of that name with other files', async () => {
  const home = testFolder()
  const own = join(home, 'VIVIM extension', 'notes.txt')
  await mkdir(join(home, 'VIVIM extension'))
  await writeFile(own, 'mine')
  await expect((await installed(home, '0.9.0')).write()).rejects.toMatchObject({ code: 'already-there' })
  expect(await readFile(own, 'utf8')).toBe('mine')
})
