/** Diffs, encodes and indexes conversations in the importer thread, so that the writer only encrypts and inserts batches. */

import type { Writer } from '../../../base/writer.ts'
import type { Conversation } from '../../../contract/content.ts'
import { ignoreErrors, isVivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { RandomBytes } from '../../../ports/clock.ts'
import type { PreparedDocuments } from '../../../ports/documents.ts'
import type { Growth, Intake, StoredVersion } from '../../../ports/intake.ts'
import type { AccountKeys, Sealer } from '../../../ports/sealer.ts'
import type { Reader } from '../../../ports/storage.ts'
import {
  conversationHash,
  conversationIdFor,
  hasDamage,
  messageKeyFor,
  type PrepareContext,
  type PrepareResult,
  prepareConversation,
  prepareGrowth,
  unvouchedParts,
} from '../../conversations/index.ts'
import { documentBatches } from '../../search/index.ts'
import { createPromptKeeper } from './annotated-prompts.ts'
import { annotationChanges } from './annotations.ts'
import {
  addToBatch,
  BATCH,
  type Batch,
  type ConversationDiff,
  changesOf,
  isFull,
  newBatch,
  overflows,
  vouchesOf,
} from './batch.ts'
import { closeIfMemory, restorePrivacy } from './privacy.ts'
import { countItems, findExisting, findImported } from './reads.ts'
import { restoreStars } from './stars.ts'
import { createThreadLookup, findPrompted, findThread } from './thread-lookup.ts'

export interface IntakeDeps {
  account: { id: number; did: Did }
  import: Uint8Array
  reader: Reader
  writer: Pick<Writer, 'append' | 'reserve'>
  keys: AccountKeys
  searchSealer: Sealer
  random: RandomBytes
  /** Stores data too large for a log chunk as a blob. */
  spill(bytes: Uint8Array): Promise<string>
  readSpilled: PrepareContext['readSpilled']
  /** Runs the garbage collector. */
  collect?: PrepareContext['collect']
  sealsParts?: PrepareContext['sealsParts']
}

/** Maximum number of batches in flight to the writer. */
const IN_FLIGHT = 2
/** From this many messages, each step leaves tens of megabytes of garbage, which V8 would keep beside the next step's data. */
const HUGE_CONVERSATION = 50_000
const RESERVE = 512
/** Maximum attempts when a conversation is modified concurrently. */
const MAX_ATTEMPTS = 20

export function createIntake(parts: IntakeDeps): Intake {
  const { account, reader, writer, keys, random } = parts
  const index = documentBatches(parts.searchSealer, random, account.id, BATCH.bytes)
  let batch = newBatch(index)
  let reserved = { next: 0, end: 0 }
  const onWay = new Set<Promise<void>>()
  /** Keys of conversations that are batched or in flight but not yet stored. */
  const pending = new Set<string>()
  const neverRestored = new Set<string>()
  const keepAnnotatedPrompts = createPromptKeeper(parts)
  let failed: { error: unknown } | undefined

  const context: PrepareContext = {
    account: account.id,
    owner: account.did,
    keys,
    import: parts.import,
    spill: parts.spill,
    sealsParts: parts.sealsParts,
    readSpilled: parts.readSpilled,
    random,
    find: (name) => findExisting(reader, account.id, keys, name),
    async reserve() {
      if (reserved.next >= reserved.end) {
        const first = await writer.reserve(account.id, RESERVE)
        reserved = { next: first, end: first + RESERVE }
      }
      return reserved.next++
    },
  }

  const existingOf = ({ source, key }: ConversationKey) =>
    context.find(conversationHash(keys, conversationIdFor(account.did, source, key)))
  const isDeleted = async (key: ConversationKey): Promise<boolean> => (await existingOf(key))?.deleted ?? false

  async function partsToVouch(vouches: PrepareResult['vouches']): Promise<Batch['vouched']> {
    const foreign = vouches ? await unvouchedParts(reader, account.id, vouches.local, parts.import) : []
    return foreign.filter(({ n }) => vouches?.holds(n)).map(({ id, part }) => [id, part])
  }

  async function compare(conversation: Conversation, collect?: IntakeDeps['collect']): Promise<ConversationDiff> {
    const { vouches, additions, stored } = await retryOnConflict(() => prepareConversation({ ...context, collect }, conversation))
    // A deletion after this check makes the write conflict, which leads here again.
    if (neverRestored.has(keyOf(conversation)) && (await isDeleted(conversation)))
      return { conversation, additions: undefined, vouched: [] }
    return { conversation, additions, stored, vouched: await partsToVouch(vouches) }
  }

  async function send(full: Batch, documents: PreparedDocuments | undefined): Promise<void> {
    try {
      await writer.append(account.id, changesOf(parts.import, full, documents))
    } catch (error) {
      if (!isVivimError(error, 'conflict')) throw error
      // A conversation changed concurrently. Diff and write each one again.
      if (full.vouched.length > 0) await writer.append(account.id, vouchesOf(parts.import, full))
      for (const conversation of full.conversations) await retryOnConflict(async () => sendAlone(await compare(conversation)))
    }
  }

  async function sendAlone(diff: ConversationDiff): Promise<void> {
    const alone = newBatch(documentBatches(parts.searchSealer, random, account.id, 0))
    addToBatch(alone, diff)
    const changes = changesOf(parts.import, alone, alone.documents.finish())
    if (changes.length > 0) await writer.append(account.id, changes)
  }

  async function grow(growth: Growth): Promise<StoredVersion | undefined> {
    for (const end of [growth.before, growth.after]) await keepAnnotatedPrompts(end)
    const { additions, stored, vouches } = (await prepareGrowth(context, growth)) ?? {}
    await sendAlone({ conversation: growth.after, additions, vouched: await partsToVouch(vouches) })
    return stored
  }

  async function close(): Promise<void> {
    const full = batch
    const documents = index.finish()
    batch = newBatch(index)
    if (full.ready.length === 0 && full.vouched.length === 0) return
    while (onWay.size >= IN_FLIGHT) await Promise.race(onWay)
    if (failed) throw failed.error
    const way = send(full, documents)
      .catch((error: unknown) => {
        failed ??= { error }
      })
      .finally(() => {
        onWay.delete(way)
        for (const conversation of full.conversations) pending.delete(keyOf(conversation))
      })
    onWay.add(way)
  }

  async function settle(): Promise<void> {
    await close()
    await Promise.all(onWay)
    if (failed) throw failed.error
  }

  return {
    async add(conversation) {
      if (failed) throw failed.error
      // Flush first, so that a duplicate within the export is diffed against its first copy.
      if (pending.has(keyOf(conversation))) await settle()
      await closeIfMemory(parts, conversation)
      await keepAnnotatedPrompts(conversation)
      const collect = conversation.messages.length >= HUGE_CONVERSATION ? parts.collect : undefined
      collect?.()
      const compared = await compare(conversation, collect)
      collect?.()
      const { additions } = compared
      if (additions && overflows(batch, additions)) await close()
      if (additions) pending.add(keyOf(conversation))
      addToBatch(batch, compared)
      collect?.()
      if (isFull(batch)) await close()
      return compared.stored
    },
    grow: (growth) => grow(growth).catch(ignoreErrors('conflict', 'import-damaged', 'import-too-large')),
    async vouch(local, contributions) {
      batch.vouched = batch.vouched.concat(await partsToVouch({ local, holds: (n) => n < contributions }))
      if (isFull(batch)) await close()
    },
    async storedIds(source, key) {
      const existing = await existingOf({ source, key })
      const loaded = existing?.gone === false ? await existing.load().catch(ignoreErrors('conflict')) : undefined
      const ids = new Set(loaded?.state.entries.map(({ id }) => id))
      return (id) => ids.has(messageKeyFor(id))
    },
    async personal(record) {
      await settle()
      const changes = await annotationChanges(parts, record)
      if (changes.length > 0) await writer.append(account.id, changes)
      await restoreStars(parts, record)
      await restorePrivacy(parts, record)
    },
    holding: createThreadLookup(parts),
    find: (source, key) => findImported(reader, account, keys, source, key),
    async findPrompted(source, time, folder) {
      if (pending.values().some((key) => key.startsWith(`${source}\0`))) await settle()
      return await findPrompted(parts, source, time, folder)
    },
    thread: (source, key) => findThread(parts, source, key),
    async needsRepair(source, key) {
      const name = conversationHash(keys, conversationIdFor(account.did, source, key))
      return (await hasDamage(reader, account.id, name)) && !(await context.find(name))?.deleted
    },
    isDeleted: (source, key) => isDeleted({ source, key }),
    keepDeleted(source, key) {
      neverRestored.add(keyOf({ source, key }))
      return isDeleted({ source, key })
    },
    flush: settle,
    counts: () => countItems(reader, account.id, parts.import),
    async abandon() {
      batch = newBatch(index)
      await Promise.all(onWay)
    },
  }
}

/** Retries `work` on `conflict`. */
async function retryOnConflict<T>(work: () => Promise<T>): Promise<T> {
  for (let tries = 1; ; tries++) {
    try {
      return await work()
    } catch (error) {
      if (tries === MAX_ATTEMPTS || !isVivimError(error, 'conflict')) throw error
    }
  }
}

type ConversationKey = Pick<Conversation, 'source' | 'key'>
const keyOf = (conversation: ConversationKey): string => `${conversation.source}\0${conversation.key}`
