/** Forwards public replies to a share to its author's followers, whose servers would otherwise see only part of the thread. */

import { z } from 'zod'
import { storeIfRoom } from '../../../base/allowance.ts'
import type { Did } from '../../../contract/ids.ts'
import { isFediverse } from '../../../contract/social/actor-kind.ts'
import { defineMessage } from '../../../network/delivery/index.ts'
import { createRateLimiter } from '../../../util/rate-limiter.ts'
import type { BridgeDeps } from '../deps.ts'
import { type Document, documentsOf, hasType, sameOrigin } from '../vocabulary.ts'

/** Each forward passes through the log, so strangers get a limited number. The `replies` collection has the rest. */
const FORWARDS_PER_HOUR = 60
const MAX_LENGTH = 32 * 1024

/**
 * Forwards another account's activity to Fediverse servers. It is sent unchanged, so that its signature or proof still verifies.
 * @since 0.2.0
 */
export const forwardMessage = defineMessage('federation.forward', 'public', z.object({ activity: z.string() }))

export type Forward = (account: Did, actor: string, activity: Document) => Promise<void>

export function createForward(deps: BridgeDeps): Forward {
  const { clock, records } = deps.context
  const mayForward = createRateLimiter(clock, FORWARDS_PER_HOUR)
  return async (account, actor, activity) => {
    if ([activity, ...documentsOf(activity['object'])].some(({ bto, bcc }) => bto || bcc)) return
    const to = (await deps.people.followers(account)).filter((id) => isFediverse(id) && !sameOrigin(id, actor))
    if (to.length === 0 || (await deps.people.isHidden(account, actor))) return
    const body = { activity: JSON.stringify(activity) }
    // Deletions have their own allowance, so that a flood of replies cannot use it up.
    if (body.activity.length > MAX_LENGTH || !mayForward(`${account} ${hasType(activity, 'Delete')}`)) return
    await storeIfRoom(() => records(account).update((batch) => void deps.delivery.send(batch, account, forwardMessage, body, to)))
  }
}
