/** Finds the places on this computer where a backup outlives it: synced folders and other disks. */
import { access, constants, readdir, stat } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { BACKUP_FOLDER } from '../../contract/api/backups.ts'
import { syncServiceOf } from '../../contract/synced-folders.ts'

interface Place {
  name: string
  path: string
}

const inside = async (parent: string): Promise<string[]> =>
  (await readdir(parent).catch(() => []))
    .filter((name) => !name.startsWith('.'))
    .sort()
    .map((name) => join(parent, name))

async function existing(paths: readonly string[]): Promise<{ path: string; device: number }[]> {
  const found = await Promise.all(
    paths.map(async (path) => {
      const facts = await stat(path).catch(() => undefined)
      return facts?.isDirectory() ? [{ path, device: facts.dev }] : []
    }),
  )
  return found.flat()
}

/** The folders in which the system mounts disks. */
export async function disks(home: string): Promise<(Place & { device: number })[]> {
  const user = basename(home)
  const paths =
    process.platform === 'win32'
      ? [...'CDEFGHIJKLMNOPQRSTUVWXYZ'].map((letter) => `${letter}:\\`)
      : (await Promise.all(['/Volumes', `/media/${user}`, `/run/media/${user}`, '/mnt'].map(inside))).flat()
  return (await existing(paths)).map((disk) => ({ ...disk, name: basename(disk.path) || disk.path.slice(0, 2) }))
}

/** Each `path` is a backup folder inside the place, and may not exist yet. */
export async function backupPlaces(home: string): Promise<Place[]> {
  const parents = [home, join(home, 'Library', 'CloudStorage'), join(home, 'Library', 'Mobile Documents')]
  const named = (await Promise.all(parents.map(inside))).flat().filter((path) => syncServiceOf(basename(path)))
  // On macOS, Google Drive's own folder is read-only.
  const synced = await existing(named.map((path) => (basename(path).startsWith('GoogleDrive-') ? join(path, 'My Drive') : path)))
  const internal = (await existing([home, '/'])).map(({ device }) => device)
  const places = [
    ...synced.map(({ path }) => ({ name: syncServiceOf(path) ?? basename(path), path })),
    // WSL keeps folders in memory there.
    ...(await disks(home)).filter(({ device, path }) => !internal.includes(device) && !/^\/mnt\/wslg?$/.test(path)),
  ]
  const writable = places.map(({ name, path }) =>
    access(path, constants.W_OK).then(
      () => [{ name, path: join(path, BACKUP_FOLDER) }],
      () => [],
    ),
  )
  return (await Promise.all(writable)).flat()
}
