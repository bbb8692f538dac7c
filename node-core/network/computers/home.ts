/** Finds out whether the home node is running, and takes over from it: as the preferred home, or if the user has asked for that. */

import { createCache } from '../../base/cache/index.ts'
import type { HomeStatus } from '../../contract/api/computers.ts'
import { MINUTE } from '../../contract/durations.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { ComputersContext, ExchangeDeps } from './deps.ts'
import type { Pair } from './pairs.ts'

/** A running home node has answered a mail by then. */
const ANSWER_MS = 20_000
/** How often the connection to the preferred home is checked. This sends nothing. */
const WATCH_MS = 20_000

export interface Home {
  status(account: Did): Promise<HomeStatus>
  /** Plans to ask the home node for a reply, unless it has answered since the start, or with `again` lately. True if it did. */
  ask(account: Did, again?: boolean): Promise<boolean>
  remember(account: Did, isRemembered: boolean): Promise<void>
  /** Takes over if that is due. Returns when the status may change next. */
  review(account: Did, isStopping: boolean): Promise<number>
}

export function createHome(context: ComputersContext, deps: ExchangeDeps): Home {
  const { delivery, mail, log, pairs, preference, connectionTo } = deps
  const { clock } = context
  /** By device, so that the choice does not come along with a backup. */
  const choices = createCache<boolean>(context, {
    name: 'computers.remembered',
    source: 'none',
    subject: 'account',
    time: () => clock.now(),
    limits: () => ({ items: 10, bytes: Infinity }),
  })

  async function homePair(account: Did): Promise<Pair | undefined> {
    const { device } = await delivery.describeHome(account)
    const computer = (await delivery.otherComputers(account)).find((one) => one.device === device)
    return computer && (await pairs.get(account, computer))
  }
  const deadlineOf = (pair: Pair | undefined): number =>
    typeof pair?.run.question === 'object' ? pair.run.question.time + ANSWER_MS : Infinity

  async function stateOf(account: Did, device: Did): Promise<HomeStatus['state']> {
    const { state: connection, onlySyncs } = connectionTo(account, device)
    const pair = await homePair(account)
    if (connection === 'up') return onlySyncs ? 'away' : 'online'
    if (!pair) return connection === 'down' ? 'away' : 'unknown'
    if (!mail.isReady(account)) return 'unknown'
    if (pair.state.heard?.isStopping || deadlineOf(pair) <= clock.now()) return 'away'
    return pair.run.onlineAt === undefined ? 'checking' : 'online'
  }
  async function status(account: Did): Promise<HomeStatus> {
    const { device, name, here } = await delivery.describeHome(account)
    const remembered = (await choices.get(account, context.accountOf(account).device)) ?? false
    const preferred = await preference.get(account)
    return { name, remembered, preferred, state: here ? 'here' : device ? await stateOf(account, device) : 'unknown' }
  }

  async function ask(account: Did, again = false): Promise<boolean> {
    const pair = await homePair(account)
    if (!pair || pair.run.question || connectionTo(account, pair.computer.device).state === 'up') return false
    const { onlineAt } = pair.run
    if (onlineAt !== undefined && !(again && onlineAt + MINUTE < clock.now())) return false
    pair.run.question = 'due'
    return true
  }

  /** The others may still hold the update in which this node said that it was stopping, and would stand in for it. */
  async function announceStart(account: Did): Promise<void> {
    for (const computer of await delivery.otherComputers(account)) {
      const { run } = await pairs.get(account, computer)
      if (!run.isToldOfStart) Object.assign(run, { isToldOfStart: true, question: 'due' })
    }
  }

  /** Whether the other computer is known to have written events that are not here. One of them may be a revocation. */
  async function isBehind({ account, computer: { device }, state }: Pair): Promise<boolean> {
    const held = (await log.clock(account))[device] ?? 0
    return [state.announced.events, ...connectionTo(account, device).clocks].some((events) => (events[device] ?? 0) > held)
  }

  /** Waits for the answer of a stand-in that may be running, which brings its latest changes. Returns when to try again. */
  async function takeBack(standIn: Pair, state: HomeStatus['state']): Promise<number> {
    const { account } = standIn
    await ask(account)
    if (!mail.isReady(account) || state === 'checking' || (await isBehind(standIn))) return Infinity
    const due = await preference.nextReturn(account)
    if (due > clock.now()) return due
    await delivery.becomeHome(account).then(() => preference.noteReturn(account), ignoreErrors('keys-missing'))
    return Infinity
  }

  /** A server that is killed says nothing, so it is asked by mail when its connection ends. Returns when to look again. */
  function watch({ account, computer, run }: Pair): number {
    const isConnected = connectionTo(account, computer.device).state === 'up'
    if (run.wasConnected && !isConnected) Object.assign(run, { onlineAt: undefined, question: 'due' })
    run.wasConnected = isConnected
    return clock.now() + WATCH_MS
  }

  return {
    status,
    ask,
    remember: (account, isRemembered) => choices.put(account, context.accountOf(account).device, isRemembered),
    async review(account, isStopping) {
      const { state, remembered, preferred } = await status(account)
      const pair = await homePair(account)
      let next = Infinity
      if (preferred?.here) {
        if (isStopping) return next
        await preference.renew(account)
        await announceStart(account)
        if (pair) next = await takeBack(pair, state)
      } else if (pair) {
        // Only with mail: without it, a broken connection may as well mean that this computer is offline.
        const isPreferred = preferred?.id === pair.computer.device
        if (isPreferred) next = watch(pair)
        if (remembered && (state === 'away' || (state === 'checking' && isStopping && !isPreferred)))
          await delivery.becomeHome(account)
        else if (remembered) await ask(account)
      }
      return Math.min(next, deadlineOf(pair) > clock.now() ? deadlineOf(pair) : Infinity)
    },
  }
}
