/** How a collection declares what `vivim restore --merge` takes from the store that the backup replaces. */
import type { z } from 'zod'
import type { Api } from '../../contract/api/index.ts'
import type { Did } from '../../contract/ids.ts'

/** Completes a restriction through the API, as its owner. It runs once all collections' records are written. */
export type FollowUp = (
  call: <Name extends keyof Api>(name: Name, input: z.input<Api[Name]['input']>) => Promise<unknown>,
) => Promise<unknown>

/** Why the backup's values stay. */
type Reason =
  /** They record work or delivery, and decide nobody's access. */
  | 'bookkeeping'
  /** They change only what the user sees. */
  | 'preference'
  /** A copy could give someone access. */
  | 'grant'
  | 'key'
  /** `social/membership` holds the group until its members have confirmed the list. */
  | 'member list'
  /** `library/projects/carry-over.ts` repeats what is private, also into another account. */
  | 'carried over'

/**
 * Only restrictions are repeated. A collection with `deletionWins` repeats its deletions, whatever its rule.
 * - `'combined'`: each record that the backup holds is combined with the replaced store's by the collection's `merge`. This is the
 *   default for `highest`.
 * - `'merged'`: the same, and records that the backup lacks are added.
 * - A function gets each record of the replaced store, and writes what must hold in the restored one.
 */
export type RepeatRule<T, Batch, Reader> =
  | Reason
  | 'combined'
  | 'merged'
  | {
      repeat(batch: Batch, key: string, later: T, stores: { account: Did; replaced: Reader }): Promise<FollowUp | undefined>
    }['repeat']
