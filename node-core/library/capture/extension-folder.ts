/**
 * Keeps the browser extension unpacked in a fixed folder. A browser derives an unpacked extension's identity from its path, so the
 * pairing survives an update. Invariants: the extension's files change all at once, and no file of another name is deleted.
 */
import { lstat, readdir, readFile, rm, rmdir } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { diskError, makeFolder, syncFolder, writeFlushed } from '../../adapters/durable-file.ts'
import { rename } from '../../adapters/rename.ts'
import { parseOrUndefined, textAt } from '../../contract/capture.ts'
import { VivimError } from '../../contract/errors.ts'
import { isOlderVersion } from '../../contract/versions.ts'
import { createLocks } from '../../util/lock.ts'

interface ExtensionPlace {
  home: string
  /** The built UI, which holds the extension's ZIP file. */
  page: string | undefined
  version: string
}
export interface ExtensionFolder {
  /** Returns the folder's path. Errors: `not-found` without a built UI, `already-there` if the folder holds something else. */
  write(): Promise<string>
  /** Replaces an older version, and finishes a replacement that was interrupted. It makes no folder for a user who has none. */
  update(): Promise<void>
}

/**
 * The extension's version, or undefined if the folder holds something else. A symbolic link does not count, because its target
 * belongs to the user.
 */
async function versionIn(folder: string): Promise<string | undefined> {
  if (!(await lstat(folder).catch(() => undefined))?.isDirectory()) return undefined
  const manifest = parseOrUndefined(await readFile(join(folder, 'manifest.json'), 'utf8').catch(() => ''))
  return textAt(manifest, 'name') === 'VIVIM' ? (textAt(manifest, 'version_name') ?? textAt(manifest, 'version')) : undefined
}

async function unpack(zipFile: Buffer, folder: string): Promise<void> {
  const { default: yauzl } = await import('yauzl')
  const zip = await yauzl.fromBufferPromise(zipFile)
  await makeFolder(folder)
  for await (const entry of zip.eachEntry())
    await writeFlushed(join(folder, basename(entry.fileName)), await zip.openReadStreamPromise(entry), 'wx')
}

export function createExtensionFolder({ home, page, version }: ExtensionPlace): ExtensionFolder {
  // Browsers in a Snap or a Flatpak cannot read hidden folders, and file choosers do not show them.
  const folder = join(home, 'VIVIM extension')
  const [next, previous] = [join(home, '.VIVIM extension.new'), join(home, '.VIVIM extension.old')]
  const exclusive = createLocks()
  const remove = (path: string): Promise<void> => rm(path, { recursive: true, force: true })

  /** Moves what the user had put into the previous folder to the current one, and then deletes the previous one. */
  async function removePrevious(): Promise<void> {
    if (!(await lstat(previous).catch(() => undefined))) return
    const current = await readdir(folder)
    for (const name of await readdir(previous))
      if (!current.includes(name)) await rename(join(previous, name), join(folder, name))
    await remove(previous)
  }

  async function replace(): Promise<void> {
    const zipFile = page && (await readFile(join(page, 'vivim-extension.zip')).catch(() => undefined))
    if (!zipFile) throw new VivimError('not-found', 'This copy of VIVIM was built without the browser extension.')
    const isInstalled = (await versionIn(folder)) !== undefined
    // This removes only an empty folder.
    if (!isInstalled) await rmdir(folder).catch(() => {})
    if (!isInstalled && (await lstat(folder).catch(() => undefined)))
      throw new VivimError('already-there', `${folder} holds other files. Move them, and try again.`)
    try {
      await remove(next)
      await unpack(zipFile, next)
      // A rename cannot replace a folder, so this takes two. If the node stops between them, `update` finds the previous folder.
      if (isInstalled) {
        await removePrevious()
        await rename(folder, previous)
      }
      await rename(next, folder)
      await syncFolder(dirname(folder))
      await removePrevious()
    } catch (error) {
      throw diskError(error)
    }
  }

  return {
    write: () =>
      exclusive(folder, async () => {
        // Another copy of VIVIM on this computer may be newer.
        if (!isOlderVersion(version, (await versionIn(folder)) ?? version)) await replace()
        return folder
      }),
    update: () =>
      exclusive(folder, async () => {
        const installed = await versionIn(folder)
        if (page && (installed ? isOlderVersion(installed, version) : await versionIn(previous))) await replace()
        else if (installed) await removePrevious()
      }),
  }
}
