/** Checks that keep commands from overwriting files. */
import { lstat } from 'node:fs/promises'
import { dirname } from 'node:path'
import { isFolder, unlessMissing } from '../../adapters/optional-file.ts'
import { VivimError } from '../../contract/errors.ts'

/** Throws `bad-request` if `path` exists or its folder does not. */
export async function refuseExisting(path: string): Promise<void> {
  const folder = dirname(path)
  if (!(await isFolder(folder))) throw new VivimError('bad-request', `There is no folder ${folder}; choose an existing folder.`)
  if (await unlessMissing(lstat(path))) throw new VivimError('bad-request', `${path} already exists; choose another file name.`)
}
