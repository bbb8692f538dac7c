/**
 * The cards that an account knows. Every card goes to an evictable table. Cards of people whom the account writes to are
 * also saved in its log, so that they sync, and so that strangers cannot grow the log.
 */

import { setImmediate } from 'node:timers/promises'
import { z } from 'zod'
import { storeIfRoom } from '../../base/allowance.ts'
import type { ContextWith } from '../../base/feature.ts'
import { defineCollection } from '../../base/records/index.ts'
import type { Scheduler } from '../../base/scheduler.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { createLocks } from '../../util/lock.ts'
import type { Identities } from './identities.ts'
import type { Contact } from './types.ts'
import { type Card, compareCards, isDatedAhead, parseCard, revokes, rootCount } from './wire/card.ts'
import { anyBytes, fromCbor, toCbor, toText } from './wire/encoding.ts'
import { type ActorId, isDid } from './wire/message.ts'
import { samePeriods } from './wire/periods.ts'

/** The detail of `proof-invalid` for a signature that was valid until its device was revoked. */
export const SIGNER_REVOKED = 'The signing device was revoked.'

const MAX_REVOCATIONS = 64
const SAVE_DELAY_MS = 60_000
/** The log gets a card again when its keys have moved on by this many periods. Otherwise the saved ones would run out. */
const PERIODS_BETWEEN_SAVES = 3
const storedSchema = z.object({ bytes: anyBytes, revoked: z.array(z.string()), misdated: z.boolean().optional() })
type Stored = z.infer<typeof storedSchema>
const toStored = ({ bytes, revoked, misdated }: Card): Stored => ({ bytes, revoked: [...revoked], misdated })
const fromStored = ({ bytes, ...known }: Stored): Card => ({ ...parseCard(bytes), ...known })

/** The newer card, with the revocations of both. Those made under a root key that has since been replaced are dropped. */
function mergeCards(a: Card, b: Card): Card {
  const [older, newer] = compareCards(a, b) > 0 ? [b, a] : [a, b]
  const kept = rootCount(older) < rootCount(newer) ? [] : older.revoked
  return { ...newer, revoked: [...new Set([...kept, ...newer.revoked])].slice(-MAX_REVOCATIONS) }
}
const sameRevocations = (a: Card, b: Card): boolean => a.revoked.every((one) => b.revoked.includes(one))

export const savedCards = defineCollection({
  name: 'delivery.contact',
  source: 'none',
  subject: 'none',
  schema: storedSchema,
  merge: (older, newer) => toStored(mergeCards(fromStored(older), fromStored(newer))),
  repeated: 'bookkeeping',
})

export type Contacts = ReturnType<typeof createContacts>

export function createContacts(
  context: ContextWith<'clock' | 'records' | 'sharedRows' | 'storage'>,
  identities: Identities,
  tasks: Scheduler,
  grew: (account: Did, rows: number) => void,
) {
  const { reader, writer, clock } = context
  const locked = createLocks()
  const unsaved = new Map<Did, Set<Did>>()
  /** Part of the name under which cards are remembered. A new row outdates those whose DIDs end in the same two characters. */
  const rowsWritten = new Map<string, number>()
  const versionOf = (who: Did): number => rowsWritten.get(who.slice(-2)) ?? 0

  function rowOf(account: Did, who: Did) {
    const { id } = context.accountOf(account)
    const { keyed, sealer } = context.keysOf(id)
    const name = keyed('delivery-contact', who)
    return { id, name, sealer, associatedData: `delivery_contact/${account}/${toText(name)}` }
  }
  async function load(account: Did, who: Did): Promise<{ cached: Card | undefined; saved: Card | undefined }> {
    const { id, name, sealer, associatedData } = rowOf(account, who)
    const row = await reader.get<{ sealed: Uint8Array }>('SELECT sealed FROM delivery_contact WHERE account = ? AND name = ?', [
      id,
      name,
    ])
    const cached = row && fromStored(fromCbor(storedSchema, sealer.open(associatedData, row.sealed), 'storage-corrupt'))
    const record = await context.records(account).get(savedCards, who)
    return { cached, saved: record && fromStored(record) }
  }
  const stored = (account: Did, who: Did) =>
    context.records(account).cached([savedCards], `${who} ${versionOf(who)}`, () => load(account, who))

  async function read(account: Did, who: Did): Promise<{ best: Card | undefined; saved: Card | undefined }> {
    const { cached, saved } = await stored(account, who)
    const own = (await identities.canSign(who)) ? parseCard((await identities.signer(who)).card.bytes) : undefined
    const cards = [saved, cached, own].filter((card) => card !== undefined)
    return { saved, best: cards.length > 0 ? cards.reduce(mergeCards) : undefined }
  }
  const get = async (account: Did, who: ActorId): Promise<Card | undefined> =>
    isDid(who) ? (await read(account, who)).best : undefined

  /** Whether `who` receives on this node. A revoked node's log lacks its own revocation, so the account's card of `who` decides. */
  async function isLocal(account: Did, who: Did): Promise<boolean> {
    if (!(await identities.isHome(who))) return false
    const { cached, saved } = await stored(account, who)
    for (const card of [cached, saved])
      if (card?.revoked.length && revokes(card, parseCard((await identities.signer(who)).card.bytes))) return false
    return true
  }

  async function writeRow(account: Did, card: Card): Promise<void> {
    const { id, name, sealer, associatedData } = rowOf(account, card.account)
    await writer.execute([
      {
        sql: `INSERT INTO delivery_contact (account, name, created, sealed) VALUES (?, ?, ?, ?)
              ON CONFLICT (account, name) DO UPDATE SET created = excluded.created, sealed = excluded.sealed`,
        parameters: [id, name, clock.now(), sealer.seal(associatedData, toCbor(toStored(card)))],
      },
    ])
    rowsWritten.set(card.account.slice(-2), versionOf(card.account) + 1)
    grew(account, 1)
  }
  /** The log has neither strangers' cards nor current prekeys, and the next home node needs both. */
  const shareCard = context.sharedRows.define<Stored>({
    name: 'delivery.card',
    isMinor: true,
    keys: savedIds,
    read: (account, who) => get(account, who).then((card) => card && toStored(card)),
    write: (account, who, value) =>
      locked(`${account} ${who}`, async () => {
        const card = value && fromStored(value)
        if (card) await writeRow(account, mergeCards((await get(account, card.account)) ?? card, card))
      }),
  })

  async function unsavedCard(account: Did, who: Did): Promise<Card | undefined> {
    const { best, saved } = await read(account, who)
    if (!best || best.term !== saved?.term || !sameRevocations(best, saved)) return best
    return (best.periods?.first ?? 0) - (saved.periods?.first ?? 0) >= PERIODS_BETWEEN_SAVES ? best : undefined
  }

  const putCards = (account: Did, people: readonly Did[]): Promise<void> =>
    context.records(account).update(async (batch) => {
      for (const who of people) {
        const card = await unsavedCard(account, who)
        if (card) batch.put(savedCards, who, toStored(card))
      }
    })
  /** Without room in the quota, the changed card stays in the table only. */
  async function saveChanged(account: Did, who: Did): Promise<void> {
    if (await identities.canSign(account)) await storeIfRoom(() => putCards(account, [who]), 'control')
  }

  /** Saves cards in the background. A change of multiaddrs alone is not worth a log event. */
  function save(account: Did, people: readonly ActorId[]): void {
    const waiting = unsaved.getOrInsertComputed(account, () => new Set())
    for (const who of people) if (isDid(who) && who !== account) waiting.add(who)
    if (waiting.size === 0) return
    tasks.run(`contacts ${account}`, async () => {
      if (!(await identities.canSign(account))) return waiting.clear()
      while (waiting.size > 0) {
        const some: Did[] = []
        for (const who of [...waiting.values().take(64)]) {
          waiting.delete(who)
          if (await unsavedCard(account, who)) some.push(who)
        }
        if (some.length > 0) await storeIfRoom(() => putCards(account, some), 'own')
        await setImmediate()
      }
    })
  }

  return {
    get,
    isLocal,
    save,
    saveNow: saveChanged,
    /** Remembers a verified card, and returns the best one known. Error: `proof-invalid` if its signer was revoked. */
    learn: (account: Did, given: Card): Promise<Card> =>
      locked(`${account} ${given.account}`, async () => {
        const card = isDatedAhead(given, clock.now()) ? { ...given, misdated: true } : given
        const { best: known, saved } = await read(account, card.account)
        if (known && revokes(known, card)) throw new VivimError('proof-invalid', SIGNER_REVOKED)
        if (known && compareCards(card, known) <= 0 && sameRevocations(card, known)) return known
        const best = known ? mergeCards(known, card) : card
        await writeRow(account, best)
        const hasNewKeys = best.prekey?.until !== known?.prekey?.until || !samePeriods(best.periods, known?.periods)
        if (!known || best.term !== known.term || hasNewKeys || !sameRevocations(best, known))
          await shareCard(account, card.account)
        // Delayed, so that a contact who keeps changing its card cannot flood the log.
        if (saved) tasks.later(`contact ${account} ${card.account}`, SAVE_DELAY_MS, () => saveChanged(account, card.account))
        return best
      }),
    savedIds,
    isSaved: async (account: Did, who: Did): Promise<boolean> => (await stored(account, who)).saved !== undefined,
    async saved(account: Did): Promise<Contact[]> {
      const cards: Contact[] = []
      for (const who of await savedIds(account)) {
        const card = await get(account, who)
        if (card && cards.push(card) % 16 === 0) await setImmediate()
      }
      return cards
    },
  }

  async function savedIds(account: Did): Promise<ActorId[]> {
    const { cached, all } = context.records(account)
    return [...(await cached([savedCards], 'ids', async () => (await all(savedCards)).map(({ key }) => key)))]
  }
}
