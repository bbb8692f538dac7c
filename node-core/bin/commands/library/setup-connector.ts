/** `vivim setup connector`: lets Claude's or ChatGPT's own app sign in to this node. */
import { setTimeout as pause } from 'node:timers/promises'
import { type ConnectorAddress, type ConnectorRequest, claudeLink } from '../../../contract/api/connectors.ts'
import type { AssistantReads } from '../../../contract/api/fields.ts'
import { ignoreErrors, VivimError } from '../../../contract/errors.ts'
import { command, type ExitCode } from '../../cli/arguments.ts'
import type { Context } from '../../cli/context.ts'
import { formatDateTime, oneLine } from '../../cli/format.ts'
import { readsOf, readsOption } from '../../cli/limit-options.ts'
import type { NodeClient } from '../../client/client.ts'
import { runningNode } from '../../client/connect.ts'

interface Choices {
  reads: AssistantReads | undefined
  save: boolean
  yes: boolean
}

const GET_ONE = '“vivim tunnel up tailscale” gets a lasting one, and “vivim help tunnel up” has other ways.'
const PROBLEMS: Record<NonNullable<ConnectorAddress['problem']>, string> = {
  'none': `The apps call from their providers’ servers, so this node needs a web address. ${GET_ONE}`,
  'temporary': `The node’s address changes at every start, which would disconnect the app. ${GET_ONE}`,
  'not-public': `The providers’ servers need HTTPS and a public name, which the node’s address lacks. ${GET_ONE}`,
  'down': 'The address does not lead to this node right now. See “vivim doctor network”.',
  'port': 'Claude accepts only an address without a port number.',
  'no-ipv4': 'Claude needs a public IPv4 address for this name, and DNS gives none here.',
}
const READERS: Record<NonNullable<ConnectorAddress['readers']>, string> = {
  nobody: 'Nobody between them can read it.',
  server: 'The operator of the SSH server can read it too.',
  cloudflare: 'Cloudflare can read it too.',
  proxy: 'Any proxy or CDN that ends TLS in front of this node can read it too.',
}
const FINISH_MS = 30_000

const digitsIn = (text: string): string => text.replace(/\D/g, '')

async function start({ terminal, signal }: Context, node: NodeClient): Promise<void> {
  const address = await node.call('connectors.address', {}, signal)
  const { url, problem, readers } = address
  if (!url || !readers) throw new VivimError('bad-request', PROBLEMS[problem ?? 'none'])
  const { openUntil } = await node.call('connectors.open', {}, signal)
  if (terminal.json) return terminal.printJson({ ...address, openUntil })
  if (problem) terminal.say(`${terminal.bold('!!')}  ${PROBLEMS[problem]}`)
  terminal.say(`The app’s provider gets what the app reads. ${READERS[readers]}`)
  terminal.say('This computer must be on, with VIVIM running. The providers’ own services have never been tried.\n')
  terminal.say('1. In Claude’s or ChatGPT’s settings on the web, add a custom connector with this address:')
  terminal.print(url)
  terminal.say(`   For Claude, this link fills it in: ${claudeLink(url)}`)
  terminal.say('   ChatGPT needs a paid plan, and may need its developer mode.')
  terminal.say(`2. Choose Connect there, before ${formatDateTime(openUntil ?? 0)}. A page then shows a number.`)
}

async function askForNumber({ terminal, signal }: Context, node: NodeClient): Promise<string> {
  for (;;) {
    const number = digitsIn(await terminal.ask('Number: ', signal))
    if (number.length === 8 && (await node.call('connectors.find', { number }, signal).catch(ignoreErrors('not-found'))))
      return number
    if ((await node.call('connectors.status', {}, signal)).openUntil === null)
      throw new VivimError('not-found', 'The ten minutes are over, or a request was approved in the app.')
    terminal.say('No waiting request has this number.')
  }
}

/** Undefined if the user refuses. */
async function askForConsent({ terminal, signal }: Context, { name, host, local }: ConnectorRequest, { reads, save }: Choices) {
  if (!terminal.interactive) throw new VivimError('bad-request', `Access would go to ${oneLine(host)}. Confirm with --yes.`)
  const agrees = async (question: string): Promise<boolean> =>
    /^y(es)?$/i.test((await terminal.ask(`${question} [y/N] `, signal)).trim())
  const place = local ? ', a program on the device that shows the page' : ''
  terminal.say(`Access goes to ${terminal.bold(oneLine(host))}${place}. The app calls itself “${oneLine(name)}”.`)
  if (!(await agrees('Did you start this yourself, and may it read your coding sessions?'))) return undefined
  return {
    reads: reads ?? ((await agrees('May it also read your web chats, unless they are private?')) ? 'all' : 'sessions'),
    save: save || (await agrees('May it save chats, and draft shares for you to confirm?')),
  }
}

async function answer(context: Context, node: NodeClient, number: string, choices: Choices): Promise<ExitCode> {
  const { terminal, signal } = context
  const request = await node.call('connectors.find', { number }, signal)
  const allowed = choices.yes ? { reads: choices.reads, save: choices.save } : await askForConsent(context, request, choices)
  const before = await node.call('connectors.answer', { number, approve: allowed !== undefined, ...allowed }, signal)
  if (!allowed) throw new VivimError('cancelled', 'Refused. Nothing was connected.')
  for (const deadline = AbortSignal.timeout(FINISH_MS); !deadline.aborted; await pause(500)) {
    const { connections } = await node.call('connectors.status', {}, signal)
    const added = connections.find(({ id }) => !before.connections.some((one) => one.id === id))
    if (!added) continue
    terminal.report({ connection: added }, `${oneLine(added.name)} is connected. “vivim token revoke ${added.id}” ends that.`)
    return 0
  }
  terminal.report({ connection: null }, 'Approved, but the app has not finished. Go back to the page with the number.')
  return 3
}

export const setupConnectorCommand = command({
  name: 'setup connector',
  summary: 'lets Claude or ChatGPT, also on your phone, reach this node',
  words: '[NUMBER]',
  most: 2,
  options: {
    reads: { ...readsOption.reads, summary: 'lets it read only coding sessions (default), or all that is not private' },
    save: { type: 'boolean', summary: 'lets it save chats and draft shares' },
    yes: { type: 'boolean', summary: 'approves NUMBER without asking' },
    undo: { type: 'boolean', summary: 'disconnects every such app, and turns this off' },
  },
  examples: [
    ['setup connector', 'checks the address, gives the steps and asks for the number'],
    ['setup connector 1234 5678 --save --yes', 'then approves that request from a script'],
  ],
  more: 'A request is accepted for ten minutes. Exit code 3: it was approved, but the app has not finished.',
  async run({ words, values: { undo, save, yes, reads }, context }) {
    const { terminal, signal } = context
    await using node = undo ? await context.connect() : await runningNode(context.config(), context.account)
    if (!node) throw new VivimError('unavailable', 'No node is running, so no app can reach it: “vivim start”.')
    if (undo) {
      terminal.report(await node.call('connectors.turn-off', {}, signal), 'Turned off. No app is connected.')
      return 0
    }
    const choices = { reads: readsOf(reads), save, yes }
    if (words.length > 0) return await answer(context, node, digitsIn(words.join('')), choices)
    await start(context, node)
    if (terminal.interactive && !terminal.json) return await answer(context, node, await askForNumber(context, node), choices)
    if (!terminal.json) terminal.say('3. Enter it in VIVIM’s Settings, or run “vivim setup connector NUMBER”.')
    return 0
  },
})
