/** Loads conversations, trees and messages. All content reads go through this module. */

import { setImmediate } from 'node:timers/promises'
import { LRUCache } from 'lru-cache'
import type { Message, Source } from '../../../contract/content.ts'
import { sources } from '../../../contract/content.ts'
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import { type ConversationId, type Did, fromBase32, toBase32 } from '../../../contract/ids.ts'
import { decodeChunk, openChunk } from '../../../log/chunk.ts'
import { decode } from '../../../log/dag-cbor-read.ts'
import type { KeysOf } from '../../../ports/sealer.ts'
import type { Reader } from '../../../ports/storage.ts'
import { selectEach } from '../../../util/select-each.ts'
import { createFacetIndex, type FacetIndex } from '../facets/facet-index.ts'
import type { Spilled } from '../ingest/encode.ts'
import { storedContributionOf } from '../store/content.ts'
import { findRow, headOf, rowAt, type StoredRow } from '../store/load.ts'
import { conversationHash, type Head, openTree, openTreeRecords } from '../store/rows.ts'
import { states } from '../store/tables.ts'
import type { TreeEntry } from '../store/tree-block.ts'
import { inOrder, type View, viewOf } from '../store/view.ts'
import { createCache } from './cache.ts'
import { StoredMessages } from './stored-messages.ts'
import { TreeIndex } from './tree-index.ts'

export interface LibraryReaderDeps {
  reader: Reader
  keysOf: KeysOf
  readBlob(owner: Did, id: string): Promise<Uint8Array>
  /** Cache size for decrypted chunks and trees, in bytes. */
  cacheBytes: number
}
export interface AccountRef {
  id: number
  did: Did
}

/** A visible conversation. */
export interface VisibleConversation {
  account: AccountRef
  row: StoredRow
  head: Head
  id: ConversationId
  source: Source
}
export interface ConversationTree extends VisibleConversation {
  entries: readonly TreeEntry[]
  blobs: Readonly<Record<string, string>>
  view: View
}

export interface IndexedConversation extends VisibleConversation {
  index: TreeIndex
  blobs: ConversationTree['blobs']
}
type CachedTree = Pick<IndexedConversation, 'index' | 'blobs'> & { version: number }

/** The tree fields needed to load messages. */
type MessageSource = Pick<ConversationTree, 'account' | 'row' | 'blobs'>

export interface Library {
  readonly reader: Reader
  readonly keysOf: KeysOf
  readonly facets: FacetIndex
  /** Looks up a conversation. Throws `not-found` if it is missing or not visible. */
  find(account: AccountRef, id: ConversationId): Promise<VisibleConversation>
  /** Those of `ids` that `find` would find, in one query. */
  existing(account: AccountRef, ids: readonly ConversationId[]): Promise<Set<ConversationId>>
  /** Looks up by local id. Undefined if the conversation is not visible. */
  at(account: AccountRef, local: number): Promise<VisibleConversation | undefined>
  shownOf(account: AccountRef, row: StoredRow): VisibleConversation | undefined
  /** Decodes every entry. Use `indexed` to read only some. */
  tree(shown: VisibleConversation): Promise<ConversationTree>
  indexed(shown: VisibleConversation): Promise<IndexedConversation>
  /** Loads one message by its hexadecimal id. Error: `not-found`. */
  message(conversation: IndexedConversation, id: string): Promise<{ entry: TreeEntry; message: Message }>
  /** Loads messages in entry order, with attachment blob ids. An element is undefined if its chunk was erased. */
  messagesAt(tree: MessageSource, entries: readonly TreeEntry[]): Promise<(Message | undefined)[]>
  /** Like `messagesAt`, but omits erased messages. */
  messages(tree: MessageSource, entries: readonly TreeEntry[]): Promise<Message[]>
  /** Provider-specific conversation metadata. */
  extra(shown: VisibleConversation): Promise<Record<string, unknown> | undefined>
  release(): void
}

const selectEachShown = (list: string): string =>
  `SELECT v.column1 AS n FROM ${list} v CROSS JOIN conversation c WHERE c.account = ? AND c.name = v.column2 AND c.state = ?`
const selectTree = 'SELECT tree FROM conversation_tree WHERE account = ? AND conversation = ?'

const selectChunk = `SELECT k.digest, k.sealed FROM contribution c JOIN chunk k ON k.id = c.chunk
  WHERE c.account = ? AND c.conversation = ? AND c.n = ?`

/** Trees too large for the usual cache are kept only while someone reads them. The budget fits 500,000 messages. */
const LARGE_TREES = { maxSize: 64 * 1024 * 1024, ttl: 60_000, ttlAutopurge: true, updateAgeOnGet: true }

export function createLibrary({ reader, keysOf, readBlob, cacheBytes }: LibraryReaderDeps): Library {
  const chunks = createCache<StoredMessages>(cacheBytes / 2)
  const trees = createCache<CachedTree>(cacheBytes / 2)
  const largeTrees = new LRUCache<string, CachedTree>(LARGE_TREES)

  const shownOf = (account: AccountRef, row: StoredRow | undefined): VisibleConversation | undefined => {
    if (!row || row.state !== states.shown) return undefined
    const head = headOf(account.id, keysOf(account.id), row)
    return head && { account, row, head, id: toBase32(head.id) as ConversationId, source: sources[row.source] ?? 'vivim' }
  }

  /** Undefined if the chunk was erased. */
  async function contribution(account: number, local: number, n: number): Promise<StoredMessages | undefined> {
    const key = `${account}/${local}/${n}`
    const cached = chunks.get(key)
    if (cached) return cached
    const row = await reader.get<{ digest: Uint8Array; sealed: Uint8Array | null }>(selectChunk, [account, local, n])
    if (!row?.sealed) return undefined
    const messages = new StoredMessages(openChunk(account, row.digest, row.sealed, keysOf(account).sealer))
    chunks.set(key, messages, { size: 500 + messages.chunk.length })
    return messages
  }

  async function sealedTree({ account, row }: VisibleConversation): Promise<Uint8Array> {
    const stored = await reader.get<{ tree: Uint8Array }>(selectTree, [account.id, row.id])
    if (!stored) throw new VivimError('not-found')
    return stored.tree
  }

  /** Loads a message from its blob. Returns placeholder content if the blob has not synced yet. */
  async function spilledMessage(owner: Did, stored: Spilled): Promise<Message> {
    const bytes = await ignoreMissingBlob(readBlob(owner, stored.spilled))
    if (bytes) return decode<Message>(bytes)
    const { spilled: _spilled, hash: _hash, units, ...rest } = stored
    return { ...rest, parts: Array.from({ length: Math.max(1, units) }, () => ({ type: 'unknown', kind: 'awaited', raw: null })) }
  }

  const library: Library = {
    reader,
    keysOf,
    facets: createFacetIndex(reader, keysOf),
    async find(account, id) {
      const shown = shownOf(account, await findRow(reader, account.id, conversationHash(keysOf(account.id), fromBase32(id))))
      if (!shown) throw new VivimError('not-found')
      return shown
    },
    async existing(account, ids) {
      const names = ids.map((id) => conversationHash(keysOf(account.id), fromBase32(id)))
      const found = await selectEach(reader, names, selectEachShown, [account.id, states.shown])
      return new Set(ids.filter((_, n) => found[n]?.length))
    },
    at: async (account, local) => shownOf(account, await rowAt(reader, account.id, local)),
    shownOf,
    async tree(shown) {
      const { account, row, head } = shown
      const { entries, blobs } = openTree(account.id, keysOf(account.id), row.name, await sealedTree(shown))
      return { ...shown, entries: inOrder(entries), blobs, view: viewOf({ ...head, source: shown.source, entries, blobs }) }
    },
    async indexed(shown) {
      const { account, row, head } = shown
      const key = `${account.id}/${row.id}`
      const cached = trees.get(key) ?? largeTrees.get(key)
      if (cached?.version === row.version) return { ...shown, index: cached.index, blobs: cached.blobs }
      const { models, records, blobs } = openTreeRecords(account.id, keysOf(account.id), row.name, await sealedTree(shown))
      const index = new TreeIndex(models, records, head.registers.current?.[0])
      const size = index.bytes + Object.keys(blobs).length * 200
      const large = size > trees.maxEntrySize
      ;(large ? trees : largeTrees).delete(key)
      ;(large ? largeTrees : trees).set(key, { index, blobs, version: row.version }, { size })
      // Let other requests run between decrypting a large tree and building its tables.
      if (large) await setImmediate()
      return { ...shown, index, blobs }
    },
    async message(conversation, id) {
      const entry = conversation.index.entry(conversation.index.find(id))
      const [message] = entry ? await library.messagesAt(conversation, [entry]) : []
      if (!entry || !message) throw new VivimError('not-found')
      return { entry, message }
    },
    async messagesAt({ account, row, blobs }, entries) {
      const opened = new Map<number, StoredMessages | undefined>()
      const messages: (Message | undefined)[] = []
      for (const { contribution: n, index } of entries) {
        if (!opened.has(n)) opened.set(n, await contribution(account.id, row.id, n))
        const stored = opened.get(n)?.at(index)
        const message = stored && 'spilled' in stored ? await spilledMessage(account.did, stored) : stored
        messages.push(message && withBlobs(message, blobs))
      }
      return messages
    },
    messages: async (tree, entries) => (await library.messagesAt(tree, entries)).filter((message) => message !== undefined),
    async extra({ account, row, head }) {
      const register = head.registers.extra
      const stored = register && (await contribution(account.id, row.id, register[1]))
      const extra = stored && storedContributionOf(decodeChunk(stored.chunk)).extra
      if (typeof extra?.spilled !== 'string') return extra
      const bytes = await ignoreMissingBlob(readBlob(account.did, extra.spilled))
      return bytes && decode(bytes)
    },
    release() {
      chunks.clear()
      trees.clear()
      largeTrees.clear()
      library.facets.release()
    },
  }
  return library
}

/** Maps `blob-not-found` to undefined. */
async function ignoreMissingBlob(reading: Promise<Uint8Array>): Promise<Uint8Array | undefined> {
  try {
    return await reading
  } catch (error) {
    if (isVivimError(error, 'blob-not-found')) return undefined
    throw error
  }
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
