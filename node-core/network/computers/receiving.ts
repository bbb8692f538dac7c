/** Checks and applies another computer's updates. Applying one twice changes nothing. */

import { createCache } from '../../base/cache/index.ts'
import { DAY, HOUR } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { OwnNode } from '../delivery/index.ts'
import type { ComputersContext, ExchangeDeps } from './deps.ts'
import type { Pair } from './pairs.ts'
import { protectionOf } from './protection.ts'
import { FRESH_MS, IN_TRANSIT_MS } from './timing.ts'
import { covers, type Fragment, furthest, type Summary, type Update, unpackUpdate, verifyFragment } from './update.ts'

/** A confirmation waits this long for other news, or until the node stops. */
const CONFIRM_MS = HOUR

export function createReceiving(
  context: ComputersContext,
  { delivery, log, journal, content, pairs, revokedMail }: ExchangeDeps,
  /** `update` is undefined if it could not be read. */
  onUpdate: (pair: Pair, update: Update | undefined) => void,
  replyToUnknown: (fragment: Fragment, update: Update) => void,
): (account: Did, signed: Uint8Array) => Promise<void> {
  const { clock } = context
  const startedAt = clock.now()
  const fragments = createCache<{ update: string; bytes: Uint8Array }>(context, {
    name: 'computers.fragment',
    source: 'in transit',
    subject: 'none',
    time: () => clock.now(),
    groups: ({ update }) => [update],
    limits: () => ({ items: 64, bytes: Infinity, age: 7 * DAY }),
  })
  const nameOf = ({ from, number }: Fragment): string => `${from} ${number}`
  const isFresh = ({ time }: Update): boolean => Math.abs(clock.now() - time) < FRESH_MS

  const unpack = async (fragment: Fragment, slices: readonly Uint8Array[]): Promise<Update | undefined> =>
    await unpackUpdate(fragment, slices, await delivery.periodKeys.held(fragment.account))

  /** Undefined until all fragments have arrived. */
  async function assemble(fragment: Fragment): Promise<Uint8Array[] | undefined> {
    const { account, index, count, bytes } = fragment
    if (count === 1) return [bytes]
    const update = nameOf(fragment)
    await fragments.put(account, `${update} ${index}`, { update, bytes: new Uint8Array(bytes) })
    if ((await fragments.count(account, { group: update })) < count) return undefined
    const keys = Array.from({ length: count }, (_, at) => `${update} ${at}`)
    return (await fragments.getMany(account, keys)).flatMap((one) => one?.bytes ?? [])
  }
  async function discard(fragment: Fragment): Promise<void> {
    if (fragment.count > 1) await fragments.deleteGroup(fragment.account, nameOf(fragment))
  }

  /** Error: `forbidden`. */
  async function senderOf(fragment: Fragment): Promise<OwnNode> {
    const { account, from, count, bytes } = fragment
    const find = async () => (await delivery.otherNodes(account)).find(({ device }) => device === from)
    const update = count === 1 && !(await find()) ? await unpack(fragment, [bytes]) : undefined
    // A new or restored computer's grant may be among its events. With this origin, those of revoked devices are refused.
    if (update) await log.accept(account, update.events, 'any')
    const sender = await find()
    if (sender) return sender
    if (update) replyToUnknown(fragment, update)
    throw new VivimError('forbidden')
  }

  /**
   * Stores the sender's public period keys. If its key for today is new, the unconfirmed changes are sent again: the sender could
   * not decrypt them, or got only a summary.
   */
  async function takePeriods(pair: Pair, { number, periods }: Fragment): Promise<void> {
    const { state } = pair
    if (!periods || number <= (state.periods?.number ?? 0)) return
    const now = clock.now()
    const before = await protectionOf(delivery, pair, now)
    state.periods = { number, keys: { first: periods.first, keys: new Uint8Array(periods.keys) } }
    const after = await protectionOf(delivery, pair, now)
    if (before === 'lasting' || typeof after === 'string') return
    if (before === 'none' || Buffer.compare(before.key, after.key) !== 0) state.sent = state.confirmed
  }

  async function takeSummary(pair: Pair, number: number, update: Update, summary: Summary): Promise<void> {
    const { account, computer, state, run } = pair
    const { has, lacks, seen, newest, addresses, isStopping, version } = summary
    const { time } = update
    const wasRedated = await log.compareClocks(account, { now: time, newest }, seen)
    // If a repetition has not helped, the events are refused, for example for their date. More mail would not change that.
    const held = JSON.stringify({ ...has.events, [computer.device]: 0 })
    const wasPartlyLost = summary.isBehind && seen >= state.repeated && held !== state.stuckAt
    if (wasPartlyLost) state.stuckAt = held
    const wasLost = time > state.sentAt + IN_TRANSIT_MS
    state.heard = {
      number,
      time: Math.min(time, clock.now()),
      addresses,
      isStopping,
      version,
      ...(lacks !== undefined && { count: { clock: has.events, lacks } }),
    }
    state.confirmed = has
    state.sent = wasPartlyLost || wasLost || wasRedated ? has : furthest(state.sent, has)
    state.waiting = covers(has, state.sent) ? undefined : { since: clock.now(), time: state.sentAt, attempts: 1 }
    if (summary.wantsReply && !isStopping) state.replyAt = 0
    const isAnswer = typeof run.question === 'object' && seen >= run.question.number
    if (isStopping) run.onlineAt = undefined
    else if (isAnswer || (isFresh(update) && time > startedAt)) Object.assign(run, { onlineAt: clock.now(), question: undefined })
    run.isListening = !isStopping && (summary.wantsReply || run.onlineAt !== undefined)
    await content.oweAsked(pair, summary.wanted, time)
  }

  /** False if the update needs an earlier one. */
  async function apply(pair: Pair, number: number, update: Update): Promise<boolean> {
    const { account, computer, state } = pair
    const { base, end, events, rows, summary } = update
    await delivery.periodKeys.keep(account, update.secrets)
    state.announced = furthest(state.announced, furthest(base, end))
    if (summary && number > (state.heard?.number ?? 0)) await takeSummary(pair, number, update, summary)
    if (events.length > 0) await log.accept(account, events, computer.device)
    if (base.rows <= state.rows)
      for (const row of rows.filter(({ time }) => time > state.rows)) {
        await journal.apply(account, row, summary?.has.rows ?? 0)
        state.rows = row.time
      }
    const isInOrder = await content.take(pair, update)
    const has = { events: await log.clock(account), rows: state.rows }
    if (events.length + rows.length > 0 && covers(has, end)) state.replyAt ??= clock.now() + CONFIRM_MS
    return isInOrder && covers(has, base)
  }

  return async (account, signed) => {
    const fragment = verifyFragment(signed)
    if (fragment.account !== account || fragment.to !== context.accountOf(account).device) throw new VivimError('forbidden')
    if ((await delivery.awaitedNodes(account)).includes(fragment.from)) {
      const slices = await assemble(fragment)
      const update = slices && (await unpack(fragment, slices))
      if (slices) await discard(fragment)
      if (update) await delivery.periodKeys.keep(account, update.secrets)
      return update && (await revokedMail.take(account, update))
    }
    const sender = await senderOf(fragment)
    const slices = await assemble(fragment)
    if (!slices) return
    const update = await unpack(fragment, slices)
    const listed = (await delivery.otherComputers(account)).find(({ device }) => device === sender.device)
    const pair = await pairs.get(account, listed ?? { ...sender, events: {} })
    const isApplied = await pairs.change(pair, async () => {
      await takePeriods(pair, fragment)
      // The sender lacks this computer's period keys, and each reply has them.
      if (!update) pair.state.replyAt = 0
      else if (fragment.periods && !fragment.sealed) pair.state.replyAt ??= clock.now() + CONFIRM_MS
      return update && (await apply(pair, fragment.number, update))
    })
    onUpdate(pair, update)
    // Mail can overtake mail. This one stays in the mailbox, and is tried again.
    if (update && !isApplied && isFresh(update)) throw new VivimError('event-missing-cause')
    await discard(fragment)
  }
}
