/** Loads conversations, trees and messages. All content reads go through this module. */

import { LRUCache } from 'lru-cache'
import type { Message } from '../../../contract/content.ts'
import { ignoreErrors, VivimError } from '../../../contract/errors.ts'
import { type ConversationId, type Did, fromBase32, toBase32 } from '../../../contract/ids.ts'
import { isOpen } from '../../../contract/scope.ts'
import { decryptChunk } from '../../../log/encoding/chunk.ts'
import { decode } from '../../../log/encoding/dag-cbor-read.ts'
import type { KeysOf } from '../../../ports/sealer.ts'
import type { Reader } from '../../../ports/storage.ts'
import { selectEach } from '../../../util/select-each.ts'
import { createFacetIndex, type FacetIndex } from '../facets/facet-index.ts'
import type { GroupingOf } from '../facets/grouping.ts'
import type { Spilled } from '../ingest/encode.ts'
import type { Parents } from '../omitted-records.ts'
import type { ScopedAccount } from '../reading/scoped.ts'
import { findRow, headOf, rowAt, type StoredRow, sourceOf } from '../store/load.ts'
import { conversationHash, openTree, openTreeRecords } from '../store/rows.ts'
import { states } from '../store/tables.ts'
import type { TreeEntry } from '../store/tree-block.ts'
import { inOrder, type View, viewOf } from '../store/view.ts'
import { createCache } from './cache.ts'
import { createSessionLabels, type SessionLabels } from './session-labels.ts'
import { StoredMessages } from './stored-messages.ts'
import { TreeIndex } from './tree-index.ts'
import type { AccountRef, VisibleConversation } from './visible.ts'

export interface LibraryReaderDeps {
  reader: Reader
  keysOf: KeysOf
  readBlob(owner: Did, id: string): Promise<Uint8Array>
  /** Cache size for decrypted chunks and trees, in bytes. */
  cacheBytes: number
  grouping: GroupingOf
}
export type { AccountRef, VisibleConversation }
export interface ConversationTree extends VisibleConversation {
  entries: readonly TreeEntry[]
  blobs: Readonly<Record<string, string>>
  view: View
  /** The messages whose entry may have another parent than their stored content: see `omitted-records.ts`. */
  parents?: Parents | undefined
}

export interface IndexedConversation extends VisibleConversation {
  index: TreeIndex
  blobs: ConversationTree['blobs']
}
type CachedTree = Pick<IndexedConversation, 'index' | 'blobs'> & { version: number }

/** The tree fields needed to load messages. */
type MessageSource = Pick<ConversationTree, 'account' | 'row' | 'blobs'> & Partial<Pick<ConversationTree, 'entries' | 'parents'>>

export interface Library {
  readonly reader: Reader
  readonly keysOf: KeysOf
  readonly facets: FacetIndex
  readonly labels: SessionLabels
  readonly grouping: GroupingOf
  /** Looks up a conversation. Throws `not-found` if it is missing, not visible or outside the scope. */
  find(account: ScopedAccount, id: ConversationId): Promise<VisibleConversation>
  /** Those of `ids` that `find` would find, with their local ids, in one query. */
  existing(account: ScopedAccount, ids: readonly ConversationId[]): Promise<Map<ConversationId, number>>
  /** Looks up by local id. Undefined if the conversation is not visible. */
  at(account: ScopedAccount, local: number): Promise<VisibleConversation | undefined>
  /** Unlike `find` and `at`, it gives the stored title: see `labels.titled`. */
  shownOf(account: AccountRef, row: StoredRow): VisibleConversation | undefined
  /** Decodes every entry. Use `indexed` to read only some. */
  tree(shown: VisibleConversation): Promise<ConversationTree>
  indexed(shown: VisibleConversation): Promise<IndexedConversation>
  /** Loads one message by its hexadecimal id. Error: `not-found`. */
  message(conversation: IndexedConversation, id: string): Promise<{ entry: TreeEntry; message: Message }>
  /** Loads messages by their numbers in the search index, in two queries. An element is undefined if it was replaced or erased. */
  messagesWithOrdinals(
    account: AccountRef,
    wanted: readonly { shown: VisibleConversation; ordinal: number }[],
  ): Promise<({ entry: TreeEntry; message: Message } | undefined)[]>
  /** Loads messages in entry order, with attachment blob ids. An element is undefined if its chunk was erased. */
  messagesAt(tree: MessageSource, entries: readonly TreeEntry[]): Promise<(Message | undefined)[]>
  /** Like `messagesAt`, but omits erased messages. */
  messages(tree: MessageSource, entries: readonly TreeEntry[]): Promise<Message[]>
  /** Provider-specific conversation metadata. */
  extra(shown: VisibleConversation): Promise<Record<string, unknown> | undefined>
  release(): void
}

const shownColumn = `(SELECT c.id FROM conversation c WHERE c.account = ? AND c.name = v.name AND c.state = ${states.shown}) AS id`
const selectTree = 'SELECT tree FROM conversation_tree WHERE account = ? AND conversation = ?'

const selectChunk = `SELECT k.digest, k.sealed FROM contribution c JOIN chunk k ON k.account = c.account AND k.id = c.chunk
  WHERE c.account = ? AND c.conversation = ? AND c.n = ?`

const selectTrees = `SELECT conversation, tree FROM conversation_tree
  WHERE account = ? AND conversation IN (SELECT value FROM json_each(?))`

/** A slot is one number for a contribution: its conversation times this, plus its `n`. */
const SLOTS = 2 ** 24
const selectChunks = `SELECT c.conversation * ${SLOTS} + c.n AS slot, k.digest, k.sealed
  FROM contribution c JOIN chunk k ON k.account = c.account AND k.id = c.chunk
  WHERE c.account = ? AND c.conversation IN (SELECT value FROM json_each(?))
    AND c.conversation * ${SLOTS} + c.n IN (SELECT value FROM json_each(?))`

interface ChunkRow {
  digest: Uint8Array
  sealed: Uint8Array | null
}

/** Trees too large for the usual cache are kept only while someone reads them. The budget fits 500,000 messages. */
const LARGE_TREES = { maxSize: 64 * 1024 * 1024, ttl: 60_000, ttlAutopurge: true, updateAgeOnGet: true }

/** With more messages than this, building a tree's tables takes over a few milliseconds. */
const HUGE_TREE = 10_000

/** Stands for a message that is damaged or has not synced yet. */
export const placeholderParts = (units: number): Message['parts'] =>
  Array.from({ length: Math.max(1, units) }, () => ({ type: 'unknown', kind: 'awaited', raw: null }))

export function createLibrary({ reader, keysOf, readBlob, cacheBytes, grouping }: LibraryReaderDeps): Library {
  const chunks = createCache<StoredMessages>(cacheBytes / 2)
  const trees = createCache<CachedTree>(cacheBytes / 2)
  const largeTrees = new LRUCache<string, CachedTree>(LARGE_TREES)

  /** Trees being opened, by key and version. A reader asks for several views of a conversation at once. */
  const opening = new Map<string, Promise<CachedTree>>()

  const shownOf = (account: AccountRef, row: StoredRow | undefined): VisibleConversation | undefined => {
    if (!row || row.state !== states.shown) return undefined
    const head = headOf(account.id, keysOf(account.id), row)
    return head && { account, row, head, id: toBase32(head.id) as ConversationId, source: sourceOf(row) }
  }

  /** Undefined if the chunk was erased. */
  async function contribution(account: number, local: number, n: number): Promise<StoredMessages | undefined> {
    const key = `${account}/${local}/${n}`
    const cached = chunks.get(key)
    if (cached) return cached
    const row = await reader.get<ChunkRow>(selectChunk, [account, local, n])
    return row && openContribution(account, key, row)
  }

  function openContribution(account: number, key: string, { digest, sealed }: ChunkRow): StoredMessages | undefined {
    if (!sealed) return undefined
    const messages = new StoredMessages(decryptChunk(account, digest, sealed, keysOf(account).sealer))
    chunks.set(key, messages, { size: 500 + messages.chunk.length })
    return messages
  }

  /** Like {@link contribution} for several slots, in one query. */
  async function contributionsAt(account: number, slots: Set<number>): Promise<Map<number, StoredMessages | undefined>> {
    const localOf = (slot: number): number => Math.floor(slot / SLOTS)
    const keyOf = (slot: number): string => `${account}/${localOf(slot)}/${slot % SLOTS}`
    const opened = new Map([...slots].map((slot) => [slot, chunks.get(keyOf(slot))]))
    const missing = [...slots].filter((slot) => !opened.get(slot))
    if (missing.length === 0) return opened
    const parameters = [account, JSON.stringify(missing.map(localOf)), JSON.stringify(missing)]
    for (const row of await reader.all<ChunkRow & { slot: number }>(selectChunks, parameters))
      opened.set(row.slot, openContribution(account, keyOf(row.slot), row))
    return opened
  }

  async function sealedTree({ account, row }: VisibleConversation): Promise<Uint8Array> {
    const stored = await reader.get<{ tree: Uint8Array }>(selectTree, [account.id, row.id])
    if (!stored) throw new VivimError('not-found')
    return stored.tree
  }

  async function loadTree(shown: VisibleConversation, given: Uint8Array | undefined): Promise<CachedTree> {
    const { account, row, head } = shown
    const sealed = given ?? (await sealedTree(shown))
    const { models, records, blobs } = await openTreeRecords(account.id, keysOf(account.id), row.name, sealed)
    return { index: new TreeIndex(models, records, head.registers.current?.[0]), blobs, version: row.version }
  }

  function keptTree({ account, row }: VisibleConversation): CachedTree | undefined {
    const key = `${account.id}/${row.id}`
    const cached = trees.get(key) ?? largeTrees.get(key)
    return cached?.version === row.version ? cached : undefined
  }

  /** Like {@link openedTree} for several conversations, in one query. Omits those deleted meanwhile. */
  async function treesOf(
    account: number,
    all: Set<VisibleConversation>,
  ): Promise<Map<VisibleConversation, CachedTree | undefined>> {
    const found = new Map([...all].map((shown) => [shown, keptTree(shown)]))
    const missing = new Map([...all].filter((shown) => !found.get(shown)).map((shown) => [shown.row.id, shown]))
    if (missing.size === 0) return found
    const parameters = [account, JSON.stringify([...missing.keys()])]
    for (const { conversation, tree } of await reader.all<{ conversation: number; tree: Uint8Array }>(selectTrees, parameters)) {
      const shown = missing.get(conversation)
      if (shown) found.set(shown, await openedTree(shown, tree))
    }
    return found
  }

  /** Opens a tree and caches it. */
  async function openedTree(shown: VisibleConversation, sealed?: Uint8Array): Promise<CachedTree> {
    const key = `${shown.account.id}/${shown.row.id}`
    const name = `${key}/${shown.row.version}`
    const pending = opening.get(name)
    if (pending) return await pending
    const loading = loadTree(shown, sealed)
    opening.set(name, loading)
    try {
      const tree = await loading
      // After a `release` meanwhile, the tree may be from before a rebuild.
      if (opening.get(name) !== loading) return tree
      const size = tree.index.bytes + Object.keys(tree.blobs).length * 200
      const large = size > trees.maxEntrySize
      ;(large ? trees : largeTrees).delete(key)
      ;(large ? largeTrees : trees).set(key, tree, { size })
      return tree
    } finally {
      if (opening.get(name) === loading) opening.delete(name)
    }
  }

  /** Loads a message from its blob. Returns placeholder content if the blob has not synced yet. */
  async function spilledMessage(owner: Did, stored: Spilled): Promise<Message> {
    const bytes = await readBlob(owner, stored.spilled).catch(ignoreErrors('blob-not-found'))
    if (bytes) return decode<Message>(bytes)
    const { spilled: _spilled, hash: _hash, units, ...rest } = stored
    return { ...rest, parts: placeholderParts(units) }
  }

  /** An entry names its parent by a hash, so the provider's id is read from the parent's content. */
  async function withParentOf(entry: TreeEntry, message: Message, { parents: _, ...tree }: MessageSource): Promise<Message> {
    const [parent] = await library.messages(tree, tree.entries?.filter(({ id }) => id === entry.parent) ?? [])
    return parent ? { ...message, parent: parent.id } : message
  }

  const library: Library = {
    reader,
    keysOf,
    facets: createFacetIndex(reader, keysOf, grouping),
    grouping,
    labels: createSessionLabels({
      extra: (shown) => library.extra(shown),
      async firstMessages(shown, count) {
        const tree = await library.indexed(shown)
        const path = tree.index.path()
        return await library.messages(tree, path.slice(0, Math.min(count, path.length)))
      },
    }),
    async find(account, id) {
      const shown = shownOf(account, await findRow(reader, account.id, conversationHash(keysOf(account.id), fromBase32(id))))
      if (!shown || !isOpen(await account.scope(), shown.row.id)) throw new VivimError('not-found')
      return await library.labels.titled(shown)
    },
    async existing(account, ids) {
      const names = ids.map((id) => conversationHash(keysOf(account.id), fromBase32(id)))
      const found = await selectEach<{ id: number | null }>(reader, account.id, names, shownColumn)
      const visible = await account.scope()
      return new Map(ids.flatMap((id, n) => (found[n]?.id && isOpen(visible, found[n].id) ? [[id, found[n].id] as const] : [])))
    },
    async at(account, local) {
      const shown = shownOf(account, await rowAt(reader, account.id, local))
      return shown && isOpen(await account.scope(), local) ? await library.labels.titled(shown) : undefined
    },
    shownOf,
    async tree(shown) {
      const { account, row, head } = shown
      const { entries, blobs, parents } = openTree(account.id, keysOf(account.id), row.name, await sealedTree(shown))
      return {
        ...shown,
        entries: inOrder(entries),
        blobs,
        parents,
        view: viewOf({ ...head, source: shown.source, entries, blobs }),
      }
    },
    async indexed(shown) {
      const { index, blobs } = keptTree(shown) ?? (await openedTree(shown))
      if (index.records.count > HUGE_TREE) await index.buildTables()
      return { ...shown, index, blobs }
    },
    async messagesWithOrdinals(account, wanted) {
      const found = await treesOf(account.id, new Set(wanted.map(({ shown }) => shown)))
      const places = wanted.map(({ shown, ordinal }) => {
        const entry = found.get(shown)?.index.records.withOrdinal(ordinal)
        return entry && { entry, shown, slot: shown.row.id * SLOTS + entry.contribution }
      })
      const opened = await contributionsAt(account.id, new Set(places.flatMap((place) => place?.slot ?? [])))
      const messages = []
      for (const place of places) {
        const stored = place && opened.get(place.slot)?.at(place.entry.index)
        const message = stored && 'spilled' in stored ? await spilledMessage(account.did, stored) : stored
        messages.push(place && message && { entry: place.entry, message })
      }
      return messages
    },
    async message(conversation, id) {
      const entry = conversation.index.entry(conversation.index.find(id))
      const [message] = entry ? await library.messagesAt(conversation, [entry]) : []
      if (!entry || !message) throw new VivimError('not-found')
      return { entry, message }
    },
    async messagesAt(tree, entries) {
      const { account, row, blobs } = tree
      const opened = new Map<number, StoredMessages | undefined>()
      const messages: (Message | undefined)[] = []
      for (const entry of entries) {
        const { contribution: n, index } = entry
        if (!opened.has(n)) opened.set(n, await contribution(account.id, row.id, n))
        const stored = opened.get(n)?.at(index)
        const message = stored && 'spilled' in stored ? await spilledMessage(account.did, stored) : stored
        const isMoved = message && tree.parents?.[entry.id] && tree.parents[entry.id]?.[0] !== entry.parent
        messages.push(message && withBlobs(isMoved ? await withParentOf(entry, message, tree) : message, blobs))
      }
      return messages
    },
    messages: async (tree, entries) => (await library.messagesAt(tree, entries)).filter((message) => message !== undefined),
    async extra({ account, row, head }) {
      const register = head.registers.extra
      const stored = register && (await contribution(account.id, row.id, register[1]))
      const extra = stored?.extra()
      if (typeof extra?.spilled !== 'string') return extra
      const bytes = await readBlob(account.did, extra.spilled).catch(ignoreErrors('blob-not-found'))
      return bytes && decode(bytes)
    },
    release() {
      opening.clear()
      chunks.clear()
      trees.clear()
      largeTrees.clear()
      library.facets.release()
      library.labels.release()
    },
  }
  return library
}

function withBlobs(message: Message, blobs: Readonly<Record<string, string>>): Message {
  if (!message.parts.some((part) => part.type === 'attachment')) return message
  return {
    ...message,
    parts: message.parts.map((part) => {
      const blob = part.type === 'attachment' ? blobs[part.pointer] : undefined
      return part.type === 'attachment' && blob !== undefined ? { ...part, blob } : part
    }),
  }
}
