/** The state of calls and the recent signals of each account, in the presence store. */

import type { ContextWith } from '../../base/feature.ts'
import { type CallKind, RING_MS, type Signal, type SignalEvent } from '../../contract/api/social/calls.ts'
import type { Json } from '../../contract/content.ts'
import { HOUR, MINUTE } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import type { EventSource } from '../../util/async-queue.ts'
import { createLocks } from '../../util/lock.ts'

/** A call only moves forward. The store's counter makes each step happen once, whichever device or process tries. */
const stages = {
  ringing: { counter: 1, ttlMs: RING_MS + 15_000 },
  active: { counter: 2, ttlMs: 12 * HOUR },
  ended: { counter: 3, ttlMs: 10 * MINUTE },
} as const

export type Call = {
  id: string
  peer: Did
  kind: CallKind
  outgoing: boolean
  stage: keyof typeof stages
  answered?: number
  /** The computer that signals with the friend, if that is not this one. */
  via?: Did
}

export function createCallStore({ clock, pubsub, presence: store }: ContextWith<'clock' | 'presence' | 'pubsub'>) {
  const exclusive = createLocks()
  let position = 0
  const callScope = (account: Did): string => `calls/${account}`
  const signalScope = (account: Did): string => `signals/${account}`
  const list = async (account: Did): Promise<Call[]> =>
    [...(await store.list(callScope(account))).values()].map(({ value }) => value as Call)

  async function signals(account: Did, after = '0'): Promise<SignalEvent[]> {
    return [...(await store.list(signalScope(account))).values()]
      .filter(({ counter }) => counter > Number(after))
      .sort((a, b) => a.counter - b.counter)
      .map(({ value }) => value as SignalEvent)
  }

  /** A new listener needs only the calls that it could still answer, or may have started. */
  async function backlog(account: Did, after: string | undefined): Promise<SignalEvent[]> {
    const recent = await signals(account, after)
    if (after !== undefined) return recent
    const open = (await list(account)).filter(({ stage, outgoing }) => stage === 'ringing' || (outgoing && stage === 'active'))
    return recent.filter(({ data }) => open.some(({ id }) => id === data.id))
  }

  return {
    list,
    signals,
    get: async (account: Did, id: string) => (await store.get(callScope(account), id))?.value as Call | undefined,
    /** Returns false if the call has already reached that stage. */
    advance: (account: Did, call: Omit<Call, 'stage'>, stage: Call['stage']): Promise<boolean> =>
      store.put(callScope(account), call.id, { counter: stages[stage].counter, value: { ...call, stage } }, stages[stage].ttlMs),
    /** Passes a signal to the account's devices. */
    emit: (account: Did, { id, peer, kind }: Omit<Call, 'stage'>, fields: Partial<Signal>): Promise<void> =>
      exclusive(account, async () => {
        position = Math.max(position + 1, clock.now() * 1000)
        const event = { id: String(position), event: 'signal', data: { id, peer, kind, ...fields } }
        await store.put(signalScope(account), event.id, { counter: position, value: event as Json }, RING_MS)
        pubsub.publish(signalScope(account), event as Json)
      }),
    source:
      (account: Did, after: string | undefined): EventSource<SignalEvent> =>
      async (push, signal) => {
        let held: SignalEvent[] | undefined = []
        const sent = new Set<string>()
        const forward = (event: SignalEvent): void => {
          if (held) held.push(event)
          else if (!sent.delete(event.id)) push(event)
        }
        await pubsub.subscribe(signalScope(account), (event) => forward(event as SignalEvent), signal)
        for (const event of await backlog(account, after)) {
          sent.add(event.id)
          push(event)
        }
        const arrived = held
        held = undefined
        arrived.forEach(forward)
      },
  }
}
