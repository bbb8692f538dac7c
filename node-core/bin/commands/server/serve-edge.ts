/** `vivim serve --role edge`, alone or beside a relay. */
import { once } from 'node:events'
import type { Config } from '../../../config/config.ts'
import type { Context } from '../../cli/context.ts'

export async function serveEdge({ terminal, signal }: Context, config: Config): Promise<0> {
  const { startEdge } = await import('../../../app/network/edge.ts')
  const logger = (await import('../../cli/log.ts')).openLog()
  await using edge = await startEdge(config, logger)
  // The edge has the configured port, and answers the health probes for both roles.
  await using relay = config.roles.includes('relay')
    ? await (await import('../../../app/network/relay.ts')).startRelay({ ...config, host: '127.0.0.1', port: 0 }, logger)
    : undefined
  if (terminal.json) terminal.printJson({ url: edge.url, peerId: relay?.peerId, addresses: relay?.addresses })
  else {
    terminal.say(`The edge for ${config.edgeOrigin} runs at ${edge.url}. Ctrl-C stops it.`)
    if (!config.publicUrl) terminal.say('Its pages link to that address. Behind a proxy, pass --public-url.')
    if (relay) terminal.say('Give the relay’s users one of these addresses:')
    for (const address of relay?.addresses ?? []) if (!address.includes('/certhash/')) terminal.print(address)
  }
  if (!signal.aborted) await once(signal, 'abort')
  return 0
}
