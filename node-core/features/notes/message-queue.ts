/** Bounded outgoing queue for a note participant. On overflow it closes and the client must rejoin. */
import type { liveNotes } from '../../contract/api/live-notes.ts'
import type { Output } from '../../contract/method.ts'

export type RoomMessage = Output<(typeof liveNotes)['notes.follow']>

/** Maximum queued messages. */
const MAX_QUEUED = 2000

export function createMessageQueue() {
  const waiting: RoomMessage[] = []
  let ended = false
  let wake = (): void => {}
  let give: ((letter: RoomMessage) => void) | undefined
  const end = (): void => {
    ended = true
    wake()
  }
  return {
    put(letter: RoomMessage): void {
      if (ended) return
      if (give) {
        give(letter)
        return
      }
      waiting.push(letter)
      if (waiting.length > MAX_QUEUED) end()
      else wake()
    },
    end,
    /** Push alternative to `read`. `to` must not block; `over` is called when the queue ends. */
    deliver(to: (letter: RoomMessage) => void, over: () => void): void {
      for (const letter of waiting.splice(0)) to(letter)
      give = to
      wake = over
      if (ended) over()
    },
    /** Yields messages until the queue ends or `signal` aborts. Can be consumed once. */
    async *read(signal: AbortSignal): AsyncGenerator<RoomMessage, void, undefined> {
      signal.addEventListener('abort', end, { once: true })
      try {
        for (;;) {
          const next = waiting.shift()
          if (next) yield next
          else if (ended || signal.aborted) return
          else
            await new Promise<void>((resolve) => {
              wake = resolve
            })
        }
      } finally {
        signal.removeEventListener('abort', end)
      }
    },
  }
}
export type MessageQueue = ReturnType<typeof createMessageQueue>
