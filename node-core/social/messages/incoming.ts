/** Handles other members' messages. A refused message changes no keys, so it cannot break the chat. */

import { markProtective, storeMembership } from '../../base/allowance.ts'
import { chatLimits } from '../../contract/api/social/chats.ts'
import { ignoreErrors, isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { parseJson, withoutFileUrls } from '../../contract/social/share-package.ts'
import { type Incoming, isDid, type MessageKind, Parked } from '../../network/delivery/index.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import { applyChange, fromContent } from './changes.ts'
import { chatRecords, isGroup, isLive, memberOf, type StoredChat } from './collections.ts'
import type { MessagesDeps } from './deps.ts'
import { fitsRequest, type History } from './history.ts'
import { groupName, type Keys, positionOf } from './keys.ts'
import { type Advance, defer } from './outgoing.ts'
import type { Prekeys } from './prekeys.ts'
import { isHeld } from './restored.ts'
import { announceLeaving, applyRemovals, applyRoster, directChat, nextRevision } from './roster.ts'
import { emptySession } from './sessions.ts'
import { loadMls, type Turn, type WithChatLock } from './turn.ts'
import * as wire from './wire.ts'

export const RESEND_AGE_MS = 30 * 86_400_000
const RESEND_SCAN = 2000
/** Limits the log events and key operations that one person can cause in one chat. */
const CONTROL_MESSAGES_PER_HOUR = 60
/** The same for all strangers together. */
const REQUEST_CONTROL_MESSAGES_PER_HOUR = 300
const FUTURE_MS = 60_000

interface IncomingDeps {
  history: History
  keys: Keys
  prekeys: Prekeys
  withChatLock: WithChatLock
  advance: Advance
  schedule(account: Did, chat: string, at: number): void
}
type Header = Pick<wire.Data, 'at' | 'time'>
type FromDid<Body> = Incoming<Body> & { from: Did }

export function receiveMessages(
  deps: MessagesDeps,
  { history, keys, prekeys, withChatLock, advance, schedule }: IncomingDeps,
): void {
  const { records, clock } = deps.context
  const { delivery, people } = deps
  const mayControl = createRateLimiter(clock, CONTROL_MESSAGES_PER_HOUR)
  const mayRequest = createRateLimiter(clock, REQUEST_CONTROL_MESSAGES_PER_HOUR)
  function spend({ account, chat }: Turn, from: Did): void {
    if (!mayControl(account, `${from} ${chat.id}`) || (chat.state === 'request' && !mayRequest(account)))
      throw new VivimError('too-many-requests')
  }

  const initialState = async (account: Did, from: Did): Promise<'active' | 'request'> =>
    (await people.isTrusted(account, from)) ? 'active' : 'request'
  /** Any message creates the direct chat with its sender. */
  const directFor = ({ account, from, body }: FromDid<{ chat: string }>) =>
    body.chat === wire.directId(account, from)
      ? async () => directChat(account, from, await initialState(account, from))
      : undefined

  function on<Body extends { chat: string }>(kind: MessageKind<Body>, handler: (message: FromDid<Body>) => Promise<void>): void {
    delivery.on(kind, async (message) => {
      const { account, from, body } = message
      if (!isDid(from) || from === account) throw new VivimError('forbidden')
      // A block does not stop the key changes of a group that both people are in.
      if (await people.isBlocked(account, from)) {
        const chat = await records(account).get(chatRecords, body.chat)
        if (!chat || !isGroup(chat) || !isLive(chat)) throw new VivimError('forbidden')
      }
      await handler({ ...message, from })
    })
  }
  function requireMember({ chat }: Turn, who: Did): void {
    if (!isLive(chat) || !memberOf(chat, who)) throw new VivimError('not-a-member')
  }

  const invitedTo = async (account: Did, roster: wire.Roster): Promise<StoredChat> => ({
    ...roster,
    id: wire.groupId(roster.key),
    members: roster.members.map((member) => ({ ...member, since: 0 })),
    state: await initialState(account, roster.owner),
    cleared: 0,
  })

  /** Returns false if the account is not, or no longer, a member. */
  async function takeRoster(turn: Turn, roster: wire.Roster): Promise<boolean> {
    const { account, chat } = turn
    const own = roster.members.find(({ id }) => id === account)
    // The line is dated when the account was added, so that it comes before the messages that waited with the roster.
    if (turn.created) await turn.note('created', roster.owner, '', own && Math.max(1, Math.min(own.added, clock.now())))
    else if (isLive(chat)) {
      if (roster.revision > chat.revision) await applyRoster(turn, roster)
      // A group that changes hands after a restore has a current roster.
      if (roster.owner === account) await deps.reconcile.exempt(account, chat.id)
    } else if (own && own.added > chat.revision) {
      turn.session = emptySession()
      turn.chat = { ...chat, state: 'active' }
      await applyRoster(turn, roster)
    } else if (own)
      // The owner has not heard that this account left, or was restored from before its removal.
      turn.chat = announceLeaving(turn, { ...chat, ...(await invitedTo(account, roster)), cleared: chat.cleared }, clock.now())
    return isLive(turn.chat)
  }

  async function takeWelcome(turn: Turn, { at, rejoined }: wire.Update, welcome: Uint8Array): Promise<void> {
    const { session, holder } = turn
    if (!session.asked) return await keys.ask(turn, at.era)
    const mls = await loadMls()
    const group = await mls
      .join(turn.authority, groupName(turn.chat.id, at.era), session.asked, welcome)
      .catch(ignoreErrors('message-invalid'))
    // The welcome may answer an earlier key package. The answer to the latest one is then still to come.
    if (!group) return
    const lost = session.group ? session.group.era !== at.era : rejoined || !!holder?.era
    session.group = { ...group, era: at.era, keyed: clock.now() }
    // The key package's private keys would open the captured welcome, and with it the whole epoch.
    delete session.asked
    turn.changed = true
    // The owner has answered with the latest epoch, whatever a sender claimed.
    for (const missed of Object.values(session.missed)) missed.at = positionOf(turn)
    if (holder && holder.era !== at.era) turn.holder = { ...holder, era: at.era }
    if (lost) await keys.catchUp(turn)
  }

  async function takeKeys(turn: Turn, update: wire.Update): Promise<void> {
    const { at, commit, welcome } = update
    const { group, asked } = turn.session
    const order = wire.compare(at, positionOf(turn))
    if (order <= 0) {
      if (commit || welcome) turn.refusal = new VivimError('commit-replayed')
    } else if (welcome) await takeWelcome(turn, update, welcome)
    else if (commit && group?.era === at.era && at.epoch === group.epoch + 1) {
      try {
        turn.session.group = { ...group, ...(await (await loadMls()).apply(turn.authority, group, turn.chat.owner, commit)) }
        turn.changed = true
      } catch (error) {
        if (!isVivimError(error, 'message-invalid')) throw error
        turn.refusal = error
        if (!asked) await keys.ask(turn)
      }
    } else {
      // An invitation, or a commit whose predecessor is missing. A welcome brings this node up to date in both cases.
      if (commit && group) turn.refusal = new VivimError('commit-out-of-order')
      if (!asked || asked.era < at.era || !commit) await keys.ask(turn, at.era)
    }
  }

  /** Creates the chat of a message that may come with an invitation. Error: `message-invalid`. */
  function chatFor(message: FromDid<Pick<wire.Update, 'chat' | 'roster'>>): (() => Promise<StoredChat>) | undefined {
    const { account, from, body } = message
    const { roster } = body
    if (!roster) return directFor(message)
    const has = (who: Did): boolean => roster.members.some(({ id }) => id === who)
    if (wire.groupId(roster.key) !== body.chat || !roster.key || !has(roster.owner)) throw new VivimError('message-invalid')
    return roster.owner === from && has(account) ? () => invitedTo(account, roster) : undefined
  }

  on(wire.updateMessage, async (message) => {
    const { account, from, body } = message
    const { roster } = body
    async function update(turn: Turn): Promise<void> {
      if (turn.chat.owner !== from) throw new VivimError('forbidden')
      // Filling a group takes a commit for each member, so those are free.
      if (!body.commit || body.at.era !== turn.session.group?.era || turn.chat.state === 'request') spend(turn, from)
      if (roster ? !(await takeRoster(turn, roster)) : !isLive(turn.chat)) return
      if (turn.chat.owner === from) await takeKeys(turn, body)
      await advance(turn)
    }
    const create = chatFor(message)
    await storeMembership(
      () => withChatLock(account, body.chat, update, create),
      async () => {
        if (roster && (await history.chat(account, body.chat))?.owner === from)
          await withChatLock(account, body.chat, (turn) => applyRemovals(turn, roster))
      },
    )
  })

  on(wire.joinMessage, (message) =>
    withChatLock(
      message.account,
      message.body.chat,
      async (turn) => {
        const { from, time, body } = message
        if (isHeld(deps, turn.account, turn.chat)) throw new Parked(turn.chat.id)
        requireMember(turn, from)
        if (turn.chat.owner !== turn.account) throw new VivimError('forbidden')
        // A mailbox can deliver a key package after the one that replaced it.
        if (time <= (turn.session.joined[from] ?? 0)) return
        spend(turn, from)
        turn.session.joined[from] = Math.min(time, clock.now())
        await keys.lead(turn, false, { who: from, keyPackage: body.keyPackage })
        await advance(turn)
      },
      directFor(message),
    ),
  )

  on(wire.leaveMessage, ({ account, from, body }) =>
    withChatLock(account, body.chat, async (turn) => {
      const { chat } = turn
      if (!isGroup(chat) || !isLive(chat) || chat.owner !== account || !memberOf(chat, from)) return
      const members = chat.members.filter(({ id }) => id !== from)
      await applyRoster(turn, { ...chat, members, revision: nextRevision(chat, clock.now()) })
      await advance(turn)
    }),
  )

  on(wire.resendMessage, (message) =>
    withChatLock(message.account, message.body.chat, async (turn) => {
      const { account, from, body } = message
      const { chat, session } = turn
      requireMember(turn, from)
      spend(turn, from)
      if (body.at.era === 0) return chat.owner === account && session.group ? keys.invite(turn, from) : undefined
      const after = Math.max(body.after, memberOf(chat, from)?.since ?? Infinity, clock.now() - RESEND_AGE_MS)
      for (const own of await history.since(account, chat, after, RESEND_SCAN))
        if (own.from === account && !own.event) defer(turn, own, from)
      session.waits[from] = body.at
      turn.changed = true
      turn.writes.push((batch) => batch.afterCommit(() => schedule(account, chat.id, 0)))
    }),
  )

  /** Plans to ask for a message again. The delay lets one request cover a whole backlog. */
  function miss(turn: Turn, from: Did, { at, time }: Header, overflow = false): void {
    const { missed } = turn.session
    const before = missed[from]
    if (!before && !memberOf(turn.chat, from) && Object.keys(missed).length >= chatLimits.members)
      throw new VivimError('not-a-member')
    missed[from] = {
      overflow,
      after: turn.created ? 0 : Math.min(before?.after ?? Infinity, Math.max(0, time - 1)),
      at: before && wire.compare(before.at, at) > 0 ? before.at : at,
      noticed: before && before.noticed > (turn.session.asked?.time ?? 0) ? before.noticed : clock.now(),
    }
    turn.changed = true
    if (!overflow) schedule(turn.account, turn.chat.id, 0)
  }

  async function takeData(turn: Turn, from: Did, data: wire.Data): Promise<void> {
    const { account, chat, session } = turn
    const { group } = session
    if (!isLive(chat)) throw new VivimError('not-a-member')
    const order = wire.compare(data.at, positionOf(turn))
    // The sender may be a new member whose addition is still on its way.
    if (order > 0 && (chat.owner !== account || memberOf(chat, from))) return miss(turn, from, data)
    requireMember(turn, from)
    const mls = await loadMls()
    const opened =
      group?.era === data.at.era &&
      (await mls.decrypt(turn.authority, group, from, data.mls).catch(ignoreErrors('message-invalid')))
    if (!group || !opened) {
      if (await history.message(account, chat, data.id)) throw new VivimError('envelope-replayed')
      if (order === 0) turn.refusal = new VivimError('message-invalid')
      return miss(turn, from, data)
    }
    // Even a duplicate uses up its key.
    session.group = { ...group, ...opened.group }
    turn.changed = true
    await takeContent(turn, from, data, opened.plain)
  }

  async function takeContent(turn: Turn, from: Did, data: Header, plain: Uint8Array): Promise<void> {
    const { account, chat } = turn
    const { shared, ...content } = fromContent(parseJson(wire.content, plain))
    const id = wire.messageId(chat.id, from, content.key)
    if (content.time <= chat.cleared || (await history.message(account, chat, id))) return
    const time = Math.min(content.time, clock.now() + FUTURE_MS)
    const message = { ...content, id, chat: chat.id, from, time, ...(shared && { shared: withoutFileUrls(shared) }) }
    const target = message.change?.kind === 'delete' && (await history.message(account, chat, message.change.target))
    if (target && applyChange(target, message) !== target) markProtective()
    if (chat.state === 'request' && !fitsRequest(await history.latest(account, chat, Infinity), message))
      miss(turn, from, data, true)
    else turn.messages.push(message)
  }

  on(wire.firstMessage, async (message) => {
    const { account, from, body } = message
    async function take(turn: Turn): Promise<void> {
      const { chat, created } = turn
      if (isGroup(chat) ? chat.owner !== from : body.roster) throw new VivimError('forbidden')
      if (created || (body.roster?.revision ?? 0) > chat.revision) {
        spend(turn, from)
        if (body.roster && !(await takeRoster(turn, body.roster))) return
      }
      requireMember(turn, from)
      const plain = await prekeys.open({ chat: body.chat, from, to: account }, body.sealed)
      if (plain) await takeContent(turn, from, body, plain)
      else miss(turn, from, body)
    }
    await withChatLock(account, body.chat, take, chatFor(message))
  })

  on(wire.dataMessage, async (message) => {
    const { account, from, body } = message
    try {
      await withChatLock(account, body.chat, (turn) => takeData(turn, from, body), directFor(message))
    } catch (error) {
      // The group is newer than the backup that this node was restored from. Its owner answers with an invitation.
      if (isVivimError(error, 'not-found') && (await people.isTrusted(account, from)) && mayControl(account, from)) {
        const lost = { chat: body.chat, after: 0, at: { era: 0, epoch: 0 } }
        await records(account).update((batch) => delivery.send(batch, account, wire.resendMessage, lost, [from]))
      }
      throw error
    }
  })
}
