/** Persists the backup schedule in the data directory. */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import { replaceFile } from '../../adapters/durable-file.ts'
import { backupEvery, backupKeep } from '../../contract/api/backups.ts'
import { attempt } from '../../contract/attempt.ts'
import type { BackupPlan, BackupStatus } from './schedule.ts'

const stored = z.object({
  folder: z.string().nullable(),
  every: backupEvery,
  keep: backupKeep,
  last: z.object({ path: z.string(), kind: z.enum(['whole', 'increment']), bytes: z.int(), created: z.int() }).nullable(),
})
type Stored = z.output<typeof stored>

/** Off until the user picks a folder, then daily. */
const defaultPlan: Stored = { folder: null, every: 24, keep: 3, last: null }
const fileIn = (dataDirectory: string): string => join(dataDirectory, 'backups.json')

/** Returns the defaults if the file is missing or unreadable. */
export async function readPlan(dataDirectory: string): Promise<{ plan: BackupPlan; last: BackupStatus['last'] }> {
  const text = await readFile(fileIn(dataDirectory), 'utf8').catch(() => '')
  const { last, ...plan } = attempt(() => stored.parse(JSON.parse(text))) ?? defaultPlan
  return { plan, last }
}

/** Error: `storage-full`. */
export const savePlan = (dataDirectory: string, { folder, every, keep, last }: Stored): Promise<void> =>
  replaceFile(fileIn(dataDirectory), Buffer.from(`${JSON.stringify({ folder, every, keep, last }, null, 2)}\n`))
