/** Account numbers are never reused, so nothing that is cached under one can reach another account. */
export const removedAccountsMigration = `
CREATE TABLE removed_account (id INTEGER PRIMARY KEY) STRICT;
`
export const selectLastAccount = `SELECT max(id) AS most FROM (
  SELECT max(id) AS id FROM account UNION ALL SELECT max(id) FROM removed_account) numbers`
