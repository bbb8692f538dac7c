/**
 * The schema, step by step. The order is for ever; a new step goes to the end. The first step is the tables of the first
 * release: until there is one, whoever changes a table raises that step's number, and stores of before are refused.
 */
import { importsMigration } from '../features/imports/tables.ts'
import { watchingMigration } from '../features/imports/watching/kept.ts'
import { libraryMigration } from '../features/library/store/tables.ts'
import { searchMigration } from '../features/search/tables.ts'
import { sessionsMigration } from '../features/sessions/store.ts'
import { acknowledgedMigration } from '../features/sync/acknowledged.ts'
import { nodesMigration } from '../features/sync/nodes/known-nodes.ts'
import { logMigration } from '../log/tables.ts'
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

export const migrations: readonly Migration[] = [{ version: 16, name: 'tables', sql: tables.join('\n') }]
