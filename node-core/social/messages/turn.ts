/** A turn is one locked unit of work on a chat. It collects changes, and stores them only if the work succeeds. */

import type { RecordBatch } from '../../base/records/index.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import type { Audience, MessageKind, SendOptionsFor } from '../../network/delivery/index.ts'
import { createLocks } from '../../util/lock.ts'
import {
  dueRecords,
  type Holder,
  holderRecords,
  isFor,
  isGroup,
  isLive,
  memberOf,
  orderOf,
  othersIn,
  type StoredChat,
  type StoredMessage,
  unsentKey,
  unsentRecords,
} from './collections.ts'
import type { MessagesDeps } from './deps.ts'
import { areExposed, areOutdated, copiedTo, retire, withoutExpired } from './former-keys.ts'
import { cancelFor } from './former-members.ts'
import type { History } from './history.ts'
import type { Authority } from './mls.ts'
import { emptySession, type Session, type Sessions } from './sessions.ts'
import { leafStatement } from './wire.ts'

export interface Turn {
  readonly account: Did
  /** Only the home node has current ratchet state. Other nodes change records, and leave the rest to it. */
  readonly home: boolean
  readonly authority: Authority
  /** Whether the chat was unknown before this turn. */
  readonly created: boolean
  /** `chat` and `holder` are stored if they were replaced. */
  chat: StoredChat
  holder: Holder | undefined
  session: Session
  /** Whether `session` must be stored. It commits with the messages, so that no key is used twice and no message is lost. */
  changed: boolean
  readonly messages: StoredMessage[]
  readonly writes: ((batch: RecordBatch) => unknown)[]
  /** Thrown after the changes are stored. */
  refusal?: VivimError
  send<Body, To extends Audience>(
    kind: MessageKind<Body, To>,
    body: Body,
    to: readonly Did[],
    queued: ((id: string) => void) | null,
    ...options: SendOptionsFor<To>
  ): void
  /** Adds a line about the group to the history, and returns its order. It goes last, unless `at` says otherwise. */
  note(
    event: NonNullable<StoredMessage['event']>,
    who: Did,
    text?: string,
    at?: { time?: number; order: number },
  ): Promise<number>
  /** Notes that `message` must still be encrypted for `to`. */
  defer(message: StoredMessage, to: Did): void
}

/**
 * `create` makes the chat if it is unknown. Without it: error `not-found`. With `onlyDeletes`, the turn also runs while a revoked
 * device's changes await review. It then leaves the chat's keys alone, as any node but the home node does.
 */
export type WithChatLock = <T>(
  account: Did,
  chat: string,
  work: (turn: Turn) => Promise<T>,
  create?: () => Promise<StoredChat>,
  onlyDeletes?: boolean,
) => Promise<T>

interface TurnDeps {
  history: History
  sessions: Sessions
  /** Called at the start of each turn. */
  began(account: Did, chat: string): void
  /** Called with the messages that a turn has stored. */
  stored(account: Did, chat: StoredChat, messages: readonly StoredMessage[]): Promise<void>
}

/** How many of the latest messages can be sent again at once. */
export const RESEND_SCAN = 2000

export const loadMls = () => import('./mls.ts')

export function createTurns(deps: MessagesDeps, { history, sessions, began, stored }: TurnDeps): WithChatLock {
  const { records, accountOf, clock } = deps.context
  const { delivery } = deps
  const exclusive = createLocks()

  const authorityOf = (account: Did, chat: string): Authority => ({
    account,
    vouch: (key) => delivery.sign(account, leafStatement, { chat, key }),
    async signerOf(statement, key) {
      const signed = await delivery.verify(account, leafStatement, statement).catch(ignoreErrors('proof-invalid'))
      return signed?.body.chat === chat && Buffer.compare(signed.body.key, key) === 0 ? signed.from : undefined
    },
  })

  async function loadSession(
    account: Did,
    chat: string,
    holder: Holder | undefined,
    home: boolean,
  ): Promise<Pick<Turn, 'session' | 'changed'>> {
    // State from before another node was the home node is out of date.
    const isCurrent = home && holder?.device === accountOf(account).device && !holder.isContested
    const computers = await delivery.otherComputers(account)
    const hasOthers = !isCurrent && holder !== undefined && computers.length > 0
    const saved = ((isCurrent || hasOthers) && (await sessions.get(account, chat))) || emptySession()
    const isExposed = isCurrent && areExposed(saved.copied, computers)
    const session = withoutExpired(isCurrent && !isExposed ? saved : retire(saved, clock.now()), clock.now())
    // A restored node's roster may be out of date, so it waits for the owner.
    if ((hasOthers || isExposed) && deps.reconcile.restoredFrom(account) === undefined) session.isSwitching = true
    return { session, changed: session !== saved }
  }

  async function begin(account: Did, chat: StoredChat, created: boolean): Promise<Turn> {
    const home = (await delivery.isHome(account)) && !(await records(account).isUndecided())
    const holder = await records(account).get(holderRecords, chat.id)
    const turn: Turn = {
      account,
      home,
      chat,
      created,
      holder,
      messages: [],
      writes: [],
      authority: authorityOf(account, chat.id),
      ...(await loadSession(account, chat.id, holder, home)),
      send(kind, body, to, queued, ...options) {
        if (to.length === 0) return
        turn.writes.push((batch) => {
          const id = delivery.send(batch, account, kind, body, to, ...options)
          queued?.(id)
        })
      },
      async note(event, from, text = '', at) {
        const next = await history.next(account, turn.chat)
        const place = { ...next, order: Math.max(next.order, ...turn.messages.map((one) => orderOf(one) + 1)), ...at }
        turn.messages.push({
          ...place,
          id: toBase32(deps.context.random(16)),
          chat: chat.id,
          from,
          key: '',
          text,
          files: [],
          event,
        })
        return place.order
      },
      defer({ id: message, time, order, change }, to) {
        const unsent = { chat: chat.id, time, order, message, to, ...(change?.kind === 'delete' && { isDeletion: true }) }
        turn.writes.push((batch) => batch.put(unsentRecords, unsentKey(message, to), unsent))
      },
    }
    return turn
  }

  /** A former member gets nothing more. A new member also gets what the account wrote after their addition, but before it heard of them. */
  async function followMembers(turn: Turn, before: StoredChat): Promise<void> {
    const { account, chat } = turn
    for (const { id, added, since } of before.members)
      if (id !== account && memberOf(chat, id)?.added !== added)
        await cancelFor(deps, turn, id, await history.since(account, chat, since, RESEND_SCAN))
    for (const { id, added, since } of chat.members) {
      if (id === account || memberOf(before, id)?.added === added || (await deps.people.isBlocked(account, id))) continue
      const later = await history.since(account, chat, since, RESEND_SCAN)
      const own = later.filter((message) => message.from === account && !message.event && isFor(chat, message, id))
      for (const message of own) turn.defer(message, id)
      if (own.length > 0) turn.writes.push((batch) => batch.put(dueRecords, chat.id, true))
    }
  }

  /** What a store wrote before it noticed its roll-back has spent keys and numbers. Members can neither read it nor miss it. */
  async function repeatSinceRollBack(turn: Turn, device: Did): Promise<void> {
    const { account, chat, holder } = turn
    const backup = deps.reconcile.restoredFrom(account)
    if (!backup || !turn.home || !holder || holder.device === device || chat.state !== 'active') return
    const own = (await history.since(account, chat, backup, RESEND_SCAN)).filter(({ from, event }) => from === account && !event)
    for (const message of own) for (const who of othersIn(chat, account)) if (isFor(chat, message, who)) turn.defer(message, who)
    if (own.length === 0) return
    turn.writes.push((batch) => batch.put(dueRecords, chat.id, true))
    turn.changed = true
  }

  async function finish(turn: Turn, before: Pick<Turn, 'chat' | 'holder'> & Pick<Session, 'group'>, device: Did): Promise<void> {
    if (turn.chat.members !== before.chat.members && turn.chat.state === 'active') await followMembers(turn, before.chat)
    const computers = turn.home && (turn.session.group || turn.session.asked) ? await delivery.otherComputers(turn.account) : []
    if (areOutdated(turn.session.copied, computers, clock.now())) {
      turn.session.copied = copiedTo(computers, clock.now())
      turn.changed = true
    }
    const { account, chat, session, writes, changed } = turn
    const edited = turn.created || chat !== before.chat
    if (turn.home && changed && (turn.holder?.device !== device || turn.holder.isContested))
      turn.holder = { era: 0, revision: 0, members: [], ...turn.holder, device, isContested: undefined }
    const { holder } = turn
    let { messages } = turn
    const wasRequest = before.chat.state === 'request' && chat.state !== 'request'
    if (chat.state === 'request') {
      if (edited || messages.length > 0) messages = await history.hold(account, chat, messages)
    } else {
      if (edited) writes.push((batch) => history.putChat(batch, account, chat))
      const earlier = wasRequest ? await history.latest(account, before.chat, Infinity) : []
      for (const message of earlier) writes.push((batch) => history.put(batch, account, message, false))
      for (const [index, message] of messages.entries())
        writes.push(async (batch) => {
          messages[index] = await history.put(batch, account, message, true)
        })
    }
    if (holder && holder !== before.holder) writes.push((batch) => batch.put(holderRecords, chat.id, holder))
    if (!turn.home && (edited || messages.length > 0)) writes.push((batch) => batch.put(dueRecords, chat.id, true))

    // The session goes last, because the other writes put their outbox ids in it.
    if (changed) writes.push((batch) => sessions.put(batch, account, chat.id, session))
    if (writes.length > 0)
      await records(account).update(async (batch) => {
        for (const write of writes) await write(batch)
      })
    if (wasRequest) await history.dropRequest(account, chat.id)
    // A parked message may be readable now. Version 0.1.0 also waits for the receipt of a copy that it has replaced.
    const hasNewKeys = session.group?.era !== before.group?.era || session.group?.epoch !== before.group?.epoch
    const isUnnumbered = ({ from, event, number }: StoredMessage): boolean => from !== account && !event && !number
    if (turn.home && (isGroup(chat) || !turn.created) && (hasNewKeys || edited || messages.some(isUnnumbered)))
      delivery.unpark(account, chat.id)
    await stored(account, chat, messages)
    if (turn.home && !isLive(chat) && (edited || session.group || session.asked)) await sessions.delete(account, chat.id)
  }

  return (account, id, work, create, onlyDeletes = false) =>
    exclusive(`${account} ${id}`, async () => {
      began(account, id)
      await records(account).assertIndexed({ despiteWaiting: onlyDeletes })
      const known = await history.chat(account, id)
      const chat = known ?? (await create?.())
      if (!chat) throw new VivimError('not-found', 'There is no such chat.')
      // If the device key is replaced during the turn, the chat's keys must not pass for the new device's.
      const { device } = accountOf(account)
      const turn = await begin(account, chat, !known)
      const before = { chat, holder: turn.holder, ...(turn.session.group && { group: turn.session.group }) }
      await repeatSinceRollBack(turn, device)
      const result = await work(turn)
      await finish(turn, before, device)
      if (turn.refusal) throw turn.refusal
      return result
    })
}
