/**
 * The sync channel for live connections. Serves exchanges until the client has caught up, then pushes new events. Progress
 * is kept only in memory, since a reconnecting client sends its vector clock.
 */

import { type SyncRequest, type SyncResponse, sync, type VectorClock } from '../../contract/api/sync.ts'
import { VivimError } from '../../contract/errors.ts'
import type { ChainId, Did } from '../../contract/ids.ts'
import { API_TOKEN_SESSION } from '../../contract/method.ts'
import type { ChannelHandler, LiveChannel, LiveLink } from '../../ports/live.ts'
import { createLock } from '../../util/lock.ts'
import { isTooLarge, readSyncUpdate, type SubscriberState, type SyncUpdateDeps, watchUpdates } from './notifications.ts'

export interface SyncChannelDeps extends SyncUpdateDeps {
  accountOf(did: Did): { id: number }
  /** Answers an exchange for a caller. */
  exchange(request: SyncRequest, link: LiveLink): Promise<SyncResponse>
  onError(error: unknown): void
}

export function syncChannel(parts: SyncChannelDeps): LiveChannel {
  return {
    type: 'sync',
    capability: 'read',
    open: (link) => openSyncHandler(parts, link),
  }
}

function openSyncHandler(parts: SyncChannelDeps, link: LiveLink): ChannelHandler {
  const { accountOf, exchange, changed, onError } = parts
  if (link.caller.session.startsWith(API_TOKEN_SESSION)) throw new VivimError('forbidden', 'API tokens cannot use device sync.')
  const { signal } = link
  const { id } = accountOf(link.caller.account)
  /** Undefined until the client has caught up. */
  let given: SubscriberState | undefined
  let pushing = false
  const exclusive = createLock()

  /** Pushes one page of new events and returns whether more remain. */
  async function pushPage(): Promise<{ more: boolean } | undefined> {
    const pendingUpdate = given && !signal.aborted ? await readSyncUpdate(parts, id, given) : undefined
    if (!pendingUpdate) return undefined
    link.send(pendingUpdate.answer)
    given = pendingUpdate.fits ? pendingUpdate.next : undefined
    return { more: pendingUpdate.fits && pendingUpdate.answer.more }
  }
  async function push(): Promise<void> {
    pushing = true
    try {
      const pages = watchUpdates(
        (ends) => changed(id, ends),
        signal,
        () => exclusive(pushPage),
      )
      // Wait for slow clients. The heartbeat disconnects unresponsive ones.
      for await (const _ of pages) await link.drained()
    } finally {
      pushing = false
    }
  }

  return {
    async receive(payload, message) {
      const parsed = sync['sync.exchange'].input.safeParse(payload)
      if (!parsed.success) throw new VivimError('bad-request')
      await exclusive(async () => {
        const request = parsed.data
        const answer = await exchange(request, link)
        if (isTooLarge(answer)) throw new VivimError('too-large', 'Use POST /api/v1/sync instead.')
        link.send(answer, message)
        const clock = merged(request.vectorClock, answer.vectorClock)
        given = answer.more ? undefined : { clock, floor: answer.newCursor.seq, scope: request.scope }
      })
      if (!pushing) push().catch(onError)
    },
  }
}

/** The element-wise maximum of two vector clocks. */
function merged(a: VectorClock, b: VectorClock): VectorClock {
  const next = { ...a }
  for (const [device, seq] of Object.entries(b) as [ChainId, number][]) next[device] = Math.max(next[device] ?? 0, seq)
  return next
}
