/**
 * The store schema. Never edit or renumber a released migration. A feature defines its tables in its own folder, and lists them
 * here under the unreleased version.
 */

import { formerDevicesMigration } from '../account/identity/former-devices.ts'
import { removedAccountsMigration } from '../account/identity/tables.ts'
import { sessionsMigration } from '../account/sign-ins/store.ts'
import { acknowledgedMigration } from '../account/sync/acknowledged.ts'
import { nodesMigration } from '../account/sync/nodes/known-nodes.ts'
import { tokensMigration } from '../account/tokens/tables.ts'
import { cacheMigration } from '../base/cache/tables.ts'
import { smallBlobsMigration } from '../base/files/tables.ts'
import { problemsMigration } from '../base/problems/tables.ts'
import { deletionsMigration, recordsMigration } from '../base/records/tables.ts'
import { allOutdatedMigration, clineOutdatedMigration, outdatedMigration } from '../library/conversations/projection/outdated.ts'
import {
  libraryUpgradeMigration,
  omittedRecordsMigration,
  reindexMigration,
  releasedReplayMigration,
} from '../library/conversations/projection/upgrade.ts'
import { libraryMigration, organizingMigration, totalsMigration } from '../library/conversations/store/tables.ts'
import { importedSessionsMigration, importsMigration } from '../library/imports/tables.ts'
import { watchingMigration } from '../library/imports/watching/store.ts'
import { conversationVectorsMigration } from '../library/search/meaning/tables.ts'
import { postIndexMigration } from '../library/search/posts/tables.ts'
import { searchMigration } from '../library/search/tables.ts'
import { chunkKeysMigration } from '../log/chunk-place.ts'
import { damageMigration } from '../log/damage/tables.ts'
import { awaitedAccountsMigration, keptChangesMigration, logMigration } from '../log/tables.ts'
import {
  deliveryMigration,
  farewellsMigration,
  lastingMigration,
  periodKeysMigration,
  streamsMigration,
} from '../network/delivery/tables.ts'
import { pickupMigration } from '../network/pickup/tables.ts'
import { hostingMigration } from '../operations/hosting/tables.ts'
import type { Migration } from '../ports/storage.ts'
import { deletedActorsMigration, federationMigration } from '../social/federation/tables.ts'
import { outdatedTagsMigration } from '../social/feed/tables.ts'
import { messagesMigration } from '../social/messages/tables.ts'
import { handlesMigration } from '../social/people/handles.ts'
import { reconcileMigration, restoredLinksMigration } from '../social/reconcile/tables.ts'
import {
  postRowsMigration,
  postVectorsMigration,
  socialReindexMigration,
  socialSearchMigration,
} from '../social/search/tables.ts'
import { declaredFates, defineMigration, type MigrationSql, type TableFate } from '../util/define-migration.ts'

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
const storedValues = defineMigration('SELECT 1;', {})

/**
 * The SQL that each later version adds, in order of dependency. A nested list is joined without line breaks, which keeps the
 * released text. A new version needs none.
 */
const laterTables: Readonly<Record<number, readonly (MigrationSql | readonly MigrationSql[])[]>> = {
  18: [streamsMigration, reconcileMigration, socialSearchMigration],
  19: [smallBlobsMigration],
  20: [lastingMigration, deletedActorsMigration],
  21: [pickupMigration],
  22: [[reindexMigration, releasedReplayMigration], importedSessionsMigration],
  23: [storedValues, outdatedMigration],
  24: [reindexMigration, conversationVectorsMigration, postVectorsMigration],
  25: [awaitedAccountsMigration],
  26: [storedValues, damageMigration, problemsMigration, allOutdatedMigration, [postIndexMigration, postRowsMigration]],
  27: [storedValues, keptChangesMigration, [reindexMigration, allOutdatedMigration], farewellsMigration, deletionsMigration],
  28: [storedValues, omittedRecordsMigration, periodKeysMigration, restoredLinksMigration],
  29: [storedValues, [reindexMigration, clineOutdatedMigration, totalsMigration], outdatedTagsMigration, socialReindexMigration],
  30: [storedValues, organizingMigration],
}

export const migrations: readonly Migration[] = [
  { version: 16, name: 'tables', sql: firstTables.join('\n') },
  { version: 17, name: 'network', sql: networkTables.join('\n') },
  ...Object.entries(laterTables).map(([version, parts]) => ({
    version: Number(version),
    name: 'feature tables',
    sql: parts.map((sql) => [sql].flat().join('')).join('\n'),
  })),
]

/** The declared effect of a restore on each table. */
export const tableFates: Readonly<Record<string, TableFate>> = Object.fromEntries(declaredFates)
