/** `vivim tunnel`: a public address for a node behind NAT. */

import { setTimeout as pause } from 'node:timers/promises'
import type { TunnelStatus } from '../../../contract/api/tunnel.ts'
import { VivimError } from '../../../contract/errors.ts'
import { peerAddress } from '../../../contract/multiaddr.ts'
import { levelOf, traitsOf, tunnelChoice, tunnelFault, tunnelProviders } from '../../../contract/tunnel.ts'
import { command } from '../../cli/arguments.ts'
import { oneLine } from '../../cli/format.ts'
import type { Terminal } from '../../cli/terminal.ts'
import { fromSchema, parseArgument } from '../../cli/values/validators.ts'
import type { NodeClient } from '../../client/client.ts'

const WAIT_MS = 180_000
const POLL_MS = 250

const READERS = {
  nobody: 'Only this node and its visitors can read the traffic.',
  server: 'The operator of the SSH server can read and change the traffic.',
  cloudflare: 'Cloudflare can read and change the traffic.',
}
const REACHABILITY = {
  'unknown': 'not checked',
  'reachable': 'the address leads to this node',
  'unreachable': 'no answer at the address yet',
  'other-node': 'something else answers at the address',
}
const LEVELS = {
  devices: 'Nothing. Only your devices and connected apps use this address.',
  links: 'Links that you share, to those who have them. Friends’ nodes deliver here.',
  profile: 'Your name, bio, picture and public posts. Anyone can follow you from the Fediverse.',
}
const TEMPORARY = 'This address changes whenever the tunnel restarts. Paired phones, links and Fediverse followers are then lost.'

const anyLevel = fromSchema('devices, links or profile', tunnelChoice.shape.level)

function show(terminal: Terminal, status: TunnelStatus): void {
  if (terminal.json) terminal.printJson(status)
  else describe(terminal, status)
}

function describe(terminal: Terminal, status: TunnelStatus): void {
  const { state, url, choice, traits, level, reachability, problem } = status
  const row = (label: string, text: string): void => terminal.print(`${terminal.bold(label.padEnd(9))} ${oneLine(text)}`)
  row('Tunnel', state)
  if (!traits) {
    terminal.say(`“vivim tunnel up PROVIDER” turns it on. Providers: ${tunnelProviders.join(', ')}.`)
    return
  }
  if (choice) row('Provider', `${choice.provider}${traits.tested ? '' : ' (not tested against the real service)'}`)
  if (url) row('Address', url)
  if (state === 'up') row('Check', REACHABILITY[reachability])
  row('Privacy', READERS[traits.readers])
  if (level) row('Public', LEVELS[level])
  if (problem) row('Problem', problem.text)
  if (traits.temporary) terminal.say(`Warning: ${TEMPORARY}`)
  terminal.say('“vivim tunnel level” changes what is public.')
  if (state === 'stopped') terminal.say('The node is not running. “vivim serve” starts it, and the tunnel with it.')
  if (state === 'connecting') terminal.say('The node keeps trying. “vivim tunnel down” stops that.')
}

/**
 * One lost connection is no result: the peer may have just restarted for a new relay, and the node tries again within a second.
 * Anything else needs the user, or is not retried soon.
 */
const hasFailed = ({ problem }: TunnelStatus): boolean =>
  problem !== null && !(problem.code === 'connection' && !problem.step && problem.attempts === 1)

/** Waits until the tunnel has failed, or is up and checked. It can drop again during the check. */
async function waitUntilSettled(node: NodeClient, first: TunnelStatus, signal: AbortSignal): Promise<TunnelStatus> {
  let status = first
  for (let waited = 0; ; waited += POLL_MS) {
    if (status.state === 'up') status = await node.call('tunnel.check', {}, signal)
    if (status.state !== 'connecting' || hasFailed(status) || waited >= WAIT_MS) return status
    await pause(POLL_MS)
    status = await node.call('tunnel.status', {}, signal)
  }
}

const up = command({
  name: 'tunnel up',
  summary: 'gives this node a public address, and keeps it across restarts',
  words: 'PROVIDER [TARGET]',
  least: 1,
  most: 2,
  options: {
    'relay': {
      type: 'string',
      value: 'MULTIADDR',
      takes: fromSchema('a relay’s address, like /dns/relay.example.org/tcp/4748/p2p/12D3KooW…', peerAddress),
      summary: 'relay: adds this relay, and turns on internet mode',
    },
    'url': {
      type: 'string',
      value: 'URL',
      takes: fromSchema('an address like https://vivim.example.org', tunnelChoice.shape.url),
      summary: 'ssh, named cloudflared tunnels: the public address',
    },
    'remote-port': {
      type: 'string',
      value: 'N',
      takes: {
        what: 'a port from 1 to 65535',
        parse: (text: string) => (/^[1-9]\d*$/.test(text) && Number(text) <= 65_535 ? Number(text) : undefined),
      },
      summary: 'ssh: the port on the server (default: 8080, or the URL’s with --tls node)',
    },
    'tls': {
      type: 'string',
      value: 'WHERE',
      takes: fromSchema('server or node', tunnelChoice.shape.tls),
      summary: 'ssh: where TLS ends, server (default) or node',
    },
    'tailnet': { type: 'boolean', summary: 'tailscale: only the devices in your Tailscale network reach it' },
    'level': {
      type: 'string',
      value: 'LEVEL',
      takes: anyLevel,
      summary: 'devices; links, also for friends; or profile, which is public',
    },
    'federate': { type: 'boolean', summary: 'publishes your profile, even at a temporary address' },
    'no-federate': { type: 'boolean', summary: 'the same as --level devices' },
  },
  examples: [
    ['tunnel up relay', 'through your VIVIM relay'],
    ['tunnel up ssh me@example.org --url https://vivim.example.org', 'through a server with an HTTPS proxy'],
    ['tunnel up cloudflared', 'a temporary address, without an account'],
    ['tunnel up tailscale --tailnet', 'only for your own phone'],
    ['tunnel up tor', 'an onion address'],
  ],
  more: `Providers: ${tunnelProviders.join(', ')}. Without --level, a lasting public address publishes your profile. With relay or --tls node, you accept the certificate authority’s terms (by default Let’s Encrypt’s).`,
  async run({ values, words: [provider = '', target], context: { terminal, signal, connect } }) {
    parseArgument('PROVIDER', fromSchema(`one of ${tunnelProviders.join(', ')}`, tunnelChoice.shape.provider), provider)
    if (target !== undefined)
      parseArgument('TARGET', fromSchema('a server like me@example.org, or a tunnel’s name', tunnelChoice.shape.target), target)
    const choice = tunnelChoice.parse({
      provider,
      target,
      url: values.url,
      tls: values.tls,
      remotePort: values['remote-port'],
      tailnet: values.tailnet || undefined,
      level: values.level,
      federate: values['no-federate'] ? false : values.federate || undefined,
    })
    const fault = values.relay && provider !== 'relay' ? 'Only the relay provider takes --relay.' : tunnelFault(choice)
    if (fault) throw new VivimError('bad-request', fault)
    if (choice.level && choice.federate !== undefined)
      throw new VivimError('bad-request', 'Use --level without --federate or --no-federate.')
    if (levelOf(choice, false) === 'profile' && traitsOf(choice).temporary && terminal.interactive) {
      const answer = await terminal.ask(`${TEMPORARY} Federate anyway? [y/N] `, signal)
      if (!/^y(es)?$/i.test(answer.trim())) return 1
    }
    await using node = await connect()
    if (values.relay) {
      const known = (await node.call('network.status', {}, signal)).relays.map(({ address }) => address)
      await node.call('network.configure', { mode: 'internet', relays: [...new Set([values.relay, ...known])] }, signal)
    }
    const started = await node.call('tunnel.up', choice, signal)
    if (started.state === 'connecting' && !terminal.json) terminal.say('Connecting …')
    const status = await waitUntilSettled(node, started, signal)
    show(terminal, status)
    if (status.state === 'up' && !terminal.json)
      terminal.say('“vivim pair” shows a code that pairs a phone through this address.')
    return status.state === 'connecting' ? 1 : 0
  },
})

const setLevel = command({
  name: 'tunnel level',
  summary: 'sets what the address is used for: devices, links or profile',
  words: 'LEVEL',
  least: 1,
  most: 1,
  examples: [['tunnel level links', 'links and friends, without a public profile']],
  async run({ words: [level = ''], context: { terminal, signal, connect } }) {
    parseArgument('LEVEL', anyLevel, level)
    await using node = await connect()
    const { state, choice } = await node.call('tunnel.status', {}, signal)
    if (state === 'off') throw new VivimError('conflict', 'The tunnel is off. “vivim tunnel up” turns it on.')
    const changed = await node.call('tunnel.up', tunnelChoice.parse({ ...choice, federate: undefined, level }), signal)
    show(terminal, await waitUntilSettled(node, changed, signal))
    return 0
  },
})

const down = command({
  name: 'tunnel down',
  summary: 'closes the tunnel',
  examples: [['tunnel down', '']],
  async run({ context: { terminal, signal, connect } }) {
    await using node = await connect()
    const status = await node.call('tunnel.down', {}, signal)
    terminal.report(status, 'The tunnel is off.')
    return 0
  },
})

const status = command({
  name: 'tunnel status',
  summary: 'shows the public address, checks it, and says who can read the traffic',
  examples: [['tunnel status', '']],
  async run({ context: { terminal, signal, connect } }) {
    await using node = await connect()
    show(terminal, await node.call('tunnel.check', {}, signal))
    return 0
  },
})

export const tunnelCommands = [up, setLevel, down, status]
