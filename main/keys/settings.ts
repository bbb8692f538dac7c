/** Persists the auto-lock settings. */
import { type LockSettings, lockSettings } from '../../node-core/contract/desktop/shell-keys.ts'
import { readJsonFile, replaceFileSync } from '../small-file.ts'

/** Locking with the screen is on by default, since unlocking the screen also unlocks the windows. */
const defaultSettings: LockSettings = { idleMinutes: 0, withSystem: true }

export interface LockSettingsStore {
  readonly current: LockSettings
  change(next: LockSettings): void
}

export function openLockSettings(path: string): LockSettingsStore {
  let current = readJsonFile(path, lockSettings) ?? defaultSettings
  return {
    get current() {
      return current
    },
    change(next) {
      replaceFileSync(path, JSON.stringify(next))
      current = next
    },
  }
}
