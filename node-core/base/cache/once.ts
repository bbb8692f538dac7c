/** Remembers what each of a client's keys has created, so that a retry creates nothing. */

import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { scopedId } from '../../crypto/scoped-id.ts'
import { createLocks } from '../../util/lock.ts'
import type { ContextWith } from '../feature.ts'
import { createCache } from './cache.ts'

/** The newest keys that are kept for one method. */
const MAX_KEYS = 1000

export const KEY_REUSED = 'This key was already used for something else.'

interface Creation<Result> {
  /** The request. A retry with the same key must send the same one. */
  input: object
  /** Must call `made` as soon as the thing is stored, because a later step can still fail. */
  create(made: (id: string) => Promise<void>): Promise<Result>
  /** The answer to a retry. Undefined, or `not-found`, if the thing was revoked or deleted since. */
  find(id: string): Promise<Result | undefined>
}

/**
 * `name` is stored permanently. Error of the returned function: `already-there` if the key's result is gone, or the key
 * came with another input.
 */
export function createOnce(context: ContextWith<'clock' | 'storage'>, name: string) {
  const exclusive = createLocks()
  const results = createCache<{ id: string; time: number; input?: string }>(context, {
    name,
    subject: 'none',
    source: 'none',
    time: ({ time }) => time,
    limits: () => ({ items: MAX_KEYS, bytes: MAX_KEYS * 1024 }),
  })
  return async <Result>(
    account: Did,
    key: string | undefined,
    { input: given, create, find }: Creation<Result>,
  ): Promise<Result> => {
    if (key === undefined) return await create(async () => {})
    return await exclusive(`${account} ${key}`, async () => {
      const earlier = await results.get(account, key)
      const input = scopedId('retry', key, JSON.stringify(given))
      if (!earlier) return await create((id) => results.put(account, key, { id, input, time: context.clock.now() }))
      // Release 0.10.0 stored no input.
      if ((earlier.input ?? input) !== input) throw new VivimError('already-there', KEY_REUSED)
      const found = await find(earlier.id).catch(ignoreErrors('not-found'))
      if (found === undefined) throw new VivimError('already-there', 'This was made and then removed.')
      return found
    })
  }
}
