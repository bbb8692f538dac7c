/** Handler for the `app://` protocol: serves UI files and proxies API requests. */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { toProblem, VivimError } from '../../node-core/contract/errors.ts'
import { headersWithProbe, mediaTypeOf, routeOf } from '../windows/policy.ts'
import { forward, problem } from './forward.ts'
import type { NodeProcess } from './node-process.ts'

/**
 * Handles one renderer request.
 * @param ui the built UI's folder, and the result of `startNetworkProbe`
 */
export async function handleAppRequest(
  request: Request,
  ui: { readonly folder: string; readonly probe: Promise<string | undefined> },
  node: Pick<NodeProcess, 'address' | 'refused'>,
  send: typeof fetch,
  signal: AbortSignal = request.signal,
): Promise<Response> {
  const route = routeOf(request.url)
  if (route.to === 'node') return await forward(request, route.target, node, send, signal)
  const mediaType = route.to === 'page' ? mediaTypeOf(route.path) : undefined
  if (route.to === 'page' && mediaType && request.method === 'GET') {
    // The installed folder is read-only, so a path accepted by `routeOf` cannot escape it.
    const file = await readFile(join(ui.folder, route.path)).catch(() => undefined)
    const headers = { ...headersWithProbe(route.path, await ui.probe), 'content-type': mediaType }
    if (file) return new Response(new Uint8Array(file), { headers })
  }
  return problem(toProblem(new VivimError('not-found')))
}
