/** The list of what assistants and tokens have read. It stores conversations' ids, and looks up their titles when it is shown. */

import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { AssistantActivity } from '../../contract/api/tokens.ts'
import { MINUTE } from '../../contract/durations.ts'
import { type ConversationId, type Cursor, type Did, entityPattern, toBase32 } from '../../contract/ids.ts'

/** `read` are the conversations of which the answers held more than the title. */
type Entry = Omit<AssistantActivity, 'conversations' | 'conversationCount'> & { read?: string[]; exported?: number }

export interface TokenRead {
  method: string
  conversations: readonly string[]
  bulk: AssistantActivity['bulk']
  /** The conversations of an export that was not limited to `conversations`. The list only counts them, since they would fill it. */
  exported: readonly string[] | undefined
}

interface LastRead {
  time: number
  client: string
}

export interface ActivityDeps {
  /** Undefined for a conversation that is no longer in the library. */
  titleOf(account: Did, conversation: ConversationId): Promise<{ title: string | null } | undefined>
  nameOfToken(account: Did, token: string): Promise<string | undefined>
}
/** A token's recent requests, which share one entry. */
interface Requests {
  account: Did
  id: string
  name: Promise<string | undefined>
  since: number
  time: number
  count: number
  bulk: AssistantActivity['bulk']
  exported: number
  methods: Set<string>
  read: Set<string>
}

const ENTRY_SPAN_MS = 10 * MINUTE
const READ_PER_ENTRY = 200
const TITLES_PER_ENTRY = 3

export type Activity = ReturnType<typeof createActivity>

export function createActivity(
  context: ContextWith<'after' | 'clock' | 'failed' | 'random' | 'storage'>,
  { titleOf, nameOfToken }: ActivityDeps,
) {
  const { clock, random } = context
  const entries = createCache<Entry>(context, {
    name: 'assistant.activity',
    // A query often repeats words of the conversations that it found.
    source: {
      conversations: ({ read = [] }) => read,
      withoutText: (entry) => (entry.subject && entry.tool !== 'api' ? { ...entry, subject: '' } : entry),
    },
    subject: 'none',
    time: ({ time }) => time,
    groups: ({ read = [] }) => read,
    limits: () => ({ items: 5000, bytes: 4 << 20 }),
  })
  /** The last export of each conversation. Grouped by the id's first character, so an export is 32 writes and a look-up one small read. */
  const lastExports = createCache<Map<string, LastRead>>(context, {
    name: 'assistant.exported',
    source: 'none',
    subject: 'none',
    time: () => clock.now(),
    limits: () => ({ items: 100, bytes: 32 << 20 }),
  })
  /** By token and kind of request. */
  const latest = new Map<string, Requests>()
  const unsaved = new Set<Requests>()
  let cancelTimer: (() => void) | undefined
  let saving = Promise.resolve()

  async function save({ account, id, name, time, count, bulk, exported, methods, read }: Requests): Promise<void> {
    const subject = [...methods].join(', ').slice(0, 200)
    await entries.put(account, id, {
      id,
      time,
      client: (await name) ?? '',
      tool: 'api',
      subject,
      error: null,
      requests: count,
      read: [...read],
      ...(bulk && { bulk, exported }),
    })
  }
  async function saveExport({ account, name }: Requests, conversations: readonly string[], time: number): Promise<void> {
    const read = { time, client: (await name) ?? '' }
    for (const [first, ids] of Map.groupBy(conversations, (id) => id.charAt(0))) {
      const before = (await lastExports.get(account, first)) ?? []
      await lastExports.put(account, first, new Map([...before, ...ids.map((id) => [id, read] as const)]))
    }
  }
  function flush(): Promise<void> {
    cancelTimer?.()
    cancelTimer = undefined
    for (const requests of unsaved)
      saving = saving.then(() => save(requests)).catch(context.failed('recording what a token has read'))
    unsaved.clear()
    for (const [key, { since }] of latest) if (clock.now() - since >= ENTRY_SPAN_MS) latest.delete(key)
    return saving
  }

  async function viewOf(account: Did, { read = [], exported = 0, ...entry }: Entry): Promise<AssistantActivity> {
    // Also list the conversation if the read failed, or returned only an outline.
    const named = entry.tool === 'read_conversation' && entityPattern.test(entry.subject) ? [entry.subject] : read
    const found = (named.slice(0, TITLES_PER_ENTRY) as ConversationId[]).map(async (id) => {
      const shown = await titleOf(account, id)
      return shown ? [{ id, title: shown.title }] : []
    })
    return { ...entry, conversations: (await Promise.all(found)).flat(), conversationCount: Math.max(named.length, exported) }
  }

  return {
    flush,
    add(account: Did, entry: Omit<Entry, 'id' | 'time'>): Promise<void> {
      const id = toBase32(random(16))
      return entries.put(account, id, { ...entry, id, time: clock.now() })
    },
    /** Counts a token's read through the API. It is written within a minute, together with the token's other reads. */
    countRead(account: Did, token: string, { method, conversations, bulk, exported = [] }: TokenRead): void {
      const [now, key] = [clock.now(), `${token} ${bulk}`]
      function current(): Requests {
        const known = latest.get(key)
        if (known && now - known.since < ENTRY_SPAN_MS && known.read.size < READ_PER_ENTRY) return known
        const name = known?.name ?? nameOfToken(account, token).catch(() => undefined)
        const next = {
          account,
          id: toBase32(random(16)),
          name,
          since: now,
          time: now,
          count: 0,
          bulk,
          exported: 0,
          methods: new Set<string>(),
          read: new Set<string>(),
        }
        latest.set(key, next)
        return next
      }
      function touched(): Requests {
        const requests = current()
        requests.time = now
        requests.methods.add(method)
        unsaved.add(requests)
        return requests
      }
      const first = touched()
      first.count++
      first.exported = Math.max(first.exported, exported.length)
      if (exported.length > 0)
        saving = saving.then(() => saveExport(first, exported, now)).catch(context.failed('recording what a token has exported'))
      for (const conversation of conversations) touched().read.add(conversation)
      cancelTimer ??= context.after(MINUTE, () => void flush())
    },
    async list(
      account: Did,
      page: { cursor?: string | undefined; limit: number },
    ): Promise<{ items: AssistantActivity[]; next: Cursor | null }> {
      await flush()
      const { items, next } = await entries.list(account, page)
      return { items: await Promise.all(items.map((entry) => viewOf(account, entry))), next }
    },
    async lastRead(account: Did, conversation: string): Promise<LastRead | null> {
      if (unsaved.values().some(({ read }) => read.has(conversation))) void flush()
      await saving
      const [last] = (await entries.list(account, { group: conversation, limit: 1 })).items
      const exported = (await lastExports.get(account, conversation.charAt(0)))?.get(conversation)
      if (exported && exported.time > (last?.time ?? 0)) return exported
      return last ? { time: last.time, client: last.client } : null
    },
  }
}
