/** A hash tree of one scope's items. Pure. */
import { hash } from 'node:crypto'
import { VivimError } from '../../contract/errors.ts'

/** Which version of an item a node holds. The highest version wins, and in a tie the tombstone. */
export interface Head {
  /** Unique within its scope. */
  readonly id: string
  readonly version: number
  readonly removed: boolean
  /** The number of the circle key that the item was sent under. Two members compare only the epochs since both had joined. */
  readonly epoch: number
}

export const DIGEST_BYTES = 6
export const DEPTH = 3
const MODULUS = 2 ** (8 * DIGEST_BYTES)
const DIGITS = [...'0123456789abcdef']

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

type Leaf = Head & { readonly digest: number }
export type Tree = ReturnType<typeof createTree>

/** A branch's hash is the sum of its items' digests, kept per epoch, so it can leave out the epochs before a member joined. */
export function createTree() {
  const byId = new Map<string, Leaf>()
  const leaves = new Map<string, Map<string, Head>>()
  const branches = new Map<string, Map<number, { sum: number; count: number }>>()

  function count(path: string, head: Leaf, sign: 1 | -1): void {
    const { digest } = head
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

  return {
    branch,
    list,
    all(firstEpoch: number): Leaf[] {
      const heads = [...byId.values()]
      return branch('', firstEpoch).count === heads.length ? heads : heads.filter(({ epoch }) => epoch >= firstEpoch)
    },
    get: (id: string): Head | undefined => byId.get(id),
    /** Ignores a head that is not newer than the known one. */
    put({ id, version, removed, epoch }: Head): void {
      const head = { id, version, removed, epoch, digest: digestOf({ id, version, removed }) }
      const path = pathOf(head.id)
      const leaf = leaves.get(path) ?? new Map<string, Head>()
      const before = byId.get(id)
      if (!supersedes(head, before)) return
      if (before) count(path, before, -1)
      count(path, head, 1)
      byId.set(id, head)
      leaves.set(path, leaf.set(head.id, head))
    },
  }
}

/** Equal for two trees with the same items. */
export const markOf = (tree: Tree, firstEpoch: number): string => tree.branch('', firstEpoch).sum.toString(36)
