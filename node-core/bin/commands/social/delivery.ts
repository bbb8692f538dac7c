/** `vivim home`, `delivery` and `doctor federation`. */
import type { NotShownReason } from '../../../contract/api/social/delivery.ts'
import { errorOf } from '../../../contract/errors.ts'
import { command } from '../../cli/arguments.ts'
import { formatDateTime, number, oneLine } from '../../cli/format.ts'
import { describeMessageType } from '../../cli/message-types.ts'
import { deliveryWarnings, reconcileCommands } from './reconcile.ts'

const standingIn = ({ name }: { name: string }): string =>
  `It stands in for “${oneLine(name)}”, the preferred home, which takes the role back when it has caught up.`

const home = command({
  name: 'home',
  summary: 'shows which of your nodes sends and receives your messages',
  examples: [['home', '']],
  async run({ context: { terminal, signal, connect } }) {
    await using node = await connect()
    const { home } = await node.call('delivery.status', {}, signal)
    const { state, remembered, preferred } = await node.call('computers.home', {}, signal)
    if (terminal.json) terminal.printJson({ ...home, state, remembered, preferred })
    else if (home.device) terminal.print(`${oneLine(home.name ?? home.device)}${home.here ? ' (this node)' : ''}`)
    else terminal.say('There is no home node until you create a profile.')
    if (terminal.json) return 0
    if (state === 'away') terminal.say('It is off or not answering. To use this computer: vivim home set')
    if (state === 'checking') terminal.say('It has not answered yet. To use this computer: vivim home set')
    if (preferred && preferred.id === home.device)
      terminal.say('It is the preferred home. To clear that: vivim home forget --prefer')
    else if (preferred && home.device) terminal.say(standingIn(preferred))
    if (remembered && !preferred?.here)
      terminal.say(
        `This computer ${preferred ? 'stands in' : 'takes over'} when the home node is away. To stop that: vivim home forget`,
      )
    return 0
  },
})

const setHome = command({
  name: 'home set',
  summary: 'makes this node the home node',
  options: {
    remember: { type: 'boolean', summary: 'also takes over from now on whenever the home node is away' },
    prefer: { type: 'boolean', summary: 'also makes it the preferred home, for which other computers only stand in' },
  },
  examples: [
    ['home set', 'run it on the node that is online the most'],
    ['home set --remember', 'on each of two computers that take turns'],
    ['home set --prefer', 'on a server'],
  ],
  async run({ values, context: { terminal, signal, connect } }) {
    await using node = await connect()
    const { preferred } = await node.call(values.prefer ? 'computers.prefer' : 'computers.home', {}, signal)
    const result = await node.call('delivery.set-home', {}, signal)
    if (values.remember) await node.call('computers.remember', { remembered: true }, signal)
    terminal.report(result, 'This node is now the home node. It tells your contacts while it is running.')
    if (preferred && !terminal.json) terminal.say(preferred.here ? 'It is the preferred home.' : standingIn(preferred))
    return 0
  },
})

const forgetHome = command({
  name: 'home forget',
  summary: 'undoes “home set --remember”',
  options: { prefer: { type: 'boolean', summary: 'clears the preferred home instead, for all your computers' } },
  examples: [['home forget', '']],
  async run({ values, context: { terminal, signal, connect } }) {
    await using node = await connect()
    if (values.prefer)
      terminal.report(await node.call('computers.prefer', { device: null }, signal), 'There is no preferred home now.')
    else
      terminal.report(
        await node.call('computers.remember', { remembered: false }, signal),
        'This node no longer takes over automatically.',
      )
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

export const deliveryCommands = [home, setHome, forgetHome, status, retry, ...reconcileCommands, doctor]
