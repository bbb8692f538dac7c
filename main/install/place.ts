/** Where `npm start` installs the app, and where the system looks for its entries. The start script uses this file too. */

import { homedir } from 'node:os'
import { isAbsolute, join } from 'node:path'
import { snapOf } from '../../node-core/contract/snap-folder.ts'

export type Variables = Readonly<Record<string, string | undefined>>

export interface InstallPlace {
  readonly folder: string
  /** Relative to `folder`. */
  readonly executable: string
  /** Relative to `folder`. */
  readonly resources: string
}

/** The exit code of a step that ran and failed. Its reason is on the standard output. */
export const STEP_REFUSED = 3

/**
 * The name prefix of the folder in which a new copy of the app is packed and tested. The folder is beside the app, because a
 * rename cannot cross disks.
 */
export const INSTALLING = '.vivim-installing-'

export function userFolders(variables: Variables, platform: NodeJS.Platform) {
  const given = (name: string): string | undefined => (isAbsolute(variables[name] ?? '') ? variables[name] : undefined)
  const home = given(platform === 'win32' ? 'USERPROFILE' : 'HOME') ?? homedir()
  // The desktop reads no entries from a snap's folders.
  const outsideSnap = (name: string): string | undefined => (snapOf(given(name) ?? '') ? undefined : given(name))
  const config = outsideSnap('XDG_CONFIG_HOME') ?? join(home, '.config')
  return {
    home,
    config,
    launchers: join(outsideSnap('XDG_DATA_HOME') ?? join(home, '.local/share'), 'applications'),
    loginEntry: join(config, 'autostart/vivim.desktop'),
    launchAgent: join(home, 'Library/LaunchAgents/app.vivim.node.login.plist'),
    programs: join(given('LOCALAPPDATA') ?? join(home, 'AppData/Local'), 'Programs'),
  }
}

/** The path never changes, because agents' settings, firewall rules and the system's entries name it. */
export function installPlace(variables: Variables, platform: NodeJS.Platform): InstallPlace {
  const { home, programs } = userFolders(variables, platform)
  if (platform === 'darwin')
    return { folder: join(home, 'Applications/VIVIM.app'), executable: 'Contents/MacOS/VIVIM', resources: 'Contents/Resources' }
  // The Windows installer uses `vivim-desktop`.
  if (platform === 'win32') return { folder: join(programs, 'vivim-app'), executable: 'VIVIM.exe', resources: 'resources' }
  return { folder: join(home, '.local/lib/vivim-desktop'), executable: 'vivim-desktop', resources: 'resources' }
}
