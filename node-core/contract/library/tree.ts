/** Message tree rules shared by the importer, the library and the UI. */

export interface TreeNode {
  readonly id: string
  /** Null or an unknown id makes this node a root. */
  readonly parent: string | null
  /** Milliseconds since 1970. */
  readonly time?: number | undefined
}

/** The end of the active path: `current` if it exists, otherwise the newest leaf. Undefined for an empty conversation. */
export function activeLeaf<T extends TreeNode>(nodes: readonly T[], current?: string | null): T | undefined {
  const chosen = current ? nodes.find((node) => node.id === current) : undefined
  return chosen ?? newestLeaf(nodes)
}

/** The path from the root to `leaf`. Stops at a cycle. */
export function pathTo<T extends TreeNode>(byId: ReadonlyMap<string, T>, leaf: T | undefined): T[] {
  const path: T[] = []
  for (let node = leaf; node; node = node.parent === null ? undefined : byId.get(node.parent)) {
    path.push(node)
    // Only a cycle makes the path longer than all nodes and the leaf.
    if (path.length > byId.size + 1) return path.slice(0, new Set(path.map(({ id }) => id)).size).reverse()
  }
  return path.reverse()
}

/** Nodes by id. */
export const byIdOf = <T extends TreeNode>(nodes: readonly T[]): Map<string, T> => new Map(nodes.map((node) => [node.id, node]))

/** Children by parent id (null for roots), stably sorted by time. */
export function childrenOf<T extends TreeNode>(nodes: readonly T[]): Map<string | null, T[]> {
  const ids = new Set(nodes.map((node) => node.id))
  const children = new Map<string | null, T[]>()
  for (const node of nodes) {
    const parent = node.parent !== null && ids.has(node.parent) ? node.parent : null
    const siblings = children.get(parent)
    if (siblings) siblings.push(node)
    else children.set(parent, [node])
  }
  for (const siblings of children.values()) if (siblings.length > 1) siblings.sort((a, b) => (a.time ?? 0) - (b.time ?? 0))
  return children
}

/**
 * The newest leaf under `from`, or overall. A message without a time inherits its nearest ancestor's. The last one wins
 * ties.
 */
export function newestLeaf<T extends TreeNode>(nodes: readonly T[], from?: T): T | undefined {
  const byId = byIdOf(nodes)
  const parents = new Set<string>()
  for (const node of nodes) if (node.parent !== null && node.parent !== node.id) parents.add(node.parent)
  const below = from ? descendants(nodes, from) : undefined
  let best: T | undefined
  let bestTime = Number.NEGATIVE_INFINITY
  for (const node of nodes) {
    if (parents.has(node.id) || (below && !below.has(node.id))) continue
    const time = timeOf(node, byId)
    if (best && time < bestTime) continue
    best = node
    bestTime = time
  }
  return best ?? from ?? nodes.at(-1)
}

function timeOf<T extends TreeNode>(leaf: T, byId: ReadonlyMap<string, T>): number {
  let node: T | undefined = leaf
  for (let steps = byId.size; node && steps > 0; steps--) {
    if (node.time !== undefined) return node.time
    node = node.parent === null ? undefined : byId.get(node.parent)
  }
  return Number.NEGATIVE_INFINITY
}

function descendants<T extends TreeNode>(nodes: readonly T[], from: T): Set<string> {
  const children = childrenOf(nodes)
  const found = new Set<string>()
  const stack = [from.id]
  for (let id = stack.pop(); id !== undefined; id = stack.pop()) {
    if (found.has(id)) continue
    found.add(id)
    for (const child of children.get(id) ?? []) stack.push(child.id)
  }
  return found
}
