/** Operational tables of delivery, and their limits. */

import { DAY } from '../../contract/durations.ts'
import type { Statement } from '../../ports/storage.ts'
import { defineMigration } from '../../util/define-migration.ts'
import { MAX_ENVELOPE_AGE_MS } from './wire/envelope.ts'

export const deliveryMigration = defineMigration(
  `
-- One row per recipient of an outbox record. recipient and host are keyed hashes.
CREATE TABLE delivery_queue (
  account INTEGER NOT NULL,
  message TEXT NOT NULL,
  recipient BLOB NOT NULL,
  host BLOB NOT NULL,
  sealed BLOB NOT NULL,
  created INTEGER NOT NULL,
  -- null once finished; error then tells failure from success
  due INTEGER,
  attempts INTEGER NOT NULL,
  error TEXT,
  PRIMARY KEY (account, message, recipient)
) STRICT, WITHOUT ROWID;
CREATE INDEX delivery_queue_by_due ON delivery_queue (due, account, host) WHERE due IS NOT NULL;
CREATE INDEX delivery_queue_by_host ON delivery_queue (host, account, due, created) WHERE due IS NOT NULL;
CREATE INDEX delivery_queue_by_recipient ON delivery_queue (recipient, account, due) WHERE due IS NOT NULL;

-- Keyed hashes of handled messages.
CREATE TABLE delivery_seen (
  account INTEGER NOT NULL,
  name BLOB NOT NULL,
  created INTEGER NOT NULL,
  PRIMARY KEY (account, name)
) STRICT, WITHOUT ROWID;
CREATE INDEX delivery_seen_by_age ON delivery_seen (account, created);

-- Evictable contact cards.
CREATE TABLE delivery_contact (
  account INTEGER NOT NULL,
  name BLOB NOT NULL,
  created INTEGER NOT NULL,
  sealed BLOB NOT NULL,
  PRIMARY KEY (account, name)
) STRICT;

-- Device keys under which this store was the home node. By these a restored store knows to take over.
CREATE TABLE delivery_home (account INTEGER NOT NULL, device TEXT NOT NULL, PRIMARY KEY (account, device)) STRICT, WITHOUT ROWID;

CREATE TABLE domain_rule (domain TEXT PRIMARY KEY, rule TEXT NOT NULL, comment TEXT NOT NULL) STRICT, WITHOUT ROWID;
`,
  { delivery_queue: 'kept', delivery_seen: 'kept', delivery_contact: 'kept', delivery_home: 'kept', domain_rule: 'kept' },
)

export const streamsMigration = defineMigration(
  `
-- stream is a keyed hash. resend is set while a row awaits its receipt: the time at which it goes to a mailbox again.
ALTER TABLE delivery_queue ADD COLUMN stream TEXT NOT NULL DEFAULT '';
ALTER TABLE delivery_queue ADD COLUMN urgent INTEGER NOT NULL DEFAULT 0;
ALTER TABLE delivery_queue ADD COLUMN resend INTEGER;
CREATE INDEX delivery_queue_by_stream ON delivery_queue (stream, account) WHERE due IS NOT NULL AND resend IS NULL;
CREATE INDEX delivery_queue_urgent ON delivery_queue (host, account, due, created) WHERE due IS NOT NULL AND urgent = 1;
`,
  {},
)

export const lastingMigration = defineMigration(
  `
-- Deletions, revocations and removals. They are never given up, and have a limit of their own.
ALTER TABLE delivery_queue ADD COLUMN lasting INTEGER NOT NULL DEFAULT 0;
UPDATE delivery_queue SET lasting = urgent;
`,
  {},
)

/** After this time a row becomes dormant: it is tried again only when its recipient is heard from, or the user asks. */
export const RETRY_FOR_MS = 14 * DAY
/** The due time of a dormant row. */
export const DORMANT = 2 ** 52
/** The due time of a row that the send gate has told to wait. */
export const HELD = DORMANT + 1
export const isDormant = ({ due }: { due: number | null }): boolean => due === DORMANT
const MAX_DEFERRED = 50_000
const MAX_LASTING = 200_000
const MAX_DORMANT_PER_RECIPIENT = 2000
const MAX_FAILED = 50_000
const MAX_SEEN = 1_000_000
const MAX_CACHED_CARDS = 20_000

/** Statements that enforce an account's limits. `abandon` returns the messages whose deliveries it gave up. */
export function sweepStatements(account: number, now: number): { abandon: Statement[]; evict: Statement[] } {
  const beyond = (table: string, where: string, keep: number): string =>
    `account = ? AND ${where} AND (created < ? OR created <= (
      SELECT created FROM ${table} WHERE account = ? AND ${where} ORDER BY created DESC LIMIT 1 OFFSET ${keep}))`
  const evict = (table: string, where: string, keep: number, before: number): Statement => ({
    sql: `DELETE FROM ${table} WHERE ${beyond(table, where, keep)}`,
    parameters: [account, before, account],
  })
  const giveUp = "UPDATE delivery_queue SET due = NULL, error = coalesce(error, 'no-receipt') WHERE"
  const deferred = (lasting: number, keep: number): Statement => ({
    sql: `${giveUp} ${beyond('delivery_queue', `due IS NOT NULL AND (error IS NOT NULL OR resend IS NOT NULL) AND lasting = ${lasting}`, keep)}
      RETURNING message`,
    parameters: [account, 0, account],
  })
  const dormant: Statement = {
    sql: `${giveUp} account = ? AND (message, recipient) IN (SELECT message, recipient FROM (
        SELECT message, recipient, row_number() OVER (PARTITION BY recipient ORDER BY created DESC) AS place
        FROM delivery_queue WHERE due IS NOT NULL AND due = ${DORMANT} AND account = ? AND lasting = 0
      ) ranked WHERE place > ${MAX_DORMANT_PER_RECIPIENT}) RETURNING message`,
    parameters: [account, account],
  }
  return {
    abandon: [dormant, deferred(0, MAX_DEFERRED), deferred(1, MAX_LASTING)],
    evict: [
      evict('delivery_queue', 'due IS NULL', MAX_FAILED, now - RETRY_FOR_MS - 7 * DAY),
      // A message is signed again while it is retried, and can then wait in a mailbox. Handlers are idempotent for later copies.
      evict('delivery_seen', 'TRUE', MAX_SEEN, now - RETRY_FOR_MS - MAX_ENVELOPE_AGE_MS - DAY),
      evict('delivery_contact', 'TRUE', MAX_CACHED_CARDS, 0),
    ],
  }
}

export const farewellsMigration = defineMigration(
  `
-- The last envelopes of deleted accounts. name is random, and the same for one recipient's rows. Each row serves from starts on.
CREATE TABLE farewell (
  name BLOB NOT NULL,
  starts INTEGER NOT NULL,
  sealed BLOB NOT NULL,
  PRIMARY KEY (name, starts)
) STRICT;
`,
  { farewell: 'kept' },
)

export const periodKeysMigration = defineMigration(
  `
-- Private period keys. name is a keyed hash, and expires is when the row is deleted. Copies and backups leave these rows out.
CREATE TABLE period_key (
  account INTEGER NOT NULL,
  name BLOB NOT NULL,
  expires INTEGER NOT NULL,
  sealed BLOB NOT NULL,
  PRIMARY KEY (account, name)
) STRICT;

-- 1 once an envelope of this row has left under the recipient's lasting key, and so without forward secrecy.
ALTER TABLE delivery_queue ADD COLUMN lasting_key INTEGER NOT NULL DEFAULT 0;
`,
  { period_key: 'kept' },
)
