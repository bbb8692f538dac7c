/**
 * How much of an account's quota the running work may fill. Protective actions ignore the quota and may use the disk's reserve.
 * Other people's content stops short of the quota, so the rest stays the owner's.
 */
import { AsyncLocalStorage } from 'node:async_hooks'
import { isVivimError } from '../contract/errors.ts'

/** Fractions of the quota. `content` is others' posts, replies and files, which have a cache or their author to fall back on. */
export const allowances = { content: 0.5, incoming: 0.9, own: 1, protective: Infinity } as const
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

export function currentAllowance(): number {
  const scope = scopes.getStore()
  return allowances[scope?.active ? scope.purpose : 'own']
}

/** The methods that take something back or keep someone out. `shares.edit` decides by its input. */
const protectiveMethods = new Set(
  `shares.revoke shares.set-words consents.answer requests.decline profile.remove-avatar
  people.block people.mute people.unfollow people.remove-follower feed.delete-reply feed.unlike feed.unreshare
  circles.remove circles.leave circles.delete circles.set-role circles.rotate chats.remove chats.leave chats.delete
  chats.delete-message`.split(/\s+/),
)
/** The messages with which other people do the same. */
const protectiveMessages = new Set(
  `post.delete consent.reply consent.cancel feed.reply-delete people.unfollow people.block people.reject
  circle.removed circle.command chats.leave`.split(/\s+/),
)

/** An account that can still write must hear of removals, or it would keep sending to the removed. */
const membershipMessages = new Set(['circle.update', 'circle.key', 'chats.update'])

export function allowanceForMessage(type: string): Purpose {
  if (protectiveMessages.has(type)) return 'protective'
  return membershipMessages.has(type) ? 'own' : 'incoming'
}

/** Stores another person's content. Returns false if there is no room for it in the quota. */
export async function storeIfRoom(store: () => Promise<unknown>): Promise<boolean> {
  try {
    await withAllowance('content', store)
    return true
  } catch (error) {
    if (isVivimError(error, 'quota-exceeded')) return false
    throw error
  }
}

export function withProtectiveMethods<Handlers extends object>(handlers: Handlers): Handlers {
  const wrapped = Object.entries(handlers)
    .filter(([name]) => protectiveMethods.has(name))
    .map(([name, handler]) => [name, (...call: unknown[]) => withAllowance('protective', () => handler(...call))])
  return { ...handlers, ...Object.fromEntries(wrapped) }
}
