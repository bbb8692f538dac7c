/** Contribution visibility. A contribution is visible if an import that is not undone added it or vouches for it. */
import { decodeChunk, openChunk } from '../../../log/encoding/chunk.ts'
import type { AccountKeys } from '../../../ports/sealer.ts'
import type { Reader } from '../../../ports/storage.ts'
import type { Stamp } from '../rules.ts'
import { type ContributionValue, contributionOf } from './content.ts'
import { type StampRow, stampOf } from './load.ts'

/** SQL condition: contribution `c` is visible. Parameters: {@link shownIn}. */
const isShown = `(
  NOT EXISTS (SELECT 1 FROM undone_import u WHERE u.account = ? AND u.import = c.import)
  OR EXISTS (SELECT 1 FROM vouch v WHERE v.account = ? AND v.conversation = c.conversation AND v.n = c.n
    AND NOT EXISTS (SELECT 1 FROM undone_import u WHERE u.account = ? AND u.import = v.import)))`
const shownIn = (account: number): number[] => [account, account, account]

const select = `SELECT c.n, c.updated, c.milliseconds, c.counter, c.device, c.import, k.digest, k.sealed FROM contribution c JOIN chunk k ON k.account = c.account AND k.id = c.chunk
  WHERE c.account = ? AND c.conversation = ?`
interface Row extends StampRow {
  n: number
  digest: Uint8Array
  sealed: Uint8Array | null
}

/** A stored contribution. `value` decrypts on demand and returns undefined if the chunk was erased. */
export interface StoredContribution {
  n: number
  stamp: Stamp
  value(): ContributionValue | undefined
}

/** Visible contributions, in arrival order. */
export const visibleContributions = async (
  reader: Reader,
  account: number,
  keys: AccountKeys,
  local: number,
): Promise<StoredContribution[]> =>
  (await reader.all<Row>(`${select} AND ${isShown} ORDER BY c.n`, [account, local, ...shownIn(account)])).map((row) =>
    storedOf(row, account, keys),
  )
/** The last visible contribution up to `upTo`, and a sum that changes if one of them is hidden or erased. */
export async function visibleExtent(reader: Reader, account: number, local: number, upTo = 2 ** 31 - 1) {
  const found = await reader.get<{ highest: number | null; total: number | null }>(
    `SELECT max(c.n) AS highest, sum(c.chunk) AS total FROM contribution c
      WHERE c.account = ? AND c.conversation = ? AND c.n <= ? AND ${isShown}`,
    [account, local, upTo, ...shownIn(account)],
  )
  return { last: Number(found?.highest ?? 0), sum: Number(found?.total ?? 0) }
}
/** All contributions, visible or hidden. */
export const allContributions = async (
  reader: Reader,
  account: number,
  keys: AccountKeys,
  local: number,
): Promise<StoredContribution[]> =>
  (await reader.all<Row>(`${select} ORDER BY c.n`, [account, local])).map((row) => storedOf(row, account, keys))

export async function contributionAt(
  reader: Reader,
  account: number,
  keys: AccountKeys,
  local: number,
  n: number,
): Promise<StoredContribution | undefined> {
  const row = await reader.get<Row>(`${select} AND c.n = ?`, [account, local, n])
  return row && storedOf(row, account, keys)
}

const storedOf = (row: Row, account: number, keys: AccountKeys): StoredContribution => ({
  n: row.n,
  stamp: stampOf(row),
  value: () => (row.sealed ? contributionOf(decodeChunk(openChunk(account, row.digest, row.sealed, keys.sealer))) : undefined),
})

const notErased = (one: string): string =>
  `NOT EXISTS (SELECT 1 FROM undone_import u WHERE u.account = ? AND u.import = ${one}.import AND u.erased = 1)`
const selectClaim = `SELECT 1 FROM contribution c WHERE c.account = ? AND c.chunk = ? AND (${notErased('c')}
    OR EXISTS (SELECT 1 FROM vouch v WHERE v.account = ? AND v.conversation = c.conversation AND v.n = c.n AND ${notErased('v')}))
  UNION ALL SELECT 1 FROM vouch_awaited w WHERE w.account = ? AND w.chunk = ? AND ${notErased('w')}`
/** Whether any unerased import added this chunk or vouches for it. */
export const isClaimed = async (reader: Reader, account: number, chunk: number): Promise<boolean> =>
  (await reader.get(selectClaim, [account, chunk, account, account, account, account, chunk, account])) !== undefined

const selectForeign = `SELECT c.n, e.id, k.part FROM contribution c JOIN chunk k ON k.account = c.account AND k.id = c.chunk JOIN event e ON e.account = k.account AND e.position = k.position
  WHERE c.account = ? AND c.conversation = ? AND c.import <> ? AND ${isShown}
  AND NOT EXISTS (SELECT 1 FROM vouch o WHERE o.account = c.account AND o.conversation = c.conversation AND o.n = c.n AND o.import = ?) ORDER BY c.n`

/** Event id and part index of other imports' visible contributions that this import has not vouched for yet. */
export const unvouchedParts = (
  reader: Reader,
  account: number,
  local: number,
  importId: Uint8Array,
): Promise<{ n: number; id: Uint8Array; part: number }[]> =>
  reader.all(selectForeign, [account, local, importId, ...shownIn(account), importId])

const selectBrought = `SELECT c.import FROM contribution c WHERE c.account = ? AND c.conversation = ?
    AND NOT EXISTS (SELECT 1 FROM undone_import u WHERE u.account = c.account AND u.import = c.import)
  UNION SELECT v.import FROM vouch v JOIN contribution c ON c.account = v.account AND c.conversation = v.conversation AND c.n = v.n
    JOIN undone_import g ON g.account = c.account AND g.import = c.import
    WHERE v.account = ? AND v.conversation = ?
    AND NOT EXISTS (SELECT 1 FROM undone_import u WHERE u.account = v.account AND u.import = v.import)`

/** Imports that added a conversation's visible content, or vouch for content of an undone import. */
export const contributingImports = async (reader: Reader, account: number, local: number): Promise<Uint8Array[]> =>
  (await reader.all<{ import: Uint8Array }>(selectBrought, [account, local, account, local])).map((row) => row.import)
