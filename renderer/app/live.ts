/** Invalidates queries when the node reports changes. */

import type { QueryClient } from '@tanstack/react-query'
import { z } from 'zod'
import { store } from '../../node-core/contract/api/store.ts'
import { backoff } from '../../node-core/contract/backoff.ts'
import { isVivimError } from '../../node-core/contract/errors.ts'
import type { Client } from '../client.ts'
import type { TabGroup } from './tabs.ts'

/** Maps an event type prefix to the query key prefixes it invalidates. */
const invalidatedKeys: Readonly<Record<string, readonly string[]>> = {
  library: ['conversations', 'units', 'facets', 'notes', 'tags', 'status', 'search'],
  imports: ['imports', 'conversations', 'facets', 'status', 'storage', 'search'],
  social: ['social'],
  account: ['account', 'status'],
  device: ['account', 'devices'],
}
/** Throttle in milliseconds. An import emits many events per second. */
const throttleMs = 1000
const retryDelays = { first: 500, most: 15_000 }

export interface Live {
  /** Whether the node is responding. */
  readonly reachable: boolean
  subscribe(changed: () => void): () => void
  /** Reconnects now, skipping the backoff. */
  retry(): void
}

/** Messages between the leader tab and the other tabs. */
const tabMessage = z.discriminatedUnion('say', [
  z.object({ say: z.literal('changed'), id: z.string().optional(), types: z.array(z.string()) }),
  z.object({ say: z.literal('reachable'), reachable: z.boolean() }),
  z.object({ say: z.enum(['asks', 'retry']) }),
])
type TabMessage = z.infer<typeof tabMessage>

/**
 * Subscribes to changes until `signal` aborts. One leader tab holds the stream, reconnects with backoff and relays events.
 * Another tab takes over when it closes.
 */
export function subscribeToChanges(client: Client, queries: QueryClient, pages: TabGroup, signal: AbortSignal): Live {
  let reachable = true
  let last: string | undefined
  let leads = false
  let wake = () => {}
  const listeners = new Set<() => void>()
  const tell = (message: TabMessage) => {
    if (!signal.aborted) pages.tell(message)
  }
  const become = (next: boolean) => {
    if (reachable === next) return
    reachable = next
    for (const listener of listeners) listener()
  }
  const waiting = new Set<string>()
  let timer: ReturnType<typeof setTimeout> | undefined
  const refresh = () => {
    timer = undefined
    const resources = [...waiting]
    waiting.clear()
    for (const resource of resources) void queries.invalidateQueries({ queryKey: [resource] })
  }
  const mark = (types: readonly string[]) => {
    const groups = types.length === 0 ? Object.keys(invalidatedKeys) : types.map((type) => type.split('.')[0] ?? '')
    for (const group of groups) for (const resource of invalidatedKeys[group] ?? []) waiting.add(resource)
    if (waiting.size > 0) timer ??= setTimeout(refresh, throttleMs)
  }
  const changed = (types: readonly string[]) => {
    mark(types)
    tell({ say: 'changed', id: last, types: [...types] })
  }
  const answers = (next: boolean) => {
    become(next)
    tell({ say: 'reachable', reachable: next })
  }
  const follow = async () => {
    leads = true
    let failures = 0
    while (!signal.aborted) {
      let open = false
      try {
        const from = last === undefined ? {} : { lastEventId: last }
        const opened = () => {
          open = true
          if (!reachable) changed([])
          answers(true)
          failures = 0
        }
        for await (const event of client.listen(store['events.stream'], from, signal, opened)) {
          last = event.id
          changed(event.data.types)
        }
      } catch (error) {
        if (signal.aborted) return
        // A session that expired mid-stream may be renewable, so reconnect before giving up.
        if (isVivimError(error, 'unauthenticated', 'session-expired') && !open) return
        answers(!isVivimError(error, 'unavailable'))
      }
      await new Promise<void>((resolve) => {
        wake = resolve
        setTimeout(resolve, backoff(retryDelays, ++failures))
        signal.addEventListener('abort', () => resolve(), { once: true })
      })
    }
  }
  pages.hear((message) => {
    const { data } = tabMessage.safeParse(message)
    if (data?.say === 'changed') {
      last = data.id ?? last
      mark(data.types)
    } else if (data?.say === 'reachable') become(data.reachable)
    else if (data?.say === 'retry') wake()
    else if (data && leads) tell({ say: 'reachable', reachable })
  }, signal)
  signal.addEventListener('abort', () => clearTimeout(timer), { once: true })
  void pages.lead(follow, signal)
  tell({ say: 'asks' })
  return {
    get reachable() {
      return reachable
    },
    subscribe(changed) {
      listeners.add(changed)
      return () => listeners.delete(changed)
    },
    retry() {
      wake()
      tell({ say: 'retry' })
    },
  }
}
