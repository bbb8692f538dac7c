/**
 * The store schema. Never edit or renumber a released migration. A feature declares new tables in `features.ts`, under the next
 * version. At a release, that version's SQL moves to the list here, which fixes its order.
 */

import { cacheMigration } from '../features/cache/tables.ts'
import { hostingMigration } from '../features/hosting/tables.ts'
import { formerDevicesMigration } from '../features/identity/former-devices.ts'
import { removedAccountsMigration } from '../features/identity/host.ts'
import { importsMigration } from '../features/imports/tables.ts'
import { watchingMigration } from '../features/imports/watching/store.ts'
import { libraryUpgradeMigration } from '../features/library/projection/upgrade.ts'
import { libraryMigration } from '../features/library/store/tables.ts'
import { messagesMigration } from '../features/messages/tables.ts'
import { handlesMigration } from '../features/people/handles.ts'
import { recordsMigration } from '../features/records/tables.ts'
import { searchMigration } from '../features/search/tables.ts'
import { sessionsMigration } from '../features/sessions/store.ts'
import { acknowledgedMigration } from '../features/sync/acknowledged.ts'
import { nodesMigration } from '../features/sync/nodes/known-nodes.ts'
import { tokensMigration } from '../features/tokens/tables.ts'
import { chunkKeysMigration } from '../log/chunk-place.ts'
import { logMigration } from '../log/tables.ts'
import { deliveryMigration } from '../network/delivery/tables.ts'
import { federationMigration } from '../network/federation/tables.ts'
import type { Migration } from '../ports/storage.ts'
import { features } from './features.ts'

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

const declared = Map.groupBy(
  features.declarations.flatMap(({ tables = {} }) => Object.entries(tables)),
  ([version]) => Number(version),
)

export const migrations: readonly Migration[] = [
  { version: 16, name: 'tables', sql: firstTables.join('\n') },
  { version: 17, name: 'network', sql: networkTables.join('\n') },
  ...[...declared]
    .sort(([a], [b]) => a - b)
    .map(([version, parts]) => ({ version, name: 'feature tables', sql: parts.map(([, sql]) => sql).join('\n') })),
]
