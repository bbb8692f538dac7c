/** Persists the backup schedule in the data directory. */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import { replaceFile } from '../../adapters/durable-file.ts'
import { backupSchedule } from '../../contract/api/backups.ts'
import { attempt } from '../../contract/attempt.ts'
import type { BackupState } from './schedule.ts'

const stored = backupSchedule.omit({ next: true }).extend({
  trouble: backupSchedule.shape.trouble.catch(null),
  chosen: z.int().optional(),
  manual: z.int().optional(),
})

/** Off until the user picks a folder, then daily. */
const defaultPlan: BackupState = { folder: null, every: 24, keep: 3, last: null, trouble: null }
const fileIn = (dataDirectory: string): string => join(dataDirectory, 'backups.json')

/** Returns the defaults if the file is missing or unreadable. */
export async function readPlan(dataDirectory: string): Promise<BackupState> {
  const text = await readFile(fileIn(dataDirectory), 'utf8').catch(() => '')
  return attempt(() => stored.parse(JSON.parse(text))) ?? defaultPlan
}

/** Error: `storage-full`. */
export const savePlan = (dataDirectory: string, state: BackupState): Promise<void> =>
  replaceFile(fileIn(dataDirectory), Buffer.from(`${JSON.stringify(state, null, 2)}\n`))

/** Keeps the schedule for a store that replaces another, whose backups do not count for it. */
export async function forgetBackups(dataDirectory: string): Promise<void> {
  const { manual, ...state } = await readPlan(dataDirectory)
  if (state.last || manual) await savePlan(dataDirectory, { ...state, last: null })
}
