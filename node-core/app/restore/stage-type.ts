import type { BackupProgress } from '../../account/backup/open.ts'
import type { AccountDeps } from '../../account/identity/accounts.ts'
import type { Did } from '../../contract/ids.ts'

type Parts = Pick<AccountDeps, 'keychain' | 'clock' | 'random' | 'device'> & {
  dataDirectory: string
  phrase: string
  onProgress: BackupProgress
  signal: AbortSignal
}

/** `stageBeside`. A feature cannot import it, because it needs the migrations of all features. */
export type StageRestore = (
  parts: Parts,
  backup: string | undefined,
  merges: boolean,
  beforeFinishing: () => Promise<void>,
) => Promise<{ account: Did }>
