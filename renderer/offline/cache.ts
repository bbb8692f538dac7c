/** The offline conversation cache: storage, lookup and eviction. */
import type { z } from 'zod'
import type { conversations, unit } from '../../node-core/contract/api/library/conversations.ts'
import type { notes } from '../../node-core/contract/api/library/notes.ts'
import type { ConversationId, MessageId, NoteId } from '../../node-core/contract/ids.ts'
import type { Output } from '../../node-core/contract/method.ts'
import type { CacheRow, Database, PieceRow } from './database.ts'

export type Head = Output<(typeof conversations)['conversations.get']>
export type Unit = z.output<typeof unit>
export type Note = Output<(typeof notes)['notes.get']>
export type Tag = Output<(typeof notes)['tags.add']>
export type Outline = Output<(typeof conversations)['conversations.outline']>['items']
/** One complete branch of a conversation. */
export interface Path {
  readonly leaf: MessageId | null
  readonly units: readonly Unit[]
}
/** All cached data of a conversation. */
export interface CachedConversation {
  readonly head: Head
  readonly path: Path
  readonly outline: Outline
  readonly notes: readonly Note[]
  /** Yjs state (base64url) by note id, for notes that can be edited offline. */
  readonly documents: Readonly<Record<string, string>>
  readonly tags: readonly Tag[]
}
export type PartName = keyof CachedConversation
/** The pseudo conversation id under which standalone notes are cached. */
export const standaloneKey = 'alone'
/** The cache key of a group of notes. */
export type CacheKey = ConversationId | typeof standaloneKey
const partNames = ['head', 'path', 'outline', 'notes', 'documents', 'tags'] as const satisfies readonly PartName[]

export interface OfflineCache {
  /** Metadata of all cached conversations. */
  rows(): Promise<CacheRow[]>
  /** Headers of all cached conversations, unordered. */
  heads(): Promise<Head[]>
  part<P extends PartName>(of: CacheKey, part: P): Promise<CachedConversation[P] | undefined>
  /** The cache keys that contain any of these notes. */
  holdersOf(notes: ReadonlySet<NoteId>): Promise<CacheKey[]>
  /**
   * Stores or replaces a conversation. `heard` is its invalidation count when the fetch began, so later invalidations leave
   * it stale. Returns its size in bytes.
   */
  put(whole: CachedConversation, used: number, heard?: number, version?: string): Promise<number>
  /** Records that the node has the same version. `heard` is as for `put`. */
  confirm(conversation: ConversationId, heard: number): Promise<void>
  /** Replaces the standalone notes. */
  putAlone(whole: Pick<CachedConversation, 'notes' | 'documents'>): Promise<void>
  /** Updates a part if it is cached. Calls `change` again if another tab wrote first. */
  change<P extends PartName>(of: CacheKey, part: P, change: (now: CachedConversation[P]) => CachedConversation[P]): Promise<void>
  /** Marks it as read now. */
  use(conversation: ConversationId, now: number): Promise<void>
  /** Marks entries as stale. */
  outdate(of: readonly CacheKey[] | 'all'): Promise<void>
  drop(conversations: readonly ConversationId[]): Promise<void>
  /** Evicts least recently used entries, except `kept`, down to `budget` bytes. Returns the evicted ids. */
  makeRoom(budget: number, kept: ReadonlySet<string>): Promise<ConversationId[]>
  /** Reads an account-wide value. */
  global(name: string): Promise<unknown>
  setGlobal(name: string, value: unknown): Promise<void>
  /** Encrypts an account-wide value without writing it. */
  globalPiece(name: string, value: unknown): Promise<PieceRow>
}

const pieceId = (conversation: string, part: string): string => `c/${conversation}/${part}`
const toBytes = (value: unknown): Uint8Array => new TextEncoder().encode(JSON.stringify(value))
const fromBytes = (bytes: Uint8Array): unknown => JSON.parse(new TextDecoder().decode(bytes))

export function createOfflineCache(database: Database): OfflineCache {
  const { pieces, held, sealer, write } = database
  const sealed = async (id: string, conversation: string, value: unknown): Promise<PieceRow> => ({
    id,
    conversation,
    sealed: await sealer.seal(id, toBytes(value)),
  })
  /** Decrypts without validation, since this module wrote the data. */
  const opened = async <T>(row: PieceRow | undefined): Promise<T | undefined> => {
    const bytes = row && (await sealer.open(row.id, row.sealed))
    return bytes && (fromBytes(bytes) as T)
  }
  const rows = () => held.toArray()
  const drop = (conversations: readonly ConversationId[]) =>
    write(async () => {
      await held.bulkDelete([...conversations])
      await pieces
        .where('conversation')
        .anyOf([...conversations])
        .delete()
    })
  return {
    rows,
    async heads() {
      const ids = (await rows()).map(({ id }) => pieceId(id, 'head'))
      const found = await Promise.all((await pieces.bulkGet(ids)).map((row) => opened<Head>(row)))
      return found.filter((head) => head !== undefined)
    },
    part: async (of, part) => opened(await pieces.get(pieceId(of, part))),
    async holdersOf(notes) {
      const found: CacheKey[] = []
      if (notes.size === 0) return found
      for (const holder of [standaloneKey, ...(await rows()).map(({ id }) => id)] as const) {
        const written = await opened<CachedConversation['notes']>(await pieces.get(pieceId(holder, 'notes')))
        if (written?.some(({ id }) => notes.has(id))) found.push(holder)
      }
      return found
    },
    async put(whole, used, heard = 0, version) {
      const { id, starred } = whole.head
      const all = await Promise.all(partNames.map((part) => sealed(pieceId(id, part), id, whole[part])))
      const size = all.reduce((sum, row) => sum + row.sealed.length, 0)
      await write(async () => {
        const before = await held.get(id)
        await pieces.bulkPut(all)
        const stale = Math.max(0, (before?.stale ?? 0) - heard)
        await held.put({ id, used: Math.max(used, before?.used ?? 0), pinned: starred ? 1 : 0, size, stale, version })
      })
      return size
    },
    async confirm(id, heard) {
      await write(async () => await held.update(id, { stale: Math.max(0, ((await held.get(id))?.stale ?? 0) - heard) }))
    },
    async putAlone(whole) {
      const all = await Promise.all(
        (['notes', 'documents'] as const).map((part) => sealed(pieceId(standaloneKey, part), standaloneKey, whole[part])),
      )
      await write(() => pieces.bulkPut(all))
    },
    async change(of, part, change) {
      const id = pieceId(of, part)
      for (let done = false; !done;) {
        const row = await pieces.get(id)
        const now = await opened<Parameters<typeof change>[0]>(row)
        if (!row || now === undefined) return
        // Awaiting WebCrypto would end the transaction, so encrypt first, then compare and swap.
        const next = await sealed(id, of, change(now))
        await write(async () => {
          const still = await pieces.get(id)
          done = still !== undefined && indexedDB.cmp(still.sealed, row.sealed) === 0
          if (done) await pieces.put(next)
          if (done && of !== standaloneKey) await held.update(of, { version: undefined })
        })
      }
    },
    async use(conversation, now) {
      await held.update(conversation, { used: now })
    },
    async outdate(of) {
      const isConversation = (one: CacheKey): one is ConversationId => one !== standaloneKey
      const ids = of === 'all' ? (await rows()).map(({ id }) => id) : of.filter(isConversation)
      await write(() =>
        held
          .where('id')
          .anyOf(ids)
          .modify((row, place) => {
            place.value = { ...row, stale: row.stale + 1 }
          }),
      )
    },
    drop,
    async makeRoom(budget, kept) {
      const all = await rows()
      let size = all.reduce((sum, row) => sum + row.size, 0)
      const going: ConversationId[] = []
      for (const row of all.sort((a, b) => a.pinned - b.pinned || a.used - b.used)) {
        if (size <= budget) break
        if (kept.has(row.id)) continue
        going.push(row.id)
        size -= row.size
      }
      if (going.length > 0) await drop(going)
      return going
    },
    global: async (name) => opened(await pieces.get(`g/${name}`)),
    async setGlobal(name, value) {
      await pieces.put(await sealed(`g/${name}`, '', value))
    },
    globalPiece: (name, value) => sealed(`g/${name}`, '', value),
  }
}
