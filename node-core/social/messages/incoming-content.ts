/** Decrypts and stores other members' messages. One that is not stored and readable is never confirmed. */

import { markProtective } from '../../base/allowance.ts'
import { chatLimits } from '../../contract/api/social/chats.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { parseJson, withoutFileUrls } from '../../contract/social/share-package.ts'
import { type Incoming, Parked } from '../../network/delivery/index.ts'
import { applyChange, fromContent, withoutContent } from './changes.ts'
import { departureOf, isLive, memberOf, orderOf, type StoredChat, type StoredMessage } from './collections.ts'
import type { MessagesDeps } from './deps.ts'
import { FUTURE_MS, fitsRequest, type History } from './history.ts'
import { miss, NO_TIME, noteUnreadable, positionOf } from './missed.ts'
import { highestIn, includes } from './numbers.ts'
import type { PassedMail } from './passed-mail.ts'
import type { Prekeys } from './prekeys.ts'
import type { Schedule } from './repair.ts'
import { MAX_ORDER } from './roster.ts'
import { loadMls, type Turn } from './turn.ts'
import * as wire from './wire.ts'

/** How far one message can raise the order beyond `MAX_ORDER`, which only a false one reaches. */
const MAX_STEP = 1000

interface ContentDeps {
  history: History
  prekeys: Prekeys
  passed: Pick<PassedMail, 'pass'>
  schedule: Schedule
  noteAhead(turn: Turn, from: Did, at: wire.Position): Promise<void>
}
type Received<Body = unknown> = Incoming<wire.Header & Body> & { from: Did }

/** A former member's message counts if the owner knew of that number, or a later one, when they left. */
const mayWrite = (chat: StoredChat, from: Did, { series, number = Infinity }: wire.Place): boolean =>
  !!memberOf(chat, from) || !!departureOf(chat, from)?.last.some(([name, last]) => name === series && number <= last)

export type ContentReceiver = ReturnType<typeof createContentReceiver>

export function createContentReceiver(deps: MessagesDeps, { history, prekeys, passed, schedule, noteAhead }: ContentDeps) {
  const { clock } = deps.context

  /** Whether the message is stored, or was stored and then deleted with the chat. */
  async function isKnown(
    { account, chat }: Turn,
    from: Did,
    message: wire.Place & { id: string; time: number },
  ): Promise<boolean> {
    const { id, time, series, number } = message
    if (await history.message(account, chat, id)) return true
    if (!series || !number) return time <= (chat.clearedFrom ? (chat.clearedFrom[from] ?? 0) : chat.cleared)
    return orderOf(message) <= chat.cleared && includes(await history.numbersFrom(account, chat.id, from), series, number)
  }

  /** Plans to ask for another copy, and leaves this one unconfirmed. */
  function askAgain(turn: Turn, { from, body, wasParked }: Received, overflow = false): void {
    const { account, chat, session } = turn
    if (wasParked && !overflow) throw new Parked(chat.id)
    if (!session.missed[from] && !memberOf(chat, from) && Object.keys(session.missed).length >= 2 * chatLimits.members)
      throw new VivimError('not-a-member')
    const after = turn.created ? 0 : body.number && chat.state !== 'request' ? NO_TIME : Math.max(0, body.time - 1)
    const { ids } = miss(turn, from, clock.now(), { at: body.at, after, ids: [body.id], ...(overflow && { overflow }) })
    // Strangers and long backlogs must not fill the room for parked messages.
    turn.refusal = new Parked(chat.id, chat.state === 'active' && ids !== undefined && !!memberOf(chat, from))
    schedule(account, chat.id, 0)
  }

  async function orderFor({ account, chat }: Turn, claimed: number | undefined, time: number): Promise<number> {
    if (claimed !== undefined && claimed <= MAX_ORDER) return claimed
    const end = await history.end(account, chat)
    if (claimed !== undefined) return Math.min(claimed, Math.max(MAX_ORDER, end.order + MAX_STEP))
    // A message that version 0.1.0 stored has only a time, also when a later release sends it again.
    return time >= Math.min(end.time, clock.now()) ? Math.max(time, end.order + 1) : time
  }

  async function noteGap(turn: Turn, { from, series, number }: StoredMessage): Promise<void> {
    if (!series || !number || turn.chat.state === 'request') return
    const expected = highestIn(await history.numbersFrom(turn.account, turn.chat.id, from), series) + 1
    if (number <= expected) return
    miss(turn, from, clock.now(), { ids: [], gap: { series, from: expected } })
    schedule(turn.account, turn.chat.id, 0)
  }

  async function takeContent(turn: Turn, received: Received, plain: Uint8Array): Promise<void> {
    const { account, chat } = turn
    const { from } = received
    const { shared, ...content } = fromContent(parseJson(wire.content, plain))
    if (!mayWrite(chat, from, content)) throw new VivimError('not-a-member')
    const id = wire.messageId(chat.id, from, content.key)
    if (await isKnown(turn, from, { ...content, id })) return
    const { series = '', number = 0 } = content
    // Otherwise a former member could keep writing under an old number.
    if (!memberOf(chat, from) && includes(await history.numbersFrom(account, chat.id, from), series, number))
      throw new VivimError('not-a-member')
    const time = Math.min(content.time, clock.now() + FUTURE_MS)
    const order = await orderFor(turn, content.order, time)
    const message = { ...content, id, chat: chat.id, from, time, order, ...(shared && { shared: withoutFileUrls(shared) }) }
    const target = message.change?.kind === 'delete' && (await history.message(account, chat, message.change.target))
    if (target && applyChange(target, message) !== target) markProtective()
    if (chat.state === 'request') {
      const held = await history.latest(account, chat, Infinity)
      // A request keeps no changes, so one that overtakes its message would be lost.
      const fits = message.change ? held.some((one) => one.id === message.change?.target) : fitsRequest(held, message)
      if (!fits) return askAgain(turn, received, true)
    }
    await noteGap(turn, message)
    turn.messages.push(!message.change && (await history.isDeleted(account, message)) ? withoutContent(message) : message)
  }

  return {
    isKnown,
    takeContent,
    async takeFirst(turn: Turn, received: Received<{ sealed: Uint8Array }>): Promise<void> {
      const { from, body } = received
      if (!isLive(turn.chat)) turn.refusal = new VivimError('not-found')
      else if (!mayWrite(turn.chat, from, body)) throw new VivimError('not-a-member')
      else {
        const plain = await prekeys.open({ chat: body.chat, from, to: turn.account }, body.sealed)
        if (plain) await takeContent(turn, received, plain)
        else if (!(await isKnown(turn, from, body))) {
          askAgain(turn, received)
          await passed.pass(turn, received)
        }
      }
    },
    /** Errors: `not-found` if this account has left, `not-a-member` if the sender has. */
    async takeData(turn: Turn, received: Received<{ mls: Uint8Array }>): Promise<void> {
      const { account, chat, session } = turn
      const { from, body } = received
      const { group } = session
      if (!isLive(chat)) {
        if (await isKnown(turn, from, body)) return
        throw new VivimError('not-found')
      }
      const order = wire.compare(body.at, positionOf(turn))
      // The sender may be a new member whose addition is still on its way.
      if (!mayWrite(chat, from, body) && (order <= 0 || chat.owner === account)) throw new VivimError('not-a-member')
      const mls = await loadMls()
      const isCurrent = order <= 0 && group?.era === body.at.era
      const opened =
        isCurrent && (await mls.decrypt(turn.authority, group, from, body.mls).catch(ignoreErrors('message-invalid')))
      if (opened) {
        // Even a duplicate uses up its key.
        session.group = { ...group, ...opened.group }
        turn.changed = true
        return await takeContent(turn, received, opened.plain)
      }
      if (await isKnown(turn, from, body)) return
      askAgain(turn, received)
      if (order === 0) noteUnreadable(turn, body.id)
      await passed.pass(turn, received)
      if (chat.owner === account) await noteAhead(turn, from, body.at)
      // A numbered message may only have been overtaken by too many others, and its next copy will be readable.
      if (order === 0 && !body.number && !session.missed[from]?.overflow) turn.refusal = new VivimError('message-invalid')
    },
  }
}
