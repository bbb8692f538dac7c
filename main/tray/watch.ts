/** Fetches node status for the tray: after change events (throttled), and every 30 seconds otherwise. */
import { z } from 'zod'
import { headline, type NodeOverview, tone } from '../../node-core/contract/api/overview.ts'
import { entityPattern } from '../../node-core/contract/ids.ts'
import type { NodeProcess, ScheduleTimeout } from '../node/node-process.ts'
import type { NodeAddress } from '../node/node-state.ts'

export interface NodeView {
  /** How friends reach the node, as the Network page says it. Undefined if the node cannot tell, as with damaged data. */
  readonly overview: Pick<NodeOverview, 'headline' | 'tone'> | undefined
  /** Unread notifications. Absent if there are none. */
  readonly unread?: number
  readonly importing: boolean
  /** The kinds in the list of problems. */
  readonly problems: readonly string[]
  readonly nodes: readonly { readonly behind: boolean; readonly trouble: boolean }[]
  /** Recently updated conversations. Empty if titles are turned off. */
  readonly recent: readonly { readonly id: string; readonly title: string | null }[]
}

export interface Watch {
  readonly view: NodeView | undefined
  /** Refreshes immediately. */
  look(): void
}
export interface WatchDeps {
  readonly node: Pick<NodeProcess, 'address' | 'on' | 'state'>
  readonly send: typeof fetch
  readonly later: ScheduleTimeout
  /** Whether to fetch conversation titles. */
  titles(): boolean
  onChange(): void
}

/** In milliseconds: minimum refresh interval, maximum refresh interval, and reconnect delay. */
const intervalsMs = { least: 3000, most: 30_000, again: 10_000 } as const
const maxRecent = 7

const statusShape = z.object({
  imports: z.object({ running: z.number(), waiting: z.number() }),
  nodes: z.array(
    z.object({ behind: z.object({ here: z.number(), there: z.number() }).nullable(), trouble: z.unknown().nullable() }),
  ),
})
const problemsShape = z.object({ items: z.array(z.object({ kind: z.string() })) })
const overviewShape = z.object({ headline, tone })
const unreadShape = z.object({ unread: z.number() })
const recentShape = z.object({
  items: z.array(z.object({ id: z.string().regex(entityPattern), title: z.string().nullable() })),
})

export function createWatch({ node, send, later, titles, onChange }: WatchDeps): Watch {
  let view: NodeView | undefined
  let shown = ''
  let ends = new AbortController()
  let cancelNext: (() => void) | undefined
  let asking = false
  let again = false

  const become = (next: NodeView | undefined) => {
    view = next
    const text = JSON.stringify(next ?? null)
    if (text === shown) return
    shown = text
    onChange()
  }
  const schedule = (milliseconds: number, { signal } = ends) => {
    cancelNext?.()
    cancelNext = later(milliseconds, () => {
      if (!signal.aborted) void ask()
    })
  }
  async function ask(): Promise<void> {
    if (asking) {
      again = true
      return
    }
    asking = true
    const { signal } = ends
    try {
      const address = await node.address(signal)
      const status = statusShape.parse(await json(send, address, '/api/v1/status', signal))
      const path = `/api/v1/conversations?limit=${maxRecent}`
      const { items } = titles() ? recentShape.parse(await json(send, address, path, signal)) : { items: [] }
      const overview = overviewShape.safeParse(await json(send, address, '/api/v1/overview', signal).catch(() => {})).data
      const notices = await json(send, address, '/api/v1/notifications?limit=1', signal)
      const unread = unreadShape.safeParse(notices).data?.unread
      const problems = problemsShape.parse(await json(send, address, '/api/v1/problems', signal)).items.map(({ kind }) => kind)
      if (!signal.aborted) become({ ...viewOf(status, items, problems), overview, ...(unread && { unread }) })
    } catch {
      // The node is stopped or busy. Keep the last status.
    } finally {
      asking = false
      if (!signal.aborted) schedule(again ? intervalsMs.least : intervalsMs.most)
      again = false
    }
  }
  /** Listens for change events and reconnects if the stream ends. */
  async function listen(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        const { origin, token } = await node.address(signal)
        const answer = await send(`${origin}/api/v1/live/stream`, { headers: { authorization: `Bearer ${token}` }, signal })
        let soon = false
        for await (const _ of answer.body ?? []) {
          if (soon) continue
          soon = true
          if (asking) again = true
          else schedule(intervalsMs.least)
          later(intervalsMs.least, () => {
            soon = false
          })
        }
      } catch {
        // The node went away, or the session ended.
      }
      await new Promise<void>((resolve) => {
        const off = later(intervalsMs.again, resolve)
        signal.addEventListener('abort', () => {
          off()
          resolve()
        })
      })
    }
  }
  const begin = () => {
    ends = new AbortController()
    void ask()
    void listen(ends.signal)
  }
  node.on(({ state }) => {
    ends.abort()
    cancelNext?.()
    if (state === 'ready') begin()
    else become(undefined)
  })
  if (node.state.state === 'ready') begin()
  return {
    get view() {
      return view
    },
    look() {
      if (!ends.signal.aborted && node.state.state === 'ready') void ask()
    },
  }
}

async function json(send: typeof fetch, { origin, token }: NodeAddress, path: string, signal: AbortSignal): Promise<unknown> {
  const answer = await send(origin + path, { headers: { authorization: `Bearer ${token}` }, signal })
  if (!answer.ok) throw new Error(`status ${answer.status}`)
  return await answer.json()
}

const viewOf = (
  { imports, nodes }: z.output<typeof statusShape>,
  recent: NodeView['recent'],
  problems: NodeView['problems'],
): Omit<NodeView, 'overview'> => ({
  importing: imports.running + imports.waiting > 0,
  problems,
  nodes: nodes.map(({ behind, trouble }) => ({
    behind: (behind?.here ?? 0) + (behind?.there ?? 0) > 0,
    trouble: trouble !== null,
  })),
  recent,
})
