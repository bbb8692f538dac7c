/** Persists update settings, the time of the last check and the last installed update. */
import { z } from 'zod'
import { updateChannels } from '../../node-core/contract/desktop/updates.ts'
import { versionPattern } from '../../node-core/contract/versions.ts'
import { readJsonFile, writeSmallFile } from '../small-file.ts'

const shape = z.object({
  on: z.boolean(),
  channel: z.enum(updateChannels),
  looked: z.number().nullable(),
  /** The last installed update, which may have been installed unattended. */
  installed: z.object({ version: z.string().regex(versionPattern), notes: z.string() }).optional(),
})
type StoredSettings = z.output<typeof shape>

export interface UpdateSettingsStore {
  kept(): StoredSettings
  keep(change: Partial<StoredSettings>): void
}

/** Stores the settings at `path`. Automatic checks are off by default. */
export function createUpdateSettings(path: string): UpdateSettingsStore {
  let kept: StoredSettings = readJsonFile(path, shape) ?? { on: false, channel: 'stable', looked: null }
  return {
    kept: () => kept,
    keep(change) {
      kept = { ...kept, ...change }
      writeSmallFile(path, JSON.stringify(kept))
    },
  }
}
