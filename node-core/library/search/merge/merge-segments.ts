// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/** K-way segment merge: documents in id order, then terms in byte order. */
import { compareBytes } from '../segments/bytes.ts'
import { isDeleted } from '../segments/deletions.ts'
import { decodePostings } from '../segments/postings.ts'
import type { SegmentWriter } from '../segments/segment-writer.ts'
import { Heap } from './heap.ts'
import { leftOut, type MergeInput, PREFIX_BYTES } from './merge-input.ts'

/** The segments that a merge writes. Each takes `size` documents before the next one begins. */
export interface MergeOutputs {
  writers: readonly SegmentWriter[]
  size: number
}

/** Merges `inputs` into `outputs`, awaiting `step` regularly to flush output. Returns each output's model names. */
export async function mergeSegments(
  inputs: readonly MergeInput[],
  outputs: MergeOutputs,
  step: () => Promise<void> | undefined,
): Promise<string[][]> {
  const models = await mergeDocuments(inputs, outputs, step)
  for (const input of inputs) input.settleMap()
  await mergeTerms(inputs, outputs, step)
  return models
}

function documentBefore(a: MergeInput, b: MergeInput): boolean {
  const difference = a.block!.conversation(a.at) - b.block!.conversation(b.at) || a.block!.ordinal(a.at) - b.block!.ordinal(b.at)
  return difference === 0 ? a.segment.row.seq < b.segment.row.seq : difference < 0
}

async function mergeDocuments(
  inputs: readonly MergeInput[],
  { writers, size }: MergeOutputs,
  step: () => Promise<void> | undefined,
): Promise<string[][]> {
  const modelsOf = writers.map(() => new Map<string, number>())
  let written = 0
  const heap = new Heap<MergeInput>(documentBefore)
  for (const input of inputs) if (await input.nextDocument()) heap.push(input)
  for (let input = heap.top; input; input = heap.top) {
    if (!isDeleted(input.deleted, input.document)) {
      const { block, at } = input
      const output = Math.floor(written / size)
      const writer = writers[output]!
      const models = modelsOf[output]!
      input.map![input.document] = written++
      const name = block!.model(at) === 0 ? undefined : input.segment.header.models[block!.model(at) - 1]!
      let model = 0
      if (name !== undefined) {
        model = models.get(name) ?? models.size + 1
        models.set(name, model)
      }
      writer.document(block!.conversation(at), block!.ordinal(at), block!.time(at), block!.role(at), model, input.code)
    }
    const next = input.nextDocument()
    if (next === true || (next !== false && (await next))) heap.settle()
    else heap.pop()
    const stepping = step()
    if (stepping) await stepping
  }
  return modelsOf.map((models) => [...models.keys()])
}

function compareTerms({ prefix, cursor: a }: MergeInput, { prefix: other, cursor: b }: MergeInput): number {
  if (prefix !== other) return prefix < other ? -1 : 1
  if (a!.length <= PREFIX_BYTES || b!.length <= PREFIX_BYTES) return a!.length - b!.length
  return compareBytes(a!.term, PREFIX_BYTES, a!.length, b!.term, PREFIX_BYTES, b!.length)
}

function termBefore(a: MergeInput, b: MergeInput): boolean {
  const order = compareTerms(a, b)
  return order === 0 ? a.base < b.base : order < 0
}

async function mergeTerms(
  inputs: readonly MergeInput[],
  outputs: MergeOutputs,
  step: () => Promise<void> | undefined,
): Promise<void> {
  const only = outputs.writers.length === 1 ? outputs.writers[0] : undefined
  const heap = new Heap<MergeInput>(termBefore)
  for (const input of inputs) if (await input.nextTerm()) heap.push(input)
  const group: MergeInput[] = []
  for (let first = heap.pop(); first; first = heap.pop()) {
    const { term, length } = first.cursor!
    group.length = 0
    group.push(first)
    for (let other = heap.top; other && compareTerms(other, first) === 0; other = heap.top) {
      group.push(other)
      heap.pop()
    }
    const parts: TermPart[] = []
    for (const input of group) {
      const { documents, postings, postingsEnd, positions, positionsEnd } = input.cursor!
      const heads = input.segment.range('postings', postings, postingsEnd)
      const places = input.segment.range('positions', positions, positionsEnd)
      parts.push({
        input,
        count: documents,
        postings: heads instanceof Uint8Array ? heads : await heads,
        positions: places instanceof Uint8Array ? places : await places,
      })
    }
    if (only && group.every(({ map }) => map === undefined)) only.term(term, 0, length, appendParts(parts, only))
    else mixParts(parts, outputs, (writer, documents) => writer.term(term, 0, length, documents))
    const stepping = step()
    if (stepping) await stepping
    for (const input of group) {
      const next = input.nextTerm()
      if (next === true || (next !== false && (await next))) heap.push(input)
    }
  }
}

interface TermPart {
  input: MergeInput
  count: number
  postings: Uint8Array
  positions: Uint8Array
}

function writeHead({ postings }: SegmentWriter, delta: number, times: number): void {
  postings.varint(delta * 2 + (times === 1 ? 1 : 0))
  if (times > 1) postings.varint(times)
}

/** Fast path for consecutive inputs sorted by base: shifts document numbers and copies positions unchanged. */
function appendParts(parts: readonly TermPart[], writer: SegmentWriter): number {
  const { postings: out, positions } = writer
  let before = 0
  let documents = 0
  for (const part of parts) {
    const bytes = part.postings
    let document = part.input.base
    let at = 0
    for (let i = 0; i < part.count; i++) {
      let byte = bytes[at++]!
      let value = byte & 127
      for (let shift = 7; byte > 127; shift += 7) {
        byte = bytes[at++]!
        value |= (byte & 127) << shift
      }
      document += value >>> 1
      out.varint((document - before) * 2 + (value & 1))
      before = document
      if (value & 1) continue
      const from = at
      while (bytes[at++]! > 127);
      out.append(bytes, from, at)
    }
    positions.append(part.positions)
    documents += part.count
  }
  return documents
}

/** General path for interleaved or deleted documents, and for several outputs. Calls `finish` for each output that has the term. */
function mixParts(
  parts: readonly TermPart[],
  { writers, size }: MergeOutputs,
  finish: (writer: SegmentWriter, documents: number) => void,
): void {
  const total = parts.reduce((sum, { count }) => sum + count, 0)
  const target = new Uint32Array(total)
  const times = new Uint32Array(total)
  const partOf = new Uint16Array(total)
  const places = new Uint32Array(total + 1)
  let n = 0
  for (const [p, { input, count, postings, positions }] of parts.entries()) {
    const documents = new Uint32Array(count)
    const occurrences = new Uint32Array(count)
    decodePostings(postings, count, documents, occurrences)
    let at = 0
    for (let i = 0; i < count; i++) {
      const from = at
      for (let t = occurrences[i]!; t > 0; t--) while (positions[at++]! > 127);
      const document = documents[i]!
      const goes = input.map ? input.map[document]! : input.base + document
      if (goes === leftOut) continue
      target[n] = goes
      times[n] = occurrences[i]!
      partOf[n] = p
      places[n++] = from
    }
  }
  const order = new Uint32Array(n)
  for (let i = 0; i < n; i++) order[i] = i
  if (parts.length > 1) order.sort((a, b) => target[a]! - target[b]!)
  for (let next = 0; next < n;) {
    const first = next
    const output = Math.floor(target[order[first]!]! / size)
    const writer = writers[output]!
    for (let before = output * size; next < n && target[order[next]!]! < (output + 1) * size; next++) {
      const i = order[next]!
      writeHead(writer, target[i]! - before, times[i]!)
      before = target[i]!
      const { positions } = parts[partOf[i]!]!
      let end = places[i]!
      for (let t = times[i]!; t > 0; t--) while (positions[end++]! > 127);
      writer.positions.append(positions, places[i]!, end)
    }
    finish(writer, next - first)
  }
}
