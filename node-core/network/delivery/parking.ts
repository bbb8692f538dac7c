/** Keeps messages that cannot be opened yet, such as a post whose circle key has not arrived, so that they delay nothing. */

import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { Scheduler } from '../../base/scheduler.ts'
import { DAY } from '../../contract/durations.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { createLocks } from '../../util/lock.ts'
import { isFinal } from './outbound/failures.ts'
import type { Payload } from './wire/envelope.ts'

export const parkingLimits = { messages: 500, perSender: 100, age: 30 * DAY } as const

/** The part of each limit that `if-room` messages may fill. */
const LONG_WAIT_SHARE = 0.8

/** The reason of messages that wait for room in the quota. The hourly maintenance tries them again. */
export const NO_ROOM = 'quota'

/** A handler throws this to be called again after `unpark` with the same reason. The sender gets no confirmation until then. */
export class Parked extends VivimError {
  readonly reason: string
  /**
   * False if this copy is of no use, so that only a later one from the sender can be confirmed. `if-room`: it may wait for
   * weeks, so it is kept only while that leaves room for other messages.
   */
  readonly isKept: boolean | 'if-room'
  constructor(reason: string, isKept: Parked['isKept'] = true) {
    super('message-parked')
    this.reason = reason
    this.isKept = isKept
  }
}

interface ParkedMessage {
  from: Did
  reason: string
  payload: Payload
}
interface ParkingDeps {
  tasks: Scheduler
  handle(account: Did, from: Did, payload: Payload): Promise<unknown>
  /** Called when a parked message was handled or rejected. */
  finished(account: Did, from: Did, payload: Payload, error?: string): void
}

export function createParking(context: ContextWith<'accounts' | 'clock' | 'storage'>, { tasks, handle, finished }: ParkingDeps) {
  const parked = createCache<ParkedMessage>(context, {
    name: 'delivery.parked',
    source: 'in transit',
    subject: 'none',
    time: () => context.clock.now(),
    groups: ({ from, reason }) => [from, `for ${reason}`],
    limits: () => ({ items: parkingLimits.messages, bytes: Infinity, age: parkingLimits.age }),
  })
  const exclusive = createLocks()
  const keyOf = ({ from, payload }: ParkedMessage): string => JSON.stringify([from, payload.type, payload.id])

  const roomListeners: ((account: Did, from: Did) => void)[] = []
  /** The part that is in use of the room for a sender's messages. */
  const usedFor = async (account: Did, from: Did): Promise<number> =>
    Math.max(
      (await parked.count(account)) / parkingLimits.messages,
      (await parked.count(account, { group: from })) / parkingLimits.perSender,
    )

  async function retry(account: Did, reason: string | undefined): Promise<void> {
    if (!context.accounts().some(({ did }) => did === account)) return
    const { items } = await parked.list(account, { group: reason && `for ${reason}`, limit: parkingLimits.messages })
    const crowded: Did[] = []
    for (const from of new Set(items.map((one) => one.from)))
      if ((await usedFor(account, from)) >= LONG_WAIT_SHARE) crowded.push(from)
    const opened = new Set<Did>()
    for (const message of items.sort((a, b) => a.payload.time - b.payload.time)) {
      const { from, payload } = message
      try {
        await handle(account, from, payload)
        opened.add(from)
        finished(account, from, payload)
      } catch (error) {
        if (!isVivimError(error)) throw error
        if (!isFinal(error)) continue
        finished(account, from, payload, error.code)
      }
      await parked.delete(account, keyOf(message))
    }
    for (const from of crowded.filter((one) => opened.has(one))) for (const listener of roomListeners) listener(account, from)
  }
  /** Without a reason, tries every parked message. */
  const unpark = (account: Did, reason?: string): void => tasks.run(`unpark ${account} ${reason}`, () => retry(account, reason))

  return {
    unpark,
    onRoom: (listener: (typeof roomListeners)[number]): void => void roomListeners.push(listener),
    trim: parked.trim,
    idsFrom: async (account: Did, from: Did): Promise<string[]> =>
      (await parked.list(account, { group: from, limit: parkingLimits.perSender })).items.map(({ payload }) => payload.id),
    /** Error: `unavailable` if there is no room, so that the sender keeps the message. */
    park: (account: Did, message: ParkedMessage, onlyIfRoom = false): Promise<void> =>
      exclusive(account, async () => {
        const earlier = await parked.get(account, keyOf(message))
        // The age counts from the latest copy, because the sender now waits before it sends another.
        if (earlier) return await parked.put(account, keyOf(message), earlier)
        const used = await usedFor(account, message.from)
        if (onlyIfRoom && used >= LONG_WAIT_SHARE && message.payload.receipt) return
        if (used >= 1) {
          // Its sender keeps it until the receipt, and sends it again.
          if (message.reason === NO_ROOM && message.payload.receipt) return
          throw new VivimError('unavailable')
        }
        await parked.put(account, keyOf(message), message)
        // The data that the handler lacked may have arrived meanwhile.
        if (message.reason !== NO_ROOM)
          tasks.soon(`unpark ${account} ${message.reason}`, 500, () => retry(account, message.reason))
      }),
  }
}
