/** Tables of reconciliation. */

import type { Query, Reader } from '../../ports/storage.ts'
import { defineMigration } from '../../util/define-migration.ts'

export const reconcileMigration = defineMigration(
  `
-- One row per post, reply or tombstone in a scope. scope and name are keyed hashes; head and proof are encrypted.
CREATE TABLE ledger (
  account INTEGER NOT NULL,
  scope BLOB NOT NULL,
  name BLOB NOT NULL,
  expires INTEGER,
  head BLOB NOT NULL,
  proof BLOB,
  PRIMARY KEY (account, scope, name)
) STRICT;
CREATE INDEX ledger_by_expiry ON ledger (account, expires) WHERE expires IS NOT NULL;

-- The account's latest restore. backup is 0 after recovery from the phrase alone. started is set at the first start.
CREATE TABLE restored (
  account INTEGER PRIMARY KEY,
  backup INTEGER NOT NULL,
  started INTEGER,
  sealed BLOB
) STRICT;
`,
  { ledger: 'kept', restored: 'kept' },
)

export const restoredLinksMigration = defineMigration(
  `
-- One of restoredLinkStates.
ALTER TABLE restored ADD COLUMN links INTEGER NOT NULL DEFAULT 0;
`,
  {},
)
/**
 * What waits until the user has checked what a restore brought back. `held`: all shares. `closed`: only links, as after a restore
 * by release 0.10.0, whose public pages must survive the upgrade. Releases up to 0.9.0 also wrote 1, for unchecked.
 */
export const restoredLinkStates = { checked: 0, closed: 2, held: 3 } as const

/** Marks every account of a store as restored from a backup made at `backup`, or with 0 as recovered from nothing. */
export const markRestoredQueries = (backup: number): Query[] => [
  { sql: 'DELETE FROM restored', parameters: [] },
  { sql: 'INSERT INTO restored (account, backup) SELECT id, ? FROM account', parameters: [backup] },
]
/** Run this after `markRestoredQueries`. Needs schema 28 or later. */
export const closeLinksQuery: Query = { sql: 'UPDATE restored SET links = ?', parameters: [restoredLinkStates.closed] }
/** Like `closeLinksQuery`, but holds all shares. Only releases from 0.11.0 understand that state. */
export const holdSharesQuery: Query = { ...closeLinksQuery, parameters: [restoredLinkStates.held] }

/** The account's latest restore of a backup, if any. */
export async function restoreOf(
  reader: Reader,
  account: number,
): Promise<{ backup: number; isChecked: boolean; isHeld: boolean } | undefined> {
  const sql = 'SELECT backup, links FROM restored WHERE account = ? AND backup > 0'
  const row = await reader.get<{ backup: number; links: number }>(sql, [account])
  return (
    row && {
      backup: row.backup,
      isChecked: row.links === restoredLinkStates.checked,
      isHeld: row.links === restoredLinkStates.held,
    }
  )
}
