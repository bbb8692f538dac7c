/** Multiplexes sync and other channels over one live connection to a peer. */
import { decode, encode } from '@ipld/dag-cbor'
import type { z } from 'zod'
import type { SyncRequest } from '../../contract/api/sync.ts'
import { VivimError } from '../../contract/errors.ts'
import { liveMessage, liveMessageBytes } from '../../contract/http/live.ts'
import type { ReplicationChannel } from '../../ports/live.ts'
import type { PeerLink } from '../../ports/peer-transport.ts'

export type IncomingLiveMessage = z.output<typeof liveMessage>
export interface SharedLink {
  /** Sends an exchange request and returns its ID, or undefined if it exceeds the message limit. */
  ask(request: SyncRequest): number | undefined
  /**
   * The next sync message, or undefined once the connection closes. Reading pauses between calls. Throws `unavailable` for a
   * malformed message.
   */
  next(): Promise<IncomingLiveMessage | undefined>
  /** Discards sync messages until `next` is called again. The next exchange recovers them. */
  rest(): void
  readonly gone: AbortSignal
  close(): void
}

export function shareLink(link: PeerLink, account: number, channels: readonly ReplicationChannel[]): SharedLink {
  let last = 0
  const number = (): number => ++last
  const ends = new Map(
    channels.map(({ type, open }) => {
      const send = (payload: object, id?: number): void =>
        link.send(encode({ type, ...(id === undefined ? {} : { id }), payload }))
      return [type, open({ account, signal: link.gone, number, send })]
    }),
  )
  let isResting = true
  /** The pending `next` call. The read loop waits until there is one. */
  let asked: PromiseWithResolvers<IncomingLiveMessage | undefined> | undefined
  let wake = (): void => {}
  const deliver = async (reply: IncomingLiveMessage): Promise<void> => {
    while (!isResting && !asked)
      await new Promise<void>((resolve) => {
        wake = resolve
      })
    asked?.resolve(reply)
    asked = undefined
  }
  async function read(): Promise<undefined> {
    for (let bytes = await link.next(); bytes; bytes = await link.next()) {
      const reply = parseMessage(bytes)
      const { type, id, payload } = reply
      // Errors carry no channel name, so each channel checks the request ID.
      if (type === 'error' && id !== undefined) for (const end of ends.values()) end.refused(id)
      if (type === 'sync' || (type === 'error' && id !== undefined)) await deliver(reply)
      else ends.get(type)?.receive(payload)
    }
  }
  const over = read().finally(link.close)
  let isOver = false
  over
    .catch(() => {})
    .finally(() => {
      isOver = true
      asked?.resolve(over)
    })
  return {
    ask(request) {
      const id = number()
      const message = encode({ type: 'sync', id, payload: request })
      if (message.length > liveMessageBytes) return undefined
      link.send(message)
      return id
    },
    next() {
      if (isOver) return over
      isResting = false
      asked = Promise.withResolvers()
      // Avoid an unhandled rejection if the caller is not awaiting yet.
      asked.promise.catch(() => {})
      wake()
      return asked.promise
    },
    rest() {
      isResting = true
      asked = undefined
      wake()
    },
    gone: link.gone,
    close: link.close,
  }
}
function parseMessage(bytes: Uint8Array): IncomingLiveMessage {
  let value: unknown
  try {
    value = decode(bytes)
  } catch (cause) {
    throw new VivimError('unavailable', 'The other node sent a malformed message.', { cause })
  }
  const message = liveMessage.safeParse(value)
  if (!message.success) throw new VivimError('unavailable', 'The other node sent a malformed message.')
  return message.data
}
