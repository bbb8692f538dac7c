/** Disk usage and cleanup of staged uploads. */
import { stat } from 'node:fs/promises'
import { join } from 'node:path'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Reader } from '../../ports/storage.ts'
import { importsIn } from './records.ts'
import { sweep } from './staging.ts'

/** Deletes staged files that no resumable import of these accounts references. */
export async function sweepStaged(
  reader: Reader,
  directory: string,
  accounts: readonly { id: number }[],
  keysOf: KeysOf,
): Promise<void> {
  const staged = new Set<string>()
  for (const { id } of accounts) {
    for (const record of await importsIn(reader, id, keysOf(id), [
      'waiting',
      'checking',
      'importing',
      'interrupted',
      'cancelled',
      'failed',
    ]))
      staged.add(record.staged)
  }
  await sweep(directory, staged)
}

/** Total size of an account's staged files, in bytes. */
export async function stagedBytes(reader: Reader, directory: string, account: number): Promise<number> {
  const rows = await reader.all<{ staged: string }>("SELECT staged FROM import WHERE account = ? AND staged <> ''", [account])
  const sizes = await Promise.all(
    rows.map(async ({ staged }) => (await stat(join(directory, staged)).catch(() => ({ size: 0 }))).size),
  )
  return sizes.reduce((sum, size) => sum + size, 0)
}
