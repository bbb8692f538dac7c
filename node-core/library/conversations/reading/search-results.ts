/** Resolves search filters and hits against the library. */

import { isShareKey } from '../../../contract/capture.ts'
import type { Message } from '../../../contract/content.ts'
import { fromBase32, type NoteId, toBase32, type UnitId, unitIdOf } from '../../../contract/ids.ts'
import { partsWithTexts, textsOfParts } from '../../../contract/library/part-texts.ts'
import { asOwner } from '../../../contract/owner-scope.ts'
import { documentRoles, isMessageRole } from '../../../ports/documents.ts'
import type { MatchedDocument, MatchSource } from '../../../ports/search-results.ts'
import type { Query } from '../../../ports/storage.ts'
import type { Position, Secret } from '../../../text/found-credentials.ts'
import { withoutTerminalCodes } from '../../../text/terminal-codes.ts'
import type { FacetLookup } from '../facets/facet-index.ts'
import { rowsAt } from '../store/load.ts'
import { openNote, textIn } from '../store/notes.ts'
import { states } from '../store/tables.ts'
import type { TreeEntry } from '../store/tree-block.ts'
import { searchTextOf, unitsOf } from '../text/units.ts'
import { createCache } from './cache.ts'
import { matchingIdsQuery } from './list.ts'
import type { AccountRef, Library, VisibleConversation } from './read.ts'
import { createRetitled } from './retitled.ts'
import { idOfEntry } from './views.ts'

type Tags = Awaited<ReturnType<FacetLookup['tags']>>
type Credentials = { positions: ReadonlyMap<number, Position[]>; secrets: Secret[] }

const FILTERS_BYTES = 8 * 1024 * 1024
const HEADS_BYTES = 8 * 1024 * 1024
const EARLIER_MESSAGES = 8

export function createHitResolver(
  library: Library,
  facets: FacetLookup,
  accountAt: (id: number) => AccountRef,
  generation: () => number,
  credentialsOf?: (library: Library, shown: VisibleConversation) => Promise<Credentials | undefined>,
): MatchSource {
  const { reader, keysOf } = library
  const sets = createCache<{ generation: number; ids: ReadonlySet<number> }>(FILTERS_BYTES)
  const heads = createCache<{ generation: number; shown: VisibleConversation }>(HEADS_BYTES)
  const tagLists = createCache<{ generation: number; tags: Tags }>(FILTERS_BYTES)
  const found = createCache<{ shown: VisibleConversation; credentials: Credentials }>(HEADS_BYTES)
  const retitled = createRetitled(library, generation)

  /** Local ids matching a query, cached until the next commit because search-as-you-type repeats filters. */
  async function numbers(key: string, queryFor: () => Query | Promise<Query>): Promise<ReadonlySet<number>> {
    const cached = sets.get(key)
    if (cached?.generation === generation()) return cached.ids
    const now = generation()
    const query = await queryFor()
    const ids = new Set((await reader.all<{ id: number }>(query.sql, query.parameters)).map((row) => row.id))
    sets.set(key, { generation: now, ids }, { size: 100 + ids.size * 24 })
    return ids
  }

  async function tagsOf(account: number): Promise<Tags> {
    const now = generation()
    const cached = tagLists.get(`${account}`)
    if (cached?.generation === now) return cached.tags
    const tags = await facets.tags(account)
    const size = [...tags.values()].reduce((sum, having) => sum + 100 + having.length * 8, 100)
    tagLists.set(`${account}`, { generation: now, tags }, { size })
    return tags
  }

  /** The visible ones of these conversations. Cached until the next commit, like the filters. */
  async function conversations(account: AccountRef, locals: Set<number>): Promise<Map<number, VisibleConversation>> {
    const now = generation()
    const visible = new Map<number, VisibleConversation>()
    for (const local of locals) {
      const cached = heads.get(`${account.id}/${local}`)
      if (cached?.generation === now) visible.set(local, cached.shown)
    }
    const missing = [...locals].filter((local) => !visible.has(local))
    for (const row of missing.length > 0 ? await rowsAt(reader, account.id, missing) : []) {
      const stored = library.shownOf(account, row)
      if (!stored) continue
      const shown = await library.labels.titled(stored)
      visible.set(row.id, shown)
      heads.set(`${account.id}/${row.id}`, { generation: now, shown }, { size: 1000 + 3 * (row.head?.length ?? 0) })
    }
    return visible
  }

  async function cachedCredentials(shown: VisibleConversation): Promise<Credentials | undefined> {
    const key = `${shown.account.id}/${shown.row.id}`
    const cached = found.get(key)
    if (cached?.shown === shown) return cached.credentials
    const credentials = await credentialsOf?.(library, shown)
    if (!credentials) return undefined
    const size = credentials.secrets.reduce(
      (sum, { within }) => sum + 100 + within.length,
      1000 + 50 * credentials.positions.size,
    )
    found.set(key, { shown, credentials }, { size })
    return credentials
  }

  async function title(shown: VisibleConversation, ordinal: number, role: number): Promise<MatchedDocument | undefined> {
    if (role === documentRoles.title && shown.head.titleOrdinal !== ordinal) return undefined
    const tags = role === documentRoles.tags ? [...(await tagsOf(shown.account.id))] : []
    const labels = tags.flatMap(([tag, having]) => (having.includes(shown.row.id) ? [`#${tag}`] : []))
    return {
      conversation: aboutOf(shown),
      isLinkCopy: isLinkCopy(shown),
      kind: 'title',
      role: null,
      time: shown.row.updated || null,
      text: [shown.head.title, ...labels].filter(Boolean).join(' '),
      unitWith: () => undefined,
    }
  }

  async function note(
    account: number,
    shown: VisibleConversation | undefined,
    ordinal: number,
  ): Promise<MatchedDocument | undefined> {
    const row = await reader.get<{ name: Uint8Array; sealed: Uint8Array; updated: number }>(
      'SELECT name, sealed, updated FROM note WHERE account = ? AND ordinal = ? AND deleted = 0',
      [account, ordinal],
    )
    if (!row) return undefined
    const { id, update } = openNote(account, keysOf(account), row.name, row.sealed)
    return {
      conversation: shown ? aboutOf(shown) : null,
      kind: 'note',
      note: toBase32(id) as NoteId,
      role: null,
      time: row.updated,
      text: textIn(update),
      unitWith: () => undefined,
    }
  }

  const matching: MatchSource['allowed'] = async (account, filter) => {
    if (filter.conversation) {
      const { row } = await library.find(asOwner(accountAt(account)), filter.conversation)
      return (conversation) => conversation === row.id
    }
    const { import: importId, conversation: _, ...others } = filter
    const given = Object.entries(filter).filter(([, value]) => value !== undefined)
    if (given.length > 0) {
      const ids = await numbers(`${account}/${JSON.stringify(given)}`, () =>
        matchingIdsQuery(facets, asOwner(accountAt(account)), { ...others, import: importId && fromBase32(importId) }),
      )
      return (conversation) => ids.has(conversation)
    }
    const away = await numbers(`${account}/away`, () => ({
      sql: 'SELECT id FROM conversation WHERE account = ? AND state <> ?',
      parameters: [account, states.shown],
    }))
    return away.size === 0 ? undefined : (conversation) => !away.has(conversation)
  }

  return {
    async allowed(account, { private: isPrivate, ...filter }) {
      const others = await matching(account, filter)
      if (!isPrivate) return others
      // Unlike the other filters, this one keeps documents.
      const hidden = new Set(await facets.having(account, 'private', []))
      return (conversation) => hidden.has(conversation) && (others?.(conversation) ?? true)
    },
    async tagged(account, matches) {
      const ids = [...(await tagsOf(account))].flatMap(([tag, having]) => (matches(tag) ? having : []))
      if (ids.length === 0) return []
      const rows = await reader.all<{ id: number; updated: number }>(
        'SELECT id, updated FROM conversation WHERE account = ? AND state = ? AND id IN (SELECT value FROM json_each(?))',
        [account, states.shown, JSON.stringify(ids)],
      )
      return rows.map(({ id, updated }) => ({ conversation: id, time: Math.floor(updated / 1000) }))
    },
    retitled: (account) => retitled(accountAt(account)),
    async credentials(account, places) {
      const known = new Map<number, Credentials | undefined>()
      const locals = new Set(places.map(({ conversation }) => conversation))
      for (const [local, shown] of await conversations(accountAt(account), locals))
        known.set(local, await cachedCredentials(shown))
      return places.map(({ conversation, ordinal, role }) => {
        const all = known.get(conversation)
        return all && { secrets: all.secrets, positions: isMessageRole(role) ? all.positions.get(ordinal) : undefined }
      })
    },
    async documents(account, places) {
      const owner = accountAt(account)
      const visible = await conversations(owner, new Set(places.map(({ conversation }) => conversation)))
      const wanted = places.flatMap(({ conversation, ordinal, role }, at) => {
        const shown = visible.get(conversation)
        return shown && isMessageRole(role) ? [{ shown, ordinal, at }] : []
      })
      const messages = await library.messagesWithOrdinals(owner, wanted)
      const documents: (MatchedDocument | undefined)[] = []
      for (const [at, { conversation, ordinal, role }] of places.entries()) {
        const shown = visible.get(conversation)
        if (role === documentRoles.note) documents[at] = await note(account, shown, ordinal)
        else documents[at] = shown && !isMessageRole(role) ? await title(shown, ordinal, role) : undefined
      }
      for (const [n, { shown, at }] of wanted.entries()) {
        const found = messages[n]
        if (found) documents[at] = messageDocument(library, shown, found.entry, found.message)
      }
      return documents
    },
  }
}

const aboutOf = ({ id, head, source }: VisibleConversation): MatchedDocument['conversation'] => ({
  id,
  title: head.title,
  source,
})

const isLinkCopy = ({ row, head }: VisibleConversation): boolean => row.archived === 1 && isShareKey(head.key)

/** The messages above `entry`, oldest first. Results of parallel calls may be messages of their own, so one is not enough. */
export async function messagesBefore(library: Library, shown: VisibleConversation, entry: TreeEntry): Promise<Message[]> {
  const indexed = await library.indexed(shown)
  const entries: TreeEntry[] = []
  for (let { parent } = entry; parent && entries.length < EARLIER_MESSAGES; parent = entries[0]?.parent ?? null) {
    const above = indexed.index.entry(indexed.index.find(parent))
    if (!above) break
    entries.unshift(above)
  }
  return await library.messages(indexed, entries)
}

function messageDocument(library: Library, shown: VisibleConversation, entry: TreeEntry, message: Message): MatchedDocument {
  const id = idOfEntry(shown.id, entry.id)
  return {
    conversation: aboutOf(shown),
    isLinkCopy: isLinkCopy(shown),
    kind: 'message',
    message: id,
    role: entry.role,
    time: entry.time ?? null,
    text: searchTextOf(message),
    whole: () => ({
      texts: textsOfParts(message.parts),
      textFrom: (changed) => searchTextOf({ ...message, parts: partsWithTexts(message.parts, changed) }),
    }),
    exchange: { message, earlier: () => messagesBefore(library, shown, entry) },
    unitWith(excerpt): UnitId {
      if (entry.units === 1) return unitIdOf(id, 0)
      const units = unitsOf(message)
      const unit =
        units.find((one) => withoutTerminalCodes(one.text).includes(excerpt)) ?? units.find((one) => one.text.length > 0)
      return unitIdOf(id, unit?.index ?? 0)
    },
  }
}
