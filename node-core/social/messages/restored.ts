/**
 * Rosters that are in doubt. A restored owner gets its own later ones back from a group's members before it starts a new era.
 * A member who was away learns of removals from the others before it writes to them.
 */

import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { Parked } from '../../network/delivery/index.ts'
import type { Group, Membership } from '../membership/index.ts'
import { allChats, chatRecords, isGroup, isLive, othersIn, type StoredChat } from './collections.ts'
import type { MessagesDeps } from './deps.ts'
import { applyRoster, nextRevision } from './roster.ts'
import type { Turn, WithChatLock } from './turn.ts'
import { groupId, resendMessage, rosterStatement } from './wire.ts'

export const holdOn = ({ membership }: MessagesDeps, account: Did, chat: StoredChat): ReturnType<Membership['holdOn']> =>
  isGroup(chat) ? membership.holdOn(account, chat.id, chat.owner) : undefined

/** Whether an own group's roster is held after a restore. It must then get no new keys, and may lack members. */
export const isFromBackup = (deps: MessagesDeps, account: Did, chat: StoredChat): boolean =>
  holdOn(deps, account, chat) === 'restored'

/** A restored owner may have added a sender after its backup, so what it would refuse is parked until its hold ends. */
export async function parkingWhileRestored(
  { context, membership }: MessagesDeps,
  account: Did,
  id: string,
  handle: () => Promise<void>,
): Promise<void> {
  const wasHeld = membership.holdOn(account, id) === 'restored'
  await handle().catch(async (error: unknown) => {
    const mayWait = wasHeld && isVivimError(error, 'not-a-member', 'members-awaited')
    const chat = mayWait && (await context.records(account).get(chatRecords, id))
    throw chat && isGroup(chat) && chat.owner === account ? new Parked(id) : error
  })
}

/** Takes a later roster of the group's owner, which a member has passed on. Error: `proof-invalid`. */
export async function adoptRoster(
  deps: MessagesDeps,
  withChatLock: WithChatLock,
  account: Did,
  id: string,
  signed: Uint8Array,
): Promise<void> {
  const { from, body: roster } = await deps.delivery.verify(account, rosterStatement, signed)
  if (from !== roster.owner || groupId(roster.key) !== id) throw new VivimError('proof-invalid')
  await withChatLock(account, id, async (turn) => {
    const { chat } = turn
    // Only the owner's own message hands the group over, or ends a membership.
    const isTaken = from === chat.owner && roster.members.some((member) => member.id === account)
    if (isTaken && isLive(chat) && roster.revision > chat.revision) await applyRoster(turn, { ...roster, signed })
  })
}

/** Ends a membership on the owner's word. A later roster may have added the account again, so the revision must match. */
export const takeRemoval = (withChatLock: WithChatLock, account: Did, id: string, from: Did, revision: number): Promise<void> =>
  withChatLock(account, id, async (turn) => {
    const { chat } = turn
    if (isGroup(chat) && isLive(chat) && chat.owner === from && chat.revision === revision)
      await applyRoster(turn, { ...chat, members: chat.members.filter((member) => member.id !== account) })
  })

/** Asks about a group that is newer than the backup. Only its owner answers. */
export async function askForInvitation({ context, delivery }: MessagesDeps, account: Did, chat: string, who: Did): Promise<void> {
  const body = { chat, after: 0, at: { era: 0, epoch: 0 } }
  await context.records(account).update((batch) => delivery.send(batch, account, resendMessage, body, [who]))
}

/** Takes back a roster that the account signed after its backup. Error: `proof-invalid`. */
export async function restoreRoster(
  deps: MessagesDeps,
  withChatLock: WithChatLock,
  account: Did,
  id: string,
  signed: Uint8Array,
): Promise<void> {
  const { from, body: roster } = await deps.delivery.verify(account, rosterStatement, signed)
  if (from !== account || groupId(roster.key) !== id) throw new VivimError('proof-invalid')
  const members = roster.members.map((member) => ({ ...member, since: 0 }))
  await withChatLock(
    account,
    id,
    async (turn) => {
      if (turn.created) await turn.note('created', account)
      else if (isFromBackup(deps, account, turn.chat) && isLive(turn.chat) && roster.revision > turn.chat.revision)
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
}

/** Once the hold has ended, gives a merge's removals a revision of their own, so that the members hear of them. */
export async function announceMergedRemovals(deps: MessagesDeps, turn: Turn): Promise<void> {
  const { account, chat } = turn
  const { removedByMerge } = chat
  if (!removedByMerge || isFromBackup(deps, account, chat)) return
  turn.chat = { ...chat, removedByMerge: undefined }
  if (chat.owner !== account || !isLive(chat)) return
  const members = chat.members.filter(({ id, added }) => !removedByMerge.some((one) => one.id === id && added <= one.added))
  await applyRoster(turn, { ...turn.chat, members, revision: nextRevision(chat, deps.context.clock.now()) })
}

export function holdGroups(deps: MessagesDeps, withChatLock: WithChatLock, advance: (turn: Turn) => Promise<void>): void {
  const { context, delivery, membership } = deps
  const groupOf = (account: Did, chat: StoredChat): Group => ({
    id: chat.id,
    kind: 'chat',
    name: chat.name,
    owner: chat.owner,
    others: othersIn(chat, account),
    removers: chat.owner === account ? [] : [chat.owner],
  })
  membership.addGroups({
    kind: 'chat',
    groups: async (account) =>
      (await allChats(context.records(account)))
        .filter((chat) => isGroup(chat) && isLive(chat))
        .map((chat) => groupOf(account, chat)),
    find: (account, id) =>
      context.records(account).cached([chatRecords], `readers ${id}`, async () => {
        const chat = await context.records(account).get(chatRecords, id)
        return (
          chat && {
            ...groupOf(account, chat),
            ...(!isGroup(chat) && { kind: 'direct' as const, removers: [] }),
            readers: new Set(othersIn(chat, account)),
          }
        )
      }),
    async resume(account, { id }) {
      await withChatLock(account, id, advance)
      delivery.unpark(account, id)
    },
  })
}
