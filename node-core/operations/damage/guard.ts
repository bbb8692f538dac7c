/** Applies the rules for damaged data to API calls and live connections. */
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Method } from '../../contract/method.ts'
import type { AccountRef } from '../../library/conversations/index.ts'
import { assertNotPaused, isDamage } from '../../log/damage/rows.ts'
import type { LiveChannel, ReplicationChannel } from '../../ports/live.ts'
import type { Reader } from '../../ports/storage.ts'
import type { DamageChecks } from './checks.ts'

type IsPaused = DamageChecks['isPaused']

/**
 * A read that meets damage waits for a check, and runs again. While an account is paused, its other devices can only supply the
 * damaged parts.
 */
export function withDamageChecks<Handlers extends object>(
  methods: Record<string, Method>,
  handlers: Handlers,
  { reader, accountOf }: { reader: Reader; accountOf(did: Did): AccountRef },
  { recover, isPaused }: Pick<DamageChecks, 'recover' | 'isPaused'>,
): Handlers {
  const wrapped = Object.entries(handlers).map(([name, handler]) => {
    const isRead = methods[name]?.capability === 'read' || methods[name]?.http.startsWith('GET ')
    async function guarded(input: unknown, call: { account?: Did; device?: Did }): Promise<unknown> {
      const { account, device } = call
      try {
        if (account && device && name !== 'sync.fill') await assertNotPaused(reader, accountOf(account).id)
        return await handler(input, call)
      } catch (error) {
        if (!account || !isDamage(error)) throw error
        // The check finds nothing if another one has just repaired the damage, so a read runs again either way.
        await recover(accountOf(account))
        if (!isRead) throw error
        if (device) await assertNotPaused(reader, accountOf(account).id)
        return await handler(input, call)
      }
    }
    const streamed: typeof guarded = async (input, call) => {
      const events = (await guarded(input, call)) as AsyncIterable<unknown>
      return call.account && call.device ? untilPaused(events, accountOf(call.account).id, isPaused) : events
    }
    return [name, methods[name]?.kind === 'events' ? streamed : guarded]
  })
  return { ...handlers, ...Object.fromEntries(wrapped) }
}

async function* untilPaused(events: AsyncIterable<unknown>, account: number, isPaused: IsPaused): AsyncIterable<unknown> {
  for await (const event of events) {
    if (isPaused(account)) throw new VivimError('repair-needed')
    yield event
  }
}

/** A device sends and receives nothing on the channel while its account is paused. */
export const pausableChannel = (channel: LiveChannel, accountOf: (did: Did) => AccountRef, isPaused: IsPaused): LiveChannel => ({
  ...channel,
  open(link) {
    if (!link.caller.device) return channel.open(link)
    const account = accountOf(link.caller.account).id
    const handler = channel.open({ ...link, send: (payload, id) => (isPaused(account) ? undefined : link.send(payload, id)) })
    return {
      ...handler,
      receive(payload, id) {
        if (isPaused(account)) throw new VivimError('repair-needed')
        return handler.receive(payload, id)
      },
    }
  },
})

/** The same for a connection that this node opened to another computer. The log's sync later brings what was dropped. */
export const pausableReplication = (channel: ReplicationChannel, isPaused: IsPaused): ReplicationChannel => ({
  ...channel,
  open(link) {
    const { account } = link
    const handler = channel.open({ ...link, send: (payload, id) => (isPaused(account) ? undefined : link.send(payload, id)) })
    return { ...handler, receive: (payload) => (isPaused(account) ? undefined : handler.receive(payload)) }
  },
})
