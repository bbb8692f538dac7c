/**
 * Brings this browser and its node to the same state (PROTOCOL.md, Sync): gives the events that wait, and learns from
 * others' which held conversations are out of date. What is held are views and not the log, so that a page that was away
 * for long does not fetch the log: it goes on from the newest events and holds everything anew.
 */
import { CID } from 'multiformats/cid'
import { type SyncAnswer, type SyncHeads, sync } from '../../node-core/contract/api/sync.ts'
import { compareHlc, limits } from '../../node-core/contract/envelope.ts'
import { catalogue, VivimError } from '../../node-core/contract/errors.ts'
import type { ConversationId, EventId, NoteId } from '../../node-core/contract/ids.ts'
import { toBase64url } from '../base64url.ts'
import type { Call } from '../client.ts'
import { type ChainEvent, grantIntent, type Intent, isChange, isForeign, type Signer, type Standing, signNext } from './chain.ts'
import { eraseEnded } from './erase.ts'
import { alone, type Held, type Holder } from './held.ts'
import { readEvent, rootOf } from './incoming.ts'
import type { Outbox } from './outbox.ts'

export interface ExchangeDeps {
  readonly call: Call
  readonly held: Held
  readonly outbox: Outbox
  readonly signer: Signer
  /** Milliseconds by this browser's clock. */
  readonly now: () => number
  readonly random: (length: number) => Uint8Array<ArrayBuffer>
  readonly signal: AbortSignal
}
/** What an exchange came to. */
export interface Exchanged {
  readonly sent: number
  readonly refused: number
  /** Whether notes that stand on their own may be others by now. */
  readonly notes: boolean
}

/** Whoever signs or exchanges holds this lock: a chain has one end. */
export const exchangeLock = 'vivim-held-exchange'
/** Tells the pages of this browser that something changed: true where it is what they show. */
export const heldChannel = 'vivim-held'
/** So many pages of others' events are read; behind that everything is held anew. */
const mostPages = 4
/** So many changes go in one request. */
const mostChanges = 200
/** So often what is refused is signed anew before it is given up. */
const mostRounds = 5

/**
 * Errors: the node's, `device-forked` where it takes nothing more under this device's key; what waits then goes on waiting.
 * Called by one page at a time.
 */
export async function exchange(parts: ExchangeDeps): Promise<Exchanged> {
  const { call, held, outbox, signer, signal } = parts
  const touched = new Set<Holder>()
  let everything = false
  let sent = 0
  let refused = 0
  let standing = await outbox.standing()
  // Another page of this browser has a new key by now, and signs what waits.
  if (standing.former?.includes(signer.did)) throw new VivimError('device-forked')
  if (isForeign(standing, signer)) standing = await signAnew(parts, standing)
  let clock = clockOf(standing)
  let begun = false
  const begin = async () => {
    const fresh = await beginning(parts, standing)
    standing = fresh.standing
    clock = fresh.clock
    everything = true
    begun = true
  }
  if (standing.cursor === null) await begin()
  for (let pages = 0, rounds = 0; ; pages++) {
    signal.throwIfAborted()
    const changes = (await outbox.waiting()).slice(0, mostChanges)
    const request = { ...requestOf(standing, clock, changes, signer.did), now: parts.now() }
    const answer = await call(sync['sync.exchange'], request, signal)
    if (isDatedAnew(standing, answer)) {
      standing = await goOnAnew(parts, standing, answer.newest)
      clock = clockOf(standing)
      everything = true
      continue
    }
    standing = followed(standing, answer, signer.did)
    clock = { ...clock, ...clockOf(standing) }
    const unplaced = new Set<NoteId>()
    for (const event of answer.events) {
      const { device, touched: of, notes } = readEvent(event)
      if (device === signer.did) continue
      if (of === 'all') everything = true
      else for (const id of of) touched.add(id)
      for (const note of notes) unplaced.add(note)
    }
    for (const id of await held.holdersOf(unplaced)) touched.add(id)
    const bad = answer.rejected[0]
    const taken = bad ? changes.slice(0, bad.change) : changes
    const changed = taken.map(({ shown }) => (shown.conversation as ConversationId) || alone)
    await outbox.taken(
      taken.map(({ seq }) => seq),
      changed,
    )
    // before these events count as read
    await eraseEnded(parts, answer.events)
    await outbox.setStanding(standing, everything ? 'all' : [...touched])
    for (const id of changed) touched.add(id)
    sent += taken.length
    if (bad) {
      rounds += 1
      if (rounds > mostRounds * 4) throw new VivimError(bad.code, bad.detail)
      const failed = changes[bad.change]
      if (failed && bad.code === 'event-fork') {
        const shared = await sharedUpTo(parts, failed.seq - 1)
        if (shared === undefined || shared === failed.seq - 1) throw new VivimError('device-forked')
        // What it had taken, and lost since, shows it that the key was in use twice.
        await outbox.holdsUpTo(shared)
        continue
      }
      if (failed && (await amend(parts, failed, bad, answer.now, rounds > mostRounds))) refused += 1
      standing = await outbox.standing()
      if (standing.cursor === null) {
        everything = true
        clock = clockOf(standing)
      }
      continue
    }
    // A node that went back to a backup lacks events that it had taken: they are given once more.
    const holds = answer.vectorClock[signer.did] ?? 0
    if (holds < (standing.own?.seq ?? 0) && (await outbox.waiting()).length === 0 && rounds++ < mostRounds) {
      await outbox.holdsUpTo(holds)
      if ((await outbox.waiting()).length > 0) continue
    }
    if (answer.more) {
      if (pages >= mostPages && !begun) await begin()
      continue
    }
    if ((await outbox.waiting()).length > 0 && rounds < mostRounds) continue
    else if (!equal(rootOf(standing, signer.did), answer.merkleRoot) && !begun) await begin()
    else break
  }
  return { sent, refused, notes: everything || touched.has(alone) }
}

/** What of each chain this browser counts as seen; of its own what it signed and the node may not have is not said. */
const clockOf = ({ heads }: Standing): Record<string, number> =>
  Object.fromEntries(Object.entries(heads).map(([device, { seq }]) => [device, seq]))

function requestOf(standing: Standing, clock: Record<string, number>, changes: readonly ChainEvent[], device: string) {
  const first = Math.min(changes[0]?.seq ?? (standing.own?.seq ?? 0) + 1, standing.lookFrom ?? Number.POSITIVE_INFINITY)
  return {
    cursor: standing.cursor && { epoch: standing.cursor.epoch, seq: standing.cursor.seq },
    vectorClock: { ...clock, ...(first > 1 ? { [device]: first - 1 } : {}) },
    changes: changes.map(({ envelope, chunks }) => ({ envelope, chunks: [...chunks] })),
  }
}

function followed(before: Standing, answer: SyncAnswer, own: string): Standing {
  const heads = { ...before.heads }
  let { time, seen: latest } = before
  for (const event of answer.events) {
    const seen = readEvent(event)
    if (compareHlc(seen.time, time) > 0) time = seen.time
    if (compareHlc(seen.time, latest) > 0) latest = seen.time
    if (seen.device !== own && seen.seq > (heads[seen.chain]?.seq ?? 0))
      heads[seen.chain] = { seq: seen.seq, id: toBase64url(seen.id) }
  }
  const { epoch, seq } = answer.newCursor
  const lookFrom = answer.more ? before.lookFrom : undefined
  return { ...before, heads, time, seen: latest, cursor: { epoch: toBase64url(epoch), seq }, lookFrom }
}

/**
 * Goes on from the newest events: of each device the last one is asked for, for its id and its time. What this device
 * signed stays its own; where this browser knows of none, the node does.
 */
async function beginning(
  { call, outbox, signer, signal }: ExchangeDeps,
  before: Standing,
): Promise<{ standing: Standing; clock: Record<string, number> }> {
  const { heads } = await call(sync['sync.heads'], {}, signal)
  const mine = heads.find(({ device }) => device === signer.did)
  const clock = heads.filter(({ device, seq }) => device !== signer.did && seq > 1).map(({ device, seq }) => [device, seq - 1])
  const own = before.own ?? (mine ? { seq: mine.seq, id: digestIn(mine.id) } : null)
  const lookFrom = await outbox.oldest()
  return { standing: { ...before, by: signer.did, heads: {}, own, cursor: null, lookFrom }, clock: Object.fromEntries(clock) }
}

/**
 * This device has a new key: what was signed by the old one and the node does not have is signed by the new. It says the
 * same, of the same notes and tags, so that nothing is there twice where some of it did arrive. Errors: `unavailable` where
 * the new grant is not at hand.
 */
async function signAnew(parts: ExchangeDeps, before: Standing): Promise<Standing> {
  const { call, outbox, signer, signal } = parts
  const { heads } = await call(sync['sync.heads'], {}, signal)
  const there = new Set(heads.map(({ id }) => digestIn(id)))
  const left = (await outbox.waiting()).filter((event) => isChange(event) && !there.has(event.id))
  const former = [...(before.former ?? []), ...(before.by ? [before.by] : [])]
  const { events, standing } = await signAll(
    parts,
    { ...before, by: signer.did, former, own: null, named: {}, cursor: null },
    left,
  )
  await outbox.replace(0, events, standing)
  return standing
}

/** Signs changes one behind the other; a chain that has not begun begins with its grant. */
async function signAll({ signer, now, random }: ExchangeDeps, from: Standing, changes: readonly Intent[]) {
  const events: ChainEvent[] = []
  let standing = from
  for (const { type, parts, shown } of from.own || changes.length === 0 ? changes : [grantIntent(signer), ...changes]) {
    const made = await signNext(signer, standing, { type, parts, shown }, now(), random)
    standing = made.standing
    events.push(made.event)
  }
  return { events, standing }
}

/**
 * Whether the node has said anew what a clock had dated ahead (PROTOCOL.md, Events): this browser saw events dated later than all
 * that the node holds now, and later than its time is.
 */
const isDatedAnew = ({ seen: [seen] }: Standing, answer: SyncAnswer): answer is SyncAnswer & { newest: number } =>
  answer.now !== undefined && seen > answer.now + limits.clockAheadMs && answer.newest !== undefined && seen > answer.newest

/**
 * Goes on from what the node holds now: what this device had given it, it has said itself. What waits is signed once more, or its
 * time would be ahead for ever.
 */
async function goOnAnew(parts: ExchangeDeps, before: Standing, newest: number): Promise<Standing> {
  const { call, outbox, signer, signal } = parts
  const { heads } = await call(sync['sync.heads'], {}, signal)
  const waiting = (await outbox.waiting()).filter(isChange)
  const from: Standing = { ...before, ...placesIn(heads, signer.did), time: [newest + 1, 0], seen: [newest, 0] }
  const { events, standing } = await signAll(parts, from, waiting)
  await outbox.replace(from.own?.seq ?? 0, events, standing)
  return standing
}

/** Where this device and the others stand by what the node holds. */
function placesIn(heads: SyncHeads['heads'], own: string): Pick<Standing, 'heads' | 'own' | 'named' | 'cursor'> {
  const places = Object.fromEntries(heads.map(({ device, seq, id }) => [device, { seq, id: digestIn(id) }]))
  const { [own]: mine = null, ...others } = places
  return { heads: others, own: mine, named: {}, cursor: null }
}

/**
 * The newest number, at most `from`, under which the node holds this device's own event; undefined where that cannot be told,
 * as what comes before is not here any more.
 */
async function sharedUpTo({ call, outbox, signer, signal }: ExchangeDeps, from: number): Promise<number | undefined> {
  for (let seq = from; seq > 0; seq--) {
    const own = await outbox.at(seq)
    if (!own) return undefined
    const { heads } = await call(sync['sync.heads'], { device: signer.did, seq }, signal)
    if (heads[0] && digestIn(heads[0].id) === own.id) return seq
  }
  return 0
}

/** The digest in an event's id. */
const digestIn = (id: EventId): string => toBase64url(CID.parse(id).multihash.digest)

/**
 * What to do about an event that was refused: it and all behind it are signed anew where that can help, else it alone is
 * given up, with the reason, and what follows it is signed anew without it. Answers whether it was given up. Errors: one
 * that goes away by waiting.
 */
async function amend(
  parts: ExchangeDeps,
  failed: ChainEvent,
  { code, detail }: SyncAnswer['rejected'][number],
  nodeTime: number | undefined,
  giveUp: boolean,
): Promise<boolean> {
  const { call, outbox, signer, now, signal } = parts
  const early = code === 'event-clock-ahead'
  const anew = early || code === 'event-missing-cause' || code === 'event-sequence'
  // a clock is right some day
  if ((!anew || (early && giveUp)) && catalogue[code].retryable) throw new VivimError(code, detail)
  const lost = !anew || giveUp
  const { heads } = await call(sync['sync.heads'], {}, signal)
  const before = await outbox.standing()
  const { own, ...others } = placesIn(heads, signer.did)
  const from: Standing = {
    ...before,
    // The node went back to a backup: what it no longer has is no cause of anything there.
    ...(code === 'event-missing-cause' ? others : { named: {} }),
    own,
    // What this browser's own clock had said is taken back with the events that said it.
    ...(early ? { ahead: Math.max(0, now() - (nodeTime ?? now())), time: before.seen } : {}),
  }
  const held = own?.seq ?? 0
  const [first, ...rest] = await outbox.behind(held)
  const again = [...(!lost && first ? [first] : []), ...rest].filter(isChange)
  const { events, standing } = await signAll(parts, from, again)
  const givenUp = lost && first && isChange(first) ? { intent: first, code } : undefined
  await outbox.replace(held, events, standing, givenUp)
  return lost && isChange(failed)
}

const equal = (a: Uint8Array, b: Uint8Array): boolean => a.length === b.length && a.every((byte, at) => byte === b[at])
