/** Persists the notification settings. */
import { shellMethods } from '../../node-core/contract/desktop/shell.ts'
import { readJsonFile, replaceFileSync } from '../small-file.ts'

const shape = shellMethods['notifications.set'].input
export type NoticeSettings = ReturnType<typeof shape.parse>

/** Details are hidden by default. */
const defaultSettings: NoticeSettings = { quiet: false, details: false }

export interface NoticeSettingsStore {
  readonly current: NoticeSettings
  set(next: NoticeSettings): void
}

export function createNoticeSettings(file: string): NoticeSettingsStore {
  let current = readJsonFile(file, shape) ?? defaultSettings
  return {
    get current() {
      return current
    },
    set(next) {
      current = next
      replaceFileSync(file, JSON.stringify(next))
    },
  }
}
