/** Where the app runs from, and whether other programs can count on that path. */
import { basename, dirname } from 'node:path'
import type { AppPlace } from '../../node-core/contract/desktop/cli.ts'

/**
 * Deletes what another program's launcher has set. A terminal inside Cursor's AppImage, or inside an editor's snap, passes it
 * on, and VIVIM would take that program for itself: register it with agents, start it at login and overwrite it with an update.
 * @param program this app's executable
 */
export function dropForeignLaunchers(variables: NodeJS.ProcessEnv, program: string): void {
  const { APPDIR = '', PORTABLE_EXECUTABLE_APP_FILENAME = '', SNAP } = variables
  const isPortable = /^vivim/i.test(PORTABLE_EXECUTABLE_APP_FILENAME)
  const isOwn = {
    // The executable is at the root of its AppImage. The mount point's parents may be links.
    APPIMAGE: basename(APPDIR) === basename(dirname(program)),
    PORTABLE_EXECUTABLE_FILE: isPortable,
    PORTABLE_EXECUTABLE_DIR: isPortable,
    SNAP: program.startsWith(`${SNAP}/`),
    FLATPAK_ID: program.startsWith('/app/'),
  }
  for (const [name, own] of Object.entries(isOwn)) if (!own) delete variables[name]
}

export interface LocationFacts {
  readonly platform: NodeJS.Platform
  readonly packaged: boolean
  readonly program: string
  readonly variables: Readonly<Record<string, string | undefined>>
  isInApplicationsFolder(): boolean
}

export function placeOf({ platform, packaged, program, variables, isInApplicationsFolder }: LocationFacts): AppPlace {
  if (variables['PORTABLE_EXECUTABLE_FILE']) return 'portable'
  if (platform !== 'darwin' || !packaged) return 'installed'
  // macOS runs a download that was not moved from a random path, which changes at each start.
  const vanishes = program.includes('/AppTranslocation/') || (program.startsWith('/Volumes/') && !isInApplicationsFolder())
  return vanishes ? 'temporary' : 'installed'
}
