/** The edge role: a verifying cache of one node's public posts. It has no account and stores nothing on disk. */

import { setMaxListeners } from 'node:events'
import type { AddressInfo } from 'node:net'
import { systemClock } from '../../adapters/clock.ts'
import { originClient } from '../../adapters/origin-http.ts'
import type { Config } from '../../config/config.ts'
import { HOUR } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import { commonHeaders } from '../../http/headers.ts'
import { createHosts } from '../../http/hosts.ts'
import { listening, newServer } from '../../http/listeners/listener.ts'
import type { Logger } from '../../http/problems.ts'
import type { Clock } from '../../ports/clock.ts'
import { createEdgeCache } from '../../social/federation/edge/cache.ts'
import { createEdgeHandler } from '../../social/federation/edge/handler.ts'
import { createOrigin } from '../../social/federation/edge/origin.ts'

export interface RunningEdge extends AsyncDisposable {
  readonly url: string
}

/** Errors: `bad-request`, `cannot-listen`. */
export async function startEdge(config: Config, logger: Logger, clock: Clock = systemClock): Promise<RunningEdge> {
  const { edgeOrigin: originUrl, host, port } = config
  if (config.roles.includes('pds'))
    throw new VivimError('bad-request', 'An edge has no accounts. Run it apart from the pds role.')
  if (!originUrl) throw new VivimError('bad-request', 'An edge needs --origin URL, the node whose public posts it serves.')
  if (originUrl === config.publicUrl) throw new VivimError('bad-request', 'The origin must differ from the edge’s public URL.')
  if (config.tlsCert) throw new VivimError('bad-request', 'An edge serves plain HTTP. Put a proxy such as Caddy in front of it.')

  const stopping = new AbortController()
  setMaxListeners(0, stopping.signal)
  let url = ''
  const base = (): string => config.publicUrl ?? url
  const cache = createEdgeCache({
    clock,
    base,
    origin: createOrigin(originClient(originUrl, stopping.signal), clock, config.edgeAuthors),
    maxBytes: config.edgeCacheBytes,
    staleMs: config.edgeStaleHours * HOUR,
    onFailure: (error) => logger.error({ err: error }, 'loading from the origin'),
  })
  const server = newServer(createEdgeHandler({ cache, originUrl, commonHeaders, base }), stopping.signal)
  server.setTimeout(120_000)
  await listening(server, logger, `${host}, port ${port}`, () => server.listen({ host, port }))
  url = `http://${createHosts((server.address() as AddressInfo).port, { host, names: [] }).own}`
  const watching = cache.watch(stopping.signal)
  return {
    url,
    async [Symbol.asyncDispose]() {
      stopping.abort()
      server.close().closeAllConnections()
      await watching
    },
  }
}
