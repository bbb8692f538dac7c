/** Persists the auto-lock settings. */
import { readFileSync } from 'node:fs'
import { type LockSettings, lockSettings } from '../../node-core/contract/desktop/shell-keys.ts'
import { replaceFileSync } from '../small-file.ts'

/** Locking with the screen is on by default, since unlocking the screen also unlocks the windows. */
const defaultSettings: LockSettings = { idleMinutes: 0, withSystem: true }

export interface LockSettingsStore {
  readonly current: LockSettings
  change(next: LockSettings): void
}

export function openLockSettings(path: string): LockSettingsStore {
  let current = read(path)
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

function read(path: string): LockSettings {
  try {
    return lockSettings.parse(JSON.parse(readFileSync(path, 'utf8')))
  } catch {
    // The first run, or a damaged file.
    return defaultSettings
  }
}
