/** Serves only the health probes, for a role that has no API. */
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { toProblem, VivimError } from '../../contract/errors.ts'
import { openRoutes } from '../../contract/http/open-routes.ts'
import { createHosts } from '../hosts.ts'
import type { Logger } from '../problems.ts'
import { listening } from './listener.ts'

/** Error: `cannot-listen`. */
export async function listenForProbes(
  { host, port }: { host: string; port: number },
  logger: Logger,
): Promise<{ url: string; close(): void }> {
  const server = createServer((request, response) => {
    const probe = [openRoutes.healthz, openRoutes.readyz].find(({ path }) => path === request.url)
    response.writeHead(probe ? 200 : 404, { 'content-type': probe ? 'application/json' : 'application/problem+json' })
    response.end(JSON.stringify(probe?.example ?? toProblem(new VivimError('not-found'))))
  })
  await listening(server, logger, `${host}, port ${port}`, () => server.listen({ host, port }))
  const { own } = createHosts((server.address() as AddressInfo).port, { host, names: [] })
  return { url: `http://${own}`, close: () => server.close().closeAllConnections() }
}
