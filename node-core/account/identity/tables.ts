import { defineMigration } from '../../util/define-migration.ts'

/** Account numbers are never reused, so nothing that is cached under one can reach another account. */
export const removedAccountsMigration = defineMigration(
  `
CREATE TABLE removed_account (id INTEGER PRIMARY KEY) STRICT;
`,
  { removed_account: 'kept' },
)
export const selectLastAccount = `SELECT max(id) AS most FROM (
  SELECT max(id) AS id FROM account UNION ALL SELECT max(id) FROM removed_account) numbers`
