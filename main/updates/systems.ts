/** Platform-specific update engines, loaded on the first update check. */
import { type AppUpdater, MacUpdater, NsisUpdater } from 'electron-updater'
import { launchAfterExit } from '../lifetime/linux.ts'
import { AppImage } from './app-image.ts'
import { createEngine, type EngineDeps } from './engine.ts'
import { afterUpdate } from './restart.ts'
import type { Engine } from './updates.ts'

export interface SystemEngineDeps extends Pick<EngineDeps, 'url' | 'key' | 'installation' | 'read'> {
  /** Path of the running AppImage. Linux only. */
  readonly appImage: string | undefined
}

export function createSystemEngine({ appImage, ...common }: SystemEngineDeps): Engine {
  const engine = (updater: AppUpdater, own: Pick<EngineDeps, 'install' | 'restart'>) =>
    createEngine({ ...common, updater, ...own })
  switch (common.installation.system) {
    case 'darwin': {
      const updater = new MacUpdater()
      // Squirrel takes over after the download, installs on quit and relaunches the app.
      return engine(updater, { install: () => undefined, restart: () => updater.quitAndInstall() })
    }
    case 'win32': {
      const updater = new NsisUpdater()
      return engine(updater, { install: ({ start }) => void updater.install(true, start) })
    }
    case 'linux': {
      const updater = new AppImage(appImage ?? '')
      return engine(updater, {
        install: ({ start }) => {
          updater.install(true, false)
          // If the installation failed, this relaunches the old version.
          if (start && appImage) launchAfterExit(appImage, [afterUpdate])
        },
      })
    }
  }
}
