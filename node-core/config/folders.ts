/** The node's own folders. Thin clients load this without the rest of the configuration. */

import { homedir, tmpdir } from 'node:os'
import { isAbsolute, join, resolve } from 'node:path'
import { withoutSnapFolders } from './snap.ts'

export type Environment = Readonly<Record<string, string | undefined>>

/** The data directory: the argument, else `VIVIM_DATA`, else the platform default. */
export const dataDirectoryOf = (data: string | undefined, env: Environment, platform = process.platform): string =>
  resolve(data ?? env.VIVIM_DATA ?? defaultData(env, platform))

/** For sockets whose path would be too long in the data directory. */
export const shortDirectoryOf = (env: Environment): string =>
  env.XDG_RUNTIME_DIR && isAbsolute(env.XDG_RUNTIME_DIR) ? env.XDG_RUNTIME_DIR : tmpdir()

export const settingsFile = (dataDirectory: string): string => join(dataDirectory, 'config.json')

/** The platform's convention for data. */
function defaultData(env: Environment, platform: NodeJS.Platform): string {
  if (platform === 'darwin') return join(homedir(), 'Library', 'Application Support', 'vivim')
  if (platform === 'win32') return join(env.APPDATA ?? join(homedir(), 'AppData', 'Roaming'), 'vivim')
  return join(withoutSnapFolders(env).XDG_DATA_HOME ?? join(homedir(), '.local', 'share'), 'vivim')
}
