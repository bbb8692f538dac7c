/**
 * Keeps changes that a recovered store made before it learned that its old device was revoked.
 * Invariant: only events that were in the store when the user entered the recovery phrase are kept unasked. Later events under
 * the old key could come from a thief.
 */

import type { OpenAccount } from '../../base/accounts.ts'
import type { Did } from '../../contract/ids.ts'
import { reviewEvents } from '../../log/beyond-cut.ts'
import { authorityFrom, readAuthorityEvents } from '../../log/stored-authority.ts'
import type { Sealer } from '../../ports/sealer.ts'
import type { Query } from '../../ports/storage.ts'
import { defineMigration } from '../../util/define-migration.ts'
import type { AccountDeps } from './accounts.ts'

export const formerDevicesMigration = defineMigration(
  `
CREATE TABLE former_device (
  account INTEGER NOT NULL,
  did TEXT NOT NULL,
  -- The device's last event in this store at the time of recovery.
  seq INTEGER NOT NULL,
  position INTEGER NOT NULL,
  PRIMARY KEY (account, did)
) STRICT, WITHOUT ROWID;
`,
  { former_device: 'kept' },
)

/** Records the account's device before it is replaced, unless it is known to be revoked or forked. */
export const rememberDeviceQuery = (account: number, device: Did): Query => ({
  sql: `INSERT INTO former_device (account, did, seq, position)
    SELECT d.account, d.did, max(d.seq), max(d.position) FROM device d
    WHERE d.account = ? AND d.did = ? GROUP BY d.account, d.did HAVING count(*) = 1 AND count(d.cut) = 0 ON CONFLICT DO NOTHING`,
  parameters: [account, device],
})

const selectCutOff = `SELECT DISTINCT f.did, f.position FROM former_device f
  JOIN device d ON d.account = f.account AND d.did = f.did WHERE f.account = ? AND d.cut < f.seq`

/** Keeps the recorded events that a revocation has voided since. Safe to repeat. Throws storage errors. */
export async function keepFormerChanges(
  deps: Pick<AccountDeps, 'reader' | 'writer'>,
  account: OpenAccount,
  sealer: Sealer,
): Promise<void> {
  const { reader, writer } = deps
  for (const { did, position } of await reader.all<{ did: Did; position: number }>(selectCutOff, [account.id])) {
    const { revocations } = authorityFrom(account.did, await readAuthorityEvents(reader, account.id, sealer))
    // Without a revocation, the user deliberately dropped all of the device's events, for example by replacing the root key.
    if (revocations.has(did)) await writer.append(account.id, await reviewEvents(reader, account.id, did, 'ask', { position }))
    await writer.write([{ sql: 'DELETE FROM former_device WHERE account = ? AND did = ?', parameters: [account.id, did] }])
  }
}
