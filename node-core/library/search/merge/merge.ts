/**
 * Background merging. A merge writes a hidden segment in short transactions, then swaps it in atomically. An interruption
 * leaves the index intact, and the next run cleans up.
 * Invariant: at most one merge runs per account.
 */
import { setImmediate } from 'node:timers/promises'
import { VivimError } from '../../../contract/errors.ts'
import type { RandomBytes } from '../../../ports/clock.ts'
import type { Sealer } from '../../../ports/sealer.ts'
import type { Transaction, Transactor } from '../../../ports/storage.ts'
import { hexOf } from '../../../util/bytes.ts'
import { type Deletion, markDeleted, noneDeleted, readDeletions } from '../segments/deletions.ts'
import { blockAad, blockNumber, headerBlock } from '../segments/format.ts'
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
  const inputs = policy.purge ? await planPurge(merger, segments) : planMerge(segments, { ...defaultMergePolicy, ...policy })
  if (inputs.length > 0) {
    await merge(merger, inputs)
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

/** Finds the first segment with deleted documents. Segments found to have none are marked up to date. */
async function planPurge({ storage, account, sealer, signal }: Merger, segments: readonly LiveSegment[]): Promise<LiveSegment[]> {
  const state = await storage.get<{ version: number }>(selectVersion, [account])
  const deletions = await readDeletions(storage, account, 0)
  const version = state?.version ?? 0
  for (const row of segments) {
    signal.throwIfAborted()
    const newer = deletions.filter(({ before_seq }) => before_seq > row.seq && before_seq <= version)
    if (newer.length === 0) continue
    const segment = await openSegment(row, keepNewest(blockLoader(storage, sealer, account, row.id)))
    if ((await markDeleted(segment, newer, noneDeleted(segment))) > 0) return [row]
    await storage.transaction((tx) => tx.run(raiseSeq, [version, account, row.id, version]))
    await setImmediate()
  }
  return []
}

async function merge(merger: Merger, rows: readonly LiveSegment[]): Promise<void> {
  const { storage, account, random, signal } = merger
  const id = random(16)
  const deletions = await storage.transaction(async (tx) => {
    await tx.run(insertSegmentRow, [account, id, await nextVersion(tx, account), 0, 0, building])
    return readDeletions(tx, account, 0)
  })
  try {
    const output = new Output(merger, id)
    const inputs: MergeInput[] = []
    for (const row of rows) {
      inputs.push(await openInput(merger, row, deletions))
      await setImmediate()
    }
    const buffers = new SegmentBuffers(rows.reduce((sum, { documents }) => sum + documents, 0))
    const writer = new SegmentWriter((stream, index, bytes) => output.add(blockNumber(stream, index), bytes), buffers)
    const models = await mergeSegments(inputs, writer, pacer(writer, output))
    output.add(headerBlock, writer.finish(models))
    await output.flush()
    signal.throwIfAborted()
    await storage.transaction((tx) => replace(tx, account, rows, id, writer.documents, output.written))
  } catch (error) {
    await storage.transaction((tx) => tx.run(hideOutput, [account, id]))
    throw error
  }
}

/** Flushes output or yields to the event loop every few milliseconds. */
function pacer(writer: SegmentWriter, output: Output): () => Promise<void> | undefined {
  let calls = 0
  let bytes = 0
  return () => {
    if (++calls < callsPerTurn && writer.bytes - bytes < bytesPerTurn) return undefined
    calls = 0
    bytes = writer.bytes
    return output.pending >= writeBytes ? output.flush() : setImmediate()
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

/** Swaps the merged segment for its inputs. Fails if an input is no longer live because the index was cleared. */
async function replace(
  tx: Transaction,
  account: number,
  rows: readonly LiveSegment[],
  id: Uint8Array,
  documents: number,
  bytes: number,
): Promise<void> {
  let replaced = 0
  for (let at = 0; at < rows.length; at += IDS_PER_STATEMENT) {
    const ids = rows.slice(at, at + IDS_PER_STATEMENT).map((row) => row.id)
    const filler = ids[0]
    while (filler && ids.length < IDS_PER_STATEMENT) ids.push(filler)
    replaced += (await tx.run(replaceInputs, [account, ...ids])).changes
  }
  const shown = await tx.run(showOutput, [documents > 0 ? live : dead, documents, bytes, account, id])
  if (replaced !== rows.length || shown.changes !== 1) throw new VivimError('conflict', 'The index was cleared during the merge.')
  await tx.run(bumpVersion, [account])
}

/** Encrypts blocks and stores them in short transactions. */
class Output {
  /** Bytes not stored yet. */
  pending = 0
  /** Total bytes. */
  written = 0
  readonly #merger: Merger
  readonly #id: Uint8Array
  readonly #hex: string
  #blocks: { number: number; sealed: Uint8Array }[] = []

  constructor(merger: Merger, id: Uint8Array) {
    this.#merger = merger
    this.#id = id
    this.#hex = hexOf(id)
  }

  add(number: number, bytes: Uint8Array): void {
    const { sealer, account } = this.#merger
    const sealed = sealer.seal(blockAad(account, this.#hex, number), bytes)
    this.#blocks.push({ number, sealed })
    this.pending += sealed.length
    this.written += sealed.length
  }

  async flush(): Promise<void> {
    const { storage, account, signal } = this.#merger
    const blocks = this.#blocks
    this.#blocks = []
    this.pending = 0
    for (let at = 0; at < blocks.length; ) {
      signal.throwIfAborted()
      const from = at
      for (let bytes = 0; at < blocks.length && bytes < writeBytes; at++) bytes += blocks[at]?.sealed.length ?? 0
      await storage.transaction(async (tx) => {
        for (const { number, sealed } of blocks.slice(from, at)) await tx.run(insertBlock, [account, this.#id, number, sealed])
      })
      await setImmediate()
    }
  }
}
