/** The engine of the system that the app runs on. Loaded when somebody first looks for an update. */
import { type AppUpdater, MacUpdater, NsisUpdater } from 'electron-updater'
import { launchAfterExit } from '../lifetime/linux.ts'
import { AppImage } from './app-image.ts'
import { createEngine, type EngineDeps } from './engine.ts'
import { afterUpdate } from './restart.ts'
import type { Engine } from './updates.ts'

export interface SystemEngineDeps extends Pick<EngineDeps, 'url' | 'key' | 'installation' | 'read'> {
  /** The AppImage that runs; on Linux only. */
  readonly appImage: string | undefined
}

export function createSystemEngine({ appImage, ...common }: SystemEngineDeps): Engine {
  const engine = (updater: AppUpdater, own: Pick<EngineDeps, 'install' | 'restart'>) =>
    createEngine({ ...common, updater, ...own })
  switch (common.installation.system) {
    case 'darwin': {
      const updater = new MacUpdater()
      // Squirrel has the update from the moment that it is loaded, installs it when the app quits, and starts it again.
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
          // Where it could not be installed, the old one comes back.
          if (start && appImage) launchAfterExit(appImage, [afterUpdate])
        },
      })
    }
  }
}
