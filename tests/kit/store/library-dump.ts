/**
 * Dumps a store's library without store-local values. Two stores with the same log give the same dump, and so does one
 * store before and after a rebuild.
 */
import type { ConversationId, Cursor } from '../../../node-core/contract/ids.ts'
import { toBase32 } from '../../../node-core/contract/ids.ts'
import { openNames } from '../../../node-core/library/conversations/facets/facets.ts'
import { blobsOfConversation } from '../../../node-core/library/conversations/files/blob-uses.ts'
import { openHead, openTree } from '../../../node-core/library/conversations/store/rows.ts'
import { states } from '../../../node-core/library/conversations/store/tables.ts'
import type { TestStore } from './store.ts'

const hex = (bytes: Uint8Array | null | undefined): string | null => (bytes ? Buffer.from(bytes).toString('hex') : null)
const sorted = <T>(items: T[]): T[] =>
  items
    .map((item) => ({ item, key: JSON.stringify(item) }))
    .sort((a, b) => (a.key < b.key ? -1 : 1))
    .map(({ item }) => item)

/** The library, as the API's methods return it. */
export async function dumpShown(store: TestStore) {
  const shown = []
  const documents = await store.reader.all<{ name: Uint8Array }>(
    'SELECT name FROM conversation WHERE account = ? AND state = 0',
    [store.account.id],
  )
  for (const { name } of documents) {
    const row = await store.reader.get<{ head: Uint8Array }>('SELECT head FROM conversation WHERE account = ? AND name = ?', [
      store.account.id,
      name,
    ])
    if (!row) continue
    const id = toBase32(openHead(store.account.id, store.keys, name, row.head).id) as ConversationId
    const detail = await store.call('conversations.get', { conversation: id })
    const tree = await store.call('conversations.tree', { conversation: id, limit: 1000 })
    const found = await store.library.find(store.account, id)
    const whole = await store.library.tree(found)
    shown.push({
      detail: { ...detail, imports: sorted(detail.imports), leaves: sorted(detail.leaves) },
      current: tree.current,
      tree: sorted(tree.items),
      messages: sorted(await store.library.messages(whole, whole.entries)),
      extra: (await store.library.extra(whole)) ?? null,
      units: await store.call('conversations.units', { conversation: id, limit: 50 }),
      notes: sorted((await store.call('notes.list', { target: id, limit: 100 })).items),
      tags: sorted((await store.call('tags.list', { target: id, limit: 100 })).items),
    })
  }
  const listed = []
  for (let cursor: Cursor | null | undefined; cursor !== null;) {
    const page: Awaited<ReturnType<typeof list>> = await list(store, cursor)
    listed.push(...page.items)
    cursor = page.next
  }
  const facets = await store.call('facets.get', {})
  return {
    shown: sorted(shown),
    listed: sorted(listed),
    facets: {
      sources: sorted(facets.sources),
      models: sorted(facets.models),
      projects: sorted(facets.projects),
      tags: sorted(facets.tags),
    },
    notes: sorted((await store.call('notes.list', { limit: 100 })).items),
    tags: sorted((await store.call('tags.list', { limit: 100 })).items),
  }
}
const list = (store: TestStore, cursor: Cursor | undefined) =>
  store.call('conversations.list', { limit: 3, ...(cursor ? { cursor } : {}) })

/** The search results for each of the words. */
export async function dumpFound(store: TestStore, words: readonly string[]) {
  const found: Record<string, unknown[]> = {}
  for (const q of words) {
    const { items } = await store.call('search.find', { q, limit: 100 })
    found[q] = sorted(
      items.map(({ conversation, kind, message, note }) => ({ conversation: conversation?.id ?? null, kind, message, note })),
    )
  }
  return found
}

/** The rows, with encrypted columns decrypted and local numbers replaced by what they refer to. */
export async function dumpRows(store: TestStore) {
  const { reader, account, keys } = store
  const all = <Row>(sql: string) => reader.all<Row>(sql, [account.id])
  const names = new Map(
    (await all<{ id: number; name: Uint8Array }>('SELECT id, name FROM conversation WHERE account = ?')).map((row) => [
      row.id,
      hex(row.name),
    ]),
  )
  const digests = new Map(
    (await all<{ id: number; digest: Uint8Array }>('SELECT id, digest FROM chunk WHERE account = ?')).map((row) => [
      row.id,
      hex(row.digest),
    ]),
  )
  const contributions = await all<{
    conversation: number
    n: number
    chunk: number
    import: Uint8Array
    updated: number
    milliseconds: number
    counter: number
    device: string
  }>('SELECT conversation, n, chunk, import, updated, milliseconds, counter, device FROM contribution WHERE account = ?')
  const chunkAt = new Map(contributions.map((row) => [`${row.conversation}/${row.n}`, digests.get(row.chunk)]))
  const saidOf = new Set(
    (
      await reader.all<{ conversation: number }>(
        'SELECT conversation FROM said_chunk WHERE account = ? UNION SELECT conversation FROM tagging WHERE account = ?',
        [account.id, account.id],
      )
    ).map(({ conversation }) => conversation),
  )
  const conversations = []
  for (const row of await all<Record<string, number> & { name: Uint8Array; head: Uint8Array | null }>(
    'SELECT * FROM conversation WHERE account = ?',
  )) {
    const { id = 0, name, head, version: _v, contributions: _c, fingerprint: _f, ...plain } = row
    const opened = head && openHead(account.id, keys, name, head)
    const said = saidOf.has(id)
    // An erased import leaves an empty row that a rebuild does not create, so such rows are ignored.
    const nothing = row.state === states.awaited && !said
    if (nothing && row.incarnation === 0) continue
    const base = { ...plain, account: 0, name: hex(name) }
    // For a later incarnation, a rebuild knows that the previous one ended.
    if (nothing) {
      conversations.push({ ...base, state: states.deleted, incarnation: Number(row.incarnation) - 1 })
      continue
    }
    if (row.state === states.hidden || row.state === states.awaited) {
      // Hidden conversations are derived again before they are shown.
      conversations.push({ name: hex(name), state: row.state, incarnation: row.incarnation, edits: opened?.edits })
      continue
    }
    if (!opened) {
      conversations.push(base)
      continue
    }
    const stored = await reader.get<{ tree: Uint8Array }>(
      'SELECT tree FROM conversation_tree WHERE account = ? AND conversation = ?',
      [account.id, id],
    )
    if (!stored) throw new Error('a conversation without a tree')
    const { entries, blobs } = openTree(account.id, keys, name, stored.tree)
    const { registers, nextOrdinal: _n, titleOrdinal, ...rest } = opened
    conversations.push({
      ...base,
      head: { ...rest, id: hex(rest.id), titled: titleOrdinal > 0 },
      registers: Object.fromEntries(
        Object.entries(registers)
          .sort()
          .map(([field, [value, n]]) => [field, [value, chunkAt.get(`${id}/${n}`)]]),
      ),
      blobs,
      entries: sorted(
        entries.map(({ ordinal: _o, contribution, ...entry }) => ({ ...entry, chunk: chunkAt.get(`${id}/${contribution}`) })),
      ),
    })
  }
  type Row = Record<string, unknown> & { conversation: number }
  const named = (rows: Row[]) =>
    sorted(
      rows.map((row) =>
        Object.fromEntries(
          Object.entries({ ...row, conversation: names.get(row.conversation) ?? null } as Record<string, unknown>).map(
            ([key, value]) => [key, value instanceof Uint8Array ? hex(value) : value],
          ),
        ),
      ),
    )
  const notes = (await all<Row>(
    'SELECT conversation, name, created, updated, deleted, sealed IS NULL AS empty FROM note WHERE account = ?',
  )) as Row[]
  return {
    conversations: sorted(conversations),
    contributions: sorted(
      contributions.map(({ n: _n, chunk, conversation, import: importId, ...row }) => ({
        ...row,
        conversation: names.get(conversation),
        chunk: digests.get(chunk),
        import: hex(importId),
      })),
    ),
    vouches: sorted(
      (
        await all<{ import: Uint8Array; conversation: number; n: number }>(
          'SELECT import, conversation, n FROM vouch WHERE account = ?',
        )
      ).map((row) => ({
        import: hex(row.import),
        chunk: chunkAt.get(`${row.conversation}/${row.n}`),
      })),
    ),
    items: named(await all('SELECT import, conversation FROM import_item WHERE account = ?')),
    undone: named(await all('SELECT import, 0 AS conversation, milliseconds, erased FROM undone_import WHERE account = ?')),
    facets: sorted(
      (
        await all<{ conversation: number; imported: Uint8Array | null; own: Uint8Array | null }>(
          `SELECT f.conversation, f.imported, f.own FROM facet f JOIN conversation c ON c.account = f.account AND c.id = f.conversation AND c.state = 0 WHERE f.account = ?`,
        )
      ).map(({ conversation, ...cells }) => [
        names.get(conversation),
        ...(['imported', 'own'] as const).map(
          (side) => cells[side] && openNames(store.account.id, conversation, side, store.keys, cells[side]),
        ),
      ]),
    ),
    taggings: named(
      (
        await all<Row & { chunk: number }>(
          'SELECT conversation, name, is_on, milliseconds, counter, chunk FROM tagging WHERE account = ?',
        )
      ).map((row) => ({ ...row, chunk: digests.get(row.chunk) })),
    ),
    notes: named(notes),
    said: sorted(
      (
        await all<{ conversation: number; name: Uint8Array; chunk: number }>(
          'SELECT conversation, name, chunk FROM said_chunk WHERE account = ?',
        )
      ).map((row) => [names.get(row.conversation) ?? null, hex(row.name), digests.get(row.chunk)]),
    ),
    blobs: sorted(
      (
        await Promise.all(
          [...names].map(async ([id, name]) => [name, sorted(await blobsOfConversation(reader, account.id, keys, id))]),
        )
      ).filter(([, used]) => used && used.length > 0),
    ),
  }
}
