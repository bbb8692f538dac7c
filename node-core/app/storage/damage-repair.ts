/** Wires up the repair of damaged data. */
import { rm } from 'node:fs/promises'
import { storeFiles } from '../../adapters/storage-sqlite/files.ts'
import type { DamageChecks } from '../../operations/damage/checks.ts'
import { repairHandlers } from '../../operations/damage/repair.ts'
import type { Blobs } from '../../ports/blobs.ts'
import type { Imports } from '../imports.ts'
import type { Sync } from '../sync.ts'
import type { StoreWith } from './store.ts'

export function createDamageRepair(
  store: StoreWith<'accountOf' | 'config' | 'keyring' | 'keysOf' | 'migrations' | 'reader' | 'writer'>,
  { following, ...deps }: { checks: DamageChecks; blobs: Blobs } & Pick<Imports, 'jobs'> & Pick<Sync, 'following'>,
) {
  const { repairing, damaged } = storeFiles(store.config.dataDirectory)
  return {
    handlers: repairHandlers(
      { ...store, accounts: () => store.keyring.accounts },
      {
        ...deps,
        writer: store.writer,
        async *searchBackups(search) {
          yield* (await import('./backup-contents.ts')).searchBackups(search, { folder: repairing, migrations: store.migrations })
        },
        askComputers: async (account, signal) =>
          following.followed(account).length > 0 && (await following.pullAll(account, signal)),
        async removeLeftovers() {
          for (const folder of [repairing, damaged]) await rm(folder, { recursive: true, force: true })
        },
      },
    ),
  }
}
