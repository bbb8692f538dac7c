/** This app's start at login. */
import { isAbsolute, join } from 'node:path'
import { app } from 'electron'
import { APP_PLACE } from '../../node-core/contract/desktop/cli.ts'
import { VivimError } from '../../node-core/contract/errors.ts'
import { entryLogin, type Login, systemLogin } from './login.ts'

/** @param options the arguments that select the library */
export function appLogin(environment: Readonly<Record<string, string | undefined>>, options: readonly string[]): Login {
  const { APPIMAGE, PORTABLE_EXECUTABLE_FILE, XDG_CONFIG_HOME } = environment
  if (environment[APP_PLACE] === 'temporary')
    return {
      on: false,
      set(on) {
        if (on) throw new VivimError('app-not-installed')
      },
    }
  if (process.platform !== 'linux') return systemLogin(app, options, PORTABLE_EXECUTABLE_FILE)
  // An AppImage's mount point disappears after each run.
  const program = APPIMAGE ? [APPIMAGE] : [app.getPath('exe'), ...(app.isPackaged ? [] : [app.getAppPath()])]
  const folder = XDG_CONFIG_HOME && isAbsolute(XDG_CONFIG_HOME) ? XDG_CONFIG_HOME : join(app.getPath('home'), '.config')
  return entryLogin(join(folder, 'autostart', 'vivim.desktop'), [...program, ...options])
}
