/** The writer thread's storage in a cluster. */

import type { SchemaOptions } from '../../adapters/storage-postgres/schema.ts'
import { openPostgresStorage, type PostgresStorage } from '../../adapters/storage-postgres/storage.ts'
import { chunkKeyOf } from '../../log/chunk-place.ts'
import type { Migration } from '../../ports/storage.ts'
import type { SharedStore } from '../storage/database.ts'
import { aliasTable } from './aliases.ts'
import { coordinatorTables } from './tables.ts'
import { wakeupTable } from './wakeups.ts'

/** A busy writer must not lose its transaction to a short lease. */
const MIN_STALL_MS = 5000

/** Chunks are looked up by a key that starts with the account, so their partitions are ranges of accounts. */
const chunkBoundaries = [2 ** 20, 2 ** 19, 2 ** 18, 2 ** 17, 2 ** 16, 2 ** 15, 0].map((account) => chunkKeyOf(account, 0, 0))

/** Timelines read `cached_group` from its newest end, so with one partition per year the older indexes stay out of memory. */
const years = Array.from({ length: 11 }, (_, n) => Date.UTC(2026 + n, 0))

/** Tables and indexes that only a cluster needs. */
const extras = `${aliasTable}${wakeupTable}
CREATE INDEX IF NOT EXISTS session_by_id ON session (id);
CREATE INDEX IF NOT EXISTS import_staged ON import (staged) WHERE staged <> '';
CREATE TABLE IF NOT EXISTS published_account (account BIGINT PRIMARY KEY REFERENCES account ON DELETE CASCADE, name TEXT);
`

export const clusterSchema: SchemaOptions = {
  extras,
  coordinatorTables,
  ranges: {
    chunk: { column: 'id', boundaries: chunkBoundaries, ofAccounts: true },
    cached_group: { column: 'sort', boundaries: years },
  },
}

export const openClusterStorage = (
  directory: string,
  { url, holder, leaseMs }: Omit<SharedStore, 'blobs'>,
  migrations: readonly Migration[],
  onUncertainCommit: (accounts?: readonly number[]) => void,
): Promise<PostgresStorage> =>
  openPostgresStorage({
    url,
    holder,
    directory,
    migrations,
    ...clusterSchema,
    onUncertainCommit,
    stallMs: Math.max(leaseMs, MIN_STALL_MS),
  })
