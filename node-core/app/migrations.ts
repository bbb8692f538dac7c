/**
 * The store schema. Never edit or renumber a released migration. A feature declares new tables in `features.ts`, under the next
 * version, and they stay there after the release. Only the SQL of versions 16 and 17 is listed here.
 */

import { formerDevicesMigration } from '../account/identity/former-devices.ts'
import { removedAccountsMigration } from '../account/identity/tables.ts'
import { sessionsMigration } from '../account/sessions/store.ts'
import { acknowledgedMigration } from '../account/sync/acknowledged.ts'
import { nodesMigration } from '../account/sync/nodes/known-nodes.ts'
import { tokensMigration } from '../account/tokens/tables.ts'
import { cacheMigration } from '../base/cache/tables.ts'
import { problemsMigration } from '../base/problems/tables.ts'
import { recordsMigration } from '../base/records/tables.ts'
import { libraryUpgradeMigration } from '../library/conversations/projection/upgrade.ts'
import { libraryMigration } from '../library/conversations/store/tables.ts'
import { importsMigration } from '../library/imports/tables.ts'
import { watchingMigration } from '../library/imports/watching/store.ts'
import { searchMigration } from '../library/search/tables.ts'
import { chunkKeysMigration } from '../log/chunk-place.ts'
import { damageMigration } from '../log/damage/tables.ts'
import { awaitedAccountsMigration, keptChangesMigration, logMigration } from '../log/tables.ts'
import { deliveryMigration } from '../network/delivery/tables.ts'
import { hostingMigration } from '../operations/hosting/tables.ts'
import type { Migration } from '../ports/storage.ts'
import { federationMigration } from '../social/federation/tables.ts'
import { messagesMigration } from '../social/messages/tables.ts'
import { handlesMigration } from '../social/people/handles.ts'
import { declaredFates, type TableFate } from '../util/define-migration.ts'
import { declarations } from './features.ts'

const firstTables = [
  logMigration,
  libraryMigration,
  searchMigration,
  importsMigration,
  sessionsMigration,
  nodesMigration,
  acknowledgedMigration,
  watchingMigration,
]

const networkTables = [
  // Each feature's tables, in order of dependency.
  libraryUpgradeMigration,
  recordsMigration,
  tokensMigration,
  hostingMigration,
  deliveryMigration,
  cacheMigration,
  handlesMigration,
  messagesMigration,
  formerDevicesMigration,
  removedAccountsMigration,
  chunkKeysMigration,
  federationMigration,
]

/** Changes no table. Earlier releases cannot read the values of `util/stored-value.ts`, so they must refuse the store. */
const storedValues = {
  tables: { 23: 'SELECT 1;', 26: 'SELECT 1;', 27: 'SELECT 1;', 28: 'SELECT 1;', 29: 'SELECT 1;', 30: 'SELECT 1;' },
}
const log = { tables: { 25: awaitedAccountsMigration, 26: damageMigration, 27: keptChangesMigration } }
const problems = { tables: { 26: problemsMigration } }

const declared = Map.groupBy(
  [storedValues, log, problems, ...declarations].flatMap(({ tables = {} }) => Object.entries(tables)),
  ([version]) => Number(version),
)

export const migrations: readonly Migration[] = [
  { version: 16, name: 'tables', sql: firstTables.join('\n') },
  { version: 17, name: 'network', sql: networkTables.join('\n') },
  ...[...declared]
    .sort(([a], [b]) => a - b)
    .map(([version, parts]) => ({
      version,
      name: 'feature tables',
      sql: parts.map(([, sql]) => [sql].flat().join('')).join('\n'),
    })),
]

/** The declared effect of a restore on each table. */
export const tableFates: Readonly<Record<string, TableFate>> = Object.fromEntries(declaredFates)
