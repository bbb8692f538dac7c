/**
 * Keeps the browser extension unpacked in a fixed folder. A browser derives an unpacked extension's identity from its path, so the
 * pairing survives an update. A browser in a Flatpak may read only that very folder, and not a new one of the same name.
 * Invariants: the manifest is replaced last, and no file is deleted that the extension did not bring.
 */
import { lstat, readdir, readFile, rm, rmdir } from 'node:fs/promises'
import { basename, join } from 'node:path'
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

const MANIFEST = 'manifest.json'
/** Firefox in a Snap or a Flatpak can read only the file that the user picks, so the folder has the ZIP file too. */
const ZIP = 'vivim-extension.zip'

/** Undefined if the folder holds something else. A symbolic link does not count, because its target belongs to the user. */
async function manifestIn(folder: string): Promise<unknown> {
  if (!(await lstat(folder).catch(() => undefined))?.isDirectory()) return undefined
  const manifest = parseOrUndefined(await readFile(join(folder, MANIFEST), 'utf8').catch(() => ''))
  return textAt(manifest, 'name') === 'VIVIM' ? manifest : undefined
}

async function versionIn(folder: string): Promise<string | undefined> {
  const manifest = await manifestIn(folder)
  return textAt(manifest, 'version_name') ?? textAt(manifest, 'version')
}

async function unpack(zipFile: Buffer, folder: string): Promise<void> {
  const { default: yauzl } = await import('yauzl')
  const zip = await yauzl.fromBufferPromise(zipFile)
  await makeFolder(folder)
  for await (const entry of zip.eachEntry())
    await writeFlushed(join(folder, basename(entry.fileName)), await zip.openReadStreamPromise(entry), 'wx')
  await writeFlushed(join(folder, ZIP), [zipFile], 'wx')
}

export function createExtensionFolder({ home, page, version }: ExtensionPlace): ExtensionFolder {
  // Browsers in a Snap or a Flatpak cannot read hidden folders, and file choosers do not show them.
  const folder = join(home, 'VIVIM extension')
  const next = join(home, '.VIVIM extension.new')
  const exclusive = createLocks()

  /** If the node stops meanwhile, the manifest still has the old version, so `update` starts again. */
  async function replaceFiles(): Promise<void> {
    const names = await readdir(next)
    const earlierScript = basename(textAt(await manifestIn(folder), 'background', 'service_worker') ?? MANIFEST)
    for (const name of names) if (name !== MANIFEST) await rename(join(next, name), join(folder, name))
    await syncFolder(folder)
    await rename(join(next, MANIFEST), join(folder, MANIFEST))
    await syncFolder(folder)
    // Each version's background script has a name of its own.
    if (!names.includes(earlierScript)) await rm(join(folder, earlierScript), { force: true })
  }

  async function replace(): Promise<void> {
    const zipFile = page && (await readFile(join(page, ZIP)).catch(() => undefined))
    if (!zipFile) throw new VivimError('not-found', 'This copy of VIVIM was built without the browser extension.')
    const isInstalled = (await versionIn(folder)) !== undefined
    // This removes only an empty folder.
    if (!isInstalled) await rmdir(folder).catch(() => {})
    if (!isInstalled && (await lstat(folder).catch(() => undefined)))
      throw new VivimError('already-there', `${folder} holds other files. Move them, and try again.`)
    try {
      await rm(next, { recursive: true, force: true })
      await unpack(zipFile, next)
      await (isInstalled ? replaceFiles().then(() => rmdir(next)) : rename(next, folder))
      await syncFolder(home)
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
        if (page && installed && isOlderVersion(installed, version)) await replace()
      }),
  }
}
