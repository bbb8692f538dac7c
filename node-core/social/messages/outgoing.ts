/** Encrypts the account's messages for the members who have keys, and keeps the rest until they do. */

import type { Did } from '../../contract/ids.ts'
import { toContent } from './changes.ts'
import {
  isFor,
  isGroup,
  isLive,
  messageRecords,
  orderOf,
  othersIn,
  rosterOf,
  type StoredMessage,
  unsentGroup,
  unsentRecords,
} from './collections.ts'
import type { MessagesDeps } from './deps.ts'
import { piecesOf } from './files.ts'
import type { Keys } from './keys.ts'
import { positionOf } from './missed.ts'
import type { Prekeys } from './prekeys.ts'
import { canRead, needsPrekey } from './recipient-keys.ts'
import type { Repair, Schedule } from './repair.ts'
import { announceMergedRemovals, isFromBackup } from './restored.ts'
import { loadMls, type Turn } from './turn.ts'
import { dataMessage, firstMessage, placeOf } from './wire.ts'

const MESSAGES_PER_TURN = 50

/** Those who can be sent messages now. A member who lacks this node's MLS keys has a prekey. */
type Ready = ReadonlyMap<Did, Uint8Array | undefined>

/** Does all of a chat's pending work, and sends `fresh` if given. */
export type Advance = (turn: Turn, fresh?: StoredMessage) => Promise<void>

interface OutgoingDeps {
  keys: Keys
  prekeys: Prekeys
  repair: Repair
  schedule: Schedule
}

export function createAdvance(deps: MessagesDeps, { keys, prekeys, repair, schedule }: OutgoingDeps): Advance {
  const { records } = deps.context
  const { people, delivery } = deps

  /** Cancels the earlier copies for `to`, so that each member's state is that of their latest copy. */
  async function replaceCopies(turn: Turn, message: StoredMessage, to: readonly Did[]): Promise<void> {
    const kept: string[] = []
    for (const id of message.queued ?? []) {
      const { states, isPartial } = await delivery.recipients(turn.account, [id])
      const isNeeded = isPartial || [...states.keys()].some((who) => !to.includes(who as Did))
      if (isNeeded) kept.push(id)
      turn.writes.push((batch) => delivery.cancel(batch, id, isNeeded ? to : undefined))
    }
    message.queued = kept
  }

  async function encrypt(turn: Turn, message: StoredMessage, ready: Ready, to: readonly Did[]): Promise<void> {
    if (to.length === 0) return
    const { account, session } = turn
    const plain = new TextEncoder().encode(JSON.stringify(await toContent(records(account), message)))
    const header = { ...placeOf(message), chat: message.chat, at: positionOf(turn), id: message.id, time: message.time }
    const options = {
      answers: piecesOf(message),
      written: message.time,
      lasting: message.change?.kind === 'delete',
      group: isGroup(turn.chat) ? message.chat : null,
    }
    const queued = (id: string): void => void message.queued?.push(id)
    const roster = isLive(turn.chat) && turn.chat.owner === account ? rosterOf(turn.chat) : undefined
    await replaceCopies(turn, message, to)
    const joined: Did[] = []
    for (const who of to) {
      const prekey = ready.get(who)
      const sealed = prekey && (await prekeys.seal({ chat: message.chat, from: account, to: who }, plain, prekey))
      if (sealed) turn.send(firstMessage, { ...header, roster, sealed }, [who], queued, options)
      else joined.push(who)
    }
    if (!session.group || joined.length === 0) return
    const { group, mls } = await (await loadMls()).encrypt(turn.authority, session.group, plain)
    session.group = { ...session.group, ...group }
    turn.changed = true
    turn.send(dataMessage, { ...header, mls }, joined, queued, options)
  }

  async function flush(turn: Turn, ready: Ready): Promise<void> {
    const { account, chat } = turn
    const backlog = []
    for (const to of ready.keys()) {
      const options = { group: unsentGroup(chat.id, to), ascending: true, limit: MESSAGES_PER_TURN }
      const { items, next } = await records(account).list(unsentRecords, options)
      backlog.push(...items)
      if (next) schedule(account, chat.id, 0)
    }
    backlog.sort((a, b) => orderOf(a.value) - orderOf(b.value))
    for (const [id, entries] of Map.groupBy(backlog, ({ value }) => value.message)) {
      const message = await records(account).get(messageRecords, id)
      const to = entries.flatMap(({ value }) => (message && isFor(chat, message, value.to) ? value.to : []))
      if (message) await encrypt(turn, message, ready, to)
      turn.writes.push(async (batch) => {
        for (const { key } of entries) batch.delete(unsentRecords, key)
        if (message && (await batch.get(messageRecords, id))) batch.put(messageRecords, id, message)
      })
    }
  }

  return async (turn, fresh) => {
    await announceMergedRemovals(deps, turn)
    const { account, chat } = turn
    const recipients: Did[] = []
    const blocked: Did[] = []
    for (const who of othersIn(chat, account)) ((await people.isBlocked(account, who)) ? blocked : recipients).push(who)
    const [peer] = recipients
    const hasUnsent = async (who: Did): Promise<boolean> =>
      (await records(account).count(unsentRecords, unsentGroup(chat.id, who))) > 0
    // A direct chat stays silent until there is something to say.
    const dormant = async (): Promise<boolean> => !peer || !(fresh || turn.holder || turn.changed || (await hasUnsent(peer)))
    const ready = new Map<Did, Uint8Array | undefined>()
    if (!isLive(chat)) {
      // A former member has no group keys, and sends what it wrote before to the members' prekeys.
      for (const who of turn.home ? recipients : []) {
        const prekey = (await hasUnsent(who)) && (await prekeys.of(account, who))
        if (prekey) ready.set(who, prekey)
      }
      return await flush(turn, ready)
    }
    if (turn.home && !isFromBackup(deps, account, chat) && (isGroup(chat) || !(await dormant()))) {
      await (chat.owner === account ? keys.lead : keys.follow)(turn, fresh !== undefined)
      await repair.requestMissed(turn)
      for (const who of recipients) {
        // The gate knows the stored roster. This turn may have added someone, so only the outbox drops a message.
        if (isGroup(chat) && (await delivery.sendGate.verdict(account, chat.id, who)) === 'wait') continue
        const { session } = turn
        if (session.withOtherKeys?.includes(who) && !(await hasUnsent(who))) {
          session.withOtherKeys = session.withOtherKeys.filter((one) => one !== who)
          turn.changed = true
        }
        const lacksKeys = needsPrekey(turn, who)
        const prekey = lacksKeys && (fresh || (await hasUnsent(who))) ? await prekeys.of(account, who) : undefined
        if (prekey || canRead(turn, who)) ready.set(who, prekey)
      }
      await flush(turn, ready)
    }
    if (!fresh) return
    // A deletion is not withheld from blocked members. This copy of it is sent when the block ends.
    if (blocked.length > 0 && fresh.change?.kind !== 'delete')
      fresh.withheld = [...new Set([...(fresh.withheld ?? []), ...blocked])]
    turn.messages.push(fresh)
    const to = [...recipients, ...blocked].filter((who) => isFor(turn.chat, fresh, who))
    await encrypt(
      turn,
      fresh,
      ready,
      to.filter((who) => ready.has(who)),
    )
    for (const who of to) if (!ready.has(who)) turn.defer(fresh, who)
  }
}
