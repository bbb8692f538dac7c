/**
 * A snap, such as VS Code's, may point the XDG variables of its terminal at a folder of its current revision. snapd deletes that
 * folder after two updates. The start script uses this file too.
 */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { snapOf } from '../contract/snap-folder.ts'

/** Leaves out the XDG folders that belong to a snap, unless one already holds a library, a passphrase or the app's profile. */
export function withoutSnapFolders<Value extends string | undefined>(
  env: Readonly<Record<string, Value>>,
): Record<string, Value> {
  const isUnused = (folder: string): boolean => !['vivim', 'VIVIM'].some((name) => existsSync(join(folder, name)))
  return Object.fromEntries(
    Object.entries(env).filter(
      ([name, folder]) => !(/^XDG_\w+_HOME$/.test(name) && folder && snapOf(folder) && isUnused(folder)),
    ),
  )
}
