/** Bounded outgoing queue for a note participant. On overflow it closes and the client must rejoin. */
import type { liveNotes } from '../../contract/api/live-notes.ts'
import type { Output } from '../../contract/method.ts'

export type Letter = Output<(typeof liveNotes)['notes.follow']>

/** Maximum queued messages. */
const MOST = 2000

export function letterBox() {
  const waiting: Letter[] = []
  let ended = false
  let wake = (): void => {}
  let give: ((letter: Letter) => void) | undefined
  const end = (): void => {
    ended = true
    wake()
  }
  return {
    put(letter: Letter): void {
      if (ended) return
      if (give) {
        give(letter)
        return
      }
      waiting.push(letter)
      if (waiting.length > MOST) end()
      else wake()
    },
    end,
    /** Push alternative to `read`. `to` must not block; `over` is called when the queue ends. */
    deliver(to: (letter: Letter) => void, over: () => void): void {
      for (const letter of waiting.splice(0)) to(letter)
      give = to
      wake = over
      if (ended) over()
    },
    /** Yields messages until the queue ends or `signal` aborts. Can be consumed once. */
    async *read(signal: AbortSignal): AsyncGenerator<Letter, void, undefined> {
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
export type LetterBox = ReturnType<typeof letterBox>
