/** The index of posts has its own copy of the search tables, so that other people's words never affect the library's ranking. */

import type { Reader, Transaction, Transactor } from '../../../ports/storage.ts'
import { defineMigration } from '../../../util/define-migration.ts'
import { searchMigration } from '../tables.ts'

const renamed = (sql: string): string => sql.replace(/\bsearch_(?=state|segment|block|deleted)/g, 'post_search_')

export const postIndexMigration = defineMigration<string>(
  `${renamed(searchMigration)}
-- One row for each version of a post or reply in the index, where its number stands for a conversation. No number is used twice.
CREATE TABLE post_search_document (
  account INTEGER NOT NULL,
  number INTEGER NOT NULL,
  PRIMARY KEY (account, number)
) STRICT, WITHOUT ROWID;
`,
  {
    post_search_state: 'kept',
    post_search_segment: 'kept',
    post_search_block: 'kept',
    post_search_deleted: 'kept',
    post_search_document: 'kept',
  },
)

/** Points the index's statements at the tables of posts. */
export const postReader = (reader: Reader): Reader => ({
  all: (sql, parameters) => reader.all(renamed(sql), parameters),
  get: (sql, parameters) => reader.get(renamed(sql), parameters),
  iterate: (sql, parameters) => reader.iterate(renamed(sql), parameters),
})

const postTransaction = (tx: Transaction): Transaction => ({
  ...postReader(tx),
  run: (sql, parameters) => tx.run(renamed(sql), parameters),
})

export const postStorage = (storage: Transactor): Transactor => ({
  ...postReader(storage),
  transaction: (work) => storage.transaction((tx) => work(postTransaction(tx))),
})
