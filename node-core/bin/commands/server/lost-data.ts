/** Inspects a home server's folders before it starts. */
import { stat } from 'node:fs/promises'
import { join } from 'node:path'
import { backupNames } from '../../../account/backup/chain.ts'
import { hasFileKeychain } from '../../../adapters/keychain-file/keychain.ts'
import type { Config } from '../../../config/config.ts'
import { isVivimError } from '../../../contract/errors.ts'
import type { Context } from '../../cli/context.ts'

/** Whether the key file's passphrase is gone. In a terminal, the user may still type it. */
export async function hasLostKey(context: Context, config: Config): Promise<boolean> {
  if (context.terminal.interactive || !(await hasFileKeychain(config.dataDirectory))) return false
  return await context.keychain(config).then(
    () => false,
    (error: unknown) => isVivimError(error, 'passphrase-needed', 'keychain-corrupt'),
  )
}

/** Changes whenever a backup is added, removed or replaced. Empty if the folder holds none. */
export async function backupsStamp(folder: string | undefined): Promise<string> {
  if (folder === undefined) return ''
  const stamps = (await backupNames(folder)).map(async (name) => {
    const facts = await stat(join(folder, name)).catch(() => undefined)
    return `${name} ${facts?.size} ${facts?.ctimeMs}`
  })
  return (await Promise.all(stamps)).join()
}
