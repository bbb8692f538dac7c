/**
 * A seeded simulation of one account's devices on a bad network. Each writes, and pairs of them sync. Requests and
 * responses are lost, truncated, repeated and reordered. Nodes crash and restart, and clocks are wrong, some by hours.
 * Notes are compacted, and imports are undone and erased. One device is revoked and keeps writing, and another is restored
 * to an earlier state. At the end the network and the clocks are repaired.
 */
import { decode, encode } from '@ipld/dag-cbor'
import { rootKeyOf } from '../../../node-core/account/identity/accounts.ts'
import { renewDevice } from '../../../node-core/account/identity/renew-device.ts'
import { backfillOnce } from '../../../node-core/account/sync/fill-peer.ts'
import { type SyncReport, syncOnce, unknownPeer } from '../../../node-core/account/sync/outbound.ts'
import { VivimError } from '../../../node-core/contract/errors.ts'
import { libraryErasableTypes } from '../../../node-core/contract/events.ts'
import type { BlobId, ConversationId, NoteId } from '../../../node-core/contract/ids.ts'
import { erasableImports } from '../../../node-core/library/conversations/deletion/erasable.ts'
import { leftoverTombstones } from '../../../node-core/library/conversations/deletion/leftover.ts'
import { compactNotes, eraseLateNoteWrites } from '../../../node-core/library/notes/compaction.ts'
import { limits } from '../../../node-core/log/encoding/envelope.ts'
import { isForked } from '../../../node-core/log/forks.ts'
import type { PeerTransport } from '../../../node-core/ports/peer-transport.ts'
import { conversationOf } from '../store/histories.ts'
import type { TestStore } from '../store/store.ts'
import { type Device, keys, type SimulatedDevices } from './simulated-devices.ts'
import { backfillerOf, fillOf, outboundOf, transportOf } from './synced-stores.ts'

/** Seeded random numbers (mulberry32). */
export function seededChoices(seed: number) {
  let state = seed >>> 0
  const next = (): number => {
    state = (state + 0x6d2b79f5) >>> 0
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state)
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32
  }
  const below = (count: number): number => Math.floor(next() * count)
  return {
    below,
    /** True once in `count` times. */
    once: (count: number): boolean => below(count) === 0,
    pick: <T>(items: readonly T[]): T => items[below(items.length)] as T,
    shuffled<T>(items: readonly T[]): T[] {
      const left = [...items]
      return items.map(() => left.splice(below(left.length), 1)[0] as T)
    },
  }
}
type SeededChoices = ReturnType<typeof seededChoices>

const signal = new AbortController().signal

/** Runs one schedule. Returns the unrevoked devices after the final sync, with the last report of each. */
export async function runSchedule(
  family: SimulatedDevices,
  seed: number,
  { devices: count, steps }: { devices: number; steps: number },
) {
  const random = seededChoices(seed)
  const devices = await family.begin(seed, count, () => random.below(240_000) - 120_000)
  const done: string[] = []
  const nameOf = (device: Device): number => devices.indexOf(device)
  let revoked: Device | undefined
  /** How far each clock is ahead. The first device's is always right. */
  const ahead = new Map<Device, number>()
  const setRight = (device: Device): void => {
    device.clock.advance(-(ahead.get(device) ?? 0))
    ahead.delete(device)
  }
  let copied: { device: Device; putBack(): Promise<void> } | undefined
  for (let step = 0; step < steps; step++) {
    for (const { clock } of devices) clock.advance(random.below(2000))
    const [one, other] = random.shuffled(devices) as [Device, Device]
    const what = random.below(32)
    if (what < 11) done.push(`${nameOf(one)} ${await write(one, random)}`)
    else if (what < 20) {
      done.push(`${nameOf(one)} <> ${nameOf(other)}`)
      const transport = faultyTransport(transportOf(other.store, undefined, one.store.account.device), random)
      await syncOnce(outboundOf(one.store, transport), unknownPeer(), signal).catch(onlyNetwork)
      if (random.once(2)) await backfillOnce(fillOf(one.store, transport), signal).catch(onlyNetwork)
      for (const device of [one, other]) await settle(device.store)
      for (const device of [one, other]) await renewed(device, family)
    } else if (what === 20) {
      done.push(`${nameOf(one)} restarts`)
      one.store = await family.restarted(one)
    } else if (what === 21) {
      done.push(`${nameOf(one)} stops as ${nameOf(other)} gives it something`)
      await syncOnce(outboundOf(other.store, stoppingTransport(one, other, random)), unknownPeer(), signal).catch(onlyNetwork)
      one.store = await family.restarted(one)
      for (const device of [one, other]) await settle(device.store)
      for (const device of [one, other]) await renewed(device, family)
    } else if (what === 22) {
      done.push(`${nameOf(one)} erases`)
      await erase(one.store)
    } else if (what === 23) {
      // One snapshot is restored more than once, so chains fork, and their branches fork again.
      copied ??= { device: one, putBack: await one.copy() }
      done.push(`there is a copy of ${nameOf(copied.device)}`)
    } else if (what === 24 && copied && copied.device !== revoked) {
      done.push(`${nameOf(copied.device)} is put back to its copy`)
      await copied.putBack()
      copied.device.store = await family.restarted(copied.device)
    } else if (what === 26 || what === 27) {
      done.push(`${nameOf(one)} compacts its notes`)
      const { reader, account, keyring } = one.store
      const parts = { reader, keysOf: keyring.keysOf, append: appendTo(one.store) }
      await compactNotes(parts, account.id, 0, Number.MAX_SAFE_INTEGER, 2).catch(onlyRevoked)
    } else if (what >= 28) {
      if (one === devices[0]) continue
      done.push(`the clock of ${nameOf(one)} is ${ahead.has(one) ? 'right again' : 'ahead'}`)
      if (ahead.has(one)) setRight(one)
      else {
        ahead.set(one, 3_600_000 * (1 + random.below(100)))
        one.clock.advance(ahead.get(one) ?? 0)
      }
    } else if (!revoked && devices.length > 2 && random.once(2)) {
      revoked = devices[1 + random.below(devices.length - 1)] as Device
      const first = devices[0] as Device
      done.push(`${nameOf(first)} revokes ${nameOf(revoked)}`)
      await revoke(first.store, revoked.store.account.device)
      await settle(first.store)
    }
  }
  for (const device of devices) setRight(device)
  const healed = devices.filter((device) => device !== revoked)
  const acknowledged = new Set<string>()
  for (const { store, clock } of healed) {
    const latest = clock.now() + 2 * limits.clockAheadMs
    for (const id of await idsOf(store, latest)) acknowledged.add(id)
    // A user's change keeps its signature, unless another key has to re-sign it.
    if (!copied) for (const digest of await writtenAfter(store, latest)) acknowledged.add(digest)
  }
  const reports = await heal(healed, family)
  return { stores: healed.map(({ store }) => store), reports, done, acknowledged }
}

/** The ids of a store's events, which must never be lost once acknowledged. Events dated far ahead get new ids. */
export const idsOf = async ({ reader }: TestStore, latest = Number.MAX_SAFE_INTEGER): Promise<string[]> =>
  (await reader.all<{ id: Uint8Array }>('SELECT id FROM event WHERE milliseconds <= ?', [latest])).map(({ id }) =>
    Buffer.from(id).toString('hex'),
  )

/** The parts of the events that a device wrote after a given time. */
const writtenAfter = async ({ reader, account }: TestStore, latest: number): Promise<string[]> =>
  (
    await reader.all<{ digest: Uint8Array }>(
      `SELECT k.digest FROM chunk k JOIN event e ON e.account = k.account AND e.position = k.position JOIN device d ON d.account = e.account AND d.id = e.device
        WHERE k.sealed IS NOT NULL AND d.did = ? AND e.milliseconds > ? AND e.type IN (${libraryErasableTypes.map(() => '?').join()})`,
      [account.device, latest, ...libraryErasableTypes],
    )
  ).map(({ digest }) => Buffer.from(digest).toString('hex'))
/** Digests of all parts that a store knows, dropped or not. */
export const partsIn = async ({ reader }: TestStore): Promise<string[]> =>
  (await reader.all<{ digest: Uint8Array }>('SELECT digest FROM chunk')).map(({ digest }) => Buffer.from(digest).toString('hex'))

/** Replaces the key of a device that has learned of its fork. Returns whether it did. */
async function renewed(device: Device, family: SimulatedDevices): Promise<boolean> {
  const { reader, account, accountDeps, keys } = device.store
  if (!(await isForked(reader, account.id, account.device))) return false
  await renewDevice({ ...accountDeps, alongside: [], onSwitch() {} }, account, keys.sealer, { ends: false })
  device.store = await family.restarted(device)
  return true
}

/** Syncs every device with the first until all have everything. Returns the last reports. */
async function heal([hub, ...others]: Device[], family: SimulatedDevices): Promise<SyncReport[]> {
  let reports: SyncReport[] = []
  if (!hub) return reports
  for (let pass = 0; pass < 12; pass++) {
    reports = []
    let moved = 0
    for (const device of others) {
      const { store } = device
      const transport = transportOf(hub.store, undefined, store.account.device)
      const report = await syncOnce(outboundOf(store, transport), unknownPeer(), signal)
      const lacking = report.lacks + (await backfillerOf(store).count(store.account.id))
      if (lacking > 0) moved += (await backfillOnce(fillOf(store, transport), signal)).pushed
      for (const both of [hub, device]) {
        await settle(both.store)
        // Its new key is announced after this sync, so the others do not know it yet.
        if (await renewed(both, family)) moved++
      }
      moved += report.refused.length + report.pushed
      reports.push(report)
    }
    // Once everything has arrived, the remains of deleted content are erased.
    if (pass === 0) await tidy(hub.store)
    // The others still lack what the last devices gave to the first.
    else if (moved === 0 && reports.every(({ equal }) => equal)) break
  }
  return reports
}

/** Void events no longer have any effect. */
async function settle(store: TestStore): Promise<void> {
  for (const _ of await store.writer.outdated(store.account.id)) await store.rebuild()
}

const ignored = (codes: readonly string[]) => (error: unknown) => {
  if (!(error instanceof VivimError) || !codes.includes(error.code)) throw error
}
const onlyNetwork = ignored(['unavailable', 'bad-request'])
/** A revoked device eventually learns of it, and a forked one replaces its key. */
const onlyRevoked = ignored(['event-revoked', 'event-fork'])
const appendTo =
  (store: TestStore): TestStore['writer']['append'] =>
  (account, changes) =>
    store.writer.append(account, changes)

async function erase(store: TestStore): Promise<void> {
  const { reader, account } = store
  for (const { import: of, chunks } of await erasableImports(reader, account.id, Number.MAX_SAFE_INTEGER))
    await store.writer.append(account.id, [{ type: 'imports.erased', parts: [{ import: of, chunks }] }]).catch(onlyRevoked)
  await tidy(store)
}
async function tidy(store: TestStore): Promise<void> {
  const { reader, account, keyring } = store
  const left = await leftoverTombstones(reader, account.id, store.keys)
  if (left.length > 0) await store.writer.append(account.id, left).catch(onlyRevoked)
  await eraseLateNoteWrites({ reader, keysOf: keyring.keysOf, append: appendTo(store) }, account.id).catch(onlyRevoked)
}

/** The first device holds the root's key. */
async function revoke(store: TestStore, device: string): Promise<void> {
  const row = await store.reader.get<{ seq: number; head: Uint8Array }>('SELECT seq, head FROM device WHERE did = ?', [device])
  const root = await rootKeyOf(store.accountDeps, store.account)
  const part = { device, seq: row?.seq ?? 0, id: row ? Uint8Array.from(row.head) : null }
  await store.writer.append(store.account.id, [{ type: 'device.revoked', parts: [part] }], root)
}

/** A transport that loses, truncates, repeats and reorders messages. */
function faultyTransport(transport: PeerTransport, random: SeededChoices): PeerTransport {
  return {
    async ask(path, body, signal) {
      if (random.once(12)) throw new VivimError('unavailable', 'lost on the way there')
      const exchange = path.endsWith('/sync')
      const sent = body && exchange && random.once(4) ? disordered(body, 'changes', random) : body
      if (random.once(8)) await transport.ask(path, sent, signal)
      const answer = await transport.ask(path, sent, signal)
      if (random.once(12)) throw new VivimError('unavailable', 'lost on the way back')
      if (random.once(12)) return { ...answer, body: answer.body.subarray(0, random.below(answer.body.length)) }
      return body && exchange && random.once(4) && answer.status === 200
        ? { ...answer, body: disordered(answer.body, 'events', random) }
        : answer
    },
  }
}

/** A node that crashes while it accepts events. */
function stoppingTransport(node: Device, by: Device, random: SeededChoices): PeerTransport {
  const transport = transportOf(node.store, undefined, by.store.account.device)
  let calls = 0
  return {
    async ask(path, body, signal) {
      if (!body || ++calls < 2) return transport.ask(path, body, signal)
      const message = decode<{ changes: unknown[] }>(body)
      message.changes.splice(random.below(message.changes.length + 1))
      await transport.ask(path, encode(message), signal)
      throw new VivimError('unavailable', 'it stopped')
    },
  }
}

/** Reorders a message's events, and repeats some. */
function disordered(body: Uint8Array, field: 'changes' | 'events', random: SeededChoices): Uint8Array {
  const message = decode<Record<string, unknown>>(body)
  const events = message[field] as unknown[]
  message[field] = random.shuffled([...events, ...events.filter(() => random.once(3))])
  return encode(message)
}

/** Performs one user action, and returns its description. */
async function write({ store, blobs, imports }: Device, random: SeededChoices): Promise<string> {
  // most of it about one conversation
  const key = random.once(3) ? random.pick(keys) : 0
  const conversation = store.idOf({ source: 'chatgpt', key: `c${key}` })
  const maybe = <T>(value: T): T | null => (random.once(2) ? value : null)
  const ignoreMissing = ignored(['not-found', 'conflict', 'bad-request', 'event-revoked', 'event-fork'])
  const what = random.below(14)
  if (what < 3) {
    const version = {
      key,
      updated: random.below(5),
      title: maybe(random.pick(['apple', 'quince', 'medlar'])),
      archived: maybe(random.once(2)),
      tag: maybe(random.pick(['red', 'green'])),
      project: maybe(random.pick(['p', 'q'])),
      extra: maybe(random.below(3)),
      messages: [0, 1, 2, 3, 4, 5].filter(() => random.once(2)),
      picture: random.once(2),
    }
    const picture = version.picture ? await pictureIn(blobs, store, random.pick(['red', 'green'])) : ''
    const conversation = conversationOf(version, picture)
    // too long for an event: it is a blob
    if (random.once(25))
      conversation.messages.push({ id: 'long', parent: null, role: 'user', parts: [{ type: 'text', text: long }] })
    const id = store.random(16)
    // a device that was revoked meanwhile imports nothing
    if (await store.import([conversation], id).catch(onlyRevoked)) imports.push(id)
    return `imports ${JSON.stringify(version)}`
  }
  if (what < 6) {
    const edit = { title: maybe(random.pick(['mine', 'yours'])), starred: maybe(random.once(2)) }
    await store.call('conversations.edit', { conversation, ...edit }).catch(ignoreMissing)
    return `edits c${key} ${JSON.stringify(edit)}`
  }
  if (what < 8) {
    const tag = random.pick(['red', 'blue', 'Red'])
    const call = random.once(3) ? 'tags.remove' : 'tags.add'
    await store.call(call, { target: conversation, tag }).catch(ignoreMissing)
    return `${call} c${key} ${tag}`
  }
  if (what === 8) {
    const text = random.pick(['walnut', 'hazel'])
    await store.call('notes.create', { target: conversation, text }).catch(ignoreMissing)
    return `notes c${key} ${text}`
  }
  if (what === 9) {
    const [note] = random.shuffled(await notesOf(store))
    if (!note) return 'has no note'
    if (random.once(2)) await store.call('notes.delete', { note }).catch(ignoreMissing)
    else await store.call('notes.update', { note, text: random.pick(['chestnut', 'almond']) }).catch(ignoreMissing)
    return `changes note ${note}`
  }
  if (what === 10) {
    await store.call('conversations.delete', { conversation }).catch(ignoreMissing)
    return `deletes c${key}`
  }
  if (what > 11) {
    const { items } = await store.call('conversations.units', { conversation }).catch(() => ({ items: [] }))
    const [unit] = random.shuffled(items)
    if (!unit) return 'has no unit'
    const text = random.pick([undefined, 'chestnut', `${unit.text} almond`])
    await store.call('units.edit', { unit: unit.id, ...(text && { text }) }).catch(ignoreMissing)
    return `edits unit ${unit.id}: ${text ?? 'as it is'}`
  }
  const [undone] = random.shuffled(imports)
  if (!undone) return 'has no import'
  await store.undo(undone).catch(onlyRevoked)
  return 'undoes an import'
}

const long = `walnut ${'x'.repeat(200_000)}`
const pictureIn = async (blobs: Device['blobs'], store: TestStore, colour: string): Promise<BlobId> =>
  (
    await blobs.put(
      store.account.did,
      (async function* () {
        yield Buffer.from(colour)
      })(),
    )
  ).id

async function notesOf(store: TestStore): Promise<NoteId[]> {
  const found: NoteId[] = []
  for (const key of keys) {
    const target: ConversationId = store.idOf({ source: 'chatgpt', key: `c${key}` })
    const { items } = await store.call('notes.list', { target }).catch(() => ({ items: [] }))
    found.push(...items.map(({ id }) => id))
  }
  return found
}
