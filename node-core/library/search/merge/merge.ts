/**
 * Background merging. A merge writes hidden segments in short transactions, then swaps them in atomically. An interruption
 * leaves the index intact, and the next run cleans up.
 * Invariant: at most one merge runs per account.
 */
import { setImmediate } from 'node:timers/promises'
import { VivimError } from '../../../contract/errors.ts'
import type { RandomBytes } from '../../../ports/clock.ts'
import type { Sealer } from '../../../ports/sealer.ts'
import type { Transaction, Transactor } from '../../../ports/storage.ts'
import { type Deletion, markDeleted, noneDeleted, readDeletions } from '../segments/deletions.ts'
import { blockAad, blockNumber, type EmitBlock, headerBlock } from '../segments/format.ts'
import { blockLoader, openSegment } from '../segments/open-segment.ts'
import { SegmentBuffers } from '../segments/segment-buffers.ts'
import { SegmentWriter } from '../segments/segment-writer.ts'
import {
  building,
  bumpVersion,
  dead,
  insertBlock,
  insertSegmentRow,
  type LiveSegment,
  live,
  nextVersion,
  selectLive,
  selectVersion,
} from '../tables.ts'
import { keepNewest, MergeInput } from './merge-input.ts'
import { defaultMergePolicy, type MergePolicy, planMerge } from './merge-plan.ts'
import { mergeSegments } from './merge-segments.ts'
import { forgetDeletions, removeDead } from './remove.ts'

/** Bytes per transaction: a few milliseconds including fsync. */
const writeBytes = 384 * 1024
/** Documents or terms, and bytes, to process before yielding to the event loop. */
const callsPerTurn = 2048
const bytesPerTurn = 64 * 1024
/** Bounds the memory of a split. Outputs that are still too large are split again. */
const maxOutputs = 64
const IDS_PER_STATEMENT = 64
const replaceInputs = `UPDATE search_segment SET state = ${dead} WHERE account = ? AND state = ${live}
AND id IN (${Array.from({ length: IDS_PER_STATEMENT }, () => '?').join(', ')})`
const showOutput = `UPDATE search_segment SET state = ?, documents = ?, bytes = ? WHERE account = ? AND id = ? AND state = ${building}`
const hideOutput = `UPDATE search_segment SET state = ${dead} WHERE account = ? AND id = ?`
const raiseSeq = `UPDATE search_segment SET seq = ? WHERE account = ? AND id = ? AND seq < ? AND state = ${live}`

/**
 * Runs one merge and returns whether there was one. Call until it returns false. Takes about 10 µs per document and at most
 * 64 MB.
 * Errors: `seal-broken`, storage errors, the abort reason of `signal`.
 */
export async function mergeOnce(
  storage: Transactor,
  account: number,
  sealer: Sealer,
  random: RandomBytes,
  policy: Partial<MergePolicy>,
  signal: AbortSignal,
): Promise<boolean> {
  await removeDead(storage, account, signal)
  const segments = await storage.all<LiveSegment>(selectLive, [account])
  const merger = { storage, account, sealer, random, signal }
  const rules = { ...defaultMergePolicy, ...policy }
  const inputs = rules.purge ? await planPurge(merger, segments) : planMerge(segments, rules)
  if (inputs.length > 0) {
    await merge(merger, inputs, rules.maxDocuments)
    await removeDead(storage, account, signal)
  }
  await forgetDeletions(storage, account, signal)
  return inputs.length > 0
}

interface Merger {
  storage: Transactor
  account: number
  sealer: Sealer
  random: RandomBytes
  signal: AbortSignal
}

/** A segment that a merge writes. */
interface Output {
  id: Uint8Array
  writer: SegmentWriter
  /** Encrypted bytes so far. */
  bytes: number
}

/** Finds the first segment with deleted documents. Segments found to have none are marked up to date. */
async function planPurge({ storage, account, sealer, signal }: Merger, segments: readonly LiveSegment[]): Promise<LiveSegment[]> {
  const state = await storage.get<{ version: number }>(selectVersion, [account])
  const deletions = await readDeletions(storage, account, 0)
  const version = state?.version ?? 0
  const clean: LiveSegment[] = []
  let found: LiveSegment | undefined
  for (const row of segments) {
    signal.throwIfAborted()
    const newer = deletions.filter(({ before_seq }) => before_seq > row.seq && before_seq <= version)
    if (newer.length === 0) continue
    const segment = await openSegment(row, keepNewest(blockLoader(storage, sealer, account, row.id)))
    if ((await markDeleted(segment, newer, noneDeleted(segment))) > 0) {
      found = row
      break
    }
    clean.push(row)
    await setImmediate()
  }
  // One commit for all, or a deletion would cost a commit for each segment of the index.
  if (clean.length > 0)
    await storage.transaction(async (tx) => {
      for (const { id } of clean) await tx.run(raiseSeq, [version, account, id, version])
    })
  return found ? [found] : []
}

async function merge(merger: Merger, rows: readonly LiveSegment[], maxDocuments: number): Promise<void> {
  const { storage, account, random, signal } = merger
  const documents = rows.reduce((sum, row) => sum + row.documents, 0)
  const ids = Array.from({ length: Math.min(maxOutputs, Math.ceil(documents / maxDocuments)) }, () => random(16))
  const size = Math.ceil(documents / ids.length)
  const deletions = await storage.transaction(async (tx) => {
    const seq = await nextVersion(tx, account)
    for (const id of ids) await tx.run(insertSegmentRow, [account, id, seq, 0, 0, building])
    return readDeletions(tx, account, 0)
  })
  try {
    const inputs: MergeInput[] = []
    for (const row of rows) {
      inputs.push(await openInput(merger, row, deletions))
      await setImmediate()
    }
    const blocks = new PendingBlocks(merger)
    const outputs = ids.map((id): Output => {
      const emit: EmitBlock = (stream, index, bytes) => blocks.add(output, blockNumber(stream, index), bytes)
      const output = { id, bytes: 0, writer: new SegmentWriter(emit, new SegmentBuffers(size)) }
      return output
    })
    const writers = outputs.map(({ writer }) => writer)
    const models = await mergeSegments(inputs, { writers, size }, pacer(writers, blocks))
    for (const [at, output] of outputs.entries()) {
      blocks.add(output, headerBlock, output.writer.finish(models[at] ?? []))
      await blocks.flush()
    }
    signal.throwIfAborted()
    await storage.transaction((tx) => replace(tx, account, rows, outputs))
  } catch (error) {
    await storage.transaction(async (tx) => {
      for (const id of ids) await tx.run(hideOutput, [account, id])
    })
    throw error
  }
}

/** Flushes output or yields to the event loop every few milliseconds. */
function pacer(writers: readonly SegmentWriter[], blocks: PendingBlocks): () => Promise<void> | undefined {
  let calls = 0
  let before = 0
  return () => {
    let bytes = 0
    for (const writer of writers) bytes += writer.bytes
    if (++calls < callsPerTurn && bytes - before < bytesPerTurn) return undefined
    calls = 0
    before = bytes
    return blocks.bytes >= writeBytes ? blocks.flush() : setImmediate()
  }
}

async function openInput(
  { storage, account, sealer }: Merger,
  row: LiveSegment,
  deletions: readonly Deletion[],
): Promise<MergeInput> {
  const segment = await openSegment(row, keepNewest(blockLoader(storage, sealer, account, row.id)))
  const deleted = noneDeleted(segment)
  await markDeleted(segment, deletions, deleted)
  return new MergeInput(segment, deleted)
}

/** Swaps the outputs for the inputs. Fails if an input is no longer live because the index was cleared. */
async function replace(
  tx: Transaction,
  account: number,
  rows: readonly LiveSegment[],
  outputs: readonly Output[],
): Promise<void> {
  let replaced = 0
  for (let at = 0; at < rows.length; at += IDS_PER_STATEMENT) {
    const ids = rows.slice(at, at + IDS_PER_STATEMENT).map((row) => row.id)
    const filler = ids[0]
    while (filler && ids.length < IDS_PER_STATEMENT) ids.push(filler)
    replaced += (await tx.run(replaceInputs, [account, ...ids])).changes
  }
  let shown = 0
  for (const { id, writer, bytes } of outputs)
    shown += (await tx.run(showOutput, [writer.documents > 0 ? live : dead, writer.documents, bytes, account, id])).changes
  if (replaced !== rows.length || shown !== outputs.length)
    throw new VivimError('conflict', 'The index was cleared during the merge.')
  await tx.run(bumpVersion, [account])
}

/** Encrypts blocks and stores them in short transactions. */
class PendingBlocks {
  /** Bytes not stored yet. */
  bytes = 0
  readonly #merger: Merger
  #blocks: { id: Uint8Array; number: number; sealed: Uint8Array }[] = []

  constructor(merger: Merger) {
    this.#merger = merger
  }

  add(output: Output, number: number, bytes: Uint8Array): void {
    const { sealer, account } = this.#merger
    const sealed = sealer.seal(blockAad(account, output.id.toHex(), number), bytes)
    this.#blocks.push({ id: output.id, number, sealed })
    this.bytes += sealed.length
    output.bytes += sealed.length
  }

  async flush(): Promise<void> {
    const { storage, account, signal } = this.#merger
    const blocks = this.#blocks
    this.#blocks = []
    this.bytes = 0
    for (let at = 0; at < blocks.length;) {
      signal.throwIfAborted()
      const from = at
      for (let bytes = 0; at < blocks.length && bytes < writeBytes; at++) bytes += blocks[at]?.sealed.length ?? 0
      await storage.transaction(async (tx) => {
        for (const { id, number, sealed } of blocks.slice(from, at)) await tx.run(insertBlock, [account, id, number, sealed])
      })
      await setImmediate()
    }
  }
}
