/** The peer-to-peer options of `vivim serve`, and the relay without an account. */

import { once } from 'node:events'
import { type Config, type Settings, settingExpectations, settings } from '../../../config/config.ts'
import type { Context, SettingOverrides } from '../../cli/context.ts'
import type { Options, Values } from '../../cli/options.ts'
import { textThat } from '../../cli/values/validators.ts'

export const option = (key: keyof Settings, value: string, summary: string, parse = (text: string): unknown => text) =>
  ({
    type: 'string',
    value,
    summary,
    takes: textThat(settingExpectations[key], (text) => settings.shape[key].safeParse(parse(text)).success),
  }) as const
export const repeatable = (key: keyof Settings, value: string, summary: string) =>
  ({ ...option(key, value, summary, (text) => [text]), multiple: true }) as const

export const networkOptions = {
  'role': option('roles', 'ROLES', 'pds (default), relay, edge, pds,relay or relay,edge', (text) => text.split(',')),
  'network': option('network', 'MODE', 'peer-to-peer networking: off, lan or internet'),
  'p2p-listen': repeatable('p2pListen', 'MULTIADDR', 'starts the peer on this address'),
  'p2p-announce': repeatable('p2pAnnounce', 'MULTIADDR', 'a public address that leads to the peer'),
  'bootstrap': repeatable('bootstrap', 'MULTIADDR', 'a peer to stay connected to'),
  'relay': repeatable('relays', 'MULTIADDR', 'a relay through which this node is reached'),
  'relay-allow': repeatable('relayAllow', 'PEER', 'as a relay: serves only these peer ids'),
  'tor-only': { type: 'boolean', summary: 'sends all traffic through Tor, and none without it' },
  'ingress-domain': option('ingressDomain', 'DOMAIN', 'as a relay: gives members addresses under this domain'),
  'stun-port': option('stunPort', 'N', 'as a relay: the port of coturn on this host'),
  'origin': option('edgeOrigin', 'URL', 'as an edge: the node whose public posts it serves'),
} as const satisfies Options

export function networkOverrides(values: Values<typeof networkOptions>): SettingOverrides {
  const given = (list: readonly string[]): readonly string[] | undefined => (list.length > 0 ? list : undefined)
  return {
    roles: values.role?.split(','),
    network: values.network,
    p2pListen: given(values['p2p-listen']),
    p2pAnnounce: given(values['p2p-announce']),
    bootstrap: given(values.bootstrap),
    relays: given(values.relay),
    relayAllow: given(values['relay-allow']),
    torOnly: values['tor-only'] || undefined,
    ingressDomain: values['ingress-domain'],
    stunPort: values['stun-port'],
    edgeOrigin: values.origin,
  }
}

export async function serveRelayOnly({ terminal, signal }: Context, config: Config): Promise<0> {
  const { startRelay } = await import('../../../app/network/relay.ts')
  const { openLog } = await import('../../cli/log.ts')
  await using relay = await startRelay(config, openLog())
  const { url, peerId, addresses } = relay
  if (terminal.json) terminal.printJson({ url, peerId, addresses })
  else {
    terminal.say('The relay is running. Ctrl-C stops it. Give its users one of these addresses:')
    // Only browsers need the webrtc-direct address, and they learn it from their node.
    for (const address of addresses) if (!address.includes('/certhash/')) terminal.print(address)
    if (config.relayAllow.length === 0) terminal.say('Anyone who knows the address may use it. --relay-allow restricts that.')
  }
  if (!signal.aborted) await once(signal, 'abort')
  return 0
}
