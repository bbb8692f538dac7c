/** Friends signal only with the home node. It passes their signals to the account's other computers, and sends theirs. */
import { z } from 'zod'
import type { NodeLink, NodeLinks } from '../../account/sync/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import { calls, RING_MS, type Signal, signal as signalSchema } from '../../contract/api/social/calls.ts'
import { catalogue, type ErrorCode, toProblem, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { TransportHost } from '../../network/delivery/index.ts'
import { createLocks } from '../../util/lock.ts'

const MAX_RUNNING = 100
const step = z.union([
  z.object({ offer: calls['calls.offer'].input }),
  z.object({ answer: calls['calls.answer'].input }),
  z.object({ ice: calls['calls.ice'].input }),
  z.object({ end: calls['calls.end'].input }),
])
export type Step = z.output<typeof step>
const errorCode = z.enum(Object.keys(catalogue) as ErrorCode[]).catch('peer-unreachable')
const message = z.union([
  z.object({ signal: signalSchema }),
  z.object({ request: z.int(), step }),
  z.object({ reply: z.int(), error: z.object({ code: errorCode, detail: z.string().max(1000).optional() }).optional() }),
])

export interface ViaHomeDeps {
  delivery: Pick<TransportHost, 'describeHome' | 'otherNodes'>
  nodeLinks: NodeLinks
}
interface Ends {
  /** Takes a step for another computer. */
  onStep(account: Did, step: Step): Promise<unknown>
  onSignal(account: Did, signal: Signal, home: Did): Promise<void>
}
export interface ViaHome {
  /** The home node's device. Error: `not-home` unless it is connected. */
  home(account: Did): Promise<Did>
  /** Has that computer take the step. Errors: its own, and `peer-unreachable`. */
  ask(account: Did, device: Did, step: Step): Promise<void>
  passOn(account: Did, signal: Signal): Promise<void>
}

export function createViaHome(
  { after, failed }: ContextWith<'after' | 'failed'>,
  { delivery, nodeLinks }: ViaHomeDeps,
  { onStep, onSignal }: Ends,
): ViaHome {
  const waiting = new Map<number, { link: NodeLink; settle(error?: VivimError): void }>()
  const inOrder = createLocks()
  let lastRequest = 0
  let running = 0
  /** The connection's encoding has no `undefined`. */
  const send = (link: NodeLink | undefined, body: z.output<typeof message>): void => link?.send(JSON.parse(JSON.stringify(body)))

  async function serve(link: NodeLink, reply: number, asked: Step): Promise<void> {
    try {
      if (!(await delivery.otherNodes(link.account)).some(({ device }) => device === link.device))
        throw new VivimError('forbidden')
      await onStep(link.account, asked)
      send(link, { reply })
    } catch (error) {
      const { code, detail } = toProblem(error)
      send(link, { reply, error: { code, detail } })
    }
  }
  async function take(link: NodeLink, given: z.output<typeof message>): Promise<void> {
    const { account, device } = link
    if ('request' in given) return await serve(link, given.request, given.step)
    await inOrder(account, async () => {
      if ('reply' in given) {
        const asked = waiting.get(given.reply)
        if (asked?.link === link) asked.settle(given.error && new VivimError(given.error.code, given.error.detail))
      } else if ((await delivery.describeHome(account)).device === device) await onSignal(account, given.signal, device)
    })
  }
  nodeLinks.onMessage((link, body) => {
    const { data } = message.safeParse(body)
    if (!data || running >= MAX_RUNNING) return
    running++
    void take(link, data)
      .catch(failed('passing on a call'))
      .finally(() => running--)
  })

  return {
    async home(account) {
      const { device } = await delivery.describeHome(account)
      if (!device || !nodeLinks.to(account, device))
        throw new VivimError('not-home', 'Calls go through your home node, and this computer is not connected to it.')
      return device
    },
    async ask(account, device, asked) {
      const link = nodeLinks.to(account, device)
      const lost = new VivimError('peer-unreachable', 'Your home node does not answer.')
      if (!link) throw lost
      const request = ++lastRequest
      const { promise, resolve: settle } = Promise.withResolvers<VivimError | undefined>()
      const giveUp = (): void => settle(lost)
      const cancelTimer = after(RING_MS, giveUp)
      link.signal.addEventListener('abort', giveUp)
      waiting.set(request, { link, settle })
      send(link, { request, step: asked })
      const error = await promise
      waiting.delete(request)
      link.signal.removeEventListener('abort', giveUp)
      cancelTimer()
      if (error) throw error
    },
    async passOn(account, signal) {
      for (const { device } of await delivery.otherNodes(account)) send(nodeLinks.to(account, device), { signal })
    },
  }
}
