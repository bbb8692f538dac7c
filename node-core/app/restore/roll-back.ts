/**
 * Puts the database from before the last upgrade back in place.
 * Invariant: the copy is prepared in a folder of its own and replaces the database with one rename, so an interruption loses nothing.
 */
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { replaceFile, syncFolder } from '../../adapters/durable-file.ts'
import { pathExists } from '../../adapters/optional-file.ts'
import { rename } from '../../adapters/rename.ts'
import { copyStore } from '../../adapters/storage-sqlite/copy.ts'
import { makePrivateDirectory, removeStore, storeFiles } from '../../adapters/storage-sqlite/files.ts'
import { lockDirectory } from '../../adapters/storage-sqlite/lock.ts'
import { newestVersion, schemaVersion } from '../../adapters/storage-sqlite/migrate.ts'
import { openReadOnly } from '../../adapters/storage-sqlite/open.ts'
import { openSqliteStorage } from '../../adapters/storage-sqlite/storage.ts'
import type { UpgradeCopy } from '../../adapters/storage-sqlite/upgrade-copies.ts'
import { VivimError } from '../../contract/errors.ts'
import type { RandomBytes } from '../../ports/clock.ts'
import { closeLinksQuery, markRestoredQueries } from '../../social/reconcile/tables.ts'
import { migrations, tableFates } from '../migrations.ts'

/** The schema that added the table in which a restore is noted. */
const RESTORES_SINCE = 18
/** The schema whose release can keep restored links closed. */
const CLOSED_LINKS_SINCE = 28

interface RolledBack {
  /** The path of the newer database. */
  kept: string
  /** False if the earlier release cannot keep links closed. */
  closesLinks: boolean
  /** How many devices were revoked after the upgrade. The earlier release accepts them until they are revoked again. */
  revokedDevices: number
}

/** Errors: `conflict`, `store-locked`, `storage-full`, `storage-corrupt`. */
export async function rollBack(directory: string, copy: UpgradeCopy, random: RandomBytes): Promise<RolledBack> {
  const { store, backups, rolledBack } = storeFiles(directory)
  const stage = join(backups, 'rolling-back')
  const lock = await lockDirectory(directory)
  try {
    assertUpgraded(directory)
    await rm(stage, { recursive: true, force: true })
    await makePrivateDirectory(stage)
    await copyStore(copy.path, storeFiles(stage).store)
    await markAsRestored(stage, copy, random)
    const revokedDevices = countRevocations(directory) - countRevocations(stage)
    const kept = await unusedPath(join(backups, `store-after-v${copy.version}`))
    await copyStore(store, kept)
    // Keeps agents and the service from upgrading it again.
    await replaceFile(rolledBack, Buffer.from(`${copy.version}\n`))
    for (const end of ['-wal', '-shm']) await rm(store + end, { force: true })
    await rename(storeFiles(stage).store, store)
    await syncFolder(directory)
    await removeStore(copy.path)
    return { kept, closesLinks: copy.version > CLOSED_LINKS_SINCE, revokedDevices }
  } finally {
    await rm(stage, { recursive: true, force: true })
    await lock.release(true)
  }
}

function countRevocations(directory: string): number {
  const connection = openReadOnly(storeFiles(directory).store, directory)
  try {
    return connection.get<{ count: number }>("SELECT count(*) AS count FROM event WHERE type = 'device.revoked'")?.count ?? 0
  } finally {
    connection.close()
  }
}

/** An earlier rollback's copy may hold the only trace of what was written then, so a later one gets a number. */
async function unusedPath(stem: string): Promise<string> {
  let path = `${stem}.db`
  for (let number = 2; await pathExists(path); number++) path = `${stem}-${number}.db`
  return path
}

/** If this release has not upgraded the database, the newest copy is from an earlier upgrade, and may be months old. */
function assertUpgraded(directory: string): void {
  const connection = openReadOnly(storeFiles(directory).store, directory)
  try {
    if (schemaVersion(connection) < newestVersion(migrations))
      throw new VivimError(
        'conflict',
        'This release has not completed an upgrade of the database, so nothing was changed. Start the previous release. If it refuses the database, restore a backup.',
      )
  } finally {
    connection.close()
  }
}

/** Contacts are asked for what happened since, and no session, token or link that was revoked meanwhile works again. */
async function markAsRestored(directory: string, { version, created }: UpgradeCopy, random: RandomBytes): Promise<void> {
  await using storage = await openSqliteStorage({ directory, migrations: migrations.filter((step) => step.version < version) })
  await storage.transaction(async (tx) => {
    if (version > RESTORES_SINCE) for (const { sql, parameters } of markRestoredQueries(created)) await tx.run(sql, parameters)
    if (version > CLOSED_LINKS_SINCE) await tx.run(closeLinksQuery.sql, closeLinksQuery.parameters)
    // A new epoch makes the account's other devices compare their whole logs again.
    for (const { id } of await tx.all<{ id: number }>('SELECT id FROM account'))
      await tx.run('UPDATE account SET epoch = ? WHERE id = ?', [random(16), id])
    for (const { name } of await tx.all<{ name: string }>("SELECT name FROM sqlite_schema WHERE type = 'table'"))
      if (tableFates[name] === 'emptied') await tx.run(`DELETE FROM ${name}`)
  })
}
