/** What a person chose about updates, when the app last looked and what it installed, as a small file. */
import { readFileSync } from 'node:fs'
import { z } from 'zod'
import { updateChannels } from '../../node-core/contract/updates.ts'
import { writeSmallFile } from '../small-file.ts'
import { versionPattern } from './release.ts'

const shape = z.object({
  on: z.boolean(),
  channel: z.enum(updateChannels),
  looked: z.number().nullable(),
  /** The update that was installed last, perhaps while nobody looked. */
  installed: z.object({ version: z.string().regex(versionPattern), notes: z.string() }).optional(),
})
type StoredSettings = z.output<typeof shape>

export interface UpdateSettingsStore {
  kept(): StoredSettings
  keep(change: Partial<StoredSettings>): void
}

/** Keeps them at `path`. Nothing is looked for until a person switches it on. */
export function createUpdateSettings(path: string): UpdateSettingsStore {
  let kept: StoredSettings = { on: false, channel: 'stable', looked: null }
  try {
    kept = shape.parse(JSON.parse(readFileSync(path, 'utf8')))
  } catch {
    // The first run, or a damaged file: off, until somebody says otherwise.
  }
  return {
    kept: () => kept,
    keep(change) {
      kept = { ...kept, ...change }
      writeSmallFile(path, JSON.stringify(kept))
    },
  }
}
