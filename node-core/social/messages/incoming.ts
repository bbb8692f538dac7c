/** Handles other members' messages. A refused message changes no keys, so it cannot break the chat. */

import { storeMembership } from '../../base/allowance.ts'
import { ignoreErrors, isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { type Incoming, isDid, type MessageKind, Parked } from '../../network/delivery/index.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import { rememberNames } from '../people/index.ts'
import { chatRecords, isGroup, isLive, memberOf, type StoredChat } from './collections.ts'
import type { MessagesDeps } from './deps.ts'
import type { History } from './history.ts'
import { type ContentReceiver, createContentReceiver } from './incoming-content.ts'
import { groupName, type Keys, RETRY_MS } from './keys.ts'
import { miss, positionOf } from './missed.ts'
import type { Group, KeyPackageSecrets } from './mls.ts'
import type { Advance } from './outgoing.ts'
import type { PassedMail } from './passed-mail.ts'
import type { Prekeys } from './prekeys.ts'
import type { Repair, Schedule } from './repair.ts'
import { askForInvitation, isFromBackup, parkingWhileRestored } from './restored.ts'
import { announceLeaving, applyRemovals, applyRoster, directChat, MAX_ORDER, nextRevision, without } from './roster.ts'
import { emptySession } from './sessions.ts'
import { loadMls, type Turn, type WithChatLock } from './turn.ts'
import * as wire from './wire.ts'

/** Within `RETRY_MS`. A switch of computers can cause one or two. */
const MAX_STRAY_WELCOMES = 2

/** Limits the log events and key operations that one person can cause in one chat. */
const CONTROL_MESSAGES_PER_HOUR = 60
/** The same for all strangers together. */
const REQUEST_CONTROL_MESSAGES_PER_HOUR = 300

interface IncomingDeps {
  history: History
  keys: Keys
  prekeys: Prekeys
  passed: PassedMail
  withChatLock: WithChatLock
  advance: Advance
  repair: Repair
  schedule: Schedule
}
type FromDid<Body> = Incoming<Body> & { from: Did }

export function receiveMessages(
  deps: MessagesDeps,
  { history, keys, prekeys, passed, withChatLock, advance, repair, schedule }: IncomingDeps,
): ContentReceiver {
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
      await parkingWhileRestored(deps, account, body.chat, () => handler({ ...message, from }))
    })
  }
  function requireMember({ chat }: Turn, who: Did): void {
    if (!isLive(chat) || !memberOf(chat, who)) throw new VivimError('not-a-member')
  }

  /** A member's later roster waits, because it may have overtaken the one that makes them the owner. */
  function requireOwner({ chat }: Turn, who: Did, roster: wire.Roster | undefined): void {
    if (chat.owner === who) return
    const mayBeNext = chat.state === 'active' && memberOf(chat, who) && roster && roster.revision > chat.revision
    throw mayBeNext ? new Parked(chat.id) : new VivimError('forbidden')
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
    const time = Math.max(1, Math.min(own?.added ?? Infinity, clock.now()))
    if (turn.created) await turn.note('created', roster.owner, '', { time, order: Math.min(own?.after ?? time, 1.5 * MAX_ORDER) })
    else if (isLive(chat)) {
      if (roster.revision > chat.revision) await applyRoster(turn, roster)
      // A group that changes hands after a restore has a current roster.
      if (roster.owner === account) await deps.membership.markCurrent(account, chat.id)
    } else if (own && own.added > chat.revision) {
      turn.session = emptySession()
      turn.chat = { ...chat, state: 'active' }
      await applyRoster(turn, roster)
    } else if (own)
      // The owner has not heard that this account left, or was restored from before its removal.
      turn.chat = await announceLeaving(
        turn,
        history,
        { ...chat, ...(await invitedTo(account, roster)), cleared: chat.cleared },
        clock.now(),
      )
    return isLive(turn.chat)
  }

  /** Notes that a member has later keys, so that this node asks for them if they do not come. */
  async function noteAhead(turn: Turn, from: Did, at: wire.Position): Promise<void> {
    if (wire.compare(at, positionOf(turn)) <= 0) return
    if (turn.chat.owner !== turn.account) miss(turn, from, clock.now(), { at, ids: [] })
    else if (!isFromBackup(deps, turn.account, turn.chat)) await keys.overtake(turn, from, at.era)
  }

  async function takeWelcome(turn: Turn, { at, rejoined }: wire.Update, welcome: Uint8Array): Promise<void> {
    const { session, holder } = turn
    if (!session.asked) {
      // Two running copies of one data folder get each other's welcomes, and would replace each other's keys without a pause.
      const recent = (session.strayWelcomes ?? []).filter((time) => Math.abs(clock.now() - time) < RETRY_MS)
      if (recent.length >= MAX_STRAY_WELCOMES) return await noteAhead(turn, turn.chat.owner, at)
      session.strayWelcomes = [...recent, clock.now()]
      return await keys.ask(turn, at.era)
    }
    const mls = await loadMls()
    const join = (own: KeyPackageSecrets): Promise<Group | undefined> =>
      mls.join(turn.authority, groupName(turn.chat.id, at.era), own, welcome).catch(ignoreErrors('message-invalid'))
    const latest = await join(session.asked)
    // The welcome may answer an earlier key package. The answer to the latest one is then still to come.
    const newer: KeyPackageSecrets[] = []
    let group = latest
    for (const own of at.era >= session.asked.era ? (session.asked.earlier ?? []) : []) {
      group ??= await join(own)
      if (!group) newer.push(own)
    }
    if (!group) return
    const lost = session.group ? session.group.era !== at.era : rejoined || !!holder?.era || keys.mayHaveLost(turn)
    session.group = { ...group, era: at.era, keyed: clock.now() }
    delete session.isSwitching
    const askedAt = session.asked.time
    // The key package's private keys would open the captured welcome, and with it the whole epoch.
    if (latest) delete session.asked
    else session.asked.earlier = newer
    turn.changed = true
    // The answer has the epoch of the time of asking or a later one, whatever a sender had claimed by then.
    for (const missed of Object.values(session.missed)) if (latest && missed.noticed <= askedAt) missed.at = positionOf(turn)
    if (holder && holder.era !== at.era) turn.holder = { ...holder, era: at.era }
    if (lost) await keys.catchUp(turn)
  }

  async function takeKeys(turn: Turn, update: wire.Update): Promise<void> {
    const { at, commit, welcome } = update
    const { group, asked } = turn.session
    const order = wire.compare(at, positionOf(turn))
    if (order <= 0) {
      if (commit || welcome) turn.refusal = new VivimError('commit-replayed')
      // The request tells a restored owner which era is in use: see `Keys.overtake`.
      else if (at.era > 0 && at.era < positionOf(turn).era) miss(turn, turn.chat.owner, clock.now(), {})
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
      if (update.switched) turn.session.isSwitching = true
      if (commit && group) turn.refusal = new VivimError('commit-out-of-order')
      if (!asked || asked.era < at.era || !commit) await keys.ask(turn, at.era)
      else await noteAhead(turn, turn.chat.owner, at)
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
      requireOwner(turn, from, roster)
      // Filling a group takes a commit for each member, so those are free.
      if (!body.commit || body.at.era !== turn.session.group?.era || turn.chat.state === 'request') spend(turn, from)
      if (roster ? !(await takeRoster(turn, roster)) : !isLive(turn.chat)) return
      await rememberNames(people, account, body.names?.filter(({ id }) => memberOf(turn.chat, id)) ?? [])
      if (turn.chat.owner === from) await takeKeys(turn, body)
      if ((body.welcome || body.commit) && wire.compare(body.at, positionOf(turn)) > 0) await passed.pass(turn, message)
      // More commits may follow in the same mail. A member who rejoins with one of them cannot read what is encrypted before it.
      if (body.commit) schedule(account, turn.chat.id, 0)
      else await advance(turn)
    }
    const create = chatFor(message)
    // An owner's handover may have overtaken their invitation.
    const isHandover = !create && roster?.members.some(({ id }) => id === account)
    if (isHandover && !(await history.chat(account, body.chat)) && (await people.isTrusted(account, from)))
      throw new Parked(body.chat)
    await storeMembership(
      () => withChatLock(account, body.chat, update, create),
      async () => {
        if (roster && (await history.chat(account, body.chat))?.owner === from)
          await withChatLock(account, body.chat, (turn) => applyRemovals(turn, roster))
      },
    )
    // A restored owner answers no question about the roster, but sends it as soon as its own hold ends.
    if (roster?.owner === from) await deps.membership.confirm(account, body.chat, from, { time: message.time })
  })

  on(wire.joinMessage, (message) =>
    withChatLock(
      message.account,
      message.body.chat,
      async (turn) => {
        const { from, time, body } = message
        if (isFromBackup(deps, turn.account, turn.chat)) throw new VivimError('members-awaited')
        requireMember(turn, from)
        if (turn.chat.owner !== turn.account) throw new VivimError('forbidden')
        spend(turn, from)
        // A mailbox can deliver a key package after the one that replaced it. If it was a slow clock, the member asks again.
        if (time <= (turn.session.joined[from] ?? 0)) {
          delete turn.session.joined[from]
          return keys.invite(turn, from)
        }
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
      await applyRoster(turn, {
        ...chat,
        ...(await without(turn, history, from, body.last)),
        revision: nextRevision(chat, clock.now()),
      })
      await advance(turn)
    }),
  )

  on(wire.resendMessage, (message) =>
    withChatLock(message.account, message.body.chat, async (turn) => {
      const { account, from, body } = message
      const { chat, session } = turn
      // A former member still answers for what it wrote before.
      if (!memberOf(chat, from)) throw new VivimError('not-a-member')
      spend(turn, from)
      if (body.at.era === 0 && !body.have)
        return isLive(chat) && chat.owner === account && session.group ? keys.invite(turn, from) : undefined
      if (isLive(chat)) await noteAhead(turn, from, body.at)
      await repair.resend(turn, from, body)
    }),
  )

  const content = createContentReceiver(deps, { history, prekeys, passed, schedule, noteAhead })

  on(wire.firstMessage, async (message) => {
    const { account, from, body } = message
    async function take(turn: Turn): Promise<void> {
      const { chat, created } = turn
      const isOwnGroup = isGroup(chat) && chat.owner === account
      // The sender's addition may come with the keys that this node lacks.
      const isBehind = !isOwnGroup && isLive(chat) && wire.compare(body.at, positionOf(turn)) > 0
      if (isBehind && isGroup(chat) && !memberOf(chat, from)) throw new Parked(chat.id, false)
      // Only the owner's roster counts, and a former owner's message still carries theirs.
      if (isOwnGroup || !memberOf(chat, from) || (isGroup(chat) && !body.roster)) return await content.takeFirst(turn, message)
      if (isGroup(chat)) requireOwner(turn, from, body.roster)
      else if (body.roster) throw new VivimError('forbidden')
      if (created || (body.roster?.revision ?? 0) > chat.revision) {
        spend(turn, from)
        if (body.roster) await takeRoster(turn, body.roster)
      }
      await content.takeFirst(turn, message)
    }
    const create = chatFor(message)
    // The owner's invitation may still be on its way, or the group is newer than the backup that this node was restored from.
    if (!create && !(await history.chat(account, body.chat))) throw new Parked(body.chat, false)
    await withChatLock(account, body.chat, take, create)
  })

  on(wire.dataMessage, async (message) => {
    const { account, from, body } = message
    if (directFor(message) || (await history.chat(account, body.chat)))
      return await withChatLock(account, body.chat, (turn) => content.takeData(turn, message), directFor(message))
    // The group is newer than the backup that this node was restored from. Its owner answers with an invitation.
    if ((await people.isTrusted(account, from)) && mayControl(account, from))
      await askForInvitation(deps, account, body.chat, from)
    throw new Parked(body.chat, false)
  })
  return content
}
