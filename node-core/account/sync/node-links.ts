/** Messages between an account's running nodes over their live sync connection, whichever of them opened it. Nothing is queued. */
import { z } from 'zod'
import type { Did } from '../../contract/ids.ts'
import type { LiveChannel, ReplicationChannel } from '../../ports/live.ts'

const TYPE = 'node'
/** Each side greets first. Nodes up to 0.6.0 never do, and so get no link. */
const frame = z.object({ hello: z.object({ onlySyncs: z.boolean() }).optional(), body: z.unknown().optional() })

export interface NodeLink {
  readonly account: Did
  /** Authenticated, but it can be any device that may share. */
  readonly device: Did
  /** Aborts when the connection ends. */
  readonly signal: AbortSignal
  send(body: object): void
}
export interface NodeLinks {
  /** The newest link to that device. */
  to(account: Did, device: Did): NodeLink | undefined
  onMessage(listener: (link: NodeLink, body: unknown) => void): void
}
interface NodeLinksDeps {
  didOf(account: number): Did
  /** Whether this node sends and receives nothing for the account. */
  onlySyncs(): boolean
  onHello(account: Did, device: Did, onlySyncs: boolean): void
}

export function createNodeLinks(deps: NodeLinksDeps): NodeLinks & { incoming: LiveChannel; outgoing: ReplicationChannel } {
  const links = new Set<NodeLink>()
  const listeners: Parameters<NodeLinks['onMessage']>[0][] = []

  function open(account: Did, device: Did | undefined, { signal, send }: Pick<NodeLink, 'signal' | 'send'>) {
    const link = device && { account, device, signal, send: (body: object) => send({ body }) }
    if (link) signal.addEventListener('abort', () => links.delete(link), { once: true })
    send({ hello: { onlySyncs: deps.onlySyncs() } })
    return {
      receive(payload: unknown): void {
        if (!link || signal.aborted) return
        const { hello, body } = frame.safeParse(payload).data ?? {}
        if (hello) deps.onHello(account, link.device, hello.onlySyncs)
        if (hello && !hello.onlySyncs) links.add(link)
        if (body) for (const listener of listeners) listener(link, body)
      },
      refused(): void {},
    }
  }
  return {
    to: (account, device) => [...links].findLast((link) => link.account === account && link.device === device),
    onMessage: (listener) => void listeners.push(listener),
    incoming: { type: TYPE, capability: 'share', open: (link) => open(link.caller.account, link.caller.device, link) },
    outgoing: { type: TYPE, open: (link) => open(deps.didOf(link.account), link.device, link) },
  }
}
