/** What chats hold and supply when contacts catch up: messages by their numbers, lost chats, and rosters. */

import { z } from 'zod'
import { time } from '../../contract/api/fields.ts'
import { chatId } from '../../contract/api/social/chats.ts'
import { MINUTE } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { type Asked, MAX_SUBJECTS } from '../reconcile/index.ts'
import { allChats, chatRecords, isGroup, isLive, memberOf, othersIn, type StoredChat } from './collections.ts'
import type { MessagesDeps } from './deps.ts'
import type { History } from './history.ts'
import type { Keys } from './keys.ts'
import { miss, NO_TIME, positionOf } from './missed.ts'
import { highestIn, lacking, numbers } from './numbers.ts'
import type { Advance } from './outgoing.ts'
import type { Repair } from './repair.ts'
import { adoptRoster, holdOn, isFromBackup, restoreRoster, takeRemoval } from './restored.ts'
import type { Turn, WithChatLock } from './turn.ts'
import { compare, position, roster } from './wire.ts'

/** A restored node sends its key package and its summary at the same start. */
const SAME_START_MS = 10 * MINUTE

/** `have` is the numbers of the recipient's messages, and `at` the sender's keys. Both are absent unless the chat is active. */
const heldChat = z.object({ id: chatId, at: position.optional(), have: numbers.optional() })
/** With `wantsLost`, the recipient invites the sender to the chats that are not listed. */
const heldChats = z.object({ chats: z.array(heldChat).max(MAX_SUBJECTS), wantsLost: z.boolean() })
/** Which roster a node has, or 0 if none names the asker. The owner's signature comes with a revision that the asker lacks. */
const returnedRoster = z.object({
  id: chatId,
  revision: time,
  signed: roster.shape.signed,
  isSure: z.boolean().optional(),
  /** From the owner: the asker's membership ended after this revision, which is the one that they named. */
  removedAfter: time.optional(),
})

interface CatchUpDeps {
  history: History
  keys: Keys
  repair: Repair
  withChatLock: WithChatLock
  advance: Advance
}

export function catchUpChats(deps: MessagesDeps, { history, keys, repair, withChatLock, advance }: CatchUpDeps): void {
  const { records, clock } = deps.context
  const { membership, reconcile, people } = deps
  const chatsByPeer = (account: Did) =>
    records(account).cached([chatRecords], 'by peer', async () => {
      const pairs = (await allChats(records(account))).flatMap((chat) => othersIn(chat, account).map((peer) => ({ peer, chat })))
      return Map.groupBy(pairs, ({ peer }) => peer)
    })
  const chatsWith = async (account: Did, peer: Did): Promise<StoredChat[]> =>
    ((await chatsByPeer(account)).get(peer) ?? []).slice(0, MAX_SUBJECTS).map(({ chat }) => chat)
  const partners = async (account: Did): Promise<Did[]> =>
    [...(await chatsByPeer(account))].flatMap(([peer, all]) => (all.some(({ chat }) => chat.state === 'active') ? peer : []))
  const groupsOwnedBy = async (account: Did, peer: Did, ...owners: Did[]): Promise<StoredChat[]> =>
    (await chatsWith(account, peer)).filter((chat) => isGroup(chat) && owners.includes(chat.owner))
  const wantsLost = async (account: Did, peer: Did): Promise<boolean> =>
    reconcile.restoredFrom(account) !== undefined && (await people.isTrusted(account, peer))

  const doubtsRoster = (account: Did, peer: Did, chat: StoredChat): boolean =>
    holdOn(deps, account, chat) === 'away' ||
    (chat.owner === peer && isLive(chat) && reconcile.restoredFrom(account) !== undefined)

  async function totalFrom(account: Did, chat: string, sender: Did): Promise<number> {
    const seen = await history.numbersFrom(account, chat, sender)
    return seen.reduce((sum, [series]) => sum + highestIn(seen, series), 0)
  }

  async function inviteToOthers(account: Did, peer: Did, known: readonly string[]): Promise<void> {
    if (await people.isBlocked(account, peer)) throw new VivimError('forbidden')
    for (const { id } of await chatsWith(account, peer)) {
      if (known.includes(id)) continue
      await withChatLock(account, id, async (turn) => {
        const { chat, session } = turn
        if (!isLive(chat) || !memberOf(chat, peer) || !session.group) return
        if (chat.owner === account) keys.invite(turn, peer)
        else if (!isGroup(chat)) await keys.ask(turn)
      })
    }
  }

  async function resendMissing(asked: Asked, { id, at, have }: z.output<typeof heldChat>): Promise<void> {
    const { account, peer, time } = asked
    const own = await history.numbersFrom(account, id, account)
    if (!at || !have || own.every(([series]) => lacking(have, series, highestIn(own, series)).next().done)) return
    await withChatLock(account, id, async (turn) => {
      const { chat, session } = turn
      const here = positionOf(turn)
      // Someone who is online rejoins at once and then asks, which keeps the copies within MLS.
      const isWelcomed = (session.joined[peer] ?? 0) > time - SAME_START_MS
      if (asked.isLive && isLive(chat) && at.era < Math.max(1, here.era) && !isWelcomed) return
      if (!asked.isLive && compare(at, here) !== 0) session.withOtherKeys = [...new Set(session.withOtherKeys).add(peer)]
      if (compare(at, here) > 0 && chat.owner !== account) miss(turn, peer, clock.now(), { at, ids: [] })
      // A restored member has lost the chat keys, so messages written after their summary need new copies too.
      const before = asked.isRestored && at.era !== here.era ? Infinity : time
      await repair.resend(turn, peer, { chat: id, after: NO_TIME, at, have }, before)
    })
    // The new copies must replace the old ones before the outbox mails those again.
    await withChatLock(account, id, advance)
  }

  async function takeRoster(account: Did, peer: Did, given: z.output<typeof returnedRoster>, time: number): Promise<void> {
    const { id, revision, signed, isSure } = given
    const find = () => records(account).get(chatRecords, id)
    const chat = await find()
    const isMember = chat && chat.owner !== account
    if (isMember && given.removedAfter !== undefined)
      return await takeRemoval(withChatLock, account, id, peer, given.removedAfter)
    if (isMember && revision === 0) return
    if (isMember ? !holdOn(deps, account, chat) : membership.holdOn(account, id) !== 'restored') return
    if (signed && revision > (chat?.revision ?? 0))
      await (isMember ? adoptRoster : restoreRoster)(deps, withChatLock, account, id, signed)
    const latest = await find()
    // A restored owner's earlier summaries did not ask the members whom the returned roster adds.
    for (const who of latest && !isMember ? othersIn(latest, account) : [])
      if (who !== peer && !(chat && memberOf(chat, who))) reconcile.request(account, who)
    const own = latest?.revision ?? 0
    const answer = revision > own ? 'newer' : isSure && revision === own ? 'sure' : undefined
    await membership.confirm(account, id, peer, { time, answer })
  }

  reconcile.addTopic({
    name: 'chats',
    passesBlock: true,
    /** The revisions of the sender's own groups, and of those whose roster it doubts. */
    holdings: z.array(z.tuple([chatId, time])).max(MAX_SUBJECTS),
    part: returnedRoster,
    nothing: [],
    marks: async (account, peer) =>
      new Map((await groupsOwnedBy(account, peer, account, peer)).map(({ id, revision }) => [id, String(revision)])),
    holds: async ({ account, peer }) =>
      (await chatsWith(account, peer))
        .filter((chat) => isGroup(chat) && (chat.owner === account || doubtsRoster(account, peer, chat)))
        .map(({ id, revision }): [string, number] => [id, revision]),
    /** A former member still tells the owner, for whom it may be the only witness. */
    async *supply({ account, peer, isRestored, isRenewed }, theirs) {
      const known = new Map(theirs)
      for (const chat of (await chatsWith(account, peer)).filter(isGroup)) {
        const { id, owner, revision, signed } = chat
        // Someone who stays away will need the roster to end a hold.
        const isWanted = known.has(id) || isRenewed
        if (owner === peer ? !isRestored : !isWanted || !isLive(chat) || isFromBackup(deps, account, chat)) continue
        const isSure = isLive(chat) && !membership.doubtOn(account, id)
        yield { id, revision, isSure, signed: revision > (known.get(id) ?? 0) ? signed : undefined }
      }
      for (const [id, revision] of known) {
        const chat = await records(account).get(chatRecords, id)
        if (chat && memberOf(chat, peer)) continue
        const isOwnGroup = chat?.owner === account && isGroup(chat) && !isFromBackup(deps, account, chat)
        if (isOwnGroup && chat.revision > revision) yield { id, revision: 0, removedAfter: revision }
        // A restored owner must not wait for a member whose invitation never arrived.
        else if (isRestored) yield { id, revision: 0 }
      }
    },
    take: ({ account, peer, time }, given) => takeRoster(account, peer, given, time),
  })

  reconcile.addTopic({
    name: 'chat-numbers',
    holdings: heldChats,
    part: z.never(),
    nothing: { chats: [], wantsLost: false },
    peers: partners,
    authors: partners,
    async marks(account, peer) {
      const marks = new Map<string, string>()
      for (const chat of await chatsWith(account, peer))
        for (const sender of chat.state === 'active' ? [account, peer] : []) {
          const total = await totalFrom(account, chat.id, sender)
          // A restored member can be invited again only by the owner, who may never have written.
          if (total > 0 || (isGroup(chat) && chat.owner === sender)) marks.set(`${chat.id} ${sender}`, String(total))
        }
      return marks
    },
    async holds({ account, peer }) {
      const chats: z.output<typeof heldChat>[] = []
      const describe = async (turn: Turn) => ({
        at: positionOf(turn),
        have: await history.numbersFrom(account, turn.chat.id, peer),
      })
      for (const { id, state } of await chatsWith(account, peer))
        chats.push({ id, ...(state === 'active' && (await withChatLock(account, id, describe))) })
      return { chats, wantsLost: await wantsLost(account, peer) }
    },
    /** Messages and invitations are queued, because they must stay in order with their chat's key changes. */
    async *supply(asked, theirs) {
      const { account, peer } = asked
      const byId = new Map(theirs.chats.map((chat) => [chat.id, chat]))
      if (theirs.wantsLost) await inviteToOthers(account, peer, [...byId.keys()])
      for (const { id } of await chatsWith(account, peer)) await resendMissing(asked, byId.get(id) ?? { id })
      yield* []
    },
    async take() {},
    /** Their card can be read even if their mail cannot, so the new copies go to their current prekey. */
    async supplyUnasked(account, peer) {
      for (const { id } of await chatsWith(account, peer)) {
        await withChatLock(account, id, (turn) => repair.resendUnconfirmed(turn, peer))
        await withChatLock(account, id, advance)
      }
    },
  })
}
