/**
 * When a closed account has its next delivery, or a period key to delete. Its last holder records that, so that no process polls
 * every account.
 */
import type { Writer } from '../../base/writer.ts'
import type { Reader } from '../../ports/storage.ts'

export const wakeupTable = `
CREATE TABLE IF NOT EXISTS account_wakeup (account BIGINT PRIMARY KEY, due BIGINT NOT NULL);
CREATE INDEX IF NOT EXISTS account_wakeup_by_due ON account_wakeup (due);
DELETE FROM account_wakeup;
INSERT INTO account_wakeup SELECT account, min(due) FROM (
  SELECT account, due FROM delivery_queue WHERE due IS NOT NULL UNION ALL SELECT account, expires FROM period_key
) work GROUP BY account;`

/** Call it once the account has closed, and before its lease is released. */
export async function recordWakeup(primary: Reader, writer: Pick<Writer, 'execute'>, account: number): Promise<void> {
  const sql = `SELECT least((SELECT min(due + 0) FROM delivery_queue WHERE account = ?),
    (SELECT min(expires) FROM period_key WHERE account = ?)) AS due`
  const due = (await primary.get<{ due: number | null }>(sql, [account, account]))?.due ?? null
  await writer.execute([
    { sql: 'DELETE FROM account_wakeup WHERE account = ?', parameters: [account] },
    ...(due === null ? [] : [{ sql: 'INSERT INTO account_wakeup (account, due) VALUES (?, ?)', parameters: [account, due] }]),
  ])
}
