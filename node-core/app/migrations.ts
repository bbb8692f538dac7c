/** The store schema. Never edit or renumber a released migration: add a new one at the end. */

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

const tables = [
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

export const migrations: readonly Migration[] = [
  { version: 16, name: 'tables', sql: tables.join('\n') },
  { version: 17, name: 'network', sql: networkTables.join('\n') },
]
