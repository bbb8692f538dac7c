/** File system change notifications. These are only hints: the next scan finds anything they miss. */
import { type FSWatcher, watch } from 'node:fs'
import { basename, join } from 'node:path'

export interface ChangeWatcher {
  /** Sets the folders to watch, in priority order. Returns whether all are watched. */
  cover(folders: readonly string[]): boolean
  close(): void
}
/** Creates a watcher that calls `onChange` when a covered folder changes, with the changed path if it is known. */
export type ChangeWatcherFactory = (onChange: (path?: string) => void) => ChangeWatcher

/** Maximum individual watchers on platforms without recursive watching (`whole` is false). */
const MAX_WATCHERS = 2000

export const changeWatcherFactory =
  (whole: boolean): ChangeWatcherFactory =>
  (onChange) => {
    const watchers = new Map<string, FSWatcher>()
    const drop = (folder: string): void => {
      watchers.get(folder)?.close()
      watchers.delete(folder)
    }
    return {
      cover(folders) {
        const wanted = new Set(folders.slice(0, whole ? 1 : MAX_WATCHERS))
        for (const folder of [...watchers.keys()]) if (!wanted.has(folder)) drop(folder)
        for (const folder of wanted) {
          if (watchers.has(folder)) continue
          try {
            const watcher = watch(folder, { persistent: false, recursive: whole }, (event, name) => {
              // The folder may have been deleted, and this watcher would miss changes in a recreated one.
              if (event === 'rename' && name === basename(folder)) drop(folder)
              onChange(name ? join(folder, name) : undefined)
            })
            watcher.on('error', () => {
              drop(folder)
              onChange()
            })
            watchers.set(folder, watcher)
          } catch {
            // Out of watchers, or the folder is missing. Fall back to polling.
          }
        }
        return watchers.size === (whole ? Math.min(1, folders.length) : folders.length)
      },
      close() {
        for (const folder of [...watchers.keys()]) drop(folder)
      },
    }
  }
