/** Timeline rows that were decrypted lately. A new post moves every page, and the other posts on them are the same as before. */

import type { ContextWith } from '../../base/feature.ts'
import type { Listed } from '../../base/records/index.ts'
import type { Did } from '../../contract/ids.ts'
import { createAccountCache } from '../../util/account-cache.ts'
import { mapInSteps } from '../../util/in-steps.ts'

const CACHE_BYTES = 3_000_000
const ROWS_PER_STEP = 30

export interface Decrypted<T> {
  open(account: Did, rows: readonly Listed<T>[]): Promise<(T | undefined)[]>
  /** A changed row has another key, so this only keeps a removed post's text and package key from staying in memory. */
  forget(account: Did): void
}

export function createDecrypted<T>({
  clock,
  accountOf,
  onCommit,
}: ContextWith<'accountOf' | 'clock' | 'onCommit'>): Decrypted<T> {
  const cache = createAccountCache<T | undefined>({
    clock,
    bytes: CACHE_BYTES,
    sizeOf: (value) => 2 * JSON.stringify(value ?? null).length,
  })
  onCommit((account, _, changed) => {
    if (!changed) cache.clear(account)
  })
  return {
    open(account, rows) {
      const keys = rows.map(({ cursor, version }) => cursor + version)
      const byKey = new Map(keys.map((key, n) => [key, rows[n]]))
      return cache.getMany(accountOf(account).id, keys, (missing) =>
        mapInSteps(missing, ROWS_PER_STEP, (some) => some.map((key) => byKey.get(key)?.open())),
      )
    },
    forget: (account) => cache.clear(accountOf(account).id),
  }
}
