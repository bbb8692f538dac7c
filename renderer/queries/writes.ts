/** State that all writes of one window share: the client, their order, their keys, and the wait until the screen shows a change. */
import { type QueryClient, replaceEqualDeep } from '@tanstack/react-query'
import { createContext, useContext } from 'react'
import { retryKey } from '../../node-core/contract/api/fields.ts'
import { isVivimError, VivimError } from '../../node-core/contract/errors.ts'
import { toBase32 } from '../../node-core/contract/ids.ts'
import type { Method } from '../../node-core/contract/method.ts'
import { everything } from '../../node-core/contract/subjects.ts'
import type { Live } from '../app/live.ts'
import type { Random } from '../app/random-context.tsx'
import type { Call, Client } from '../client.ts'
import { reloaderOf } from './changes.ts'

export interface Writes {
  readonly client: Pick<Client, 'call'>
  isAway(): boolean
  newKey(): string
  readonly lastInQueue: Map<unknown, Promise<unknown>>
  /** Call it before a write. Call its result after the answer: it resolves once the screen shows what the write has changed. */
  begin(): (outcome: 'answered' | 'failed') => Promise<void>
}

export function createWrites(client: Client, queries: QueryClient, live: Live, isAway: () => boolean, random: Random): Writes {
  const reloader = reloaderOf(queries)
  return {
    client,
    isAway,
    newKey: () => toBase32(random(16)),
    lastInQueue: new Map(),
    begin() {
      const before = reloader.notices
      return async (outcome) => {
        const isFlushed = !isAway() && (await live.flush())
        // Reading from a node that is off would only replace the screen with errors.
        if (outcome === 'failed' && !isFlushed) return
        // The node announces no change of state that has no subject. Its queries show `account`, so every write reloads those.
        const isKnown = outcome === 'failed' || (isFlushed && reloader.notices > before)
        await reloader.reload(isKnown ? [{ kind: 'account' }] : everything)
      }
    },
  }
}

/** Before the sign-in there is no node to call, and nothing to reload. */
export const WritesContext = createContext<Writes>({
  client: { call: () => Promise.reject(new VivimError('unauthenticated')) },
  isAway: () => false,
  newKey: () => '',
  lastInQueue: new Map(),
  begin: () => async () => {},
})

export const isSame = (first: unknown, second: unknown): boolean => replaceEqualDeep(first, second) === first

/** Returns a function that makes a random key. */
export const useNewKey = (): (() => string) => useContext(WritesContext).newKey

export interface KeyedCall {
  readonly method: Method
  readonly input: object
  readonly key: string
}

/**
 * A `call` that adds a key where the method takes one. A call that equals one of the failed attempt gets that call's key.
 * `made` receives the calls of this attempt.
 */
export const withKeys = ({ client: { call }, newKey }: Writes, failed: readonly KeyedCall[], made: KeyedCall[]): Call =>
  (async (method: Method, input: Record<string, unknown>, signal?: AbortSignal) => {
    if (method.input.shape['key'] !== retryKey || input['key']) return await call(method, input, signal)
    const earlier = failed.find((one) => one.method === method && isSame(one.input, input) && !made.includes(one))
    const keyed = earlier ?? { method, input, key: newKey() }
    made.push(keyed)
    try {
      return await call(method, { ...input, key: keyed.key }, signal)
    } catch (error) {
      // The user is told that the key's result was deleted, so another press is a new action.
      if (isVivimError(error, 'already-there')) made.splice(made.indexOf(keyed), 1)
      throw error
    }
  }) as Call

/** Starts `work` once the earlier work of this queue has ended. With none, it starts within the press, as the clipboard requires. */
export function inTurn<Result>({ lastInQueue }: Writes, queue: unknown, work: () => Promise<Result>): Promise<Result> {
  const result = lastInQueue.get(queue)?.then(work) ?? work()
  const ended: Promise<unknown> = result.catch(() => {}).then(() => lastInQueue.get(queue) === ended && lastInQueue.delete(queue))
  lastInQueue.set(queue, ended)
  return result
}

/** Marks the page with `data-writing` until the result is called. Tests wait for that. */
export function markWriting(): () => void {
  const mark = document.createElement('meta')
  mark.setAttribute('data-writing', '')
  document.head.append(mark)
  return () => mark.remove()
}
