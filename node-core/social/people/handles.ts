/**
 * Decides which local account has a handle. A profile that arrives by sync can name a handle that is taken, so the node
 * records when it first saw each account's current handle, and the earliest claim wins.
 */

import type { ContextWith } from '../../base/feature.ts'
import type { Did } from '../../contract/ids.ts'
import { defineMigration } from '../../util/define-migration.ts'
import { ownProfile, SELF } from './collections.ts'

export const handlesMigration = defineMigration(
  `
-- name is a keyed hash of the account's current handle.
CREATE TABLE handle_claim (
  account INTEGER NOT NULL PRIMARY KEY,
  name BLOB NOT NULL,
  claimed INTEGER NOT NULL
) STRICT;
`,
  { handle_claim: 'kept' },
)
const selectClaim = 'SELECT claimed FROM handle_claim WHERE account = ? AND name = ?'
const saveClaim = `INSERT INTO handle_claim (account, name, claimed) VALUES (?, ?, ?)
  ON CONFLICT (account) DO UPDATE SET name = excluded.name, claimed = excluded.claimed WHERE handle_claim.name <> excluded.name`

export type HandlesContext = ContextWith<'accounts' | 'clock' | 'keysOf' | 'reader' | 'records' | 'writer'>

export function createHandles({ records, accounts, keysOf, reader, writer, clock }: HandlesContext) {
  async function claimTime(account: number, handle: string, now: number): Promise<number> {
    const name = keysOf(account).keyed('handle', handle)
    const row = await reader.get<{ claimed: number }>(selectClaim, [account, name])
    if (!row) await writer.execute([{ sql: saveClaim, parameters: [account, name, now] }])
    return row?.claimed ?? now
  }

  /** Also records every new claim, so that an account which gave up a handle loses its place. Ties go to the older account. */
  return async function accountByHandle(wanted: string): Promise<Did | undefined> {
    const all = accounts()
    const now = clock.now()
    let best: { did: Did; claimed: number } | undefined
    for (const { id, did } of all) {
      const handle = (await records(did).get(ownProfile, SELF))?.handle
      if (!handle) continue
      const claimed = all.length > 1 ? await claimTime(id, handle, now) : now
      if (handle === wanted.toLowerCase() && claimed < (best?.claimed ?? Infinity)) best = { did, claimed }
    }
    return best?.did
  }
}
