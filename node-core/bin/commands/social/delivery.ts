/** `vivim home`, `delivery` and `doctor federation`. */
import type { NotShownReason } from '../../../contract/api/social/delivery.ts'
import { errorOf } from '../../../contract/errors.ts'
import { command } from '../../cli/arguments.ts'
import { formatDateTime, number, oneLine } from '../../cli/format.ts'
import { describeMessageType } from '../../cli/message-types.ts'
import { deliveryWarnings, reconcileCommands } from './reconcile.ts'

const home = command({
  name: 'home',
  summary: 'shows which of your nodes sends and receives your messages',
  examples: [['home', '']],
  async run({ context: { terminal, signal, connect } }) {
    await using node = await connect()
    const { home } = await node.call('delivery.status', {}, signal)
    if (terminal.json) terminal.printJson(home)
    else if (home.device) terminal.print(`${oneLine(home.name ?? home.device)}${home.here ? ' (this node)' : ''}`)
    else terminal.say('There is no home node until you create a profile.')
    return 0
  },
})

const setHome = command({
  name: 'home set',
  summary: 'makes this node the home node',
  examples: [['home set', 'run it on the node that is online the most']],
  async run({ context: { terminal, signal, connect } }) {
    await using node = await connect()
    const result = await node.call('delivery.set-home', {}, signal)
    terminal.report(result, 'This node is now the home node. It tells your contacts while it is running.')
    return 0
  },
})

const status = command({
  name: 'delivery',
  summary: 'lists pending and failed deliveries',
  examples: [['delivery', '']],
  async run({ context: { terminal, signal, connect } }) {
    await using node = await connect()
    const result = await node.call('delivery.status', {}, signal)
    if (terminal.json) {
      terminal.printJson(result)
      return 0
    }
    const overdue = result.overdue > 0 ? `, ${number(result.overdue)} not delivered yet` : ''
    terminal.print(`${number(result.pending)} pending${overdue}, ${number(result.failed)} failed`)
    if (result.onItsWay > 0) terminal.print(`${number(result.onItsWay)} on their way, without a receipt yet`)
    for (const { what, remedy } of await deliveryWarnings(node, signal)) terminal.say(`${what} ${remedy}`)
    const names = new Map<string, string>()
    for (const person of new Set(result.items.map(({ to }) => to)))
      if (person.startsWith('did:')) names.set(person, (await node.call('people.get', { person }, signal)).name)
    for (const { state, created, type, host, to, error } of result.items) {
      const recipient = [names.get(to), host].filter(Boolean).join(' at ') || to
      const reason = error ? errorOf({ code: error, text: '' }).message : ''
      terminal.print(
        `${state.padEnd(7)}  ${formatDateTime(created)}  ${describeMessageType(type)}  ${oneLine(recipient)}  ${reason}`.trimEnd(),
      )
    }
    if (result.overdue > 0) terminal.say('What is not delivered yet is sent when its recipient is next heard from.')
    if (result.pending === 0) return 0
    if (!result.home.here) terminal.say('Your home node sends these after it has synced (“vivim home”).')
    else if (!node.remote) terminal.say('Messages are sent while the node runs (“vivim serve”).')
    return 0
  },
})

const retry = command({
  name: 'delivery retry',
  summary: 'retries everything undelivered now',
  examples: [['delivery retry', '']],
  async run({ context: { terminal, signal, connect } }) {
    await using node = await connect()
    const result = await node.call('delivery.retry', {}, signal)
    terminal.report(result, node.remote ? 'Retrying.' : 'Messages are sent while the node runs (“vivim serve”).')
    return 0
  },
})

const notShownReasons: Record<NotShownReason, string> = {
  'unknown-type': 'of a type that VIVIM does not handle',
  'unknown-object': 'about an object that VIVIM does not handle',
  'unknown-post': 'about a post that is not stored here',
  'unknown-thread': 'replying in a thread that is not stored here',
  'no-recipient': 'for nobody on this node',
  'unconfirmed': 'forwarded, but not confirmed by their origin',
}

const doctor = command({
  name: 'doctor federation',
  summary: 'checks whether this node can federate with a host',
  words: 'HOST',
  least: 1,
  examples: [
    ['doctor federation social.example.org', 'connection, certificate, clock and inbox'],
    ['doctor federation name@social.example.org', 'also looks up the handle'],
  ],
  more: 'Exit code 1: a check failed.',
  async run({ words: [host = ''], context: { terminal, signal, connect } }) {
    await using node = await connect()
    const result = await node.call('delivery.diagnose', { host }, signal)
    if (terminal.json) terminal.printJson(result)
    else {
      for (const { name, status, detail, remedy } of result.checks) {
        terminal.print(`${status.padEnd(8)}${name.padEnd(13)}${oneLine(detail)}`)
        if (remedy) terminal.print(' '.repeat(21) + remedy)
      }
      if (result.notShown?.length) terminal.print('\nAccepted from any host but not shown, since the node started:')
      for (const { reason, count } of result.notShown ?? [])
        terminal.print(`${String(count).padStart(7)} ${notShownReasons[reason]}`)
    }
    return result.ok ? 0 : 1
  },
})

export const deliveryCommands = [home, setHome, status, retry, ...reconcileCommands, doctor]
