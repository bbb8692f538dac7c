/** Opens the chat mail that the home node's current keys cannot, with this computer's former keys and the other computers' copies. */

import { withAllowance } from '../../base/allowance.ts'
import type { FeatureHooks } from '../../base/feature.ts'
import { DAY } from '../../contract/durations.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { allChats, isLive } from './collections.ts'
import type { MessagesDeps } from './deps.ts'
import { confirmWithFiles } from './files.ts'
import type { ContentReceiver } from './incoming-content.ts'
import type { KeyCopies } from './key-copies.ts'
import { groupName } from './keys.ts'
import { type Encrypted, isContent, keyOf, LIMITS, type Passed, type PassedMail } from './passed-mail.ts'
import type { Prekeys } from './prekeys.ts'
import type { FormerKeys } from './sessions.ts'
import { PREKEYS } from './sessions.ts'
import { loadMls, type Turn, type WithChatLock } from './turn.ts'
import { compare, type Update } from './wire.ts'

const BATCH_MS = 300

/** Brings former keys forward with a welcome or commit that was meant for them. False if it was not. */
async function advanceFormer(
  { authority, chat }: Turn,
  keys: readonly FormerKeys[],
  { from, body: { at, welcome, commit } }: Passed<Update>,
): Promise<boolean> {
  for (const former of keys) {
    const mls = await loadMls()
    for (const own of former.keyPackages) {
      const joined =
        welcome && (await mls.join(authority, groupName(chat.id, at.era), own, welcome).catch(ignoreErrors('message-invalid')))
      if (!joined) continue
      former.keyPackages = former.keyPackages.filter((other) => other !== own)
      former.group = { ...joined, era: at.era }
      return true
    }
    if (!commit || former.group?.era !== at.era || at.epoch !== former.group.epoch + 1) continue
    const next = await mls.apply(authority, former.group, from, commit).catch(ignoreErrors('message-invalid'))
    if (!next) continue
    former.group = { ...next, era: at.era }
    return true
  }
  return false
}

interface OpeningDeps {
  passed: PassedMail
  prekeys: Prekeys
  copies: KeyCopies
  content: Pick<ContentReceiver, 'isKnown' | 'takeContent'>
  withChatLock: WithChatLock
}

/** Runs on every computer of the account, because each may have had the keys. */
export function openPassedMail(
  deps: MessagesDeps,
  { passed: { cache }, prekeys, copies, content, withChatLock }: OpeningDeps,
): FeatureHooks & { wake(account: Did): void } {
  const { context, delivery, people } = deps
  const tasks = context.scheduler.scope('opening chat mail from your other computer')
  /** The accounts that have unconfirmed messages among the passed mail. */
  const waiting = new Set<Did>()
  let started = false

  /** Stores the keys with the turn if `use` has a result, because it has then changed one of them. */
  async function withKeys<T>(turn: Turn, use: (keys: FormerKeys[]) => Promise<T>): Promise<T> {
    const { account, chat, session } = turn
    const copied = await copies.get(account, chat.id)
    const result = await use([...(session.former ?? []), ...Object.values(copied)])
    turn.changed ||= !!result && !!session.former
    if (result && Object.keys(copied).length > 0)
      turn.writes.push((batch) => batch.execute(copies.query(account, chat.id, copied)))
    return result
  }

  async function decrypt(
    turn: Turn,
    keys: readonly FormerKeys[],
    { from, body }: Passed<Encrypted>,
  ): Promise<Uint8Array | undefined> {
    if ('sealed' in body) return await prekeys.open({ chat: body.chat, from, to: turn.account }, body.sealed)
    for (const former of keys) {
      const { group } = former
      if (group?.era !== body.at.era || body.at.epoch > group.epoch) continue
      const opened = await (await loadMls()).decrypt(turn.authority, group, from, body.mls).catch(ignoreErrors('message-invalid'))
      if (!opened) continue
      former.group = { ...group, ...opened.group }
      return opened.plain
    }
    return undefined
  }

  /** True if no computer needs the mail any more. */
  async function open(account: Did, passed: Passed): Promise<boolean> {
    const inChat = <T>(work: (turn: Turn) => Promise<T>): Promise<T> => withChatLock(account, passed.body.chat, work)
    if (!isContent(passed)) return await inChat((turn) => withKeys(turn, (keys) => advanceFormer(turn, keys, passed)))
    const received = { ...passed, account, wasParked: true }
    if (await people.isBlocked(account, passed.from)) return true
    const isStored = await inChat(async (turn) => {
      // Even a duplicate uses up its key.
      const plain = isLive(turn.chat) && (await withKeys(turn, (keys) => decrypt(turn, keys, passed)))
      if (plain) await content.takeContent(turn, received, plain)
      return turn.messages.length > 0 || (await content.isKnown(turn, passed.from, passed.body))
    })
    if (!isStored || !(await delivery.isHome(account))) return false
    await confirmWithFiles(deps, received).then(
      () => delivery.confirm(account, passed.from, { id: passed.id }),
      ignoreErrors('message-parked'),
    )
    return true
  }

  async function openAll(account: Did): Promise<void> {
    waiting.delete(account)
    if ((await delivery.otherComputers(account)).length === 0) return
    const { items } = await cache.list(account, { limit: LIMITS.items })
    // An epoch's keys come before its messages.
    items.sort((a, b) => compare(a.body.at, b.body.at) || Number(isContent(a)) - Number(isContent(b)) || a.time - b.time)
    for (const passed of items) {
      if (tasks.signal.aborted) return
      const isDone = await withAllowance('incoming', () => open(account, passed)).catch(ignoreErrors())
      if (isDone) await cache.delete(account, keyOf(passed))
      else if (isContent(passed)) waiting.add(account)
    }
  }
  function wake(account: Did | undefined): void {
    if (account && started) tasks.soon(account, BATCH_MS, () => openAll(account))
  }

  /** Loading a chat's session or the prekeys deletes those that have expired. */
  async function expire(): Promise<void> {
    for (const { did: account } of context.accounts()) {
      // The copies of a computer that was revoked expire too.
      const hasOthers = (await delivery.otherComputers(account)).length > 0
      if (!hasOthers && Object.keys(await copies.get(account, PREKEYS)).length === 0) continue
      await cache.trim(account)
      for (const { id } of await allChats(context.records(account)))
        await withChatLock(account, id, () => copies.get(account, id)).catch(ignoreErrors())
      await prekeys.expire(account)
    }
  }

  const accountAt = (id: number): Did | undefined => context.accounts().find((open) => open.id === id)?.did
  cache.onChange((id, _, value) => value && wake(accountAt(id)))
  context.onCommit((id, _, changed) => {
    const account = waiting.size > 0 ? accountAt(id) : undefined
    const isNews = changed?.some(({ collection }) => collection === 'delivery.home') ?? true
    if (account && isNews && waiting.has(account)) wake(account)
  })
  return {
    wake,
    start() {
      started = true
      for (const { did } of context.accounts()) tasks.run(did, () => openAll(did))
      tasks.repeat('expire', { everyMs: DAY, firstMs: 30_000 }, expire)
    },
    stop: tasks.stop,
  }
}
