/** An AppImage replaces its own file. */
import { chmodSync, copyFileSync, renameSync } from 'node:fs'
import { AppImageUpdater } from 'electron-updater'

type Adapter = ConstructorParameters<typeof AppImageUpdater>[1]

/**
 * Replaces the AppImage atomically, so an interrupted update leaves a working app. electron-updater's default deletes the
 * old file first and then runs the new one.
 */
export class AppImage extends AppImageUpdater {
  readonly #path: string

  /**
   * @param path the running AppImage
   * @param adapter replaces Electron's `app` in tests
   */
  constructor(path: string, adapter?: Adapter) {
    super(null, adapter)
    this.#path = path
  }

  protected override doInstall(): boolean {
    if (!this.installerPath) return false
    // Copy first: the cache may be on another file system, where a rename cannot reach.
    const beside = `${this.#path}.new`
    copyFileSync(this.installerPath, beside)
    chmodSync(beside, 0o755)
    renameSync(beside, this.#path)
    return true
  }
}
