/** The home node's background work: rejoining, sending what other nodes wrote, and expiring requests. */

import { setImmediate } from 'node:timers/promises'
import { erasingTime } from '../../base/clock-check.ts'
import { createHomeTask } from '../../base/home-task.ts'
import { DAY, HOUR } from '../../contract/durations.ts'
import { isVivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { allChats, dueRecords, holderRecords, isLive, othersIn, unsentGroup, unsentRecords } from './collections.ts'
import type { MessagesDeps } from './deps.ts'
import type { History } from './history.ts'
import type { Advance } from './outgoing.ts'
import type { Prekeys } from './prekeys.ts'
import { isFromBackup } from './restored.ts'
import type { Sessions } from './sessions.ts'
import type { Turn, WithChatLock } from './turn.ts'

const REQUEST_AGE_MS = 30 * DAY
/** A request without a message is only a handshake. */
const EMPTY_REQUEST_AGE_MS = 24 * HOUR

/** Beyond this, the oldest messages that wait for keys are sent only if their recipient asks. Deletions always stay. */
const MAX_UNSENT = 20_000

interface MaintenanceDeps {
  history: History
  sessions: Sessions
  prekeys: Prekeys
  withChatLock: WithChatLock
  advance: Advance
}

export function createMaintenance(deps: MessagesDeps, { history, sessions, prekeys, withChatLock, advance }: MaintenanceDeps) {
  const { records, clock, accountOf } = deps.context
  const { delivery, notifications } = deps
  /** The last pass over all chats, while this node is the home node. It skips the `settled` ones. */
  const scans = new Map<Did, { devices: string; time: number; settled: Set<string>; taken: Set<string> }>()
  /** The accounts with keys to delete once this node is not their home node. */
  const withKeys = new Set<Did>()
  const timers = new Map<Did, Map<string, number>>()

  /** Forgets a request, with its session. */
  async function discard(account: Did, chat: string): Promise<void> {
    await sessions.delete(account, chat)
    await records(account).update((batch) => batch.delete(holderRecords, chat))
    await history.dropRequest(account, chat)
    await notifications.retractAll(account, chat)
  }

  /** Expires old requests, limits the unsent messages, and returns every chat that is left. */
  async function scan(account: Did): Promise<string[]> {
    const now = erasingTime(clock)
    const ids = (await allChats(records(account))).map(({ id }) => id)
    for (const { chat, messages, time } of await history.requests(account))
      if (ids.includes(chat.id)) await history.dropRequest(account, chat.id)
      else if (time < now - (messages.length > 0 ? REQUEST_AGE_MS : EMPTY_REQUEST_AGE_MS)) await discard(account, chat.id)
      else ids.push(chat.id)
    const excess = (await records(account).count(unsentRecords)) - MAX_UNSENT
    const { items = [] } =
      excess > 0 ? await records(account).list(unsentRecords, { ascending: true, limit: Math.min(excess, 1000) }) : {}
    const expired = items.filter(({ value }) => !value.isDeletion)
    if (expired.length > 0)
      await records(account).update((batch) => {
        for (const { key } of expired) batch.delete(unsentRecords, key)
      })
    return ids
  }

  /** Whether all members have keys and nothing is missing or unsent. Only another turn can then give the chat work. */
  async function isSettled({ account, chat, session: { group, asked, missed } }: Turn): Promise<boolean> {
    if (!group || asked || Object.keys(missed).length > 0 || isFromBackup(deps, account, chat)) return false
    for (const who of othersIn(chat, account))
      if (!group.members.includes(who) || (await records(account).count(unsentRecords, unsentGroup(chat.id, who))) > 0)
        return false
    return true
  }

  /** The chats that another computer took over while both acted as the home node. Their members may wait for its keys. */
  async function takenOver(account: Did, device: Did): Promise<string[]> {
    if ((await delivery.otherComputers(account)).length === 0) return []
    return await records(account).cached([holderRecords], `taken from ${device}`, async () => {
      const live = new Set((await allChats(records(account))).filter(isLive).map(({ id }) => id))
      return (await records(account).all(holderRecords))
        .filter(({ key, value }) => live.has(key) && (value.isContested || value.device !== device))
        .map(({ key }) => key)
    })
  }

  async function run(account: Did, signal: AbortSignal): Promise<number> {
    await records(account).assertIndexed()
    // A key package that waits in the mailbox saves the invitation after a switch, and with it a round trip.
    if (!scans.has(account) && (await delivery.otherComputers(account)).length > 0)
      await delivery.repair.collected(account, signal)
    const now = clock.now()
    const { device } = accountOf(account)
    const last = scans.get(account)
    // Each chat's keys are copied to a new computer, and replaced when one is revoked.
    const devices = [device, ...(await delivery.otherComputers(account)).map((one) => one.device)].join()
    const scanning = last?.devices !== devices || Math.abs(now - last.time) >= HOUR
    const marked = new Set((await records(account).all(dueRecords)).map(({ key }) => key))
    const settled = last?.devices === devices ? last.settled : new Set<string>()
    const due = new Set([...marked, ...(scanning ? await scan(account) : []).filter((chat) => !settled.has(chat))])
    const taken = new Set(await takenOver(account, device))
    // Once each: a chat that must wait plans another run, which would try it again without end.
    for (const chat of taken) if (!last?.taken.has(chat)) due.add(chat)
    if (last) last.taken = taken
    if (scanning) scans.set(account, { devices, time: now, settled, taken })
    const planned = timers.get(account) ?? new Map<string, number>()
    for (const [chat, at] of planned) if (at <= now && planned.delete(chat)) due.add(chat)
    for (const chat of due) {
      // The mark goes first, so that one which arrives during the turn stays. A failed turn is repeated by the next scan.
      if (marked.has(chat)) await records(account).update((batch) => batch.delete(dueRecords, chat))
      await withChatLock(account, chat, async (turn) => {
        await advance(turn)
        if (scanning && !turn.changed && turn.writes.length === 0 && (await isSettled(turn))) settled.add(chat)
      }).catch((error: unknown) => {
        if (!isVivimError(error, 'not-found')) deps.context.failed('maintaining a chat')(error)
      })
      // SQLite's reads never wait, so a pass over many chats would otherwise block every request.
      await setImmediate()
    }
    return Math.min((scans.get(account)?.time ?? now) + HOUR, ...(timers.get(account)?.values() ?? []))
  }

  const task = createHomeTask(deps.context, {
    name: 'maintaining chats',
    run,
    async isHome(account) {
      if (await delivery.isHome(account)) {
        withKeys.add(account)
        return true
      }
      scans.delete(account)
      // The record that names the home node may only be damaged.
      if (withKeys.has(account)) await records(account).assertIndexed()
      // Another computer may pass on mail that needs them.
      if (withKeys.delete(account) && (await delivery.otherComputers(account)).length === 0) await sessions.deleteAll(account)
      prekeys.forget(account)
      return false
    },
  })

  return {
    task,
    discard,
    /** Work that began on the home node can end after a move, when the other keys are deleted already. */
    keysStored(account: Did): void {
      const open = deps.context.accounts().find(({ did }) => did === account)
      if (!open || withKeys.has(account)) return
      withKeys.add(account)
      void task.openAccount?.(open)
    },
    /** Includes a chat in the next pass again. */
    unsettle: (account: Did, chat: string): void => void scans.get(account)?.settled.delete(chat),
    forget(account: Did): void {
      scans.delete(account)
      timers.delete(account)
      withKeys.delete(account)
      prekeys.forget(account)
    },
    /** Advances a chat at `at`, or shortly if that has passed. */
    schedule(account: Did, chat: string, at: number): void {
      const planned = timers.getOrInsertComputed(account, () => new Map())
      planned.set(chat, Math.min(at, planned.get(chat) ?? at))
      void task.openAccount?.(accountOf(account))
    },
  }
}
