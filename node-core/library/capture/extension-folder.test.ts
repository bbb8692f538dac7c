import { mkdir, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { ZipFile } from 'yazl'
import { testFolder } from '../../../tests/kit/cleanup.ts'
import { createExtensionFolder } from './extension-folder.ts'

/** A VIVIM of this version, whose extension has a script with the version as its text. */
async function installed(home: string, version: string) {
  const page = testFolder()
  const zip = new ZipFile()
  zip.addBuffer(
    Buffer.from(JSON.stringify({ name: 'VIVIM', version, background: { service_worker: `${version}.js` } })),
    'manifest.json',
  )
  zip.addBuffer(Buffer.from(version), 'script.js')
  zip.addBuffer(Buffer.from(version), `${version}.js`)
  zip.end()
  await writeFile(join(page, 'vivim-extension.zip'), zip.outputStream)
  return { page, ...createExtensionFolder({ home, page, version }) }
}
/** The texts of the files in `home` by their paths, and null for its folders. */
async function filesIn(home: string) {
  const paths = (await readdir(home, { recursive: true })).map((path) => path.replaceAll('\\', '/'))
  const texts = await Promise.all(paths.map((path) => readFile(join(home, path), 'utf8').catch(() => null)))
  return Object.fromEntries(paths.map((path, at) => [path, texts[at]]))
}
const extension = (version: string) => ({
  'VIVIM extension': null,
  'VIVIM extension/script.js': version,
  [`VIVIM extension/${version}.js`]: version,
  'VIVIM extension/vivim-extension.zip': expect.stringContaining(`${version}.js`),
  'VIVIM extension/manifest.json': expect.stringContaining(version),
})

it('replaces the extension after an update', async () => {
  const home = testFolder()
  expect(await (await installed(home, '0.9.0')).write()).toBe(join(home, 'VIVIM extension'))
  await (await installed(home, '0.10.0')).update()
  expect(await filesIn(home)).toEqual(extension('0.10.0'))
})

it('makes no folder for a user who has not asked for one', async () => {
  const home = testFolder()
  await (await installed(home, '0.9.0')).update()
  expect(await filesIn(home)).toEqual({})
})

it('keeps the extension of a newer VIVIM on the same computer', async () => {
  const home = testFolder()
  await (await installed(home, '0.10.0')).write()
  const older = await installed(home, '0.9.0')
  await Promise.all([older.update(), older.write()])
  expect(await filesIn(home)).toEqual(extension('0.10.0'))
})

it('keeps the very folder in an update, because a Flatpak’s access is tied to it', async () => {
  const home = testFolder()
  const folder = await (await installed(home, '0.9.0')).write()
  const { ino } = await stat(folder)
  await (await installed(home, '0.10.0')).update()
  expect((await stat(folder)).ino).toBe(ino)
})

it('finishes a replacement that stopped halfway', async () => {
  const home = testFolder()
  const obstacle = join(await (await installed(home, '0.9.0')).write(), 'script.js')
  await rm(obstacle)
  await mkdir(obstacle)
  const newer = await installed(home, '0.10.0')
  await expect(newer.update()).rejects.toThrow()
  await rm(obstacle, { recursive: true })
  await newer.update()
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

it('refuses to replace a file of that name', async () => {
  const home = testFolder()
  await writeFile(join(home, 'VIVIM extension'), 'mine')
  await expect((await installed(home, '0.9.0')).write()).rejects.toMatchObject({ code: 'already-there' })
  expect(await filesIn(home)).toEqual({ 'VIVIM extension': 'mine' })
})

it.each(['0.9.0', '0.10.0'])('keeps the user’s own files in the folder when it writes version %s over 0.9.0', async (version) => {
  const home = testFolder()
  const folder = await (await installed(home, '0.9.0')).write()
  await mkdir(join(folder, 'notes'))
  await writeFile(join(folder, 'notes', 'steps.txt'), 'mine')
  await (await installed(home, version)).write()
  const own = { 'VIVIM extension/notes': null, 'VIVIM extension/notes/steps.txt': 'mine' }
  expect(await filesIn(home)).toEqual({ ...extension(version), ...own })
})
