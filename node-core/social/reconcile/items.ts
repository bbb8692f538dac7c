/** Reconciles posts and replies: finds the branches that differ, and fetches the items in them. */
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { type Delivery, isDid } from '../../network/delivery/index.ts'
import type { Ledger } from './ledger.ts'
import { compareRequest, DIGESTS_PER_FETCH, fetchRequest, ITEMS_PER_FETCH } from './messages.ts'
import {
  differingBranches,
  digestOf,
  NODES_PER_REQUEST,
  packDigests,
  pathOf,
  supersedes,
  type Tree,
  unpackDigests,
} from './tree.ts'
import type { Head, ItemKind, Topic } from './types.ts'

const REPLY_BYTES = 400 * 1024
/** Bounds one comparison of a scope. The next one continues. */
const MAX_FETCHES = 100
const MAX_REFUSED_ITEMS = 20

interface ItemDeps {
  delivery: Pick<Delivery, 'answer' | 'confirm' | 'request'>
  ledger: Ledger
  kinds: readonly ItemKind[]
}
interface Shared {
  scope: string
  kind: ItemKind
  firstEpoch: number
}

export function createItemTopic({ delivery, ledger, kinds }: ItemDeps): Topic {
  async function sharedWith(account: Did, peer: Did): Promise<Shared[]> {
    const shared: Shared[] = []
    for (const kind of kinds)
      for (const [scope, firstEpoch] of await kind.scopes(account, peer)) shared.push({ scope, kind, firstEpoch })
    return shared
  }
  /** Error: `not-a-member`, also for a scope that does not exist. */
  async function open(account: Did, from: string, scope: string): Promise<Shared & { tree: Tree; peer: Did }> {
    const shared = isDid(from) && (await sharedWith(account, from)).find((one) => one.scope === scope)
    if (!shared) throw new VivimError('not-a-member')
    return { ...shared, peer: from, tree: await ledger.tree(account, scope) }
  }
  const markOf = (tree: Tree, firstEpoch: number): string => tree.branch('', firstEpoch).sum.toString(36)

  delivery.answer(compareRequest, async ({ account, from, body }) => {
    const { tree, firstEpoch } = await open(account, from, body.scope)
    return body.nodes.map(({ prefix, children }) => tree.compare(prefix, firstEpoch, unpackDigests(children)))
  })

  delivery.answer(fetchRequest, async ({ account, from, body: { scope, prefixes, have, after } }) => {
    const { tree, firstEpoch, kind, peer } = await open(account, from, scope)
    // Overlapping branches would multiply the work.
    if (prefixes.toSorted().some((one, index, all) => all[index + 1]?.startsWith(one))) throw new VivimError('summary-invalid')
    const known = new Set(unpackDigests(have))
    const missing = prefixes
      .flatMap((prefix) => tree.list(prefix, firstEpoch))
      .filter((head) => head.id > after && !known.has(digestOf(head)))
      .sort((a, b) => (a.id < b.id ? -1 : 1))
    const items = []
    let size = 0
    for (const { id, version, removed } of missing.slice(0, ITEMS_PER_FETCH)) {
      if (size > REPLY_BYTES) break
      const item = await ledger.find(account, scope, id)
      const body = item && (await kind.provide(account, peer, item))
      size += body?.length ?? 0
      items.push({ id, version, removed, body })
    }
    return { items, more: items.length < missing.length }
  })

  /** Stores what it can, and then throws the first error that the peer's items caused. */
  async function pull(
    account: Did,
    peer: Did,
    { scope, kind, firstEpoch }: Shared,
    tree: Tree,
    signal: AbortSignal,
  ): Promise<void> {
    const branches = await differingBranches(tree, firstEpoch, (nodes) => {
      const packed = nodes.map(({ prefix, children }) => ({ prefix, children: packDigests(children) }))
      return delivery.request(account, peer, compareRequest, { scope, nodes: packed }, signal)
    })
    const errors: VivimError[] = []
    let fetches = 0
    while (branches.length > 0) {
      const prefixes = branches.splice(0, NODES_PER_REQUEST)
      const digests = prefixes.flatMap((prefix) => tree.list(prefix, firstEpoch).map(digestOf)).slice(0, DIGESTS_PER_FETCH)
      const known = new Set(digests)
      for (let after = '', more = true; more; ) {
        if (++fetches > MAX_FETCHES) throw new VivimError('too-large')
        const page = await delivery.request(
          account,
          peer,
          fetchRequest,
          { scope, prefixes, have: packDigests(digests), after },
          signal,
        )
        // The peer claimed items where this node has none, and then sent nothing.
        const isEmpty = (prefix: string): boolean => tree.branch(prefix, firstEpoch).count === 0
        if (page.items.length === 0 && (after ? page.more : page.more || prefixes.some(isEmpty)))
          throw new VivimError('summary-invalid')
        for (const item of page.items) {
          if (item.id <= after || known.has(digestOf(item))) throw new VivimError('envelope-replayed')
          after = item.id
          if (!item.body || !supersedes(item, tree.get(item.id))) continue
          await kind.accept(account, peer, scope, item.body).catch((error: unknown) => {
            if (!isVivimError(error) || errors.push(error) >= MAX_REFUSED_ITEMS) throw error
          })
        }
        more = page.more
      }
    }
    if (errors[0]) throw errors[0]
  }

  /** Whether the peer can show this node's version of an item, or a later one. A ledger entry alone does not prove that it is stored. */
  async function peerHolds(account: Did, peer: Did, scope: string, own: Head, signal: AbortSignal): Promise<boolean> {
    const prefix = pathOf(own.id)
    const others = (await ledger.tree(account, scope)).list(prefix, 0).filter(({ id }) => id !== own.id)
    const question = { scope, prefixes: [prefix], have: packDigests(others.map(digestOf)), after: '' }
    const { items } = await delivery.request(account, peer, fetchRequest, question, signal)
    return items.some(
      ({ id, version, removed, body }) => id === own.id && body && removed === own.removed && version >= own.version,
    )
  }
  /** Counts messages that failed as delivered, if their items have reached the peer by reconciliation. */
  const confirmHeld = (account: Did, peer: Did, scopes: readonly Shared[], signal: AbortSignal): Promise<void> =>
    delivery.confirm(account, peer, async (message) => {
      for (const { scope, kind } of scopes) {
        const carried = await kind.itemIn(account, message)
        const own = carried && (await ledger.tree(account, scope)).get(carried.id)
        if (own && own.removed === carried.removed && (await peerHolds(account, peer, scope, own, signal))) return true
      }
      return false
    })

  return {
    name: 'items',
    peers: async () => [],
    async summarize(account, peer) {
      const summary = new Map<string, string>()
      for (const { scope, firstEpoch } of await sharedWith(account, peer)) {
        const tree = await ledger.tree(account, scope)
        if (tree.branch('', firstEpoch).count > 0) summary.set(scope, markOf(tree, firstEpoch))
      }
      return summary
    },
    async update(account, peer, theirs, signal) {
      let failure: VivimError | undefined
      const scopes = (await sharedWith(account, peer)).filter(({ scope }) => theirs.has(scope))
      for (const shared of scopes) {
        const tree = await ledger.tree(account, shared.scope)
        if (theirs.get(shared.scope) === markOf(tree, shared.firstEpoch)) continue
        await pull(account, peer, shared, tree, signal).catch((error: unknown) => {
          if (!isVivimError(error) || error.code === 'peer-unreachable') throw error
          failure ??= error
        })
      }
      if (failure) throw failure
      await confirmHeld(account, peer, scopes, signal)
    },
  }
}
