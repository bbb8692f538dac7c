/** How a collection declares what `vivim restore --merge` takes from the store that the backup replaces. */
import type { z } from 'zod'
import type { Api } from '../../contract/api/index.ts'

/** Completes a restriction through the API, as its owner. It runs once all collections' records are written. */
export type FollowUp = (
  call: <Name extends keyof Api>(name: Name, input: z.input<Api[Name]['input']>) => Promise<unknown>,
) => Promise<unknown>

/**
 * Only restrictions are repeated. Grants, keys, member lists and the outbox never are.
 * - `false`: the backup's records stay. Private rules reach any account's library, through `library/projects/carry-over.ts`.
 * - `'merged'`: each record of the replaced store is added, or combined with the backup's by the collection's `merge`.
 * - A function gets each record of the replaced store, and writes what must hold in the restored one.
 */
export type RepeatRule<T, Batch> =
  false | 'merged' | { repeat(batch: Batch, key: string, later: T): Promise<FollowUp | undefined> }['repeat']
