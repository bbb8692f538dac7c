// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/**
 * Navigates a conversation's tree in its stored form, so that reading a page does not decode every entry. It applies the
 * rules of `contract/library/tree.ts` to typed arrays. A node is an entry's position in the provider's order. Tables are built on
 * first use.
 */
import { setImmediate } from 'node:timers/promises'
import { type TreeEntry, TreeRecords } from '../store/tree-block.ts'

/** No node. */
export const NONE = -1
/** Paths kept per tree: the active one and a few branches. */
const KEPT_PATHS = 3
/** Approximate bytes per message when every table is built. */
const BYTES_PER_NODE = 116

/** Nodes in reading order, such as a path from a root to a leaf. */
export class NodeList {
  readonly #tree: TreeIndex
  readonly #nodes: Int32Array
  #unitOffsets: Uint32Array | undefined

  constructor(tree: TreeIndex, nodes: Int32Array) {
    this.#tree = tree
    this.#nodes = nodes
  }

  get length(): number {
    return this.#nodes.length
  }
  entry(at: number): TreeEntry | undefined {
    return this.#tree.entry(this.#nodes[at] ?? NONE)
  }
  slice(from: number, to: number): TreeEntry[] {
    return Array.from(this.#nodes.subarray(from, to), (node) => this.#tree.records.entry(node))
  }
  /** The position of a message, or -1. */
  indexOf(id: string): number {
    return this.#nodes.indexOf(this.#tree.find(id))
  }
  /** The number of units before position `at`, which may be `length`. */
  unitsBefore(at: number): number {
    if (!this.#unitOffsets) {
      const offsets = new Uint32Array(this.length + 1)
      for (let n = 0; n < this.length; n++) offsets[n + 1] = offsets[n]! + this.#tree.records.units(this.#nodes[n]!)
      this.#unitOffsets = offsets
    }
    return this.#unitOffsets[at]!
  }
}

export class TreeIndex {
  readonly records: TreeRecords
  readonly #current: string | undefined
  readonly #paths = new Map<number | undefined, NodeList>()
  #slots: Int32Array | undefined
  #parents: Int32Array | undefined
  #depths: Int32Array | undefined
  /** Nodes grouped by parent, oldest first. The group of `node` starts at `starts[node + 1]`, so roots come first. */
  #children: { nodes: Int32Array; starts: Int32Array } | undefined
  #preorder: NodeList | undefined
  #built: Promise<void> | undefined

  /** `current` is the id of the provider's selected message. */
  constructor(models: readonly string[], bytes: Uint8Array, current: string | undefined) {
    this.records = new TreeRecords(models, bytes).inOrder()
    this.#current = current
  }

  /** Approximate memory use. */
  get bytes(): number {
    return 1500 + this.records.count * BYTES_PER_NODE
  }
  /** Builds the tables that most reads need, one per turn of the event loop, so that a huge tree does not block it. */
  buildTables(): Promise<void> {
    const steps = [
      () => this.#lookUp(0, 0),
      () => this.#parentTable(),
      () => this.#childTable(),
      () => this.preorder(),
      () => this.path(),
      () => this.path().unitsBefore(0),
    ]
    this.#built ??= (async () => {
      for (const step of steps) {
        await setImmediate()
        step()
      }
      await setImmediate()
    })()
    return this.#built
  }
  entry(node: number): TreeEntry | undefined {
    return node === NONE ? undefined : this.records.entry(node)
  }
  /** The node with this hexadecimal id, or {@link NONE}. */
  find(id: string): number {
    const key = Buffer.from(id, 'hex')
    return key.length === 8 ? this.#lookUp(key.readInt32LE(0), key.readInt32LE(4)) : NONE
  }

  /** The path through `node` to its newest descendant, or the active path. */
  path(node?: number): NodeList {
    const known = this.#paths.get(node)
    if (known) return known
    let leaf = node === undefined ? this.find(this.#current ?? '') : NONE
    if (leaf === NONE) leaf = this.#newestLeaf(node)
    const parents = this.#parentTable()
    const nodes = new Int32Array(leaf === NONE ? 0 : this.depth(leaf))
    for (let at = nodes.length - 1, next = leaf; at >= 0; at--, next = parents[next]!) nodes[at] = next
    if (this.#paths.size >= KEPT_PATHS) this.#paths.clear()
    const path = new NodeList(this, nodes)
    this.#paths.set(node, path)
    return path
  }

  /** The number of distinct nodes from `node` up to its root, or around its cycle. */
  depth(node: number): number {
    const parents = this.#parentTable()
    this.#depths ??= new Int32Array(parents.length)
    const depths = this.#depths
    // While walking up, a negative depth is the node's step in this walk.
    let steps = 0
    let top = node
    for (; top !== NONE && depths[top] === 0; top = parents[top]!) depths[top] = -++steps
    const above = top === NONE ? 0 : depths[top]!
    const cycle = above < 0 ? steps + above + 1 : 0
    for (let next = node; steps > 0; steps--, next = parents[next]!) depths[next] = Math.max(cycle, steps + Math.max(above, 0))
    return depths[node]!
  }

  /** The children of `node`, or the roots for {@link NONE}, oldest first. */
  children(node: number): Int32Array {
    const { nodes, starts } = this.#childTable()
    return nodes.subarray(starts[node + 1], starts[node + 2])
  }
  siblings(node: number): Int32Array {
    return this.children(this.#parentTable()[node]!)
  }
  /** Nodes without children, newest first. */
  leaves(): number[] {
    const { starts } = this.#childTable()
    const leaves: number[] = []
    for (let node = 0; node < this.records.count; node++) if (starts[node + 1] === starts[node + 2]) leaves.push(node)
    return leaves.sort((a, b) => (this.records.time(b) ?? 0) - (this.records.time(a) ?? 0))
  }
  /** Nodes in depth-first pre-order. */
  preorder(): NodeList {
    this.#preorder ??= new NodeList(this, this.#subtree(NONE).subarray(1))
    return this.#preorder
  }

  /** `top` and its descendants, in pre-order. */
  #subtree(top: number): Int32Array {
    const { nodes, starts } = this.#childTable()
    const found = new Int32Array(nodes.length + 1)
    let count = 0
    const stack = [top]
    for (let node = stack.pop(); node !== undefined; node = stack.pop()) {
      found[count++] = node
      for (let at = starts[node + 2]! - 1; at >= starts[node + 1]!; at--) if (nodes[at] !== top) stack.push(nodes[at]!)
    }
    return found.subarray(0, count)
  }

  #newestLeaf(from: number | undefined): number {
    const { nodes, starts } = this.#childTable()
    let [best, bestTime] = [NONE, Number.NEGATIVE_INFINITY]
    const inherited = new Map<number, number>()
    for (const node of from === undefined ? nodes : this.#subtree(from)) {
      const first = starts[node + 1]!
      const children = starts[node + 2]! - first
      // A node that is only its own parent counts as a leaf.
      if (children > 1 || (children === 1 && nodes[first] !== node)) continue
      const time = this.records.time(node) ?? this.#inheritedTime(node, inherited)
      if (time > bestTime || (time === bestTime && node > best)) [best, bestTime] = [node, time]
    }
    return best === NONE ? (from ?? nodes.length - 1) : best
  }

  /** The time of the nearest dated ancestor. `known` keeps many undated leaves from walking the same chain. */
  #inheritedTime(leaf: number, known: Map<number, number>): number {
    const parents = this.#parentTable()
    const { starts } = this.#childTable()
    const forks: number[] = []
    let time: number | undefined
    for (let node = leaf, left = this.depth(leaf); left > 0 && time === undefined; left--, node = parents[node]!) {
      time = this.records.time(node) ?? known.get(node)
      if (starts[node + 2]! - starts[node + 1]! > 1) forks.push(node)
    }
    time ??= Number.NEGATIVE_INFINITY
    for (const fork of forks) known.set(fork, time)
    return time
  }

  /** Ids are hashes already, so their first word picks the slot of an open-addressing table. */
  #lookUp(low: number, high: number): number {
    const { records } = this
    if (!this.#slots) {
      const slots = new Int32Array(2 ** Math.ceil(Math.log2(records.count * 1.5 + 2))).fill(NONE)
      for (let node = 0; node < records.count; node++) {
        let slot = records.idWord(node, 0) & (slots.length - 1)
        while (slots[slot] !== NONE) slot = (slot + 1) & (slots.length - 1)
        slots[slot] = node
      }
      this.#slots = slots
    }
    const mask = this.#slots.length - 1
    for (let slot = low & mask; ; slot = (slot + 1) & mask) {
      const node = this.#slots[slot]!
      if (node === NONE || (records.idWord(node, 0) === low && records.idWord(node, 1) === high)) return node
    }
  }

  #parentTable(): Int32Array {
    if (this.#parents) return this.#parents
    const { records } = this
    const parents = new Int32Array(records.count)
    for (let node = 0; node < parents.length; node++) {
      const low = records.parentWord(node, 0)
      const high = records.parentWord(node, 1)
      if (low === 0 && high === 0) parents[node] = NONE
      else if (node > 0 && records.idWord(node - 1, 0) === low && records.idWord(node - 1, 1) === high) parents[node] = node - 1
      else parents[node] = this.#lookUp(low, high)
    }
    this.#parents = parents
    return parents
  }

  #childTable(): { nodes: Int32Array; starts: Int32Array } {
    if (this.#children) return this.#children
    const parents = this.#parentTable()
    const starts = new Int32Array(parents.length + 2)
    for (let node = 0; node < parents.length; node++) starts[parents[node]! + 1]!++
    for (let group = 1; group < starts.length; group++) starts[group]! += starts[group - 1]!
    const nodes = new Int32Array(parents.length)
    for (let node = parents.length - 1; node >= 0; node--) nodes[--starts[parents[node]! + 1]!] = node
    const byTime = (a: number, b: number): number => (this.records.time(a) ?? 0) - (this.records.time(b) ?? 0) || a - b
    for (let group = 0; group <= parents.length; group++)
      if (starts[group + 1]! - starts[group]! > 1) nodes.subarray(starts[group], starts[group + 1]).sort(byTime)
    this.#children = { nodes, starts }
    return this.#children
  }
}
