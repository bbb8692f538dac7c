/** Loads conversations, trees and messages. All content reads go through this module. */
import type { Message, Source } from '../../../contract/content.ts'
import { sources } from '../../../contract/content.ts'
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import { type ConversationId, type Did, fromBase32, toBase32 } from '../../../contract/ids.ts'
import { decodeChunk, openChunk } from '../../../log/chunk.ts'
import { decode } from '../../../log/dag-cbor-read.ts'
import type { AccountKeys, KeysOf } from '../../../ports/sealer.ts'
import type { Reader } from '../../../ports/storage.ts'
import { createFacetIndex, type FacetIndex } from '../facets/facet-index.ts'
import type { Spilled } from '../ingest/encode.ts'
import { type ContributionValue, storedContributionOf } from '../store/content.ts'
import { findRow, headOf, rowAt, type StoredRow } from '../store/load.ts'
import { conversationHash, type Head, openTree, openTreeAt } from '../store/rows.ts'
import { states } from '../store/tables.ts'
import type { TreeEntry } from '../store/tree-block.ts'
import { inOrder, type View, viewOf } from '../store/view.ts'
import { createCache } from './cache.ts'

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

/** The tree fields needed to load messages. */
type MessageSource = Pick<ConversationTree, 'account' | 'row' | 'blobs'>

export interface Library {
  readonly reader: Reader
  readonly keysOf: KeysOf
  readonly facets: FacetIndex
  /** Looks up a conversation. Throws `not-found` if it is missing or not visible. */
  find(account: AccountRef, id: ConversationId): Promise<VisibleConversation>
  /** Looks up by local id. Undefined if the conversation is not visible. */
  at(account: AccountRef, local: number): Promise<VisibleConversation | undefined>
  shownOf(account: AccountRef, row: StoredRow): VisibleConversation | undefined
  tree(shown: VisibleConversation): Promise<ConversationTree>
  /** Finds one entry by search ordinal without decoding the whole tree. */
  entry(shown: VisibleConversation, ordinal: number): Promise<{ entry: TreeEntry; blobs: ConversationTree['blobs'] } | undefined>
  /** Loads messages in entry order, with attachment blob ids. An element is undefined if its chunk was erased. */
  messagesAt(tree: MessageSource, entries: readonly TreeEntry[]): Promise<(Message | undefined)[]>
  /** Like `messagesAt`, but omits erased messages. */
  messages(tree: ConversationTree, entries: readonly TreeEntry[]): Promise<Message[]>
  /** Provider-specific conversation metadata. */
  extra(tree: ConversationTree): Promise<Record<string, unknown> | undefined>
  release(): void
}

const selectTree = 'SELECT tree FROM conversation_tree WHERE account = ? AND conversation = ?'

interface ChunkRow {
  n: number
  chunk: number
  digest: Uint8Array
  sealed: Uint8Array | null
}

export function createLibrary({ reader, keysOf, readBlob, cacheBytes }: LibraryReaderDeps): Library {
  const chunks = createCache<ContributionValue>(cacheBytes / 2)
  const trees = createCache<ConversationTree>(cacheBytes / 2)

  const shownOf = (account: AccountRef, row: StoredRow | undefined): VisibleConversation | undefined => {
    if (!row || row.state !== states.shown) return undefined
    const head = headOf(account.id, keysOf(account.id), row)
    return head && { account, row, head, id: toBase32(head.id) as ConversationId, source: sources[row.source] ?? 'vivim' }
  }

  async function contributions(
    account: number,
    keys: AccountKeys,
    local: number,
    wanted: ReadonlySet<number>,
  ): Promise<Map<number, ContributionValue>> {
    const found = new Map<number, ContributionValue>()
    const missing: number[] = []
    for (const n of wanted) {
      const cached = chunks.get(`${account}/${local}/${n}`)
      if (cached) found.set(n, cached)
      else missing.push(n)
    }
    for (const n of missing) {
      const row = await reader.get<ChunkRow>(
        'SELECT c.n, c.chunk, k.digest, k.sealed FROM contribution c JOIN chunk k ON k.id = c.chunk WHERE c.account = ? AND c.conversation = ? AND c.n = ?',
        [account, local, n],
      )
      if (!row?.sealed) continue
      const bytes = openChunk(account, row.digest, row.sealed, keys.sealer)
      const value = storedContributionOf(decodeChunk(bytes))
      chunks.set(`${account}/${local}/${n}`, value, { size: bytes.length * 3 })
      found.set(n, value)
    }
    return found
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
    at: async (account, local) => shownOf(account, await rowAt(reader, account.id, local)),
    shownOf,
    async tree(shown) {
      const { account, row, head } = shown
      const key = `${account.id}/${row.id}/${row.version}`
      const cached = trees.get(key)
      if (cached) return cached
      const keys = keysOf(account.id)
      const stored = await reader.get<{ tree: Uint8Array }>(selectTree, [account.id, row.id])
      if (!stored) throw new VivimError('not-found')
      const { entries, blobs } = openTree(account.id, keys, row.name, stored.tree)
      const view = viewOf({ ...head, source: shown.source, entries, blobs })
      const tree = { ...shown, entries: inOrder(entries), blobs, view }
      trees.set(key, tree, { size: 400 + entries.length * 300 })
      return tree
    },
    async entry(shown, ordinal) {
      const { account, row } = shown
      const cached = trees.get(`${account.id}/${row.id}/${row.version}`)
      if (cached) {
        const entry = cached.entries.find((one) => one.ordinal === ordinal)
        return entry && { entry, blobs: cached.blobs }
      }
      const stored = await reader.get<{ tree: Uint8Array }>(selectTree, [account.id, row.id])
      return stored && openTreeAt(ordinal, account.id, keysOf(account.id), row.name, stored.tree)
    },
    async messagesAt(tree, entries) {
      const { account, row } = tree
      const values = await contributions(
        account.id,
        keysOf(account.id),
        row.id,
        new Set(entries.map((entry) => entry.contribution)),
      )
      const messages: (Message | undefined)[] = []
      for (const entry of entries) {
        const stored = values.get(entry.contribution)?.messages[entry.index]
        const message = stored && 'spilled' in stored ? await spilledMessage(account.did, stored) : stored
        messages.push(message && withBlobs(message, tree.blobs))
      }
      return messages
    },
    messages: async (tree, entries) => (await library.messagesAt(tree, entries)).filter((message) => message !== undefined),
    async extra(tree) {
      const register = tree.head.registers.extra
      if (!register) return undefined
      const values = await contributions(tree.account.id, keysOf(tree.account.id), tree.row.id, new Set([register[1]]))
      const extra = values.get(register[1])?.extra
      if (typeof extra?.spilled !== 'string') return extra
      const bytes = await ignoreMissingBlob(readBlob(tree.account.did, extra.spilled))
      return bytes && decode(bytes)
    },
    release() {
      chunks.clear()
      trees.clear()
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
