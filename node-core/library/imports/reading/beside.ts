/** Reads what a session file's surroundings say of its folder. An automatic import lists only the files that have changed. */
import { existsSync } from 'node:fs'
import { dirname, join, posix } from 'node:path'
import { ignoreErrors } from '../../../contract/errors.ts'
import type { ExportFile, ExportSource } from '../formats/format.ts'
import { fileAccess } from './local.ts'
import { decode } from './text.ts'

const MAX_BYTES = 16 * 1024

const localPath = (file: ExportFile): string | undefined => (file.original ?? file).local

/** As much of a file's path as is known, with slashes. */
export const placeOf = (file: ExportFile): string => localPath(file)?.replaceAll('\\', '/') ?? file.path

/** The start of the file at `relative` from this one's folder. `relative` never comes from a file's content. */
export async function textBeside(file: ExportFile, relative: string, { files }: ExportSource): Promise<string | undefined> {
  const local = localPath(file)
  if (!local) {
    const wanted = posix.join(posix.dirname(file.path), relative)
    const found = files.find(({ path }) => path === wanted)
    return found && decode(await found.head(MAX_BYTES))
  }
  const unreadable = ignoreErrors('not-found', 'bad-request', 'import-unsafe-name')
  const access = await fileAccess(join(dirname(local), relative), { follow: false }).catch(unreadable)
  return access ? decode(await access.read(0, MAX_BYTES).finally(access.close)) : undefined
}

/** The folder that holds the file, if that is the root of a repository. A copy elsewhere says nothing of the session. */
export function repositoryOf(file: ExportFile): string | undefined {
  const local = localPath(file)
  return local && existsSync(join(dirname(local), '.git')) ? dirname(local) : undefined
}
