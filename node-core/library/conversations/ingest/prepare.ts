/**
 * Compares an imported conversation with the store, then computes event parts and projection rows off the writer thread.
 * Invariant: `prepared` rows equal the rows {@link libraryProjection} would derive from the same event and state. They
 * record their base version and are rejected with `conflict` if it has changed.
 */

import type { Conversation } from '../../../contract/content.ts'
import type { Did } from '../../../contract/ids.ts'
import { chunkOf, type SealedChunk, sealChunk } from '../../../log/encoding/chunk.ts'
import type { RandomBytes } from '../../../ports/clock.ts'
import type { SearchDocument } from '../../../ports/documents.ts'
import type { StoredVersion } from '../../../ports/intake.ts'
import type { AccountKeys } from '../../../ports/sealer.ts'
import { importedFacets } from '../facets/facets.ts'
import { blobsIn } from '../files/blob-uses.ts'
import { conversationIdFor } from '../ids.ts'
import { documentsOf, ordinalsOf, retitle } from '../projection/documents.ts'
import { READERS_REVISION } from '../projection/outdated.ts'
import { type Contribution, type ConversationState, carryOverEdits, emptyState, mergeAll, type Stamp } from '../rules.ts'
import { contributionFrom } from '../store/content.ts'
import { conversationHash, rowOf } from '../store/rows.ts'
import type { TreeEntry } from '../store/tree-block.ts'
import { viewOf } from '../store/view.ts'
import type { StoredContribution } from '../store/visibility.ts'
import {
  type ConversationDelta,
  computeDelta,
  coversContribution,
  coversState,
  isEmptyDelta,
  mergeIntoEmpty,
  pendingStamp,
} from './compare.ts'
import { type EncodedConversation, encodeConversation, type Spill } from './encode.ts'
import { encodePartsAs } from './pack.ts'
import { outcomes, type PreparedConversation } from './prepared.ts'

/** The writer usually compresses and encrypts the parts. Above this size they are sealed one by one, and never all in memory plain. */
const SEAL_EARLY_BYTES = 4 * 1024 * 1024

/** A conversation as it is stored now. */
export interface ExistingConversation {
  local: number
  version: number
  incarnation: number
  /**
   * `ended`: deleted, only the row remains. `hidden`: all its imports were undone, or only user edits have arrived. In both
   * cases the import counts as new.
   */
  gone: 'ended' | 'hidden' | false
  deleted: boolean
  /** Its state may name messages that cannot be read, so an import compares the readable contributions instead. */
  isDamaged?: boolean
  /** How many contributions it has had. */
  contributions: number
  fingerprint: Uint8Array | null
  /** Loaded when the fingerprint differs. */
  load(): Promise<{ state: ConversationState; stamps: Map<number, Stamp> }>
  /** Loaded only when the export does not cover the stored state. */
  shown(): Promise<StoredContribution[]>
  contribution(n: number): Promise<StoredContribution | undefined>
}

/** Changes whenever a conversation's imported content does. */
export const contentTag = ({ fingerprint, version }: Pick<ExistingConversation, 'fingerprint' | 'version'>): string =>
  fingerprint ? fingerprint.toHex() : String(version)

/** The data to store for one conversation. */
export interface Prepared {
  /** Encoded values, or encrypted chunks for a large conversation. */
  parts: (Uint8Array | SealedChunk)[]
  prepared: PreparedConversation
  documents: SearchDocument[]
}
export interface PrepareResult {
  /**
   * The visible contributions that the export also contains. The import vouches for them, so they survive an undo of their
   * own import.
   */
  vouches?: { local: number; holds(n: number): boolean }
  /** Data not stored yet. */
  additions?: Prepared
  /** The conversation after the write, if it then holds nothing but this export's content. */
  stored?: StoredVersion | undefined
}

export interface PrepareContext {
  account: number
  owner: Did
  keys: AccountKeys
  import: Uint8Array
  spill: Spill
  readSpilled(id: string): Promise<Uint8Array>
  random: RandomBytes
  /** Runs the garbage collector between the steps for a huge conversation. */
  collect?: ((only?: 'young') => void) | undefined
  /** Compresses and encrypts all parts, instead of leaving that to the writer. */
  sealsParts?: boolean | undefined
  /** Looks up a stored conversation by its keyed hash. */
  find(name: Uint8Array): Promise<ExistingConversation | undefined>
  /** Allocates a local id for a new conversation. */
  reserve(): Promise<number>
}

/**
 * Compares and prepares one conversation. Parts are numbered from 0.
 * Errors: `import-damaged`, `import-too-large`, storage errors.
 */
export async function prepareConversation(context: PrepareContext, conversation: Conversation): Promise<PrepareResult> {
  const { keys } = context
  const id = conversationIdFor(context.owner, conversation.source, conversation.key)
  const encoded = await encodeConversation(conversation, context.spill)
  const existing = await context.find(conversationHash(keys, id))
  // Include the id so that identical conversations get different fingerprints.
  const fingerprint = keys.keyed('fingerprint', Buffer.concat([id, encoded.fingerprint]))
  const empty = emptyState(id, conversation.source, conversation.key)
  const tag = fingerprint.toHex()
  if (!existing || existing.gone) {
    const additions = await prepareNew(context, encoded, empty, existing, fingerprint)
    return { additions, stored: { local: additions.prepared.local, tag } }
  }
  const { local, version, incarnation, contributions } = existing
  const known = (n: number): boolean => n < contributions
  if (contentTag(existing) === tag && !existing.isDamaged) return { vouches: { local, holds: known }, stored: { local, tag } }

  const { state, stamps } = await existing.load()
  const stampOf = (n: number): Stamp => stamps.get(n) ?? pendingStamp(encoded.updated)
  const covered = !existing.isDamaged && coversState(encoded, state, stampOf)
  const shown = covered ? [] : await contributionsOf(existing)
  const held = covered ? undefined : shown.filter((one) => coversContribution(encoded, one))
  const delta = computeDelta(encoded, held ? mergeIntoEmpty(held, empty) : state, stampOf, shown)
  const numbers = held && new Set(held.map(({ n }) => n))
  const vouches = { local, holds: (n: number): boolean => (numbers ? numbers.has(n) : known(n)) }
  // The import must write or vouch for at least one part, even an empty one, to record that the conversation exists.
  if (isEmptyDelta(delta) && (!held || held.length > 0))
    return { vouches, stored: covered ? { local, tag: contentTag(existing) } : undefined }
  const place = { local, base: version, replaces: null, incarnation, fingerprint: covered ? fingerprint : null }
  return {
    vouches,
    stored: covered ? { local, tag } : undefined,
    additions: buildPrepared(
      context,
      encoded.updated,
      delta,
      { state, stampOf, titleBefore: viewOf(state).title, shown: true, firstN: contributions },
      place,
    ),
  }
}

/** Decodes the visible contributions. */
async function contributionsOf(existing: ExistingConversation): Promise<Contribution[]> {
  const found: Contribution[] = []
  for (const { n, stamp, value } of await existing.shown()) {
    const delta = value()
    if (delta) found.push(contributionFrom(delta, n, stamp))
  }
  return found
}

/** Prepares a conversation that is new, hidden or deleted. */
async function prepareNew(
  context: PrepareContext,
  encoded: EncodedConversation,
  empty: ConversationState,
  existing: ExistingConversation | undefined,
  fingerprint: Uint8Array,
): Promise<Prepared> {
  const ended = existing?.gone === 'ended'
  const before = existing && !ended ? (await existing.load()).state : undefined
  const base: Base = {
    state: carryOverEdits(empty, before),
    stampOf: () => pendingStamp(encoded.updated),
    titleBefore: null,
    shown: false,
    // Hidden contributions keep their numbers: they become visible again if another import vouches for them.
    firstN: existing && !ended ? existing.contributions : 0,
  }
  const prepared = buildPrepared(context, encoded.updated, encoded, base, {
    local: existing && !ended ? existing.local : await context.reserve(),
    base: existing?.version ?? 0,
    replaces: ended ? existing.local : null,
    incarnation: existing ? existing.incarnation + Number(existing.deleted) : 0,
    fingerprint,
  })
  if (before) prepared.prepared.dead.push(...ordinalsOf(before))
  return prepared
}

/** The starting state, mutated by `work`. */
interface Base {
  state: ConversationState
  stampOf(n: number): Stamp
  titleBefore: string | null
  shown: boolean
  firstN: number
}
type RowIdentity = Pick<PreparedConversation, 'local' | 'base' | 'replaces' | 'incarnation' | 'fingerprint'>

export function buildPrepared(
  context: PrepareContext,
  updated: number,
  delta: ConversationDelta,
  { state, stampOf, titleBefore, shown, firstN }: Base,
  place: RowIdentity,
): Prepared {
  const { account, keys } = context
  const meta = {
    conversation: state.id,
    incarnation: place.incarnation,
    import: context.import,
    source: state.source,
    key: state.key,
    updated,
    revision: READERS_REVISION,
  }
  const blobs = [...blobsIn({ blobs: delta.blobs, extra: delta.extra, messages: delta.messages })]
  context.collect?.()
  const parts = encodePartsAs(meta, delta, (value, total) => {
    // Buffers take little heap, so V8 would let the dead ones of many parts pile up.
    context.collect?.('young')
    return context.sealsParts || total > SEAL_EARLY_BYTES
      ? sealChunk(account, chunkOf(value, context.random), keys.sealer)
      : value
  })
  // The parts hold all that is still needed, and the callers would keep the rest alive.
  delta.messages.length = 0
  context.collect?.()
  const contributions = parts.map(({ fields, blobs, entries }, at) => ({
    n: firstN + at,
    stamp: pendingStamp(updated),
    fields,
    blobs,
    entries,
    handedOver: true as const,
  }))
  const { changed, dead, added, changes } = mergeAll(state, contributions, (n) =>
    n < firstN ? stampOf(n) : pendingStamp(updated),
  )
  const messages = {
    get: (_: string, { contribution, index }: TreeEntry) => parts[contribution - firstN]?.messages[index],
  }
  context.collect?.()
  const view = viewOf(state)
  context.collect?.()
  const titles = retitle(state, titleBefore, dead, place.local, view)
  const row = rowOf(state, account, keys, view)
  context.collect?.()
  const documents = documentsOf(place.local, changed, messages)
  documents.push(...titles)
  return {
    parts: parts.map((part) => part.value),
    documents,
    prepared: {
      ...place,
      import: context.import,
      row,
      contributions: parts.map((_, at) => ({ part: at, n: firstN + at, updated })),
      outcome: !shown ? outcomes.imported : changes ? outcomes.updated : outcomes.unchanged,
      added,
      facets: importedFacets(account, place.local, keys, view),
      blobs,
      dead,
    },
  }
}
