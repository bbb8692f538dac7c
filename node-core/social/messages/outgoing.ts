/** Encrypts the account's messages for the members who have keys, and keeps the rest until they do. */

import { chatLimits } from '../../contract/api/social/chats.ts'
import type { Did } from '../../contract/ids.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import { toContent } from './changes.ts'
import {
  isGroup,
  isLive,
  memberOf,
  messageRecords,
  othersIn,
  rosterOf,
  type StoredMessage,
  unsentGroup,
  unsentRecords,
} from './collections.ts'
import type { MessagesDeps } from './deps.ts'
import { piecesOf } from './files.ts'
import { type Keys, positionOf, RETRY_MS } from './keys.ts'
import type { Prekeys } from './prekeys.ts'
import { isHeld } from './restored.ts'
import { loadMls, type Turn } from './turn.ts'
import { compare, dataMessage, firstMessage, resendMessage } from './wire.ts'

const MESSAGES_PER_TURN = 50
const RESEND_REQUESTS_PER_HOUR = 30

/** Those who can be sent messages now. A member without a leaf has a prekey. */
type Ready = ReadonlyMap<Did, Uint8Array | undefined>

/** Notes that `message` must still be encrypted for `to`. */
export function defer(turn: Turn, { id: message, chat, time }: StoredMessage, to: Did): void {
  turn.writes.push((batch) => batch.put(unsentRecords, `${message} ${to}`, { chat, time, message, to }))
}

/** Does all of a chat's pending work, and sends `fresh` if given. */
export type Advance = (turn: Turn, fresh?: StoredMessage) => Promise<void>

export function createAdvance(
  deps: MessagesDeps,
  keys: Keys,
  prekeys: Prekeys,
  schedule: (account: Did, chat: string, at: number) => void,
): Advance {
  const { records, clock } = deps.context
  const { people } = deps
  const mayRequest = createRateLimiter(clock, RESEND_REQUESTS_PER_HOUR)

  function requestMissed(turn: Turn): void {
    const { account, chat, session } = turn
    const at = positionOf(turn)
    for (const [who, missed] of Object.entries(session.missed) as [Did, (typeof session.missed)[Did]][]) {
      const reached = session.group && compare(missed.at, at) <= 0
      if (missed.overflow && chat.state === 'request') continue
      // No member can be ahead of the owner.
      if (!reached && chat.owner !== account) {
        if (missed.noticed + RETRY_MS >= clock.now()) schedule(account, chat.id, missed.noticed + RETRY_MS + 1)
      } else if (memberOf(chat, who) && !mayRequest(account, chat.state === 'request' ? '' : `${chat.id} ${who}`))
        schedule(account, chat.id, clock.now() + RETRY_MS)
      else {
        if (memberOf(chat, who)) turn.send(resendMessage, { chat: chat.id, after: missed.after, at }, [who])
        delete session.missed[who]
        turn.changed = true
      }
    }
  }

  function canRead(turn: Turn, who: Did): boolean {
    const { group, asked, waits } = turn.session
    if (!group?.members.includes(who) || (asked && asked.era > group.era)) return false
    // Nothing is encrypted to an epoch that a removed member can still read.
    if (!group.members.every((member) => memberOf(turn.chat, member))) return false
    return !waits[who] || compare(waits[who], positionOf(turn)) <= 0
  }

  /** Whether `who` has yet to share keys with this account. In a group, only the owner knows that the roster is current. */
  function isNewcomer({ account, chat, holder, session }: Turn, who: Did): boolean {
    if (session.waits[who] || session.group?.members.includes(who)) return false
    return chat.owner === account || (!isGroup(chat) && !holder?.era)
  }

  async function encrypt(turn: Turn, message: StoredMessage, ready: Ready, to: readonly Did[]): Promise<void> {
    if (to.length === 0) return
    const { account, session } = turn
    const plain = new TextEncoder().encode(JSON.stringify(await toContent(records(account), message)))
    const header = { chat: message.chat, at: positionOf(turn), id: message.id, time: message.time }
    const options = { answers: piecesOf(message) }
    const queued = (id: string): void => {
      message.queued = [...(message.queued ?? []), id].slice(-chatLimits.members)
    }
    const joined: Did[] = []
    for (const who of to) {
      const prekey = ready.get(who)
      const sealed = prekey && (await prekeys.seal({ chat: message.chat, from: account, to: who }, plain, prekey))
      if (sealed) turn.send(firstMessage, { ...header, roster: rosterOf(turn.chat), sealed }, [who], queued, options)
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
    backlog.sort((a, b) => a.value.time - b.value.time)
    for (const [id, entries] of Map.groupBy(backlog, ({ value }) => value.message)) {
      const message = await records(account).get(messageRecords, id)
      const to = entries.map(({ value }) => value).filter((one) => one.time > (memberOf(chat, one.to)?.since ?? Infinity))
      if (message)
        await encrypt(
          turn,
          message,
          ready,
          to.map((one) => one.to),
        )
      turn.writes.push(async (batch) => {
        for (const { key } of entries) batch.delete(unsentRecords, key)
        if (message && (await batch.get(messageRecords, id))) batch.put(messageRecords, id, message)
      })
    }
  }

  return async (turn, fresh) => {
    const { account, chat } = turn
    if (!isLive(chat)) return
    const recipients: Did[] = []
    for (const who of othersIn(chat, account)) if (!(await people.isBlocked(account, who))) recipients.push(who)
    const [peer] = recipients
    const hasUnsent = async (who: Did): Promise<boolean> =>
      (await records(account).count(unsentRecords, unsentGroup(chat.id, who))) > 0
    // A direct chat stays silent until there is something to say.
    const dormant = async (): Promise<boolean> => !peer || !(fresh || turn.holder || turn.changed || (await hasUnsent(peer)))
    const ready = new Map<Did, Uint8Array | undefined>()
    if (turn.home && !isHeld(deps, account, chat) && (isGroup(chat) || !(await dormant()))) {
      await (chat.owner === account ? keys.lead : keys.follow)(turn, fresh !== undefined)
      requestMissed(turn)
      for (const who of recipients) {
        const prekey = isNewcomer(turn, who) && (fresh || (await hasUnsent(who))) ? await prekeys.of(account, who) : undefined
        if (prekey || canRead(turn, who)) ready.set(who, prekey)
      }
      await flush(turn, ready)
    }
    if (!fresh) return
    turn.messages.push(fresh)
    await encrypt(turn, fresh, ready, [...ready.keys()])
    for (const who of recipients) if (!ready.has(who)) defer(turn, fresh, who)
  }
}
