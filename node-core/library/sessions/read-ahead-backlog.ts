/** Stores which conversations still need a summary or a credential scan, so that the node skips the rest after a restart. */
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import { sources } from '../../contract/content.ts'
import { isAgentSession } from '../../contract/library/agent-sources.ts'
import { type AccountRef, type StoredRow, states } from '../conversations/index.ts'
import { FACTS_REVISION } from './facts-cache.ts'

/** Local ids of conversations. */
export interface Backlog {
  /** Sessions that may lack their summary. */
  readonly summaries: Set<number>
  /** Conversations that may still need a credential scan. Those that no assistant may read stay in this set. */
  readonly scans: Set<number>
  save(): Promise<void>
}
/** One bit for each id. */
interface Stored {
  revision: string
  summaries: Uint8Array
  scans: Uint8Array
}

const KEY = 'backlog'
/** The lowest conversation version that the backlog does not cover. Rebuilding the library deletes this row. */
const selectPosition = "SELECT position FROM follower WHERE account = ? AND name = 'read-ahead'"
const savePosition = `INSERT INTO follower (account, name, position) VALUES (?, 'read-ahead', ?)
  ON CONFLICT (account, name) DO UPDATE SET position = excluded.position`
/** A version is negative after a change without an event. */
const selectChanged =
  'SELECT id, version, source FROM conversation WHERE account = ? AND state = ? AND (version >= ? OR version < 0)'

function bitsOf(ids: ReadonlySet<number>): Uint8Array {
  const bits = new Uint8Array((ids.values().reduce((a, b) => Math.max(a, b), 0) >>> 3) + 1)
  for (const id of ids) bits[id >>> 3] = (bits[id >>> 3] ?? 0) | (1 << (id & 7))
  return bits
}
function idsIn(bits: Uint8Array = new Uint8Array()): Set<number> {
  const ids = new Set<number>()
  for (let id = 0; id < bits.length * 8; id++) if ((bits[id >>> 3] ?? 0) & (1 << (id & 7))) ids.add(id)
  return ids
}

/** Returns a function that loads an account's backlog, and adds the conversations that have changed since it was stored. */
export function createBacklogLoader(context: ContextWith<'clock' | 'storage'>): (account: AccountRef) => Promise<Backlog> {
  const { reader, writer } = context
  const cache = createCache<Stored>(context, {
    name: 'sessions.read-ahead',
    source: 'none',
    subject: 'none',
    time: () => 0,
    limits: () => ({ items: 1, bytes: 16 << 20 }),
  })

  return async ({ id: account, did }) => {
    const found = await cache.get(did, KEY)
    let stored = found?.revision === FACTS_REVISION ? found : undefined
    const from = (stored && (await reader.get<{ position: number }>(selectPosition, [account]))?.position) ?? 0
    const [summaries, scans] = [idsIn(stored?.summaries), idsIn(stored?.scans)]
    const changed = await reader.all<Pick<StoredRow, 'id' | 'version' | 'source'>>(selectChanged, [account, states.shown, from])
    for (const { id, source } of changed) {
      scans.add(id)
      if (isAgentSession(sources[source] ?? '')) summaries.add(id)
    }

    async function save(): Promise<void> {
      if (!stored && scans.size === 0) return
      const now = { revision: FACTS_REVISION, summaries: bitsOf(summaries), scans: bitsOf(scans) }
      if (stored && Buffer.compare(stored.summaries, now.summaries) === 0 && Buffer.compare(stored.scans, now.scans) === 0) return
      await cache.put(did, KEY, now)
      stored = now
    }
    const position = changed.reduce((highest, { version }) => Math.max(highest, version + 1), from)
    if (position > from) {
      // Save the backlog before the position. After a crash between the two, the same conversations are just added again.
      await save()
      await writer.execute([{ sql: savePosition, parameters: [account, position] }])
    }
    return { summaries, scans, save }
  }
}
