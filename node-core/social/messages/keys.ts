/**
 * Keeps a chat's MLS group in line with its roster. Only the owner's home node commits, so commits have one order without
 * a server. Members join, rejoin and refresh their keys the same way: they send the owner a new key package.
 */
import { DAY, MINUTE } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import { givenNames } from '../people/index.ts'
import { isGroup, memberOf, othersIn, rosterOf } from './collections.ts'
import type { MessagesDeps } from './deps.ts'
import type { History } from './history.ts'
import { hasOtherKeys, miss, positionOf } from './missed.ts'
import { MAX_ORDER } from './roster.ts'
import { loadMls, type Turn } from './turn.ts'
import { compare, joinMessage, rosterStatement, type Update, updateMessage } from './wire.ts'

/** An unanswered invitation or key package is replaced after this time, if there is a reason to. */
export const RETRY_MS = 10 * MINUTE
const KEY_AGE_MS = 7 * DAY
/** How many replaced key packages are kept. */
const MAX_EARLIER = 4

export const groupName = (chat: string, era: number): string => `${chat}/${era}`

export type Keys = ReturnType<typeof createKeys>

export function createKeys({ context: { clock, accountOf }, delivery, people, reconcile }: MessagesDeps, history: History) {
  const update = (turn: Turn, extra?: Partial<Update>): Update => ({
    chat: turn.chat.id,
    at: positionOf(turn),
    roster: rosterOf(turn.chat),
    ...extra,
  })
  /** Sends an update to people who may not know everyone on its roster. */
  function sendWithNames({ account, writes }: Turn, body: Update, to: readonly Did[], queued?: (id: string) => void): void {
    if (to.length === 0) return
    writes.push(async (batch) => {
      const ids = body.roster?.members.map(({ id }) => id)
      const id = delivery.send(
        batch,
        account,
        updateMessage,
        { ...body, names: ids && (await givenNames(people, account, ids)) },
        to,
      )
      queued?.(id)
    })
  }
  function cancel(turn: Turn, message: string | undefined): void {
    if (message) turn.writes.push((batch) => delivery.cancel(batch, message))
  }

  /** After a loss of state: plans to ask every member for the messages that are not stored here. */
  async function catchUp(turn: Turn): Promise<void> {
    for (const [who, after] of Object.entries(await history.lastTimes(turn.account, turn.chat)))
      miss(turn, who as Did, clock.now(), { after })
  }
  /** A restored node may have had messages of a chat that looks new to it. */
  const mayHaveLost = ({ account }: Turn): boolean => reconcile.restoredFrom(account) !== undefined
  /** A time in the future came from a wrong clock, and must not delay a retry. */
  const isOld = (time: number): boolean => Math.abs(clock.now() - time) > RETRY_MS

  /** Sends the owner a key package. Existing keys stay in use until the welcome arrives. */
  async function ask(turn: Turn, era = Math.max(positionOf(turn).era, turn.session.asked?.era ?? 0)): Promise<void> {
    const { session, chat } = turn
    cancel(turn, session.asked?.message)
    const asked: NonNullable<typeof session.asked> = {
      ...(await (await loadMls()).newKeyPackage(turn.authority)),
      era,
      time: clock.now(),
    }
    if (session.asked) {
      // The welcome for a replaced key package may be in the mail already. The oldest stays, as the likeliest to be answered.
      const { keyPackage, secrets, earlier = [] } = session.asked
      asked.earlier = [{ keyPackage, secrets }, ...earlier]
      if (asked.earlier.length > MAX_EARLIER) asked.earlier.splice(-2, 1)
    }
    session.asked = asked
    turn.changed = true
    turn.send(joinMessage, { chat: chat.id, keyPackage: asked.keyPackage }, [chat.owner], (id) => {
      asked.message = id
    })
  }

  function invite(turn: Turn, who: Did): void {
    cancel(turn, turn.session.invited[who]?.message)
    const invited: (typeof turn.session.invited)[Did] = { time: clock.now() }
    turn.session.invited[who] = invited
    turn.changed = true
    sendWithNames(turn, update(turn, { switched: turn.session.isSwitching }), [who], (id) => {
      invited.message = id
    })
  }

  async function startEra(turn: Turn) {
    const { account, chat, holder, session } = turn
    const era = Math.max(clock.now(), (holder?.era ?? 0) + 1)
    const group = { ...(await (await loadMls()).create(turn.authority, groupName(chat.id, era))), era, keyed: clock.now() }
    session.group = group
    turn.changed = true
    turn.holder = { revision: 0, members: [], ...holder, device: accountOf(account).device, era }
    if (!holder?.era) {
      if (!isGroup(chat) && mayHaveLost(turn)) await catchUp(turn)
      return group
    }
    // A restored roster may be older than the members'. They take it only with a higher revision.
    turn.chat = { ...chat, revision: Math.max(era, chat.revision + 1) }
    await catchUp(turn)
    return group
  }

  /** The owner's part. `joining` is a member's key package. Error: `message-invalid`. */
  async function lead(turn: Turn, sending: boolean, joining?: { who: Did; keyPackage: Uint8Array }): Promise<void> {
    const { account, session } = turn
    const before = session.group ?? (await startEra(turn))
    if (isGroup(turn.chat) && turn.holder?.revision !== turn.chat.revision)
      turn.chat = { ...turn.chat, signed: await delivery.sign(account, rosterStatement, turn.chat) }
    const { chat, holder } = turn
    const others = othersIn(chat, account)
    // A member who was removed and added again since the last announcement has discarded their keys.
    const remove = before.members.filter(
      (who) => who !== account && (memberOf(chat, who)?.added ?? Infinity) > (holder?.revision ?? 0),
    )
    const staying = others.filter((who) => before.members.includes(who) && !remove.includes(who) && who !== joining?.who)
    const announce = holder?.revision !== chat.revision
    // A member with other keys cannot apply the commit, and asks for new ones.
    const refresh = (sending && before.keyed < clock.now() - KEY_AGE_MS) || (hasOtherKeys(turn) && isOld(before.keyed))
    if (joining || remove.length > 0 || refresh) {
      const { group, commit, welcome } = await (await loadMls()).commit(turn.authority, before, {
        remove,
        ...(joining && { add: joining }),
      })
      const rejoined = !!joining && before.members.includes(joining.who) && !remove.includes(joining.who)
      // A commit that only adds has no update path, so the owner's keys stay.
      session.group = {
        ...group,
        era: before.era,
        keyed: joining && !rejoined && remove.length === 0 ? before.keyed : clock.now(),
      }
      turn.changed = true
      sendWithNames(turn, update(turn, { commit }), staying)
      if (joining) turn.send(updateMessage, update(turn, { welcome, rejoined }), [joining.who], null)
    } else if (announce) sendWithNames(turn, update(turn), staying)
    for (const who of others) {
      const invited = session.invited[who]
      if (staying.includes(who) || who === joining?.who) delete session.invited[who]
      else if (announce || !invited || (sending && isOld(invited.time))) invite(turn, who)
    }
    if (!announce || !holder) return
    // Removed members learn of it without the commit.
    const gone = holder.members.filter((who) => !others.includes(who))
    turn.send(updateMessage, update(turn), gone, null)
    turn.holder = { ...holder, revision: chat.revision, members: others }
  }

  /**
   * An era is named by the owner's clock, so after a restore with a wrong clock it can be lower than the one that members
   * still use. They would ignore it. Each member can report this once, so that a false report costs one rejoin.
   */
  async function overtake(turn: Turn, who: Did, era: number): Promise<void> {
    const { account, chat, holder, session } = turn
    const { group, overtaken = [] } = session
    if (chat.owner !== account || !holder || !group || era <= group.era || era > MAX_ORDER) return
    if (group.members.includes(who) || overtaken.includes(who)) return
    session.overtaken = [...overtaken, who]
    session.invited = {}
    delete session.group
    turn.holder = { ...holder, era }
    await lead(turn, false)
  }

  /** A member's part. */
  async function follow(turn: Turn, sending: boolean): Promise<void> {
    const { group, asked, missed } = turn.session
    const now = clock.now()
    const ahead = turn.chat.members.flatMap(({ id }) => missed[id] ?? []).filter(({ at }) => compare(at, positionOf(turn)) > 0)
    // A commit or welcome that never came shows as messages from a later epoch.
    const stuck = ahead.some(({ noticed }) => isOld(noticed) && (noticed > (asked?.time ?? 0) || (asked?.time ?? 0) > now))
    const needed = !group || (sending && group.keyed < now - KEY_AGE_MS)
    const differs = hasOtherKeys(turn) && isOld(asked?.time ?? group?.keyed ?? 0)
    if (stuck || differs || (needed && (!asked || (sending && isOld(asked.time))))) await ask(turn)
  }

  return { ask, invite, lead, follow, catchUp, mayHaveLost, overtake }
}
