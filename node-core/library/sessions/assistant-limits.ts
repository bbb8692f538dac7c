/**
 * The limits of the assistants that were given access, or have called, in the last 30 days. They decide only what is scanned for
 * credentials in advance, never what may be read. The node has no other list of assistants: an agent sends its limits with each
 * call.
 */
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import { DAY } from '../../contract/durations.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Limits } from '../../contract/scope.ts'

export interface AssistantLimits {
  /** Never fails, since no call depends on the scan. */
  add(account: Did, limits: Limits): Promise<void>
  list(account: Did): Promise<Limits[]>
  /** `isNew`: no listed assistant had these limits. */
  onAdd(listener: (account: number, isNew: boolean) => void): void
}

const KEPT_MS = 30 * DAY
const MAX_KEPT = 100

export function createAssistantLimits(context: ContextWith<'clock' | 'failed' | 'storage'>): AssistantLimits {
  const cache = createCache<{ limits: Limits; day: number }>(context, {
    name: 'sessions.assistant-limits',
    source: 'none',
    subject: 'none',
    time: ({ day }) => day,
    limits: () => ({ items: MAX_KEPT, bytes: 1 << 20, age: KEPT_MS }),
  })
  const listeners: Parameters<AssistantLimits['onAdd']>[0][] = []
  const isRecent = ({ day }: { day: number }): boolean => context.clock.now() - day < KEPT_MS

  async function add(account: Did, { reads, tags = [], projects = [] }: Limits): Promise<void> {
    const key = JSON.stringify([reads, tags, projects])
    const day = Math.floor(context.clock.now() / DAY) * DAY
    const known = await cache.get(account, key)
    if (known?.day !== day) await cache.put(account, key, { limits: { ...(reads && { reads }), tags, projects }, day })
    for (const listener of listeners) listener(context.accountOf(account).id, !known || !isRecent(known))
  }

  return {
    add: (account, limits) => add(account, limits).catch(ignoreErrors()).catch(context.failed('recording an assistant’s limits')),
    list: async (account) => (await cache.list(account, { limit: MAX_KEPT })).items.filter(isRecent).map(({ limits }) => limits),
    onAdd: (listener) => void listeners.push(listener),
  }
}
