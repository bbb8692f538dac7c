/** One scope's items, with a hash that two nodes can compare. Pure. */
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
const MODULUS = 2 ** (8 * DIGEST_BYTES)

/** The scope of the items between two accounts. Both compute the same name. */
export const pairScope = (kind: string, a: string, b: string): string => [kind, ...[a, b].sort()].join(' ')
export const supersedes = (a: Pick<Head, 'version' | 'removed'>, b: Head | undefined): boolean =>
  !b || (a.version - b.version || Number(a.removed) - Number(b.removed)) > 0
export const digestOf = ({ id, version, removed }: Omit<Head, 'epoch'>): number =>
  hash('sha256', `${id} ${version} ${removed}`, 'buffer').readUIntBE(0, DIGEST_BYTES)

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
type Total = { sum: number; count: number }
export type Tree = ReturnType<typeof createTree>

/** The hash is the sum of the items' digests. It is kept per epoch, so it can leave out the epochs before a member joined. */
export function createTree() {
  const byId = new Map<string, Leaf>()
  const epochs = new Map<number, Total>()

  function add({ epoch, digest }: Leaf, sign: 1 | -1): void {
    const { sum = 0, count = 0 } = epochs.get(epoch) ?? {}
    epochs.set(epoch, { sum: (sum + MODULUS + sign * digest) % MODULUS, count: count + sign })
  }
  function total(firstEpoch: number): Total {
    const found = { sum: 0, count: 0 }
    for (const [epoch, { sum, count }] of epochs) {
      if (epoch < firstEpoch) continue
      found.sum = (found.sum + sum) % MODULUS
      found.count += count
    }
    return found
  }

  return {
    total,
    all(firstEpoch: number): Leaf[] {
      const heads = [...byId.values()]
      return total(firstEpoch).count === heads.length ? heads : heads.filter(({ epoch }) => epoch >= firstEpoch)
    },
    get: (id: string): Head | undefined => byId.get(id),
    /** Ignores a head that is not newer than the known one. */
    put({ id, version, removed, epoch }: Head): void {
      const head = { id, version, removed, epoch, digest: digestOf({ id, version, removed }) }
      const before = byId.get(id)
      if (!supersedes(head, before)) return
      if (before) add(before, -1)
      add(head, 1)
      byId.set(id, head)
    },
  }
}

/** Equal for two trees with the same items. */
export const markOf = (tree: Tree, firstEpoch: number): string => tree.total(firstEpoch).sum.toString(36)
