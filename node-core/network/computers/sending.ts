/** Mails another computer what it lacks, without waiting to be asked, and again until its summary confirms it. */

import { hash } from 'node:crypto'
import { backoff } from '../../contract/backoff.ts'
import { DAY } from '../../contract/durations.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import { toCbor } from '../delivery/index.ts'
import type { ComputersContext, ExchangeDeps } from './deps.ts'
import type { Pair } from './pairs.ts'
import { type Protection, protectionOf } from './protection.ts'
import { covers, eventsBeyond, furthest, NOTHING, type Progress, packUpdate, type Summary, type Update } from './update.ts'

/** The longest pause is shorter than relays keep large mail, so a computer that returns finds everything. */
const REPEAT = { first: DAY, most: 6 * DAY }
/** A computer that stays silent for longer gets no more mail until it asks. */
const GIVE_UP_MS = 60 * DAY
/** Unconfirmed changes up to this size are repeated in each update, so that a lost mail costs no round trip. */
const REPEATED = { events: 200, bytes: 64 * 1024 }
/** Files up to this size travel in the same mail as their events. */
const ATTACHED_BYTES = 64 * 1024

type Page = Pick<Update, 'base' | 'end' | 'events' | 'rows'> & { more: boolean }
type Outgoing = Partial<Update> & Pick<Update, 'base' | 'end'>
export interface Sending {
  /** Sends whatever is due, and returns when to call it again. Error: `peer-unreachable`. */
  send(pair: Pair, isStopping: boolean): Promise<number>
  signal(pair: Pair, signal: Uint8Array): Promise<void>
  isUpToDate(pair: Pair): Promise<boolean>
}

const sizeOf = ({ events, rows }: Page): number =>
  [...events.flatMap(({ envelope, chunks }) => [envelope, ...chunks]), ...rows.map(({ value }) => value)].reduce(
    (sum, bytes) => sum + (bytes?.length ?? 0),
    0,
  )

export function createSending({ clock, accountOf, config }: ComputersContext, deps: ExchangeDeps): Sending {
  const { delivery, mail, log, journal, content, pairs } = deps
  const ownProgress = async ({ account }: Pair): Promise<Progress> => ({
    events: await log.clock(account),
    rows: await journal.latest(account),
  })

  const protectionFor = (pair: Pair): Promise<Protection> => protectionOf(delivery, pair, clock.now())

  /** A computer also holds the events that it wrote, and what it has reported over a connection. */
  function knownOf({ account, computer: { device }, state }: Pair, own: Progress): Progress {
    const clocks = [{ [device]: own.events[device] ?? 0 }, ...deps.connectionTo(account, device).clocks]
    return clocks.reduce<Progress>((known, events) => furthest(known, { events, rows: 0 }), state.confirmed)
  }

  /**
   * An update with this computer's progress but no changes. It includes the card, in case the recipient lacks this computer's
   * grant.
   */
  const withoutChanges = async ({ account }: Pair, own: Progress, summary: Summary): Promise<Outgoing> => ({
    base: NOTHING,
    end: own,
    summary: { ...summary, wanted: { parts: [], files: [] } },
    card: (await delivery.card(account).catch(ignoreErrors('forbidden')))?.bytes,
  })

  async function upload({ account, computer, state }: Pair, protection: Protection, update: Outgoing): Promise<void> {
    const to = typeof protection === 'object' ? protection : undefined
    const periods = await delivery.periodKeys.own(account)
    const secrets = to && update.summary ? await delivery.periodKeys.secretsFrom(account, to.period) : []
    // The update was read before this check, so it cannot hold the keys that follow a revocation.
    if (!(await delivery.otherNodes(account)).some(({ device }) => device === computer.device))
      throw new VivimError('peer-unreachable', 'That computer has lost its access.')
    const { device: from, deviceKey } = accountOf(account)
    state.number = Math.max(clock.now(), state.number + 1)
    const header = { account, from, to: computer.device, number: state.number, periods }
    for (const fragment of await packUpdate({ ...update, secrets, time: clock.now() }, header, deviceKey, to?.key))
      await mail.send(account, computer.key, state.heard?.addresses, fragment)
  }

  async function pageAfter({ account }: Pair, base: Progress): Promise<Page> {
    const { events, clock: reached, more } = await log.eventsAfter(account, base.events)
    const changed = more ? { rows: [], more } : await journal.after(account, base.rows)
    return { ...changed, base, events, end: { events: reached, rows: changed.rows.at(-1)?.time ?? base.rows } }
  }
  async function firstPage(pair: Pair, own: Progress): Promise<Page> {
    const { confirmed, sent } = pair.state
    const whole = eventsBeyond(confirmed, own) <= REPEATED.events ? await pageAfter(pair, confirmed) : undefined
    return whole && sizeOf(whole) <= REPEATED.bytes ? whole : await pageAfter(pair, sent)
  }

  async function sendChanges(pair: Pair, own: Progress, summary: Summary): Promise<void> {
    const { state } = pair
    const isWhole = covers(state.confirmed, state.sent)
    function noteSent(end: Progress): void {
      state.sent = furthest(state.sent, end)
      state.sentAt = clock.now()
      if (isWhole) state.repeated = state.number
      if (!covers(state.confirmed, own)) state.waiting ??= { since: clock.now(), time: clock.now(), attempts: 1 }
    }
    const protection = await protectionFor(pair)
    // Without a key, only a summary is sent. The changes count as lost in the mail, and are sent once the computer has answered.
    if (protection === 'none')
      return await upload(pair, protection, await withoutChanges(pair, own, summary)).then(() => noteSent(own))
    for (let page = await firstPage(pair, own); ; page = await pageAfter(pair, state.sent)) {
      const { more, ...changes } = page
      await content.oweFor(pair, page.events)
      const { sent, ...load } = await content.next(pair, ATTACHED_BYTES)
      await upload(pair, protection, { ...changes, ...load, summary })
      await sent()
      noteSent(page.end)
      if (!more) return
    }
  }

  /** Sends one mail of content, and returns whether more waits. */
  async function sendContent(pair: Pair): Promise<boolean> {
    const protection = await protectionFor(pair)
    if (protection === 'none') return false
    const { sent, ...load } = await content.next(pair)
    if (load.parts.length + load.pieces.length > 0)
      await upload(pair, protection, { ...load, base: pair.state.sent, end: NOTHING })
    await sent()
    return content.canSend(pair)
  }

  /** The summary's part about this computer, and a name for what it asks for, if anything. */
  async function describe({ account, computer, state }: Pair) {
    const lacking = await content.wanted(account)
    const wanted = deps.connectionTo(account, computer.device).state === 'up' ? { parts: [], files: [] } : lacking
    const has = { events: await log.clock(account), rows: state.rows }
    const isBehind = !covers(has, state.announced)
    const isAsking = isBehind || wanted.parts.length + wanted.files.length > 0
    const asked = isAsking
      ? hash('sha256', toCbor([wanted, isBehind && [has.events[computer.device] ?? 0, has.rows]]))
      : undefined
    const [newest, addresses] = [await log.newest(account), await mail.addresses(account)]
    const lacks = await deps.lacking(accountOf(account).id)
    return { asked, has, lacks, isBehind, wanted, newest, addresses, version: config.version, seen: state.heard?.number ?? 0 }
  }

  const isGivenUp = ({ state: { waiting } }: Pair): boolean => !!waiting && clock.now() - waiting.since > GIVE_UP_MS
  const repeatAt = (pair: Pair, { waiting } = pair.state): number =>
    waiting && !isGivenUp(pair) ? Math.min(waiting.time, clock.now()) + backoff(REPEAT, waiting.attempts) : Infinity

  async function sendDue(pair: Pair, isStopping: boolean): Promise<void> {
    const { state, run } = pair
    const { asked, ...described } = await describe(pair)
    const own = await ownProgress(pair)
    state.confirmed = knownOf(pair, own)
    state.sent = furthest(state.sent, state.confirmed)
    if (covers(state.confirmed, own)) state.waiting = undefined
    const isRepeat = repeatAt(pair) <= clock.now()
    if (isRepeat && state.waiting) {
      state.sent = state.confirmed
      state.waiting = { ...state.waiting, time: clock.now(), attempts: state.waiting.attempts + 1 }
    }
    const hasNews = !covers(state.sent, own) && !isGivenUp(pair)
    const { device: home } = await delivery.describeHome(pair.account)
    // These changes wait for the home node, so the user must learn if it is away.
    if (hasNews && home === pair.computer.device) run.question ??= 'due'
    // A connection carries no private period keys, so a new pair exchanges one mail anyway.
    if (state.number === 0 && deps.connectionTo(pair.account, pair.computer.device).state === 'up') run.question ??= 'due'
    const isQuestion = run.question === 'due'
    const owesReply = state.replyAt !== undefined && (isStopping || state.replyAt <= clock.now())
    const takesLeave = isStopping && run.isListening && home === accountOf(pair.account).device
    const isComplete = state.saidLacking && described.lacks === 0
    if (hasNews || isQuestion || owesReply || takesLeave || isComplete || (asked && asked !== state.asked)) {
      await sendChanges(pair, own, { ...described, isStopping, wantsReply: isQuestion })
      state.replyAt = undefined
      state.saidLacking = described.lacks > 0
      if (isQuestion) run.question = { number: state.number, time: clock.now() }
      if (takesLeave) run.isListening = false
    }
    state.asked = asked
  }

  return {
    async send(pair, isStopping) {
      await pairs.change(pair, () => sendDue(pair, isStopping))
      // One mail at a time, so that a large file delays no change.
      const hasMore = content.canSend(pair) && (await pairs.change(pair, () => sendContent(pair)))
      return hasMore ? 0 : Math.min(repeatAt(pair), pair.state.replyAt ?? Infinity)
    },
    signal: (pair, signal) =>
      pairs.change(pair, async () => {
        const protection = await protectionFor(pair)
        if (protection === 'none') throw new VivimError('peer-unreachable', 'That computer has not sent its keys yet.')
        await upload(pair, protection, { signal, base: NOTHING, end: NOTHING })
      }),
    async isUpToDate(pair) {
      const own = await ownProgress(pair)
      return covers(knownOf(pair, own), own)
    },
  }
}
