/** A hash tree of one scope's items, and the search for the branches in which two trees differ. Pure. */
import { hash } from 'node:crypto'
import { VivimError } from '../../contract/errors.ts'
import type { Head } from './types.ts'

export const DIGEST_BYTES = 6
export const DEPTH = 3
export const NODES_PER_REQUEST = 256
const MODULUS = 2 ** (8 * DIGEST_BYTES)
const DIGITS = [...'0123456789abcdef']
/** A branch with no more items than this is listed instead of split. */
const LISTED_ITEMS = 8

/** The scope of the items between two accounts. Both compute the same name. */
export const pairScope = (kind: string, a: string, b: string): string => [kind, ...[a, b].sort()].join(' ')
export const supersedes = (a: Pick<Head, 'version' | 'removed'>, b: Head | undefined): boolean =>
  !b || (a.version - b.version || Number(a.removed) - Number(b.removed)) > 0
export const digestOf = ({ id, version, removed }: Omit<Head, 'epoch'>): number =>
  hash('sha256', `${id} ${version} ${removed}`, 'buffer').readUIntBE(0, DIGEST_BYTES)
export const pathOf = (id: string): string => hash('sha256', id).slice(0, DEPTH)

export function packDigests(digests: readonly number[]): Uint8Array {
  const bytes = Buffer.alloc(digests.length * DIGEST_BYTES)
  for (const [index, digest] of digests.entries()) bytes.writeUIntBE(digest, index * DIGEST_BYTES, DIGEST_BYTES)
  return bytes
}
/** Error: `summary-invalid`. */
export function unpackDigests(bytes: Uint8Array): number[] {
  if (bytes.length % DIGEST_BYTES !== 0) throw new VivimError('summary-invalid')
  const buffer = Buffer.from(bytes)
  return Array.from({ length: bytes.length / DIGEST_BYTES }, (_, index) => buffer.readUIntBE(index * DIGEST_BYTES, DIGEST_BYTES))
}

export type Tree = ReturnType<typeof createTree>

/** A branch's hash is the sum of its items' digests, kept per epoch, so it can leave out the epochs before a member joined. */
export function createTree() {
  const leaves = new Map<string, Map<string, Head>>()
  const branches = new Map<string, Map<number, { sum: number; count: number }>>()

  function count(path: string, head: Head, sign: 1 | -1): void {
    const digest = digestOf(head)
    for (let depth = 0; depth <= DEPTH; depth++) {
      const prefix = path.slice(0, depth)
      const epochs = branches.get(prefix) ?? new Map()
      const { sum = 0, count = 0 } = epochs.get(head.epoch) ?? {}
      branches.set(prefix, epochs.set(head.epoch, { sum: (sum + MODULUS + sign * digest) % MODULUS, count: count + sign }))
    }
  }
  function branch(prefix: string, firstEpoch: number): { sum: number; count: number } {
    const total = { sum: 0, count: 0 }
    for (const [epoch, { sum, count }] of branches.get(prefix) ?? []) {
      if (epoch < firstEpoch) continue
      total.sum = (total.sum + sum) % MODULUS
      total.count += count
    }
    return total
  }
  function list(prefix: string, firstEpoch: number): Head[] {
    if (!branches.has(prefix)) return []
    if (prefix.length < DEPTH) return DIGITS.flatMap((digit) => list(prefix + digit, firstEpoch))
    return [...(leaves.get(prefix)?.values() ?? [])].filter(({ epoch }) => epoch >= firstEpoch)
  }
  const children = (prefix: string, firstEpoch: number): number[] => DIGITS.map((digit) => branch(prefix + digit, firstEpoch).sum)

  return {
    branch,
    list,
    children,
    get: (id: string): Head | undefined => leaves.get(pathOf(id))?.get(id),
    /** Ignores a head that is not newer than the known one. */
    put(head: Head): void {
      const path = pathOf(head.id)
      const leaf = leaves.get(path) ?? new Map<string, Head>()
      const before = leaf.get(head.id)
      if (!supersedes(head, before)) return
      if (before) count(path, before, -1)
      count(path, head, 1)
      leaves.set(path, leaf.set(head.id, head))
    },
    /** A bit for each child of `prefix` that has items here and differs from `theirs`. Error: `summary-invalid`. */
    compare(prefix: string, firstEpoch: number, theirs: readonly number[]): number {
      if (theirs.length !== DIGITS.length) throw new VivimError('summary-invalid')
      return children(prefix, firstEpoch).reduce(
        (bits, sum, index) => bits | (Number(sum !== 0 && sum !== theirs[index]) << index),
        0,
      )
    },
  }
}

/** The small branches in which the other tree may have something that `tree` lacks. `ask` runs `compare` over there. */
export async function differingBranches(
  tree: Tree,
  firstEpoch: number,
  ask: (nodes: { prefix: string; children: number[] }[]) => Promise<readonly number[]>,
): Promise<string[]> {
  const found: string[] = []
  const open: string[] = []
  const visit = (prefix: string): number =>
    (prefix.length < DEPTH && tree.branch(prefix, firstEpoch).count > LISTED_ITEMS ? open : found).push(prefix)
  visit('')
  while (open.length > 0) {
    const prefixes = open.splice(0, NODES_PER_REQUEST)
    const answers = await ask(prefixes.map((prefix) => ({ prefix, children: tree.children(prefix, firstEpoch) })))
    if (answers.length !== prefixes.length) throw new VivimError('summary-invalid')
    for (const [at, bits] of answers.entries())
      for (const [index, digit] of DIGITS.entries()) if (bits & (1 << index)) visit(prefixes[at] + digit)
  }
  return found
}
