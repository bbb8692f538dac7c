/** The topic of posts and replies. It supplies the missing ones, and confirms those that arrived without a receipt. */
import { z } from 'zod'
import { count } from '../../contract/api/fields.ts'
import type { Did } from '../../contract/ids.ts'
import type { Delivery, Unconfirmed } from '../../network/delivery/index.ts'
import type { AskOptions } from './asking.ts'
import type { Ledger } from './ledger.ts'
import { MAX_SUBJECTS } from './messages.ts'
import { emptySketch, MAX_DETAIL, missingFrom, type Sketch, sketch, sketchOf } from './sketch.ts'
import { type Head, markOf, supersedes } from './tree.ts'
import type { Asked, ItemKind, SharedScope, Topic } from './types.ts'

const MAX_UNCONFIRMED = 100
/** The room for sketches in a summary. Scopes beyond it get less detail, and then none. */
const SKETCH_BYTES = 140 * 1024

const name = z.string().max(200)
const head = z.object({ scope: name, id: name, version: count, removed: z.boolean() })
const holdings = z.object({
  scopes: z.array(z.object({ scope: name, firstEpoch: count, sketch: sketch.optional() })).max(MAX_SUBJECTS),
  /** The sender's own items for which it has no receipt from the recipient. */
  unconfirmed: z.array(head).max(MAX_UNCONFIRMED),
})
const part = z.union([
  head.extend({ body: z.custom<Uint8Array>((value) => value instanceof Uint8Array && value.length <= 256 * 1024) }),
  z.object({ stored: z.array(head).max(MAX_UNCONFIRMED) }),
  /** Too many old items differ for the sketch. */
  z.object({ scope: name, needsDetail: count.max(MAX_DETAIL) }),
])
type Part = z.output<typeof part>
type ScopedHead = z.output<typeof head>

interface ItemDeps {
  delivery: Pick<Delivery, 'repair'>
  ledger: Ledger
  kinds: readonly ItemKind[]
  ask(account: Did, peer: Did, options: AskOptions): Promise<void>
}

const sizeOf = ({ listed, table }: Sketch): number => listed.length + table.length
const isSame = (a: Omit<Head, 'epoch'>, b: Omit<Head, 'epoch'>): boolean =>
  a.id === b.id && a.version === b.version && a.removed === b.removed

export function createItems({ delivery, ledger, kinds, ask }: ItemDeps): Topic<z.output<typeof holdings>, Part> {
  async function sharedWith(account: Did, peer: Did, use: 'give' | 'take' = 'give'): Promise<SharedScope[]> {
    const shared: SharedScope[] = []
    for (const kind of kinds)
      for (const [scope, firstEpoch] of await kind.scopes(account, peer, use)) shared.push({ scope, kind, firstEpoch })
    return shared
  }

  /** The account's messages that `peer` has not confirmed, each with the current version of the item that it carries. */
  async function unconfirmedItems(account: Did, peer: Did): Promise<{ message: Unconfirmed; item: ScopedHead }[]> {
    const messages = await delivery.repair.unconfirmed(account, peer)
    const found = []
    for (const { scope, kind, firstEpoch } of messages.length > 0 ? await sharedWith(account, peer) : []) {
      const tree = await ledger.tree(account, scope)
      for (const message of messages) {
        const carried = await kind.itemIn(account, message)
        const own = carried && tree.get(carried.id)
        if (own && own.removed === carried.removed && own.epoch >= firstEpoch)
          found.push({ message, item: { scope, id: own.id, version: own.version, removed: own.removed } })
      }
    }
    return found
  }

  async function* supplyItems(asked: Asked, { scope, kind }: SharedScope, heads: readonly Head[]): AsyncIterable<Part> {
    const { account, peer, isLive } = asked
    const help = asked.help.find((one) => one.scope === scope)
    // Revocations first and then the newest, in case the daily limit cuts the answer short.
    for (const { id } of heads.toSorted((a, b) => Number(b.removed) - Number(a.removed) || b.version - a.version)) {
      const item = await ledger.find(account, scope, id)
      const author = (item && kind.authorOf?.(item)) ?? account
      if (!item || !(isLive || help || author === account || author === peer)) continue
      const body = await kind.provide(account, peer, item)
      if (!body) continue
      // Over a live connection, the peer downloads the files itself.
      if (!isLive && (author === account || author === peer || help?.filesOf === 'all' || help?.filesOf === author))
        await delivery.repair.mailFile(account, peer, (await kind.fileOf?.(account, item)) ?? [])
      yield { scope, id, version: item.version, removed: item.removed, body }
    }
  }

  async function storedAmong(account: Did, peer: Did, heads: readonly ScopedHead[]): Promise<ScopedHead[]> {
    const stored: ScopedHead[] = []
    for (const { scope, kind, firstEpoch } of heads.length > 0 ? await sharedWith(account, peer, 'take') : [])
      for (const theirs of heads.filter((one) => one.scope === scope)) {
        const own = await ledger.find(account, scope, theirs.id)
        if (own && own.epoch >= firstEpoch && isSame(own, theirs) && (await kind.isStored(account, own))) stored.push(theirs)
      }
    return stored
  }

  return {
    name: 'items',
    holdings,
    part,
    nothing: { scopes: [], unconfirmed: [] },
    async marks(account, peer) {
      const marks = new Map<string, string>()
      for (const { scope, firstEpoch } of await sharedWith(account, peer)) {
        const tree = await ledger.tree(account, scope)
        if (tree.total(firstEpoch).count > 0) marks.set(scope, markOf(tree, firstEpoch))
      }
      return marks
    },
    async holds({ account, peer, help, detail }) {
      const isWanted = ({ scope }: SharedScope): number => Number(help.some((one) => one.scope === scope))
      const shared = (await sharedWith(account, peer, 'take')).sort((a, b) => isWanted(b) - isWanted(a)).slice(0, MAX_SUBJECTS)
      const scopes = []
      let room = SKETCH_BYTES
      for (const { scope, firstEpoch } of shared) {
        const heads = (await ledger.tree(account, scope)).all(firstEpoch)
        const detailed = await sketchOf(heads, detail)
        const chosen = sizeOf(detailed) > room && detail > 0 ? await sketchOf(heads, 0) : detailed
        const fitting = sizeOf(chosen) <= room ? chosen : undefined
        room -= fitting ? sizeOf(fitting) : 0
        scopes.push({ scope, firstEpoch, sketch: fitting })
      }
      return { scopes, unconfirmed: (await unconfirmedItems(account, peer)).slice(0, MAX_UNCONFIRMED).map(({ item }) => item) }
    },
    async *supply(asked, theirs) {
      const { account, peer, detail } = asked
      const stored = await storedAmong(account, peer, theirs.unconfirmed)
      if (stored.length > 0) yield { stored }
      // The outbox mails these again.
      const unconfirmed = asked.isLive ? [] : await unconfirmedItems(account, peer)
      const queued = new Set(unconfirmed.flatMap(({ message, item }) => (message.state === 'failed' ? [] : item.id)))
      for (const shared of await sharedWith(account, peer)) {
        const { scope } = shared
        const unnamed = { firstEpoch: 0, sketch: asked.isRestored ? emptySketch : undefined }
        const { firstEpoch, sketch: known } = theirs.scopes.find((one) => one.scope === scope) ?? unnamed
        if (!known) continue
        const heads = (await ledger.tree(account, scope)).all(Math.max(firstEpoch, shared.firstEpoch))
        const { missing, isComplete } = await missingFrom(known, heads)
        // Beyond the most detailed sketch, only sending everything is sure to close the gap.
        const wanted = (isComplete || detail < MAX_DETAIL ? missing : heads).filter(({ id }) => !queued.has(id))
        yield* supplyItems(asked, shared, wanted)
        if (!isComplete && detail < MAX_DETAIL) yield { scope, needsDetail: detail + 1 }
      }
    },
    async take({ account, peer }, given) {
      if ('stored' in given) {
        for (const { message, item } of await unconfirmedItems(account, peer))
          if (given.stored.some((one) => one.scope === item.scope && isSame(one, item)))
            await delivery.repair.confirm(account, peer, message.id)
        return
      }
      const { scope } = given
      const kind = (await sharedWith(account, peer, 'take')).find((one) => one.scope === scope)?.kind
      if (!kind) return
      if ('body' in given) {
        if (supersedes(given, await ledger.find(account, scope, given.id))) await kind.accept(account, peer, scope, given.body)
      } else if ((await ledger.tree(account, scope)).total(0).count > 0)
        await ask(account, peer, { help: [{ scope }], detail: given.needsDetail, reason: `${scope} ${given.needsDetail}` })
    },
  }
}
