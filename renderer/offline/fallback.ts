/** The node's interface with what is held here behind it: asked of the node while it answers, and of that while it does not. */
import type { z } from 'zod'
import { liveNotes } from '../../node-core/contract/api/live-notes.ts'
import { store } from '../../node-core/contract/api/store.ts'
import { isVivimError } from '../../node-core/contract/errors.ts'
import type { NoteId } from '../../node-core/contract/ids.ts'
import type { Method, Output } from '../../node-core/contract/method.ts'
import type { Client } from '../client.ts'
import type { Answer } from './answers.ts'
import type { Held } from './held.ts'
import { followed } from './held-note.ts'
import { inTime } from './in-time.ts'

export interface FallbackDeps {
  readonly base: Client
  readonly held: Held
  /** What can be answered or done without the node. */
  readonly here: ReadonlyMap<Method, Answer>
  readonly isAway: () => boolean
  /** The node did not answer. */
  readonly missed: () => void
  readonly answered: (method: Method, input: unknown, answer: unknown) => void
  /** The node tells of changes again. */
  readonly listening: () => void
  /** It told of one. */
  readonly changed: () => void
}

/** The node has so long to answer what can be answered here too, in milliseconds. */
export const patience = 5000

export function withFallback({ base, held, here, isAway, ...told }: FallbackDeps): Client {
  return {
    ...base,
    async call<M extends Method>(method: M, input: z.input<M['input']>, signal?: AbortSignal): Promise<Output<M>> {
      // What the method's own schema made of what is held, or of what the person wrote.
      const local = here.get(method) as ((input: unknown) => Promise<Output<M>>) | undefined
      if (local && isAway()) return await local(input)
      try {
        const ask = (limited?: AbortSignal) => base.call(method, input, limited)
        const answer = await (local ? inTime(patience, signal, ask) : ask(signal))
        told.answered(method, input, answer)
        return answer
      } catch (error) {
        if (signal?.aborted || !isVivimError(error, 'unavailable')) throw error
        told.missed()
        if (!local) throw error
        return await local(input)
      }
    },
    async *listen(method, input, signal, opened) {
      const isChanges = method.http === store['events.stream'].http
      // A note can be written in here too.
      const follow = liveNotes['notes.follow']
      const note = method.http === follow.http ? follow.input.parse(input).note : undefined
      // What the method's own schema made of what is held.
      const fromHere = (id: NoteId) => followed(held, id) as AsyncGenerator<Output<typeof method>>
      if (note && isAway()) return yield* fromHere(note)
      const late = new AbortController()
      const wait = note && setTimeout(() => late.abort(), patience)
      let answered = false
      const heard = () => {
        answered = true
        clearTimeout(wait)
        opened?.()
        if (isChanges) told.listening()
      }
      try {
        for await (const event of base.listen(method, input, AbortSignal.any([late.signal, signal]), heard)) {
          if (isChanges) told.changed()
          yield event
        }
      } catch (error) {
        if (!note || answered || signal.aborted || !(late.signal.aborted || isVivimError(error, 'unavailable'))) throw error
        told.missed()
        yield* fromHere(note)
      } finally {
        clearTimeout(wait)
      }
    },
  }
}
