/** A restored owner asks a group's members for its own later rosters before it starts a new era. */
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { allChats, chatRecords, isGroup, isLive, memberOf, othersIn, type StoredChat } from './collections.ts'
import type { MessagesDeps } from './deps.ts'
import { applyRoster } from './roster.ts'
import type { Turn, WithChatLock } from './turn.ts'
import { groupId, resendMessage, rosterRequest, rosterStatement } from './wire.ts'

/** Members need no hold: they get the roster with their new keys. */
export const isHeld = ({ reconcile }: MessagesDeps, account: Did, chat: StoredChat): boolean =>
  isGroup(chat) && chat.owner === account && reconcile.isHeld(account, chat.id)

/** Asks about a group that is newer than the backup. Only its owner answers. */
export async function askForInvitation({ context, delivery }: MessagesDeps, account: Did, chat: string, who: Did): Promise<void> {
  const body = { chat, after: 0, at: { era: 0, epoch: 0 } }
  await context.records(account).update((batch) => delivery.send(batch, account, resendMessage, body, [who]))
}

export function reconcileGroups(deps: MessagesDeps, withChatLock: WithChatLock, advance: (turn: Turn) => Promise<void>): void {
  const { records } = deps.context
  const { delivery, reconcile } = deps
  const groupsOf = async (account: Did): Promise<StoredChat[]> => (await allChats(records(account))).filter(isGroup)

  delivery.answer(rosterRequest, async ({ account, from, body }) => {
    const chat = await records(account).get(chatRecords, body.chat)
    if (chat?.owner !== from) throw new VivimError('not-a-member')
    return chat.signed ?? null
  })

  /** Returns false if the peer has a later roster but no proof of it. */
  async function restoreRoster(account: Did, peer: Did, id: string, signal: AbortSignal): Promise<boolean> {
    const signed = await delivery.request(account, peer, rosterRequest, { chat: id }, signal)
    if (!signed) return false
    const { from, body: roster } = await delivery.verify(account, rosterStatement, signed)
    if (from !== account || groupId(roster.key) !== id) throw new VivimError('proof-invalid')
    const members = roster.members.map((member) => ({ ...member, since: 0 }))
    await withChatLock(
      account,
      id,
      async (turn) => {
        if (turn.created) await turn.note('created', account)
        else if (isHeld(deps, account, turn.chat) && isLive(turn.chat) && roster.revision > turn.chat.revision)
          await applyRoster(turn, roster)
        // Members take only a later era and a later roster than the lost ones.
        if (turn.home)
          turn.holder = {
            device: deps.context.accountOf(account).device,
            members: [],
            revision: 0,
            ...turn.holder,
            era: turn.holder?.era || 1,
          }
      },
      async () => ({ ...roster, id, members, state: 'active', cleared: 0 }),
    )
    return true
  }

  reconcile.addTopic({
    name: 'chats',
    peers: async () => [],
    /** Between an owner and a member. A former member still tells the owner, for whom it may be the only witness. */
    summarize: async (account, peer) =>
      new Map(
        (await groupsOf(account))
          .filter((chat) => chat.owner === peer || (chat.owner === account && memberOf(chat, peer)))
          .map(({ id, revision }) => [id, String(revision)]),
      ),
    async update(account, peer, theirs, signal) {
      for (const [id, mark] of theirs) {
        const chat = await records(account).get(chatRecords, id)
        if (!reconcile.isHeld(account, id) || (chat && chat.owner !== account)) continue
        if (Number(mark) <= (chat?.revision ?? 0) || (await restoreRoster(account, peer, id, signal).catch(notOurs)))
          await reconcile.confirmMembers(account, id, peer)
      }
    },
  })

  reconcile.addGroups({
    groups: async (account) =>
      (await groupsOf(account))
        .filter((chat) => chat.owner === account && isLive(chat))
        .map((chat) => ({ id: chat.id, kind: 'chat', name: chat.name, owner: account, others: othersIn(chat, account) })),
    async resume(account, { id }) {
      await withChatLock(account, id, advance)
      delivery.unpark(account, id)
    },
  })
}

/** An unknown group may also be one that the peer owns. */
function notOurs(error: unknown): false {
  if (error instanceof VivimError && error.code === 'not-a-member') return false
  throw error
}
