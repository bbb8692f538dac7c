/** Finds out whether the home node is running, and takes over from it if the user has asked for that. */

import { createCache } from '../../base/cache/index.ts'
import type { HomeStatus } from '../../contract/api/computers.ts'
import { MINUTE } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import type { ComputersContext, ExchangeDeps } from './deps.ts'
import type { Pair } from './pairs.ts'

/** A running home node has answered a mail by then. */
const ANSWER_MS = 20_000

export interface Home {
  status(account: Did): Promise<HomeStatus>
  /** Plans to ask the home node for a reply, unless it has answered since the start, or with `again` lately. True if it did. */
  ask(account: Did, again?: boolean): Promise<boolean>
  remember(account: Did, isRemembered: boolean): Promise<void>
  /** Takes over if that is due. Returns when the status may change by itself. */
  review(account: Did, isStopping: boolean): Promise<number>
}

export function createHome(context: ComputersContext, { delivery, mail, pairs, connectionTo }: ExchangeDeps): Home {
  const { clock } = context
  /** By device, so that the choice does not come along with a backup. */
  const choices = createCache<boolean>(context, {
    name: 'computers.remembered',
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
    const connection = connectionTo(account, device).state
    const pair = await homePair(account)
    if (connection === 'up') return 'online'
    if (!pair) return connection === 'down' ? 'away' : 'unknown'
    if (!mail.isReady(account)) return 'unknown'
    if (pair.state.heard?.isStopping || deadlineOf(pair) <= clock.now()) return 'away'
    return pair.run.onlineAt === undefined ? 'checking' : 'online'
  }
  async function status(account: Did): Promise<HomeStatus> {
    const { device, name, here } = await delivery.describeHome(account)
    const remembered = (await choices.get(account, context.accountOf(account).device)) ?? false
    return { name, remembered, state: here ? 'here' : device ? await stateOf(account, device) : 'unknown' }
  }

  async function ask(account: Did, again = false): Promise<boolean> {
    const pair = await homePair(account)
    if (!pair || pair.run.question || connectionTo(account, pair.computer.device).state === 'up') return false
    const { onlineAt } = pair.run
    if (onlineAt !== undefined && !(again && onlineAt + MINUTE < clock.now())) return false
    pair.run.question = 'due'
    return true
  }

  return {
    status,
    ask,
    remember: (account, isRemembered) => choices.put(account, context.accountOf(account).device, isRemembered),
    async review(account, isStopping) {
      const { state, remembered } = await status(account)
      const pair = await homePair(account)
      // Without mail, a broken connection may as well mean that this computer is offline.
      if (pair && remembered && (state === 'away' || (state === 'checking' && isStopping))) await delivery.becomeHome(account)
      else if (remembered) await ask(account)
      return deadlineOf(pair) > clock.now() ? deadlineOf(pair) : Infinity
    },
  }
}
