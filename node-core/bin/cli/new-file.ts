/** Checks that keep commands from overwriting files. */
import { lstat, stat } from 'node:fs/promises'
import { dirname } from 'node:path'
import { isMissing } from '../../adapters/durable-file.ts'
import { VivimError } from '../../contract/errors.ts'

/** Throws `bad-request` if `path` exists or its folder does not. */
export async function refuseExisting(path: string): Promise<void> {
  const folder = dirname(path)
  const facts = await stat(folder).catch(() => undefined)
  if (!facts?.isDirectory()) throw new VivimError('bad-request', `There is no folder ${folder}; choose an existing folder.`)
  try {
    await lstat(path)
  } catch (error) {
    if (isMissing(error)) return
    throw error
  }
  throw new VivimError('bad-request', `${path} already exists; choose another file name.`)
}

export const isFolder = async (path: string): Promise<boolean> =>
  (await stat(path).catch(() => undefined))?.isDirectory() === true
