/**
 * Clients drive presence: each heartbeat extends it, and the node passes it on to the chosen circles. The audience and
 * invisible mode are records. Everything else is in the presence store, and expires.
 */

import { z } from 'zod'
import type { ContextWith, Feature } from '../../base/feature.ts'
import { defineCollection } from '../../base/records/index.ts'
import {
  type ChosenStatus,
  PRESENCE_EXPIRY_MS,
  type Presence,
  type PresenceEvent,
  type presence,
} from '../../contract/api/social/presence.ts'
import { DAY } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Input } from '../../contract/method.ts'
import { type Delivery, isDid } from '../../network/delivery/index.ts'
import { type EventSource, queueEvents } from '../../util/async-queue.ts'
import { createLocks } from '../../util/lock.ts'
import type { Circles, Roster } from '../circles/index.ts'
import type { People } from '../people/index.ts'
import { createAnnouncer } from './announcer.ts'
import { type Announcement, announce } from './messages.ts'

/** How long "last seen" and a chosen status are remembered. */
const MEMORY_MS = DAY
/** Heartbeats of several sessions within this time share one announcement. */
const ANNOUNCE_INTERVAL_MS = 20_000
const MAX_SESSIONS = 100

const settingsSchema = z.object({ circles: z.array(z.string()), invisible: z.boolean() })
type Settings = z.output<typeof settingsSchema>
const settings = defineCollection({
  name: 'presence.settings',
  source: 'none',
  subject: 'account',
  schema: settingsSchema,
  merge: (a, b) => ({ circles: a.circles.filter((id) => b.circles.includes(id)), invisible: a.invisible || b.invisible }),
  repeated: 'combined',
})

type Own = {
  counter: number
  status: Exclude<ChosenStatus, 'invisible'>
  device: Presence['device']
  seen: number
  announced: number
  /** When each session's presence expires. */
  sessions: [session: string, expires: number][]
}
type Received = Announcement & { seen: number }

export interface PresenceService {
  /** The account's own presence and every known one, then each change. */
  source(account: Did): EventSource<PresenceEvent>
}

const unknown = (did: Did): Presence => ({
  did,
  online: false,
  lastSeen: null,
  device: null,
  circles: [],
  status: 'offline',
  counter: 0,
})
const expiryOf = ({ sessions }: Own): number => Math.max(0, ...sessions.map(([, expires]) => expires))
const visibleFields = ({ online, status, device, circles }: Presence): string => JSON.stringify([online, status, device, circles])

export function createPresence(
  context: ContextWith<'accounts' | 'clock' | 'failed' | 'presence' | 'pubsub' | 'records' | 'scheduler'>,
  {
    delivery,
    people,
    circles,
  }: { delivery: Pick<Delivery, 'answer' | 'request' | 'sendGate'>; people: People; circles: Circles },
): PresenceService & Feature<typeof presence> {
  const { clock, pubsub, records, presence: store } = context
  const announcer = createAnnouncer(context, delivery, receive)
  const exclusive = createLocks()
  const expiries = context.scheduler.scope('expiring presence')
  /** The people who believe that an account is online, with the circles that they were told. */
  const informed = new Map<Did, Map<Did, string[]>>()

  const scope = (account: Did): string => `presence/${account}`
  const publish = (account: Did, data: Presence): void => pubsub.publish(scope(account), { event: 'presence', data })
  const settingsOf = async (account: Did): Promise<Settings> =>
    (await records(account).get(settings, 'self')) ?? { circles: [], invisible: false }
  const rostersOf = async (account: Did, ids: readonly string[]): Promise<Roster[]> =>
    (await Promise.all([...new Set(ids)].map((id) => circles.roster(account, id)))).filter((roster) => roster !== undefined)

  async function ownState(account: Did): Promise<Own> {
    const stored = (await store.get(scope(account), account))?.value as Own | undefined
    return stored ?? { counter: 0, status: 'available', device: null, seen: 0, announced: 0, sessions: [] }
  }

  /** Publishes a person's presence again once it has expired. */
  function watchExpiry(account: Did, did: Did, at: number): void {
    expiries.later(`${account} ${did}`, at - clock.now(), async () => {
      if (!context.accounts().some((open) => open.did === account)) return
      const current = await presenceOf(account, did)
      if (!current.online) publish(account, current)
    })
  }

  function ownView(account: Did, own: Own, { invisible }: Settings, audience: Roster[]): Presence {
    const online = expiryOf(own) > clock.now()
    if (online) watchExpiry(account, account, expiryOf(own))
    return {
      did: account,
      online,
      lastSeen: own.seen ? new Date(own.seen).toISOString() : null,
      device: online ? own.device : null,
      circles: audience.map(({ name }) => name),
      status: invisible ? 'invisible' : online ? own.status : 'offline',
      counter: own.counter,
    }
  }

  /** Membership and blocks are checked on every read, because they can change after an announcement. */
  async function sharedCircles(account: Did, from: Did, ids: readonly string[]): Promise<Roster[]> {
    if (await people.isBlocked(account, from)) return []
    return (await rostersOf(account, ids)).filter(({ members }) => members.has(from))
  }

  async function presenceOf(account: Did, did: Did): Promise<Presence> {
    if (did === account) {
      const chosen = await settingsOf(account)
      return ownView(account, await ownState(account), chosen, await rostersOf(account, chosen.circles))
    }
    const stored = (await store.get(scope(account), did))?.value as Received | undefined
    if (!stored) return unknown(did)
    const shared = await sharedCircles(account, did, stored.circles)
    if (shared.length === 0) return unknown(did)
    const expires = stored.seen + PRESENCE_EXPIRY_MS
    const online = stored.status !== 'offline' && expires > clock.now()
    if (online) watchExpiry(account, did, expires)
    return {
      did,
      online,
      lastSeen: new Date(stored.seen).toISOString(),
      device: online ? stored.device : null,
      circles: shared.map(({ name }) => name),
      status: online ? stored.status : 'offline',
      counter: stored.counter,
    }
  }

  async function receive(account: Did, from: Did, body: Announcement): Promise<void> {
    if (from === account || (await sharedCircles(account, from, body.circles)).length === 0) throw new VivimError('forbidden')
    const before = await presenceOf(account, from)
    const value: Received = { ...body, seen: clock.now() }
    if (!(await store.put(scope(account), from, { counter: body.counter, value }, MEMORY_MS))) return
    const after = await presenceOf(account, from)
    if (visibleFields(before) !== visibleFields(after)) publish(account, after)
  }

  /** Maps each person who may see the account online to the chosen circles that they belong to. */
  async function viewersOf(account: Did, { online, status }: Presence, audience: Roster[]): Promise<Map<Did, string[]>> {
    const viewers = new Map<Did, string[]>()
    if (!online || status === 'invisible') return viewers
    for (const { id, members } of audience)
      for (const member of (await delivery.sendGate.isHeld(account, id)) ? [] : members.keys())
        if (isDid(member) && member !== account) viewers.getOrInsert(member, []).push(id)
    return viewers
  }

  /** Going invisible, going offline and leaving the audience all look the same, and are announced once. */
  function announceTo(account: Did, { counter, status, device }: Own, viewers: Map<Did, string[]>): void {
    for (const [to, ids] of informed.get(account) ?? [])
      if (!viewers.has(to)) announcer.send(account, to, { counter, status: 'offline', device: null, circles: ids })
    for (const [to, ids] of viewers) announcer.send(account, to, { counter, status, device, circles: ids })
    if (viewers.size > 0) informed.set(account, viewers)
    else informed.delete(account)
  }

  async function circleIds(account: Did, names: readonly string[]): Promise<string[]> {
    const rosters = await circles.rosters(account)
    const ids = names.map((name) => {
      const [match, other] = rosters.filter((roster) => roster.id === name || roster.name.toLowerCase() === name.toLowerCase())
      if (!match) throw new VivimError('not-found', `You are not a member of a circle “${name}”.`)
      if (other) throw new VivimError('bad-request', `Several circles are named “${name}”. Use the id.`)
      return match.id
    })
    return [...new Set(ids)]
  }

  async function update(account: Did, session: string, input: Input<(typeof presence)['presence.set']>): Promise<Presence> {
    const previous = await settingsOf(account)
    const chosen = {
      circles: input.circles ? await circleIds(account, input.circles) : previous.circles,
      invisible: input.status ? input.status === 'invisible' : previous.invisible,
    }
    const reconfigured = chosen.invisible !== previous.invisible || chosen.circles.join() !== previous.circles.join()
    if (reconfigured) await records(account).update((batch) => batch.put(settings, 'self', chosen))
    const audience = await rostersOf(account, chosen.circles)
    for (;;) {
      const before = await ownState(account)
      const now = clock.now()
      const others = before.sessions.filter(([id, expires]) => id !== session && expires > now).slice(1 - MAX_SESSIONS)
      const own: Own = {
        // The clock is a floor, so the counter keeps rising when the store is lost or another node takes over.
        counter: Math.max(before.counter + 1, now * 1000),
        status: input.status && input.status !== 'invisible' ? input.status : before.status,
        device: input.device ?? before.device,
        seen: input.online || expiryOf(before) > now ? now : before.seen,
        announced: before.announced,
        sessions: input.online ? [...others, [session, now + PRESENCE_EXPIRY_MS]] : others,
      }
      const view = ownView(account, own, chosen, audience)
      const changed = reconfigured || visibleFields(view) !== visibleFields(ownView(account, before, chosen, audience))
      const due = changed || Math.abs(now - before.announced) >= ANNOUNCE_INTERVAL_MS
      if (due) own.announced = now
      if (!(await store.put(scope(account), account, { counter: own.counter, value: own }, MEMORY_MS))) continue
      if (changed) publish(account, view)
      // Viewers have let an expired presence lapse. Telling them now would reveal that an invisible user is back.
      if (expiryOf(before) <= now) informed.delete(account)
      if (due) announceTo(account, own, await viewersOf(account, view, audience))
      return view
    }
  }

  delivery.answer(announce, async ({ account, from, body }) => {
    if (!isDid(from)) throw new VivimError('forbidden')
    await receive(account, from, body)
    announcer.heardFrom(account, from)
    return await exclusive(account, async () => {
      const [chosen, own] = [await settingsOf(account), await ownState(account)]
      const audience = await rostersOf(account, chosen.circles)
      const ids = (await viewersOf(account, ownView(account, own, chosen, audience), audience)).get(from)
      if (!ids) return null
      informed.getOrInsertComputed(account, () => new Map()).set(from, ids)
      return { counter: own.counter, status: own.status, device: own.device, circles: ids }
    })
  })

  const source: PresenceService['source'] = (account) => async (push, signal) => {
    // Changes during the snapshot are held back, so that an older state never follows a newer one.
    let held: PresenceEvent[] | undefined = []
    await pubsub.subscribe(
      scope(account),
      (event) => (held ? held.push(event as PresenceEvent) : push(event as PresenceEvent)),
      signal,
    )
    for (const did of new Set([account, ...(await store.list(scope(account))).keys()] as Did[])) {
      const data = await presenceOf(account, did)
      if (did === account || data.lastSeen) push({ event: 'presence', data })
    }
    for (const event of held) push(event)
    held = undefined
  }

  return {
    source,
    closeAccount: ({ did }) => void informed.delete(did),
    async stop() {
      await announcer.stop()
      await expiries.stop()
    },
    handlers: {
      'presence.get': ({ did }, { account }) => presenceOf(account, did),
      'presence.set': (input, { account, session }) => exclusive(account, () => update(account, session ?? 'local', input)),
      'presence.stream': (_, { account, signal }) => queueEvents(signal, source(account)),
      async 'presence.settings'(_, { account }) {
        const chosen = await settingsOf(account)
        return {
          status: chosen.invisible ? 'invisible' : (await ownState(account)).status,
          circles: (await rostersOf(account, chosen.circles)).map(({ id }) => id),
        }
      },
    },
  }
}
