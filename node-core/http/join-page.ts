/** The page of a home server that has not joined yet. It takes no input, and shows neither the link nor anything of the account. */
import { createServer } from 'node:http'
import { parseServerAddress } from '../contract/home-server.ts'
import { listening } from './listeners/listener.ts'
import type { Notice } from './notice-messages.ts'
import { foreignHostPage, noticePage, pageLimits } from './plain-page.ts'
import type { Logger } from './problems.ts'

export type JoinStep = Exclude<Notice, 'foreign-host'>
export const REFRESH_SECONDS = 2

/** Steps in which nothing is wrong. A container's manager may restart it during any other. */
const HEALTHY: readonly JoinStep[] = ['waiting', 'confirm', 'copying', 'restoring', 'joined']

/** Error: `cannot-listen`. */
export async function listenForJoin(
  { host, port }: { host: string; port: number },
  logger: Logger,
): Promise<AsyncDisposable & { show(step: JoinStep, detail: string): void }> {
  let shown: { step: JoinStep; detail: string } = { step: 'waiting', detail: '' }
  const server = createServer(pageLimits, (request, response) => {
    request.resume()
    const { step, detail } = shown
    if (request.url === '/healthz' || request.url === '/readyz')
      return void response.writeHead(request.url === '/healthz' || HEALTHY.includes(step) ? 200 : 503).end()
    // A public name could be a web site's, rebound to this address.
    const isPrivate = parseServerAddress(request.headers.host?.replace(/^localhost\b/, '127.0.0.1') ?? '') !== undefined
    const { headers, html } = isPrivate ? noticePage(request.headers, step, detail) : foreignHostPage(request.headers)
    const refresh = isPrivate && step !== 'joined' && { refresh: String(REFRESH_SECONDS) }
    response.writeHead(isPrivate ? 200 : 421, { ...headers, ...refresh }).end(html)
  })
  await listening(server, logger, `${host}, port ${port}`, () => server.listen({ host, port }))
  return {
    show(step, detail) {
      shown = { step, detail }
    },
    [Symbol.asyncDispose]: () => new Promise((resolve) => server.close(() => resolve()).closeAllConnections()),
  }
}
