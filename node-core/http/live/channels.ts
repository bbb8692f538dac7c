/** The `presence` and `signal` messages that a client sends. Each maps to API methods. */
import { z } from 'zod'
import { type Dispatch, parseInput } from '../../dispatch/dispatch.ts'
import type { LiveChannel, LiveLink } from '../../ports/live.ts'

const description = z.object({ sdp: z.string() })
const signalPayload = z
  .looseObject({ offer: description.optional(), answer: description.optional(), id: z.string().optional() })
  .refine(({ offer, answer, ice, end }) => offer ?? answer ?? ice ?? end)

export function apiChannels(dispatch: Dispatch): LiveChannel[] {
  const call = ({ caller, signal }: LiveLink, name: string, input: unknown) =>
    dispatch.call(name, input, { kind: 'session', ...caller }, { signal })

  const presence: LiveChannel = {
    type: 'presence',
    capability: 'share',
    open(link) {
      let online = false
      // If this fails, the presence expires anyway.
      const repeat = (input: object): void => void (online && call(link, 'presence.set', input).catch(() => {}))
      return {
        async receive(payload, id) {
          const state = await call(link, 'presence.set', payload)
          online = (payload as { online?: boolean }).online !== false
          if (id !== undefined) link.send(state, id)
        },
        beat: () => repeat({}),
        close: () => repeat({ online: false }),
      }
    },
  }

  const signal: LiveChannel = {
    type: 'signal',
    capability: 'share',
    open: (link) => ({
      async receive(payload, message) {
        const { offer, answer, ice, end, peer, kind, file, id: given } = parseInput(signalPayload, payload)
        const { id } = offer
          ? ((await call(link, 'calls.offer', { peer, kind, file, id: given, ...offer })) as { id: string })
          : { id: given }
        if (answer) await call(link, 'calls.answer', { id, ...answer })
        if (ice !== undefined && !(Array.isArray(ice) && ice.length === 0)) await call(link, 'calls.ice', { id, ice })
        if (end !== undefined) await call(link, 'calls.end', { id, reason: end })
        if (message !== undefined) link.send({ id }, message)
      },
    }),
  }

  return [presence, signal]
}
