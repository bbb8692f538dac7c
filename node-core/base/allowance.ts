/**
 * How much of an account's quota the running work may fill. Protective actions ignore the quota and may use the disk's reserve.
 * What other people send stops short of the quota, so the rest stays the owner's. Beyond that point they can only take things
 * away, and each thing only once, because nothing can be added again.
 */
import { AsyncLocalStorage } from 'node:async_hooks'
import { isVivimError } from '../contract/errors.ts'
import type { Method } from '../contract/method.ts'

/**
 * Fractions of the quota. `content` is others' posts, replies and files, which have a cache or their author to fall back on.
 * `control` is their membership changes, keys and requests, without which the account could not use the room that it has left.
 */
export const allowances = { content: 0.5, incoming: 0.9, control: 0.95, own: 1, protective: Infinity } as const
type Purpose = keyof typeof allowances

/** Work that outlives its caller, such as a timer, finds the scope inactive. */
const scopes = new AsyncLocalStorage<{ purpose: Purpose; active: boolean }>()

export async function withAllowance<Result>(purpose: Purpose, work: () => Result | Promise<Result>): Promise<Result> {
  const scope = { purpose, active: true }
  try {
    return await scopes.run(scope, work)
  } finally {
    scope.active = false
  }
}

/** Lets the rest of the running work write although the quota or disk is full. For a message that turns out to take something away. */
export function markProtective(): void {
  const scope = scopes.getStore()
  if (scope) scope.purpose = 'protective'
}

export function currentAllowance(): number {
  const scope = scopes.getStore()
  return allowances[scope?.active ? scope.purpose : 'own']
}

/** Stores something that another person caused. Returns false if there is no room for it in the quota. */
export async function storeIfRoom(store: () => Promise<unknown>, purpose: Purpose = 'content'): Promise<boolean> {
  try {
    await withAllowance(purpose, store)
    return true
  } catch (error) {
    if (isVivimError(error, 'quota-exceeded')) return false
    throw error
  }
}

/**
 * Stores a membership change. Without room for it, `storeRemovals` runs instead, because the account must not keep sending to
 * people who were removed. The error is still thrown, so that the whole change is tried again later.
 */
export async function storeMembership<Result>(
  store: () => Promise<Result>,
  storeRemovals: () => Promise<unknown>,
): Promise<Result> {
  try {
    return await withAllowance('control', store)
  } catch (error) {
    if (isVivimError(error, 'quota-exceeded', 'storage-full')) await withAllowance('protective', storeRemovals)
    throw error
  }
}

/** Wraps the handlers of the methods that are declared `protective`. */
export function withProtectiveMethods<Handlers extends object>(methods: Record<string, Method>, handlers: Handlers): Handlers {
  const wrapped = Object.entries(handlers)
    .filter(([name]) => methods[name]?.protective)
    .map(([name, handler]) => [name, (...call: unknown[]) => withAllowance('protective', () => handler(...call))])
  return { ...handlers, ...Object.fromEntries(wrapped) }
}
